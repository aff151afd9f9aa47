// Measures many partitions on one broker: creating them, describing them, restarting with them, and their cost when idle.
import { readdirSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import type { RunningBroker } from '../../test/support/clusters/brokers.ts';
import type { BenchOptions, BenchRow } from '../harness/bench.ts';
import { runCold } from '../harness/java-clients.ts';
import { request } from '../harness/log-data.ts';
import { alternate, cpuSeconds, ROUNDS, residentMegabytes, rowOf, startServer } from '../harness/side-by-side.ts';

const MANY = 10_000;
/** Absolute targets for 10,000 partitions, which do not depend on Apache Kafka's figures. */
const RESIDENT_MB_MAX = 250;
const START_MS_MAX = 5000;
const IDLE_MS = 2000;
const POLL_MS = 50;

/** Waits until Metadata names a leader for every partition. */
async function allLed(broker: RunningBroker, partitions: number): Promise<void> {
  for (;;) {
    const answer = await request(broker, 'Metadata', 12, {
      topics: null,
      allowAutoTopicCreation: false,
      includeTopicAuthorizedOperations: false,
    }).catch(() => null);
    // As the schema says.
    const topics = (answer?.['topics'] ?? []) as { partitions: { errorCode: number; leaderId: number }[] }[];
    const all = topics.flatMap((topic) => topic.partitions);
    if (all.filter(({ errorCode, leaderId }) => errorCode === 0 && leaderId >= 0).length >= partitions) return;
    await sleep(POLL_MS);
  }
}

async function measure(partitions: number, rounds: number): Promise<BenchRow[]> {
  const samples = await alternate(rounds, async (kind) => {
    const broker = await startServer(kind);
    try {
      const program = async (action: string): Promise<number[]> =>
        (await runCold('PartitionsProgram', [broker.bootstrap, action, String(partitions)]))
          .trim()
          .split(' ')
          .map(Number);
      const [create, describe] = await program('create');
      const memory = residentMegabytes(broker.pid);
      await broker.stop();
      const start = performance.now();
      await broker.restart();
      await allLed(broker, partitions);
      const restart = performance.now() - start;
      const cpu = cpuSeconds(broker.pid);
      await sleep(IDLE_MS);
      return {
        create: create!,
        describe: describe!,
        memory,
        restart,
        cpu,
        memoryAfter: residentMegabytes(broker.pid),
        files: readdirSync(`/proc/${broker.pid}/fd`).length,
      };
    } finally {
      await broker.remove();
    }
  });
  const name = `${partitions.toLocaleString('en')} partitions`;
  const target = partitions === 1000 ? {} : { target: 0.5 };
  const restart = rowOf(samples, 'restart', { name: `${name}: start until all have leaders`, unit: 'ms', ...target });
  const memory = rowOf(samples, 'memory', { name: `${name}: resident memory after creation`, unit: 'MB' });
  const idle = rowOf(samples, 'memoryAfter', { name: `${name}: resident memory after the start, idle`, unit: 'MB' });
  const rows = [
    rowOf(samples, 'create', { name: `${name}: create`, unit: 'ms', ...target }),
    rowOf(samples, 'describe', { name: `${name}: describe all`, unit: 'ms' }),
    restart,
    rowOf(samples, 'cpu', { name: `${name}: CPU time of the start`, unit: 's' }),
    memory,
    idle,
    rowOf(samples, 'files', { name: `${name}: open files and sockets, idle`, unit: 'files' }),
  ];
  if (partitions !== MANY) return rows;
  return [
    ...rows,
    { name: `${name}: start of Ottla`, value: restart.value, unit: 'ms', target: START_MS_MAX },
    {
      name: `${name}: resident memory of Ottla, idle`,
      value: Math.max(memory.value, idle.value),
      unit: 'MB',
      target: RESIDENT_MB_MAX,
    },
  ];
}

export async function benchPartitions({ size }: BenchOptions): Promise<BenchRow[]> {
  if (size === 'smoke') return measure(100, 1);
  const many = await measure(MANY, size === 'quick' ? 1 : 2);
  return [...(await measure(1000, ROUNDS[size])), ...many];
}
