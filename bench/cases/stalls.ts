// Measures the longest wait of a second client while the broker does a long task, at the usual size and at ten times that size.
import type { RunningBroker } from '../../test/support/clusters/brokers.ts';
import type { BenchOptions, BenchRow, BenchSize } from '../harness/bench.ts';
import { startServer } from '../harness/side-by-side.ts';
import { manyRetries } from './retry-stall.ts';
import {
  compressedBatches,
  manyGroups,
  manyNames,
  manySegments,
  OFFSETS_PARTITIONS,
  offsetExpiry,
  type Stall,
} from './stall-cases.ts';

const CPU_TARGET_MS = 50;

interface Scale {
  readonly batchBytes: number;
  readonly batchSize: string;
  readonly segments: number;
  readonly groups: number;
  readonly names: number;
  readonly producers: number;
}

const tiny: Scale = { batchBytes: 100_000, batchSize: '100 KB', segments: 20, groups: 20, names: 3000, producers: 3 };
const usual: Scale = {
  batchBytes: 8_000_000,
  batchSize: '8 MB',
  segments: 5000,
  groups: 10_000,
  names: 100_000,
  producers: 200,
};
/** The batch is large enough to be streamed, and an array may have a million elements. */
const tenfold: Scale = {
  batchBytes: 99 * 1_048_576,
  batchSize: '99 MiB',
  segments: 50_000,
  groups: 100_000,
  names: 1_000_000,
  // With more, a producer's five batches would span more than the broker searches.
  producers: 900,
};
const scales: Readonly<Record<BenchSize, readonly Scale[]>> = { smoke: [tiny], quick: [usual], full: [usual, tenfold] };

export async function benchStalls({ size }: BenchOptions): Promise<BenchRow[]> {
  const stalls: Stall[] = [];
  const run = async (measure: (broker: RunningBroker) => Promise<Stall[]>, properties: Record<string, string> = {}) => {
    const all = { 'offsets.topic.num.partitions': String(OFFSETS_PARTITIONS), ...properties };
    const broker = await startServer('ottla', all, { isProbed: false });
    try {
      stalls.push(...(await measure(broker)));
    } finally {
      await broker.remove();
    }
  };
  for (const { batchBytes, batchSize, segments, groups, names, producers } of scales[size]) {
    await run((broker) => compressedBatches(broker, batchBytes, batchSize));
    await run((broker) => manySegments(broker, segments), {
      'log.initial.task.delay.ms': '0',
      'log.retention.check.interval.ms': '200',
    });
    await run((broker) => manyGroups(broker, groups));
    await run((broker) => offsetExpiry(broker, groups), { 'offsets.retention.check.interval.ms': '1000' });
    await run((broker) => manyNames(broker, names));
    await run((broker) => manyRetries(broker, producers));
  }
  return stalls.flatMap(({ name, cpuMs, wallMs, oneBatchCpuMs }) => [
    {
      name: `${name}: CPU time`,
      unit: 'ms',
      value: cpuMs,
      target: Math.max(CPU_TARGET_MS, Math.ceil(oneBatchCpuMs ?? 0)),
    },
    { name: `${name}: wall time`, unit: 'ms', value: wallMs },
    ...(oneBatchCpuMs === undefined
      ? []
      : [{ name: `${name}: CPU time of one batch`, unit: 'ms', value: oneBatchCpuMs }]),
  ]);
}
