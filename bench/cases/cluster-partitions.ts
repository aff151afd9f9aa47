// Measures many partitions that are replicated on all of three brokers: their creation, the loss of a broker that leads a third of them,
// that broker's return, and a restart of the whole cluster.
import { setTimeout as sleep } from 'node:timers/promises';
import type { BenchOptions, BenchRow } from '../harness/bench.ts';
import { runCold } from '../harness/java-clients.ts';
import { request } from '../harness/log-data.ts';
import { alternate, KINDS_OF_THREE, rowOf } from '../harness/side-by-side.ts';
import { ThreeNodes } from '../harness/three-nodes.ts';
import { cpuSeconds } from '../harness/watch.ts';

const POLL_MS = 50;
const EARLIEST_TIMESTAMP = -2;

interface LedPartition {
  readonly topic: string;
  readonly partitionIndex: number;
  readonly leaderId: number;
  readonly isr: number;
}

/** Returns the partitions that have a leader in this broker's metadata, or an empty list if the broker does not respond. */
async function partitionsOf(nodes: ThreeNodes, nodeId: number): Promise<LedPartition[]> {
  const body = { topics: null, allowAutoTopicCreation: false, includeTopicAuthorizedOperations: false };
  const answer = await request({ port: nodes.portOf(nodeId) }, 'Metadata', 12, body).catch(() => null);
  // As the schema says.
  const topics = (answer?.['topics'] ?? []) as {
    name: string;
    partitions: { errorCode: number; partitionIndex: number; leaderId: number; isrNodes: number[] }[];
  }[];
  return topics.flatMap(({ name: topic, partitions }) =>
    partitions
      .filter(({ errorCode, leaderId }) => errorCode === 0 && leaderId >= 0)
      .map(({ partitionIndex, leaderId, isrNodes }) => ({ topic, partitionIndex, leaderId, isr: isrNodes.length })),
  );
}

async function activeController(nodes: ThreeNodes, nodeId: number): Promise<number> {
  const body = { topics: [{ topicName: '__cluster_metadata', partitions: [{ partitionIndex: 0 }] }] };
  const answer = await request({ port: nodes.portOf(nodeId) }, 'DescribeQuorum', 1, body);
  const [topic] = answer['topics'] as { partitions: { leaderId: number }[] }[]; // as the schema says
  return topic!.partitions[0]!.leaderId;
}

/** Returns whether every leader serves ListOffsets for all of its partitions. */
async function allAnswer(nodes: ThreeNodes, partitions: readonly LedPartition[]): Promise<boolean> {
  for (const nodeId of nodes.nodeIds) {
    const byTopic = new Map<string, { partitionIndex: number; currentLeaderEpoch: number; timestamp: number }[]>();
    for (const { topic, partitionIndex, leaderId } of partitions) {
      if (leaderId !== nodeId) continue;
      const asked = byTopic.get(topic) ?? [];
      if (asked.length === 0) byTopic.set(topic, asked);
      asked.push({ partitionIndex, currentLeaderEpoch: -1, timestamp: EARLIEST_TIMESTAMP });
    }
    if (byTopic.size === 0) continue;
    const topics = Array.from(byTopic, ([name, asked]) => ({ name, partitions: asked }));
    const body = { replicaId: -1, isolationLevel: 0, topics };
    const answer = await request({ port: nodes.portOf(nodeId) }, 'ListOffsets', 7, body).catch(() => null);
    const answered = answer?.['topics'] as { partitions: { errorCode: number }[] }[] | undefined; // as the schema says
    if (answered?.every((topic) => topic.partitions.every(({ errorCode }) => errorCode === 0)) !== true) return false;
  }
  return true;
}

/** Waits until `count` partitions in the metadata of `nodeId` satisfy `isReady`, and their leaders serve them. */
async function untilReady(
  nodes: ThreeNodes,
  nodeId: number,
  count: number,
  isReady: (partition: LedPartition) => boolean,
): Promise<void> {
  for (;;) {
    const partitions = await partitionsOf(nodes, nodeId);
    if (partitions.filter(isReady).length === count && (await allAnswer(nodes, partitions))) return;
    await sleep(POLL_MS);
  }
}

/** Restores the preferred leaders, because brokers can lose their leaderships on an overloaded machine. */
async function electPreferred(nodes: ThreeNodes, nodeId: number): Promise<void> {
  const body = { electionType: 0, topicPartitions: null, timeoutMs: 60_000 };
  await request({ port: nodes.portOf(nodeId) }, 'ElectLeaders', 2, body);
}

const processorTime = (nodes: ThreeNodes): number =>
  nodes.processIds.reduce((sum, processId) => sum + cpuSeconds(processId), 0);

async function measure(nodes: ThreeNodes, count: number) {
  const [firstId] = nodes.nodeIds as [number];
  const beforeCreate = processorTime(nodes);
  const printed = await runCold('PartitionsProgram', [nodes.bootstrap, 'create', String(count)]);
  const create = Number(printed.trim().split(' ')[0]);
  const createCpu = processorTime(nodes) - beforeCreate;

  // The victim is not the active controller, whose loss would add an election and a session timeout. The failover benchmark covers that
  // case.
  const activeId = await activeController(nodes, firstId);
  const victimId = nodes.nodeIds.find((nodeId) => nodeId !== firstId && nodeId !== activeId)!;
  const ledByVictim = async (): Promise<number> =>
    (await partitionsOf(nodes, firstId)).filter(({ leaderId }) => leaderId === victimId).length;
  let led = 0;
  while (led < count / 4) {
    await electPreferred(nodes, firstId);
    await untilReady(nodes, firstId, count, ({ isr }) => isr === nodes.nodeIds.length);
    led = await ledByVictim();
  }
  const killStart = performance.now();
  await nodes.kill(victimId);
  const beforeFailover = processorTime(nodes);
  while ((await ledByVictim()) === led) await sleep(POLL_MS);
  const moveStart = performance.now();
  await untilReady(nodes, firstId, count, ({ leaderId }) => leaderId !== victimId);
  const failover = performance.now() - killStart;
  const move = performance.now() - moveStart;
  const failoverCpu = processorTime(nodes) - beforeFailover;

  const returnStart = performance.now();
  await nodes.startAgain(victimId);
  await untilReady(nodes, firstId, count, ({ isr }) => isr === nodes.nodeIds.length);
  const comeBack = performance.now() - returnStart;

  await nodes.stopAll();
  const restartStart = performance.now();
  await nodes.startAll();
  await untilReady(nodes, firstId, count, () => true);
  const restart = performance.now() - restartStart;
  const restartCpu = processorTime(nodes);
  await nodes.note();
  return { create, createCpu, failover, move, failoverCpu, comeBack, restart, restartCpu };
}

export async function benchClusterPartitions({ size }: BenchOptions): Promise<BenchRow[]> {
  const count = { smoke: 100, quick: 1000, full: 10_000 }[size];
  const samples = await alternate(
    // Apache Kafka takes minutes for 10,000.
    1,
    async (kind) => {
      const nodes = await ThreeNodes.start(kind, {});
      try {
        return await measure(nodes, count);
      } finally {
        await nodes.remove();
      }
    },
    KINDS_OF_THREE[size],
  );
  const name = `${count.toLocaleString('en')} partitions on three brokers`;
  const [unit, target] = ['ms', 1];
  const cpu = 'CPU of all brokers';
  return [
    rowOf(samples, 'create', { name: `${name}: create`, unit, target }),
    rowOf(samples, 'createCpu', { name: `${name}: create: ${cpu}`, unit: 's' }),
    rowOf(samples, 'failover', { name: `${name}: kill -9 of one until all have leaders`, unit, target }),
    rowOf(samples, 'move', { name: `${name}: kill -9 of one: from the first new leader to the last`, unit }),
    rowOf(samples, 'failoverCpu', { name: `${name}: kill -9 of one: ${cpu}`, unit: 's' }),
    rowOf(samples, 'comeBack', { name: `${name}: killed broker back in the ISR`, unit }),
    rowOf(samples, 'restart', { name: `${name}: restart of all until all have leaders`, unit, target }),
    rowOf(samples, 'restartCpu', { name: `${name}: restart: ${cpu}`, unit: 's' }),
  ];
}
