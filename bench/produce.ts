// kafka-producer-perf-test against both servers: records per second from a cold and from a warm broker, its processor time and memory.
import type { BenchOptions, BenchRow, BenchSize } from './bench.ts';
import type { Contender } from './floor.ts';
import { createTopic, waitForEnd } from './log-data.ts';
import {
  alternate,
  alternateWithFloor,
  type ContenderKind,
  cpuSecondsOf,
  floorRateRows,
  floorRows,
  ROUNDS,
  residentMegabytes,
  rowOf,
  runTool,
  startContender,
} from './side-by-side.ts';

interface Workload {
  readonly recordBytes: number;
  readonly acks: '1' | 'all';
  readonly batchBytes: number;
  readonly compression: 'none' | 'lz4';
  readonly partitions: number;
}

/** A broker is warm in the third run. */
const RUNS = 3;
const runsOf = (size: BenchSize): number => (size === 'smoke' ? 1 : RUNS);
const GIGABYTE = 1e9;

const plain = { acks: 'all', batchBytes: 16_384, compression: 'none', partitions: 1 } as const;
const judgedWorkloads: readonly Workload[] = [
  { ...plain, recordBytes: 100 },
  { ...plain, recordBytes: 1024 },
];

function allWorkloads(): Workload[] {
  const workloads: Workload[] = [];
  for (const recordBytes of [100, 1024])
    for (const acks of ['1', 'all'] as const)
      for (const batchBytes of [16_384, 131_072])
        for (const compression of ['none', 'lz4'] as const)
          for (const partitions of [1, 12]) workloads.push({ recordBytes, acks, batchBytes, compression, partitions });
  return workloads;
}

interface ProducerLoad {
  readonly records: number;
  readonly recordsPerSecond?: number;
}

/** Gives records per second. */
export async function produceRecords(
  bootstrap: string,
  topic: string,
  workload: Omit<Workload, 'partitions'>,
  load: ProducerLoad,
): Promise<number> {
  return (await runProducer(bootstrap, topic, workload, load)).recordsPerSecond;
}

/** Main class of kafka-producer-perf-test. */
export const PRODUCER_TOOL = 'org.apache.kafka.tools.ProducerPerformance';

export function producerArguments(
  bootstrap: string,
  topic: string,
  { recordBytes, acks, batchBytes, compression }: Omit<Workload, 'partitions'>,
  { records, recordsPerSecond = -1 }: ProducerLoad,
): string[] {
  return [
    ...['--bootstrap-server', bootstrap, '--topic', topic, '--num-records', String(records)],
    ...['--record-size', String(recordBytes), '--throughput', String(recordsPerSecond), '--command-property'],
    ...[`acks=${acks}`, `batch.size=${batchBytes}`, `compression.type=${compression}`],
  ];
}

/** kafka-producer-perf-test, once. */
export async function runProducer(
  bootstrap: string,
  topic: string,
  workload: Omit<Workload, 'partitions'>,
  load: ProducerLoad,
): Promise<{ readonly recordsPerSecond: number; readonly p99Ms: number }> {
  const { records, recordsPerSecond = 0 } = load;
  const expectedMs = recordsPerSecond > 0 ? (records / recordsPerSecond) * 1000 : 0;
  const output = await runTool(PRODUCER_TOOL, producerArguments(bootstrap, topic, workload, load), expectedMs);
  const summary = output.trimEnd().split('\n').at(-1) ?? '';
  const rate = /records sent, ([\d.]+) records\/sec/.exec(summary)?.[1];
  const p99 = /(\d+) ms 99th/.exec(summary)?.[1];
  if (rate === undefined || p99 === undefined || !summary.startsWith(`${records} records sent`))
    throw new Error(`not a summary: ${summary}`);
  return { recordsPerSecond: Number(rate), p99Ms: Number(p99) };
}

interface Measuring {
  readonly rounds: number;
  readonly runs: number;
  readonly bytes: number;
  /** Ottla's memory is looked at when that much was produced, at least. */
  readonly residentAfterBytes?: number;
  readonly properties?: Readonly<Record<string, string>>;
}

const isPlain = ({ acks, batchBytes, compression, partitions }: Workload): boolean =>
  acks === plain.acks && batchBytes === plain.batchBytes && compression === 'none' && partitions === 1;

/**
 * Apache Kafka names the leaders of a new topic before all of them serve. Where it refuses a producer's first batch and takes the second,
 * the first is out of order until the producer gives it up.
 */
async function createServedTopic(broker: Contender, partitions: number): Promise<void> {
  await createTopic(broker, 'produced', {}, partitions);
  for (let partition = 0; partition < partitions; partition++) await waitForEnd(broker, 'produced', partition);
}

async function measureWorkload(
  workload: Workload,
  { rounds, runs, bytes, residentAfterBytes = 0, properties }: Measuring,
): Promise<BenchRow[]> {
  const records = Math.round(bytes / workload.recordBytes);
  const isJudged = isPlain(workload) && properties === undefined;
  const measure = async (kind: ContenderKind) => {
    const broker = await startContender(kind, { 'num.partitions': String(workload.partitions), ...properties });
    try {
      if (workload.partitions > 1) await createServedTopic(broker, workload.partitions);
      const rates: number[] = [];
      let warmCpuSeconds = 0;
      // A bare program has next to nothing to warm up.
      for (let run = kind === 'floor' ? Math.min(1, runs - 1) : 0; run < runs; run++) {
        const produce = () => produceRecords(broker.bootstrap, 'produced', workload, { records });
        if (run < runs - 1) {
          rates.push(await produce());
          continue;
        }
        const { result, seconds } = await cpuSecondsOf(broker.pid, produce);
        rates.push(result);
        warmCpuSeconds = seconds;
      }
      const missing = Math.ceil((residentAfterBytes - runs * bytes) / workload.recordBytes);
      if (kind === 'ottla' && missing > 0) {
        await produceRecords(broker.bootstrap, 'produced', workload, { records: missing });
      }
      return {
        cold: rates[0]!,
        warm: rates.at(-1)!,
        cpu: (warmCpuSeconds * GIGABYTE) / (records * workload.recordBytes),
        memory: residentMegabytes(broker.pid),
      };
    } finally {
      await broker.remove();
    }
  };
  const samples = isJudged ? await alternateWithFloor(rounds, measure) : await alternate(rounds, measure);
  const { recordBytes, acks, batchBytes, compression, partitions } = workload;
  const name = `${recordBytes} B, acks=${acks}, batch ${batchBytes >> 10} KiB, ${compression}, ${partitions} partition${partitions === 1 ? '' : 's'}`;
  const targetOf = (small: number, large: number): { targetAtLeast?: number } =>
    isJudged ? { targetAtLeast: recordBytes === 100 ? small : large } : {};
  return [
    rowOf(samples, 'cold', {
      name: `${name}: cold`,
      unit: 'records/s',
      ...(isJudged && recordBytes === 100 ? { targetAtLeast: 1.5 } : {}),
    }),
    rowOf(samples, 'warm', { name: `${name}: warm`, unit: 'records/s', ...targetOf(1.1, 1.3) }),
    ...floorRateRows(samples, 'warm', `${name}: warm`),
    rowOf(samples, 'cpu', { name: `${name}: broker CPU`, unit: 's/GB', ...(isJudged ? { target: 0.6 } : {}) }),
    ...floorRows(samples, 'cpu', `${name}: broker CPU`),
    rowOf(samples, 'memory', { name: `${name}: resident after it`, unit: 'MB' }),
  ];
}

const RESIDENT_TARGET_MB = 200;
/** Of one run: thousands of batches, so that a warm broker has compiled what it needs. */
const BYTES: Readonly<Record<BenchSize, number>> = { smoke: 1e6, quick: 1e8, full: 4e8 };

const isOfKibibytes = ({ recordBytes }: Workload): boolean => recordBytes === 1024;

export async function benchProduce({ size }: BenchOptions): Promise<BenchRow[]> {
  const rows: BenchRow[] = [];
  for (const workload of judgedWorkloads) {
    const residentAfterBytes = isOfKibibytes(workload) && size !== 'smoke' ? GIGABYTE : 0;
    const options = { rounds: ROUNDS[size], runs: runsOf(size), bytes: BYTES[size], residentAfterBytes };
    rows.push(...(await measureWorkload(workload, options)));
  }
  // Of the last one, which goes on until it is so much.
  const { value } = rows.findLast(({ name }) => name.endsWith('resident after it'))!;
  return [...rows, { name: 'resident memory after 1 GB of it', value, unit: 'MB', target: RESIDENT_TARGET_MB }];
}

/** Everything that a producer may be told to do, also what no line of goals.ts asks for. */
export async function benchWorkloads({ size }: BenchOptions): Promise<BenchRow[]> {
  const workloads = size === 'smoke' ? allWorkloads().slice(-1) : allWorkloads();
  const options = { rounds: ROUNDS[size], runs: runsOf(size), bytes: BYTES[size] / 2 };
  const rows: BenchRow[] = [];
  for (const workload of workloads) rows.push(...(await measureWorkload(workload, options)));
  return rows;
}

/** The same durability on both sides again, the stronger one: no acknowledgement before the disk has it. */
export async function benchFsync({ size }: BenchOptions): Promise<BenchRow[]> {
  const rows: BenchRow[] = [];
  for (const recordBytes of [100, 1024]) {
    const bytes = { smoke: 1e5, quick: 1e7, full: 1e8 }[size];
    const options = {
      rounds: ROUNDS[size],
      runs: { smoke: 1, quick: 2, full: RUNS }[size],
      bytes,
      properties: { 'log.flush.interval.messages': '1' },
    };
    rows.push(...(await measureWorkload({ ...plain, recordBytes }, options)));
  }
  return rows.map(({ name, value, unit, apache }) => ({
    name: `fsync, ${name}`,
    value,
    unit,
    ...(apache === undefined ? {} : { apache }),
  }));
}
