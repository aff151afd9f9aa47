/** Loads the seeds or the snapshot of a cluster whose brokers run in other processes, with the same credentials as the nodes. */
import { systemClock, systemRandom, systemTimer } from '../base/system.ts';
import type { NodeConfig } from '../config/node-config.ts';
import type { NodeAddress } from '../peers/controller-channel.ts';
import type { ClientSession } from '../toolkit/client/client-session.ts';
import { ClusterClient } from '../toolkit/client/cluster-client.ts';
import { clientsOf } from './cluster-topics.ts';

/** The brokers hold the requests of clients until the seeds are loaded, but they take this client ID for a broker. */
export const SEEDING_CLIENT_ID = 'testkit-0';

/**
 * `addresses` are the brokers' listening addresses in node ID order. The advertised addresses are not used, because they
 * may be reachable only from outside a container.
 */
export async function inSessionAt(
  addresses: readonly NodeAddress[],
  config: NodeConfig,
  action: (session: ClientSession) => Promise<void>,
): Promise<void> {
  const connect = await clientsOf(config, { clientId: SEEDING_CLIENT_ID });
  const clients = addresses.map((address) => connect(address));
  const waits = { clock: systemClock, timer: systemTimer, signal: new AbortController().signal };
  const client = new ClusterClient({
    ...waits,
    brokers: { bootstrap: () => clients, at: ({ nodeId }) => clients[nodeId - 1]! },
  });
  try {
    await action({ ...waits, random: systemRandom, client });
  } finally {
    for (const each of clients) each.close();
  }
}
