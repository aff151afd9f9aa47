/**
 * AlterClientQuotas, key 49, versions 0-1.
 *
 * KIP-546 defines the API, and KIP-612 adds the entity type `ip`. Version 1 is flexible.
 * Errors: An entity fails with INVALID_REQUEST if it is listed twice, or if it has an unknown type or key, an invalid
 * combination of types, or a value out of range. The error is POLICY_VIOLATION if the change is too large for one batch
 * of the metadata log.
 */

import type { Controller } from '../controller/controller.ts';
import { errorCode } from '../wire/errors.ts';
import {
  type AlterClientQuotasRequest,
  alterClientQuotasRequest,
  alterClientQuotasResponse,
} from '../wire/schema/alter-client-quotas.ts';
import type { Handler } from './handler.ts';
import { onCluster } from './pipeline/access.ts';

export interface HostLookup {
  /** Resolves a host name or an IP literal. Returns null if it cannot be resolved. */
  addressOf(host: string): Promise<string | null>;
}

export function alterClientQuotasHandler(services: {
  readonly controller: Pick<Controller, 'alterClientQuotas'>;
  readonly hosts: HostLookup;
}): Handler<typeof alterClientQuotasRequest, typeof alterClientQuotasResponse> {
  return {
    request: alterClientQuotasRequest,
    response: alterClientQuotasResponse,
    access: [onCluster('ALTER_CONFIGS')],
    async handle({ entries, validateOnly }) {
      const unknownHosts = await unknownHostsOf(entries, services.hosts);
      const results = await services.controller.alterClientQuotas(entries, { unknownHosts, validateOnly });
      return {
        entries: results.map(({ entity, error, message }) => ({
          errorCode: errorCode(error),
          errorMessage: message,
          entity,
        })),
      };
    },
    failed: ({ entries }, error, message) => ({
      entries: entries.map(({ entity }) => ({ errorCode: errorCode(error), errorMessage: message, entity })),
    }),
  };
}

async function unknownHostsOf(entries: AlterClientQuotasRequest['entries'], hosts: HostLookup): Promise<Set<string>> {
  const names = new Set(
    entries
      .flatMap(({ entity }) => entity)
      .flatMap(({ entityType, entityName }) => (entityType === 'ip' && entityName !== null ? [entityName] : [])),
  );
  const unknown = new Set<string>();
  // Host names are resolved one at a time. Only a few DNS lookups can run concurrently, and this request must not block
  // the lookups that this node needs to reach other nodes.
  for (const name of names) if ((await hosts.addressOf(name)) === null) unknown.add(name);
  return unknown;
}
