// Measures `ottla --brokers 3`: its start time, the memory of all its processes, and how long a partition is unavailable for writes after
// its leader is killed, or after all brokers are.
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Kafka, logLevel } from 'kafkajs';
import { ProcessCluster } from '../../test/support/clusters/process-cluster.ts';
import { until } from '../../test/support/until.ts';
import { type BenchOptions, type BenchRow, median } from '../harness/bench.ts';
import { profileArguments } from '../harness/profile.ts';
import { noteProcess } from '../harness/watch.ts';

const BROKERS = 3;
const START_TARGET_MS = 1500;
const PSS_TARGET_MB = 300;
const SETTLE_MS = 3000;
const TOPIC = 'failover';
const RESTART_TOPIC = 'restart';
const RESTART_PARTITIONS = 50;

/** Returns the proportional set size, which divides each shared page among the processes that map it. */
function pssMegabytes(processId: number): number {
  const rollup = readFileSync(`/proc/${processId}/smaps_rollup`, 'utf8');
  return Number(/^Pss:\s+(\d+) kB/m.exec(rollup)?.[1] ?? Number.NaN) / 1024;
}

function clientOf(cluster: ProcessCluster): Kafka {
  return new Kafka({
    brokers: cluster.bootstrap.split(','),
    logLevel: logLevel.NOTHING,
    retry: { initialRetryTime: 20, maxRetryTime: 50, retries: 10_000 },
  });
}

/** Writes one record to every partition, with a new producer. */
async function writeEverywhere(cluster: ProcessCluster): Promise<void> {
  const producer = clientOf(cluster).producer();
  await producer.connect();
  const messages = Array.from({ length: RESTART_PARTITIONS }, (_, partition) => ({ partition, value: 'record' }));
  await producer.send({ topic: RESTART_TOPIC, acks: -1, messages });
  await producer.disconnect();
}

/** Kills all processes, and returns the time from the next start until every partition has acknowledged a record. */
async function restartMs(cluster: ProcessCluster): Promise<number> {
  await until(async () => (await cluster.partitionsOf([TOPIC]))[0]?.isrNodes.length === BROKERS);
  const admin = clientOf(cluster).admin();
  await admin.connect();
  const configEntries = [{ name: 'min.insync.replicas', value: '2' }];
  const topic = { topic: RESTART_TOPIC, numPartitions: RESTART_PARTITIONS, replicationFactor: BROKERS, configEntries };
  await admin.createTopics({ topics: [topic], waitForLeaders: false });
  await admin.disconnect();
  await writeEverywhere(cluster);
  await cluster.stopGroup('SIGKILL');

  const start = performance.now();
  await cluster.start();
  await until(async () => (await cluster.partitionsOf([RESTART_TOPIC])).every(({ isrNodes }) => isrNodes.length >= 2));
  await writeEverywhere(cluster);
  return performance.now() - start;
}

/** Returns the time from killing the leader until the next record is acknowledged. */
async function failoverMs(cluster: ProcessCluster): Promise<number> {
  const kafka = clientOf(cluster);
  const [admin, producer] = [kafka.admin(), kafka.producer({ idempotent: true, maxInFlightRequests: 1 })];
  await admin.connect();
  await producer.connect();
  await producer.send({ topic: TOPIC, acks: -1, messages: [{ value: 'before' }] });
  const { topics } = await admin.fetchTopicMetadata({ topics: [TOPIC] });
  const start = performance.now();
  cluster.signal(topics[0]!.partitions[0]!.leader, 'SIGKILL');
  await producer.send({ topic: TOPIC, acks: -1, messages: [{ value: 'after' }] });
  const failover = performance.now() - start;
  await producer.disconnect();
  await admin.disconnect();
  return failover;
}

export async function benchCluster({ size }: BenchOptions): Promise<BenchRow[]> {
  const rounds = { smoke: 1, quick: 2, full: 7 }[size];
  const starts: number[] = [];
  const memories: number[] = [];
  const failovers: number[] = [];
  const restarts: number[] = [];
  for (let round = 0; round < rounds; round++) {
    const folder = mkdtempSync(join(tmpdir(), 'ottla-bench-'));
    const start = performance.now();
    const topic = ['--topic', `${TOPIC}:1:3:min.insync.replicas=2`];
    const cluster = await ProcessCluster.startWith(profileArguments(), folder, BROKERS, ...topic);
    starts.push(performance.now() - start);
    try {
      await new Promise((resolve) => setTimeout(resolve, SETTLE_MS));
      const brokers = Array.from({ length: BROKERS }, (_, index) => cluster.processId(index + 1));
      const all = [cluster.supervisorProcessId, ...brokers];
      memories.push(all.reduce((sum, processId) => sum + pssMegabytes(processId), 0));
      for (const processId of brokers) await noteProcess('ottla', processId, null);
      failovers.push(await failoverMs(cluster));
      restarts.push(await restartMs(cluster));
    } finally {
      await cluster.stop();
      rmSync(folder, { recursive: true, force: true });
    }
  }
  return [
    { name: '--brokers 3: start to serving', value: median(starts), unit: 'ms', target: START_TARGET_MS },
    { name: '--brokers 3: memory of all processes (PSS)', value: median(memories), unit: 'MB', target: PSS_TARGET_MB },
    { name: '--brokers 3: kill -9 of a leader to the next acknowledged record', value: median(failovers), unit: 'ms' },
    {
      name: '--brokers 3: restart after kill -9 of all, until every partition is writable',
      value: median(restarts),
      unit: 'ms',
    },
  ];
}
