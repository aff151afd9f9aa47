// Compares three brokers at replication factor 3 with Apache Kafka.
import type { BenchOptions, BenchRow } from '../harness/bench.ts';
import { produceRecords, runProducer } from '../harness/producer-tool.ts';
import { alternate, ROUNDS, rowOf } from '../harness/side-by-side.ts';
import { ThreeNodes } from '../harness/three-nodes.ts';
import { cpuSeconds, residentMegabytes } from '../harness/watch.ts';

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
