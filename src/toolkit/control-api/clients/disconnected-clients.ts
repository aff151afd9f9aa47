/** Finds the group members and the open transactions whose clients have no connection left to any broker. */
import {
  ClientPresence,
  type ConnectionUse,
  clientKey,
  memberKey,
  producerKey,
} from '../../../apis/pipeline/client-presence.ts';
import type { ListedMember } from '../../../coordinator/group/group-coordinator.ts';
import type { ConnectionFate } from '../../../wire/connection-context.ts';
import { requestError } from '../../client/request-errors.ts';
import type { NodeOperation, TestkitNode } from '../link/cluster-links.ts';

export type Participant = ListedMember | { readonly transactionalId: string };

export interface Disconnected {
  readonly participant: Participant;
  readonly coordinatorId: number;
  /** Whether the client closed its last connection. Otherwise a restart or a fault did, and the client may return. */
  readonly hasLeft: boolean;
  /** Whether it has left, but was told to rejoin, has reconnected before, or may have given up on a stalled broker. */
  readonly mayReconnect: boolean;
  /** Whether some open connection has the same client ID and address, and so may be the client's. */
  readonly hasLookalike: boolean;
}

export interface AllBrokers {
  callAll<Args, Result>(operation: NodeOperation<Args, Result>, args: Args): Promise<Result[]>;
}

type Coordinated = Pick<Disconnected, 'participant' | 'coordinatorId'>;
type Use = ConnectionFate & Omit<ConnectionUse, 'fate'>;

export const listParticipants: NodeOperation<null, Coordinated[]> = {
  name: 'clients.participants',
  async run({ groups, transactions, nodeId }) {
    const members = await groups.listMembers();
    if (typeof members === 'string') throw requestError('list the members of the groups', members);
    const open = await transactions.listTransactions({ states: ['Ongoing'], producerIds: [], durationMs: -1 });
    if (open.error !== 'NONE') throw requestError('list the open transactions', open.error);
    return [...members, ...open.transactions].map((participant) => ({ participant, coordinatorId: nodeId }));
  },
};

/** The sockets are polled between two iterations, so a connection that was closed just before the call is noticed. */
export async function noticeClosedConnections({ timeBudget }: TestkitNode): Promise<void> {
  await timeBudget.nextIteration();
  await timeBudget.nextIteration();
}

/** Returns the uses of each key, and the `clientKey` of every open connection. */
export const readPresence: NodeOperation<string[], { uses: Record<string, Use[]>; clients: string[] }> = {
  name: 'clients.presence',
  async run(node, keys) {
    await noticeClosedConnections(node);
    const usesOf = (key: string): Use[] =>
      node
        .lasting(ClientPresence)
        .usesOf(key)
        .map(({ fate, ...use }) => ({ ...use, ...fate }));
    const clients = node
      .connections()
      .flatMap(({ peer: { clientId, clientAddress, hasClientLeft } }) =>
        clientId === undefined || hasClientLeft ? [] : clientKey(clientId, `/${clientAddress}`),
      );
    return { uses: Object.fromEntries(keys.map((key) => [key, usesOf(key)])), clients: [...new Set(clients)] };
  },
};

export async function disconnectedClients(brokers: AllBrokers): Promise<Disconnected[]> {
  const all = (await brokers.callAll(listParticipants, null)).flat();
  if (all.length === 0) return [];
  const seen = await brokers.callAll(readPresence, [...new Set(all.flatMap(({ participant }) => keysOf(participant)))]);
  const clients = new Set(seen.flatMap((broker) => broker.clients));
  return all.flatMap(({ participant, coordinatorId }) => {
    const candidates = keysOf(participant).map((key) => seen.flatMap((broker) => broker.uses[key]!));
    const uses = candidates.find(({ length }) => length > 0) ?? [];
    if (uses.some(({ closedBy }) => closedBy === null)) return [];
    const [last] = uses.sort((a, b) => b.lastUsedMs - a.lastUsedMs);
    const hasLeft = last?.closedBy === 'client';
    // A producer sends no heartbeats, so an idle one that the broker disconnected may be alive without reconnecting.
    if ('transactionalId' in participant && !hasLeft) return [];
    const client = 'groupId' in participant ? clientKey(participant.clientId, participant.clientHost) : last!.client;
    const mayReconnect = hasLeft && (last.isToldToRejoin || last.hasReconnected || last.followsStall === true);
    return { participant, coordinatorId, hasLeft, mayReconnect, hasLookalike: clients.has(client) };
  });
}

/** The first key that a broker has seen counts. */
export function keysOf(participant: Participant): string[] {
  if ('transactionalId' in participant) return [producerKey(participant.transactionalId)];
  return [participant.memberId, ''].map((memberId) => memberKey(participant.groupId, memberId));
}
