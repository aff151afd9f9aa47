import { unlessAborted } from '../../../base/abortable-waits.ts';
import type { Timer } from '../../../base/clock.ts';
import type { Logger } from '../../../base/logger.ts';
import { OWN_CALL_HEADER, type RegistryResponse } from '../../client/schemas/registry-transport.ts';
import { RegistryHandler } from '../../schema-registry/http/registry-handler.ts';
import { ClientGate } from '../faults/client-gate.ts';
import type { HttpAccess } from '../http/request-handler.ts';
import type { ClusterLinks } from '../link/cluster-links.ts';
import { callRegistry } from './call-registry.ts';

/** Returns the handler of the registry's routes, whose clients log in as those of the control API do. */
export function newRegistryHandler(
  { cluster, timer, logger }: { readonly cluster: ClusterLinks; readonly timer: Timer; readonly logger: Logger },
  { access, hostNames }: { readonly access: HttpAccess; readonly hostNames: readonly string[] },
): RegistryHandler {
  return new RegistryHandler({
    hostNames,
    timer,
    logger,
    async clientOf(exchange) {
      const caller = await access.callerOf(exchange);
      return {
        // The registry's clients are applications, so their denials must not carry the control API's client ID.
        permissions: caller === 'owner' ? access.permissionsOf(caller) : cluster.home.permissionsOf(caller, null),
        async call(request) {
          const signal = exchange.interrupted;
          const apply = async (): Promise<RegistryResponse> => {
            // Like Kafka clients, it waits while a snapshot is copied or restored, or it could take one of the snapshot's ids.
            const held = ClientGate.endOfHolds(cluster.home);
            if (held !== undefined) await unlessAborted(held, signal);
            return callRegistry(cluster, request, { caller, signal });
          };
          if (OWN_CALL_HEADER in exchange.request.headers) return apply();
          return ClientGate.serveRegistry(cluster.home, {
            signal,
            apply,
            disconnect: () => exchange.response.destroy(),
          });
        },
      };
    },
  });
}
