// Runs kafka-producer-perf-test against both servers, and measures cold and warm throughput, CPU time and memory.
import type { RunningBroker } from '../../test/support/clusters/brokers.ts';
import type { BenchOptions, BenchRow, BenchSize } from '../harness/bench.ts';
import { type RunClient, runCold, runWarm } from '../harness/java-clients.ts';
import { createTopic, waitForEnd } from '../harness/log-data.ts';
import {
  alternate,
  cpuSecondsOf,
  floorRateRows,
  floorRows,
  medianOf,
  ROUNDS,
  rehearse,
  residentMegabytes,
  rowOf,
  SERVER_KINDS,
  startServer,
  together,
  withContenders,
} from '../harness/side-by-side.ts';
import { untilIdle } from '../harness/watch.ts';
import type { Contender } from './floor.ts';

interface Workload {
  readonly recordBytes: number;
  readonly acks: '1' | 'all';
  readonly batchBytes: number;
  readonly compression: 'none' | 'lz4';
  readonly partitions: number;
}

/** A broker is warm in the third run. */
const RUNS = 3;
const runsOf = (size: BenchSize): number => (size === 'smoke' ? 2 : RUNS);
/** The client needs a second warm-up run, because the end of the first makes the JVM deoptimize some code. */
const REHEARSALS = 2;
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
  /** The default is `runCold`. */
  readonly run?: RunClient;
}

/** Returns the records per second. */
export async function produceRecords(
  bootstrap: string,
  topic: string,
  workload: Omit<Workload, 'partitions'>,
  load: ProducerLoad,
): Promise<number> {
  return (await runProducer(bootstrap, topic, workload, load)).recordsPerSecond;
}

/** Main class of kafka-producer-perf-test. */
const PRODUCER_TOOL = 'org.apache.kafka.tools.ProducerPerformance';

function producerArguments(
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

/** Runs kafka-producer-perf-test once. */
export async function runProducer(
  bootstrap: string,
  topic: string,
  workload: Omit<Workload, 'partitions'>,
  load: ProducerLoad,
): Promise<{ readonly recordsPerSecond: number; readonly p99Ms: number }> {
  const { records, recordsPerSecond = 0, run = runCold } = load;
  const expectedMs = recordsPerSecond > 0 ? (records / recordsPerSecond) * 1000 : 0;
  const output = await run(PRODUCER_TOOL, producerArguments(bootstrap, topic, workload, load), expectedMs);
  const summary = output.trimEnd().split('\n').at(-1) ?? '';
  const rate = /records sent, ([\d.]+) records\/sec/.exec(summary)?.[1];
  const p99 = /(\d+) ms 99th/.exec(summary)?.[1];
  if (rate === undefined || p99 === undefined || !summary.startsWith(`${records} records sent`))
    throw new Error(`unexpected last line from kafka-producer-perf-test: ${summary}`);
  return { recordsPerSecond: Number(rate), p99Ms: Number(p99) };
}

interface Measuring {
  readonly rounds: number;
  readonly runs: number;
  readonly bytes: number;
  readonly properties?: Readonly<Record<string, string>>;
}

const nameOf = ({ recordBytes, acks, batchBytes, compression, partitions }: Workload): string =>
  `${recordBytes} B, acks=${acks}, batch ${batchBytes >> 10} KiB, ${compression}, ${partitions} partition${partitions === 1 ? '' : 's'}`;

/** Returns the records per second. */
function produceBytes({ bootstrap }: Contender, workload: Workload, bytes: number, run: RunClient): Promise<number> {
  return produceRecords(bootstrap, 'produced', workload, { records: Math.ceil(bytes / workload.recordBytes), run });
}

/** Warms up the client. Otherwise, its JIT compilation would slow down the first server that is measured. */
function rehearseProducer(workload: Workload, bytes: number): Promise<void> {
  return rehearse(async (broker) => {
    await createServedTopic(broker, workload.partitions);
    for (let run = 0; run < REHEARSALS; run++) await produceBytes(broker, workload, bytes, runWarm);
  });
}

async function warmRun(server: Contender, workload: Workload, bytes: number) {
  const { result, seconds } = await cpuSecondsOf(server.pid, () => produceBytes(server, workload, bytes, runWarm));
  return { warm: result, cpu: (seconds * GIGABYTE) / bytes, memory: residentMegabytes(server.pid) };
}

/**
 * Creates the topic and waits until every partition serves, because Apache Kafka reports leaders before they are ready. If it rejects a
 * producer's first batch and accepts the second, the first stays out of sequence until it expires.
 */
async function createServedTopic(broker: RunningBroker, partitions: number): Promise<void> {
  await createTopic(broker, 'produced', {}, partitions);
  for (let partition = 0; partition < partitions; partition++) await waitForEnd(broker, 'produced', partition);
}

/** Measures one server at a time. Each completes all of its runs before the next one starts. */
async function measureWorkload(
  workload: Workload,
  { rounds, runs, bytes, properties }: Measuring,
): Promise<BenchRow[]> {
  await rehearseProducer(workload, bytes);
  const samples = await alternate(rounds, async (kind) => {
    const broker = await startServer(kind, properties);
    try {
      if (workload.partitions > 1) await createServedTopic(broker, workload.partitions);
      const cold = await produceBytes(broker, workload, bytes, runCold);
      for (let run = 2; run < runs; run++) await produceBytes(broker, workload, bytes, runWarm);
      await untilIdle(broker.pid);
      return { cold, ...(await warmRun(broker, workload, bytes)) };
    } finally {
      await broker.remove();
    }
  });
  const name = nameOf(workload);
  return [
    rowOf(samples, 'cold', { name: `${name}: cold`, unit: 'records/s' }),
    rowOf(samples, 'warm', { name: `${name}: warm`, unit: 'records/s' }),
    rowOf(samples, 'cpu', { name: `${name}: broker CPU`, unit: 's/GB' }),
    rowOf(samples, 'memory', { name: `${name}: resident memory afterwards`, unit: 'MB' }),
  ];
}

const RESIDENT_TARGET_MB = 200;
/** The bytes of one run. They make thousands of batches, so that a warm broker has compiled its hot path. */
const BYTES: Readonly<Record<BenchSize, number>> = { smoke: 1e6, quick: 1e8, full: 4e8 };
/** The warm runs are the second to the fourth. If a server keeps getting faster, their median is the third run, barring noise. */
const WARM_RUNS: Readonly<Record<BenchSize, number>> = { smoke: 1, quick: 3, full: 3 };

/** Alternates runs between both servers and the bare Node program. Ottla then receives more data until it has `residentAfterBytes` in total. */
function judgedRound(workload: Workload, size: BenchSize, residentAfterBytes: number) {
  const bytes = BYTES[size];
  return withContenders({}, async (inTurn) => {
    const firstRun = (run: RunClient) => async (server: Contender) => ({
      cold: await produceBytes(server, workload, bytes, run),
    });
    const cold = await inTurn(1, firstRun(runCold), SERVER_KINDS);
    // The bare Node program's first run is not reported, so it can use the warm client instead of a new JVM.
    await inTurn(1, firstRun(runWarm), ['floor']);
    const warm = await inTurn(WARM_RUNS[size], (server) => warmRun(server, workload, bytes));
    const missingBytes = residentAfterBytes - (1 + WARM_RUNS[size]) * bytes;
    const fill = async (server: Contender) => {
      if (missingBytes > 0) await produceBytes(server, workload, missingBytes, runWarm);
      return { memory: residentMegabytes(server.pid) };
    };
    return { cold, warm, filled: await inTurn(1, fill, ['ottla']) };
  });
}

export async function benchProduce({ size }: BenchOptions): Promise<BenchRow[]> {
  const rows: BenchRow[] = [];
  for (const workload of judgedWorkloads) {
    const isSmall = workload.recordBytes === 100;
    await rehearseProducer(workload, BYTES[size]);
    const rounds = [];
    for (let round = 0; round < ROUNDS[size]; round++) {
      rounds.push(await judgedRound(workload, size, isSmall || size === 'smoke' ? 0 : GIGABYTE));
    }
    const cold = together(rounds.map((round) => round.cold));
    const warm = together(rounds.map((round) => round.warm));
    const name = nameOf(workload);
    rows.push(
      rowOf(cold, 'cold', { name: `${name}: cold`, unit: 'records/s', ...(isSmall ? { targetAtLeast: 1.5 } : {}) }),
      rowOf(warm, 'warm', { name: `${name}: warm`, unit: 'records/s', targetAtLeast: isSmall ? 1.1 : 1.3 }),
      ...floorRateRows(warm, 'warm', `${name}: warm`),
      rowOf(warm, 'cpu', { name: `${name}: broker CPU`, unit: 's/GB', target: 0.6 }),
      ...floorRows(warm, 'cpu', `${name}: broker CPU`),
      rowOf(warm, 'memory', { name: `${name}: resident memory afterwards`, unit: 'MB' }),
    );
    if (isSmall) continue;
    const value = medianOf(together(rounds.map((round) => round.filled)), 'ottla', 'memory');
    rows.push({ name: 'resident memory after producing 1 GB', value, unit: 'MB', target: RESIDENT_TARGET_MB });
  }
  return rows;
}

/** Measures all combinations of producer settings, including those without a target in goals.ts. */
export async function benchWorkloads({ size }: BenchOptions): Promise<BenchRow[]> {
  const workloads = size === 'smoke' ? allWorkloads().slice(-1) : allWorkloads();
  const options = { rounds: ROUNDS[size], runs: runsOf(size), bytes: BYTES[size] / 2 };
  const rows: BenchRow[] = [];
  for (const workload of workloads) rows.push(...(await measureWorkload(workload, options)));
  return rows;
}

/** Measures both servers with an fsync before each acknowledgement. */
export async function benchFsync({ size }: BenchOptions): Promise<BenchRow[]> {
  const rows: BenchRow[] = [];
  for (const recordBytes of [100, 1024]) {
    const bytes = { smoke: 1e5, quick: 1e7, full: 1e8 }[size];
    const options = {
      rounds: ROUNDS[size],
      runs: size === 'full' ? RUNS : 2,
      bytes,
      properties: { 'log.flush.interval.messages': '1' },
    };
    rows.push(...(await measureWorkload({ ...plain, recordBytes }, options)));
  }
  return rows.map((row) => ({ ...row, name: `fsync, ${row.name}` }));
}
