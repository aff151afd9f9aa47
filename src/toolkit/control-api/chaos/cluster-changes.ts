/** Moves leaders and restarts brokers without losing a record, even one that was acknowledged with acks=1. */
import { quoted } from '../../../base/phrases.ts';
import type { TopicPartition } from '../../../base/topic-partition.ts';
import {
  alterPartitionReassignmentsRequest,
  alterPartitionReassignmentsResponse,
} from '../../../wire/schema/alter-partition-reassignments.ts';
import { electLeadersRequest, electLeadersResponse } from '../../../wire/schema/elect-leaders.ts';
import { unlessUnreachable } from '../../client/request-errors.ts';
import type { ChaosKind } from '../../public/chaos.ts';
import { ClientGate } from '../faults/client-gate.ts';
import type { ClusterLinks, NodeOperation } from '../link/cluster-links.ts';
import { STEP_TIMEOUT_MS, untilClear, untilCurrent, userPartitions } from '../reset/step-waits.ts';
import type { Session } from '../session.ts';
import { type Hit, hitWithRule } from './hit-reports.ts';

const HOLD_KEY = 'chaos';
const HOLD_LIMIT_MS = 60_000;
/** With fewer brokers, the quorum would lose its majority. */
const RESTART_BROKERS_MIN = 3;

/** Returns why the cluster does not allow a kind, or null if it does. Only a local cluster keeps a restarted broker's data. */
export function unavailability(cluster: ClusterLinks, kind: ChaosKind): string | null {
  const brokerCount = cluster.home.image().brokers.size;
  if (kind === 'leader-change' && brokerCount < 2) return 'several brokers';
  const mayRestart = cluster.control !== null && brokerCount >= RESTART_BROKERS_MIN;
  return kind === 'broker-restart' && !mayRestart ? `a local cluster of at least ${RESTART_BROKERS_MIN} brokers` : null;
}

/** Holds a broker's clients until `resumeClients`. Returns true once its followers have everything that it acknowledged. */
export const quiesceBroker: NodeOperation<null, boolean> = {
  name: 'chaos.quiesce',
  async run(node) {
    const gate = node.service(ClientGate);
    gate.hold(HOLD_KEY, HOLD_LIMIT_MS);
    if (!(await gate.drain(STEP_TIMEOUT_MS))) return false;
    const isAhead = (): boolean =>
      userPartitions(node).some((each) => each.isLeader && each.highWatermark < each.log.logEndOffset);
    await untilClear(node, () => (isAhead() ? `The followers of broker ${node.nodeId} are behind.` : null));
    return true;
  },
};

export const resumeClients: NodeOperation<null, null> = {
  name: 'chaos.resume',
  worksWhilePaused: true,
  run(node) {
    node.service(ClientGate).resume(HOLD_KEY);
    return null;
  },
};

async function whileQuiet(
  cluster: ClusterLinks,
  nodeId: number,
  change: () => Promise<Hit | null>,
): Promise<Hit | null> {
  try {
    const isQuiet = isHealthy(cluster) && (await cluster.call(nodeId, quiesceBroker, null));
    // Another broker may have failed during the wait.
    return isQuiet && isHealthy(cluster) ? await change() : null;
  } finally {
    await cluster.call(nodeId, resumeClients, null).catch(unlessUnreachable);
  }
}

/** An operator would not touch a cluster that has a broker down, a replica out of sync or a reassignment in progress. */
function isHealthy({ home, control }: ClusterLinks): boolean {
  const { brokers, topicsByName } = home.image();
  if ([...brokers].some(([nodeId, { fenced }]) => fenced || (control?.stateOf(nodeId) ?? 'running') !== 'running'))
    return false;
  return [...topicsByName.values()].every(({ partitions }) =>
    [...partitions.values()].every(
      ({ isr, replicas, addingReplicas, removingReplicas }) =>
        isr.length === replicas.length && addingReplicas.length + removingReplicas.length === 0,
    ),
  );
}

/** Returns null if it changed nothing. The order of the replicas is the same afterwards. */
export async function moveLeader(
  { cluster, client }: Session,
  { topic, partition }: TopicPartition,
  choice: number,
): Promise<Hit | null> {
  const current = () => cluster.home.image().topicsByName.get(topic)?.partitions.get(partition);
  const { leader = -1, replicas = [] } = current() ?? {};
  const followers = replicas.filter((nodeId) => nodeId !== leader);
  const next = followers[choice % followers.length];
  if (next === undefined || leader < 0) return null;
  const reorder = (order: readonly number[]) =>
    client.sendToAny(
      { request: alterPartitionReassignmentsRequest, response: alterPartitionReassignmentsResponse },
      { body: { topics: [{ name: topic, partitions: [{ partitionIndex: partition, replicas: order }] }] } },
    );
  return whileQuiet(cluster, leader, async () => {
    // Somebody else may reassign the partition at any time, and that must not be undone.
    const hasOrder = (order: readonly number[]): boolean => current()?.replicas.join() === order.join();
    if (!hasOrder(replicas)) return null;
    // Kafka can only elect the first replica.
    const preferred = [next, ...replicas.filter((nodeId) => nodeId !== next)];
    if ((await reorder(preferred)).body.responses[0]?.partitions[0]?.errorCode !== 0) return null;
    try {
      const body = { topicPartitions: [{ topic, partitions: [partition] }] };
      const election = await client.sendToAny(
        { request: electLeadersRequest, response: electLeadersResponse },
        { body },
      );
      if (election.body.replicaElectionResults[0]?.partitionResult[0]?.errorCode !== 0) return null;
    } finally {
      if (hasOrder(preferred) || hasOrder(replicas)) await reorder(replicas);
    }
    await untilClear(cluster.home, () => (current()?.leader === next ? null : `Broker ${next} was not elected.`));
    // The old leader must know of the change before it serves its clients again.
    await cluster.call(leader, awaitMetadata, cluster.home.image().highestOffset);
    const description = `Moved the leader of topic ${quoted(topic)}, partition ${partition}, from broker ${leader} to broker ${next}.`;
    return hitWithRule('leader-change', description, { topic, partition, error: 'NOT_LEADER_OR_FOLLOWER' });
  });
}

export const awaitMetadata: NodeOperation<number, null> = {
  name: 'chaos.awaitMetadata',
  run: (node, offset) => untilCurrent(node, offset).then(() => null),
};

/** Returns null if it changed nothing. It spares the home broker, which directs the run. */
export async function restartBroker({ cluster }: Session, choice: number): Promise<Hit | null> {
  const others = cluster.brokerIds().filter((nodeId) => nodeId !== cluster.home.nodeId);
  const [nodeId, { control }] = [others[choice % others.length], cluster];
  if (nodeId === undefined || control === null) return null;
  return whileQuiet(cluster, nodeId, async () => {
    await control.change(nodeId, 'restart');
    return {
      kind: 'broker-restart',
      description: `Restarted broker ${nodeId}.`,
      rule: null,
      call: `await kafka.restart(${nodeId});`,
    };
  });
}
