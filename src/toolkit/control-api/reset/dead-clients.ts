/** The step of a reset that removes the group members and aborts the transactions of clients that have died. */
import { memberKey } from '../../../apis/pipeline/client-presence.ts';
import { Removals } from '../../../apis/pipeline/member-watch.ts';
import { pause } from '../../../base/abortable-waits.ts';
import { quoted } from '../../../base/phrases.ts';
import { type AllBrokers, type Disconnected, disconnectedClients, keysOf } from '../clients/disconnected-clients.ts';
import type { NodeOperation, TestkitNode } from '../link/cluster-links.ts';
import { ClientHold } from './client-hold.ts';
import { allFinished, notReady, untilClear } from './step-waits.ts';

/** The time for a member to reconnect after a restart or a fault. It is the default `heartbeat.interval.ms`. */
const RECONNECT_MS = 3000;
/** The time for a client that has closed its connection to use another one, as after its coordinator has moved. */
const SWITCH_MS = 250;
const POLL_MS = 25;
/** The limit of the whole wait, including the time in which the brokers did not respond. */
const WAIT_MS_MAX = 10_000;

/** The keys of the members that the latest reset removed, in any of its attempts. */
class RemovedMembers {
  keys: readonly string[] = [];
}

export const forgetRemovedMembers: NodeOperation<null, null> = {
  name: 'reset.forgetMembers',
  worksWhileDown: true,
  run(node) {
    node.lasting(RemovedMembers).keys = [];
    node.lasting(Removals).exempt.clear();
    return null;
  },
};

const keyOf = ({ participant }: Disconnected): string => keysOf(participant)[0]!;

/**
 * Waits for the clients that may be alive, and returns the keys of those that stayed away throughout. This must precede
 * the hold, which would keep them from returning.
 */
export async function awaitReconnections(cluster: AllBrokers & { readonly home: TestkitNode }): Promise<Set<string>> {
  const { clock, timer, stopped } = cluster.home;
  const untilMs = clock.monotonicMs() + WAIT_MS_MAX;
  let absent: Set<string> | undefined;
  // Only the intended pauses count, because a client cannot return while a broker is stalled.
  for (let waitedMs = 0; ; waitedMs += POLL_MS) {
    const clients = await disconnectedClients(cluster);
    absent = new Set(clients.map(keyOf).filter((key) => absent?.has(key) ?? true));
    if (clock.monotonicMs() >= untilMs || clients.every((client) => waitedMs >= returnTimeMs(client))) return absent;
    await pause({ timer, signal: stopped }, POLL_MS);
  }
}

function returnTimeMs({ hasLeft, hasLookalike, mayReconnect }: Disconnected): number {
  if (mayReconnect) return RECONNECT_MS;
  if (hasLeft) return hasLookalike ? SWITCH_MS : 0;
  return hasLookalike ? 0 : RECONNECT_MS;
}

export async function removeDeadClients(
  cluster: AllBrokers & { readonly key: string; readonly absentClients: ReadonlySet<string> },
): Promise<void> {
  // A member that began to reconnect after the wait is kept away by the hold itself.
  const dead = (await disconnectedClients(cluster)).filter((client) =>
    client.mayReconnect ? cluster.absentClients.has(keyOf(client)) : client.hasLeft || !client.hasLookalike,
  );
  if (dead.length > 0) await cluster.callAll(removeClients, { key: cluster.key, dead });
}

export const removeClients: NodeOperation<{ key: string; dead: readonly Disconnected[] }, null> = {
  name: 'reset.removeClients',
  async run(node, { key, dead }) {
    node.service(ClientHold).assertHeld(key);
    // Every broker notes every member, because the coordinator may move before a test calls `expireMember`.
    const removed = node.lasting(RemovedMembers);
    const keys = dead.flatMap(({ participant: each }) =>
      'groupId' in each ? [each.memberId, each.instanceId ?? []].flat().map((id) => memberKey(each.groupId, id)) : [],
    );
    removed.keys = [...removed.keys, ...keys];
    await allFinished(
      dead.map(async ({ participant, coordinatorId }) => {
        if (coordinatorId !== node.nodeId) return;
        if ('transactionalId' in participant) return abortTransaction(node, participant.transactionalId);
        const result = await node.groups.expireMember(participant.groupId, participant.memberId, 'reset');
        if (typeof result !== 'string') return;
        throw notReady(`The group coordinator of broker ${node.nodeId} failed with ${result}.`);
      }),
    );
    return null;
  },
};

export function wasRemovedByReset(node: TestkitNode, groupId: string, memberId: string): boolean {
  return node.lasting(RemovedMembers).keys.includes(memberKey(groupId, memberId));
}

/** Does what the producer's successor would do, and waits for the markers, so that the reset deletes them too. */
function abortTransaction(node: TestkitNode, transactionalId: string): Promise<void> {
  return untilClear(node, async () => {
    const { error, state, timeoutMs } = node.transactions.describeTransaction(transactionalId);
    if (error !== 'NONE') throw notReady(`The transaction coordinator of broker ${node.nodeId} failed with ${error}.`);
    if (state === 'Ongoing') {
      await node.transactions.initProducerId({ transactionalId, timeoutMs, producerId: -1, producerEpoch: -1 });
    } else if (!state.startsWith('Prepare')) return null;
    return `The transaction of ${quoted(transactionalId)} does not abort. Check that all replicas are up.`;
  });
}
