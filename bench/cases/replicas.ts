// Compares three brokers at replication factor 3 with Apache Kafka, and measures `--brokers N` with one broker per core.
import { cpus } from 'node:os';
import { ProcessCluster } from '../../test/support/clusters/process-cluster.ts';
import { temporaryFolder } from '../../test/support/processes.ts';
import type { BenchOptions, BenchRow } from '../harness/bench.ts';
import { profileArguments } from '../harness/profile.ts';
import { alternate, ROUNDS, rowOf, startServer } from '../harness/side-by-side.ts';
import { ThreeNodes } from '../harness/three-nodes.ts';
import { cpuSeconds, newProbe, noteProcess, noteServing, residentMegabytes, restProbe } from '../harness/watch.ts';
import { produceRecords, runProducer } from './produce.ts';

const RECORD_BYTES = 1024;
const GIGABYTE = 1e9;
/** The target for CPU time, as a fraction of Apache Kafka's. */
const CPU_TARGET = 0.5;
const workload = { recordBytes: RECORD_BYTES, acks: 'all', batchBytes: 16_384, compression: 'none' } as const;

const sum = (values: readonly number[]): number => values.reduce((total, value) => total + value, 0);

export async function benchReplicas({ size }: BenchOptions): Promise<BenchRow[]> {
  const records = Math.round({ smoke: 1e6, quick: 5e7, full: 5e8 }[size] / RECORD_BYTES);
  const samples = await alternate(ROUNDS[size], async (kind) => {
    const cluster = await ThreeNodes.start(kind, { 'num.partitions': '3' });
    try {
      await produceRecords(cluster.bootstrap, 'replicated', workload, { records: Math.ceil(records / 2) });
      const before = sum(cluster.processIds.map(cpuSeconds));
      const { recordsPerSecond: rate, p99Ms: p99 } = await runProducer(cluster.bootstrap, 'replicated', workload, {
        records,
      });
      const cpu = ((sum(cluster.processIds.map(cpuSeconds)) - before) * GIGABYTE) / (records * RECORD_BYTES);
      await cluster.note();
      return { rate, p99, cpu, memory: sum(cluster.processIds.map(residentMegabytes)) };
    } finally {
      await cluster.remove();
    }
  });
  const what = 'three brokers, replication factor 3, 1 KiB, acks=all';
  return [
    rowOf(samples, 'rate', { name: what, unit: 'records/s', targetAtLeast: 1 }),
    rowOf(samples, 'p99', { name: `${what}: p99`, unit: 'ms', target: 1 }),
    rowOf(samples, 'cpu', { name: `${what}: CPU of all brokers`, unit: 's/GB', target: CPU_TARGET }),
    rowOf(samples, 'memory', { name: `${what}: resident memory of all brokers`, unit: 'MB' }),
  ];
}

interface Started {
  readonly bootstrap: string;
  readonly processIds: readonly number[];
  stop(): Promise<unknown>;
}

async function startBrokers(count: number, dataPath: string): Promise<Started> {
  if (count === 1) {
    const broker = await startServer('ottla', { 'num.partitions': '12' });
    return { bootstrap: broker.bootstrap, processIds: [broker.pid], stop: () => broker.remove() };
  }
  const probe = newProbe();
  const nodeArguments = [...profileArguments(), ...probe.nodeArguments];
  const cluster = await ProcessCluster.startWith(nodeArguments, dataPath, count, '--topic', 'spread:12:1');
  const processIds = Array.from({ length: count }, (_, index) => cluster.processId(index + 1));
  for (const processId of processIds) await noteServing(processId, probe);
  const stop = async () => {
    for (const processId of processIds) await noteProcess('ottla', processId, probe);
    await cluster.stop();
  };
  return { bootstrap: cluster.bootstrap, processIds, stop };
}

/** Measures whether more brokers raise the throughput on one machine, whose cores the clients also use. */
export async function benchBrokers({ size }: BenchOptions): Promise<BenchRow[]> {
  const records = Math.round({ smoke: 1e6, quick: 1e8, full: 1e9 }[size] / RECORD_BYTES);
  const rows: BenchRow[] = [];
  for (const count of new Set([1, Math.max(2, cpus().length)])) {
    const folder = temporaryFolder('bench-brokers');
    const { bootstrap, processIds, stop } = await startBrokers(count, folder.path);
    try {
      const produce = () => produceRecords(bootstrap, 'spread', workload, { records });
      await produce();
      for (const processId of processIds) await restProbe(processId, true);
      const before = sum(processIds.map(cpuSeconds));
      const rate = await produce();
      const cpu = ((sum(processIds.map(cpuSeconds)) - before) * GIGABYTE) / (records * RECORD_BYTES);
      const name = `--brokers ${count}, 12 partitions, 1 KiB, acks=all`;
      rows.push(
        { name, value: rate, unit: 'records/s' },
        { name: `${name}: CPU of all brokers`, value: cpu, unit: 's/GB' },
      );
    } finally {
      await stop();
      folder.remove();
    }
  }
  return rows;
}
