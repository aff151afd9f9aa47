/** What an operation works with during one call. */
import { setMaxListeners } from 'node:events';
import { unlessAborted } from '../../base/abortable-waits.ts';
import { type Permissions, SUPER_USER_PERMISSIONS } from '../../security/authorization/permissions.ts';
import type { ClientSession } from '../client/client-session.ts';
import { ClusterClient } from '../client/cluster-client.ts';
import { IdleProducers } from '../client/records/idle-producers.ts';
import type { RegistryTransport } from '../client/schemas/registry-transport.ts';
import { TestkitError } from '../public/errors.ts';
import { brokerInsight } from './broker-insight.ts';
import { waitForSafePlacement } from './brokers/safe-placement.ts';
import type { Caller, ClusterLinks } from './link/cluster-links.ts';
import { metadataPropagated } from './metadata-propagation.ts';
import { registryTransport } from './registry/call-registry.ts';

/** The context of an operation inside an Ottla broker. Its `client` acts with the caller's permissions. */
export interface Session extends ClientSession {
  readonly cluster: ClusterLinks;
  readonly caller: Caller;
  readonly permissions: () => Permissions;
  readonly registry: RegistryTransport;
}

export interface SessionOptions extends Pick<Session, 'cluster' | 'caller' | 'onResultBytes' | 'warn'> {
  readonly signal?: AbortSignal | undefined;
}

/** Runs `action` in a session that ends when `signal` aborts or the cluster stops. */
export async function inSession<T>(
  { cluster, caller, signal, onResultBytes, warn }: SessionOptions,
  action: (session: Session) => Promise<T>,
): Promise<T> {
  const { clock, timer, random } = cluster.platform;

  const ended = new AbortController();
  // Every request in flight listens to the signal.
  setMaxListeners(0, ended.signal);
  const cancel = (): void => ended.abort(new TestkitError('OTTLA_NOT_RUNNING', 'The call was cancelled.'));
  const stop = (): void => ended.abort(cluster.stopped.reason);

  cluster.stopped.throwIfAborted();
  if (signal?.aborted === true) cancel();
  signal?.addEventListener('abort', cancel);
  cluster.stopped.addEventListener('abort', stop);

  // The owner can restart a broker even if all brokers are down, when there is no home broker.
  const permissions = (): Permissions =>
    caller === 'owner' ? SUPER_USER_PERMISSIONS : cluster.home.permissionsOf(caller);
  const waits = { clock, timer, signal: ended.signal };

  try {
    return await action({
      ...waits,
      random,
      cluster,
      caller,
      onResultBytes,
      warn,
      metadataPropagated: () => unlessAborted(metadataPropagated(cluster), ended.signal),
      waitForSafePlacement: (placement) => waitForSafePlacement(cluster, waits, placement),
      lacksShortcuts: () => cluster.brokerIds().length > 0 && !cluster.home.config.hasShortcuts,
      idleProducers: () => cluster.home.service(IdleProducers),
      client: new ClusterClient({
        ...waits,
        brokers: cluster.brokersFor(caller),
        isKnownTopic: (name) => cluster.home.image().topicsByName.has(name),
        permissions,
        insight: brokerInsight(cluster, caller),
      }),
      permissions,
      mayHaveSubjects: async () => cluster.home.image().topicsByName.has(cluster.home.config.registry.topic),
      registry: registryTransport(cluster, caller, ended.signal),
    });
  } finally {
    signal?.removeEventListener('abort', cancel);
    cluster.stopped.removeEventListener('abort', stop);
  }
}
