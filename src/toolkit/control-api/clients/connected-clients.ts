/** Lists the Kafka clients of all brokers. It reads the open connections on demand, and keeps no state of its own. */

import { unlessAborted } from '../../../base/abortable-waits.ts';
import { isOttlaBroker } from '../../../base/client-traits.ts';
import { fieldText } from '../../../base/event-log.ts';
import type { OpenConnection } from '../../../net/socket-server.ts';
import { unlessUnreachable } from '../../client/request-errors.ts';
import type { ClientList, ConnectedClient } from '../../public/clients.ts';
import type { NodeOperation, TestkitNode } from '../link/cluster-links.ts';
import type { Session } from '../session.ts';

export const CLIENTS_MAX = 1000;
/** How long a broker in another process may take to respond before the list is returned without its clients. */
const CALL_TIMEOUT_MS = 5000;

type Clients = Omit<ClientList, 'unreachable'>;

export const readClients: NodeOperation<null, Clients> = {
  name: 'clients.read',
  run: (node) => merged(node.connections().flatMap((connection) => clientOf(connection, node) ?? [])),
};

export async function listClients({ cluster, signal }: Session): Promise<ClientList> {
  const read = (nodeId: number): Promise<Clients | undefined> =>
    cluster.call(nodeId, readClients, null, CALL_TIMEOUT_MS).catch(unlessUnreachable);
  const nodeIds = cluster.brokerIds();
  const lists = await unlessAborted(Promise.all(nodeIds.map(read)), signal);
  const { clients, truncated } = merged(lists.flatMap((list) => list?.clients ?? []));
  return {
    clients: clients.toSorted((a, b) => (identityOf(a) < identityOf(b) ? -1 : 1)),
    truncated: truncated || lists.some((list) => list?.truncated),
    unreachable: nodeIds.filter((_, index) => lists[index] === undefined),
  };
}

/** Returns null unless the connection has sent a Kafka request, has logged in, and does not belong to a broker. */
function clientOf(connection: OpenConnection, { nodeId, clock }: TestkitNode): ConnectedClient | null {
  const { clientId, clientSoftwareName, clientSoftwareVersion, loginPhase, ...peer } = connection.peer;
  if (clientId === undefined || loginPhase !== undefined || isOttlaBroker(clientSoftwareName, clientId)) return null;
  const reported = (text: string): string | null => (text === 'unknown' ? null : fieldText(text));
  const idleMs = Math.max(0, Math.round(clock.monotonicMs() - connection.lastActiveMs()));
  return {
    // Events shorten a client ID in the same way, so the two can be compared.
    clientId: fieldText(clientId ?? ''),
    softwareName: reported(clientSoftwareName),
    softwareVersion: reported(clientSoftwareVersion),
    principal: fieldText(peer.principal),
    address: peer.clientAddress,
    listener: peer.listenerName,
    nodeIds: [nodeId],
    connections: 1,
    connectedTime: connection.connectedTimeMs,
    lastActiveTime: Math.max(connection.connectedTimeMs, clock.nowMs() - idleMs),
  };
}

/** Combines the entries of each client, and keeps the most recently active clients. */
export function merged(entries: readonly ConnectedClient[]): Clients {
  const byIdentity = new Map<string, ConnectedClient>();
  for (const entry of entries) {
    const identity = identityOf(entry);
    const known = byIdentity.get(identity);
    byIdentity.set(identity, known === undefined ? entry : combined(known, entry));
  }
  const clients = [...byIdentity.values()].sort((a, b) => b.lastActiveTime - a.lastActiveTime);
  return { clients: clients.slice(0, CLIENTS_MAX), truncated: clients.length > CLIENTS_MAX };
}

function combined(a: ConnectedClient, b: ConnectedClient): ConnectedClient {
  return {
    ...a,
    nodeIds: [...new Set([...a.nodeIds, ...b.nodeIds])].sort((x, y) => x - y),
    connections: a.connections + b.connections,
    connectedTime: Math.min(a.connectedTime, b.connectedTime),
    lastActiveTime: Math.max(a.lastActiveTime, b.lastActiveTime),
  };
}

function identityOf({
  clientId,
  softwareName,
  softwareVersion,
  principal,
  address,
  listener,
}: ConnectedClient): string {
  return JSON.stringify([clientId, address, principal, listener, softwareName, softwareVersion]);
}
