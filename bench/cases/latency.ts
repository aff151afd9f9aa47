// Measures the end-to-end latency of single records with the Java clients, on an idle broker and with 50 MB/s of other traffic.
import { setTimeout as sleep } from 'node:timers/promises';
import type { RunningBroker } from '../../test/support/clusters/brokers.ts';
import type { BenchOptions, BenchRow, BenchSize } from '../harness/bench.ts';
import { runCold, runWarm } from '../harness/java-clients.ts';
import { createTopic, waitForEnd } from '../harness/log-data.ts';
import { produceRecords } from '../harness/producer-tool.ts';
import { noteRaw } from '../harness/raw.ts';
import { alternate, ROUNDS, rehearse, rowOf, type Sample, startServer, together } from '../harness/side-by-side.ts';
import { untilIdle } from '../harness/watch.ts';

const COUNTS: Readonly<Record<BenchSize, Record<'unloaded' | 'besideLoad', { warmUp: number; records: number }>>> = {
  smoke: { unloaded: { warmUp: 50, records: 50 }, besideLoad: { warmUp: 17, records: 17 } },
  quick: { unloaded: { warmUp: 3000, records: 3000 }, besideLoad: { warmUp: 333, records: 1000 } },
  full: { unloaded: { warmUp: 3000, records: 20_000 }, besideLoad: { warmUp: 1000, records: 6667 } },
};
/** The number of brokers that are started for the unloaded figures. The p50 differs by up to a third between brokers. */
const UNLOADED_ROUNDS: Readonly<Record<BenchSize, number>> = { smoke: 1, quick: 3, full: 3 };
/** After this many records, Apache Kafka's JVM has compiled the whole produce and fetch path. */
const LONG_WARM_UP: Readonly<Record<BenchSize, number>> = { smoke: 150, quick: 20_000, full: 50_000 };
const OFFICIAL_RECORDS: Readonly<Record<BenchSize, number>> = { smoke: 50, quick: 1500, full: 20_000 };
const LOAD_RECORDS_PER_SECOND: Readonly<Record<BenchSize, number>> = { smoke: 1000, quick: 50_000, full: 50_000 };
const LOAD_SECONDS: Readonly<Record<BenchSize, number>> = { smoke: 5, quick: 15, full: 60 };
const LOAD_SECONDS_MAX = 600;
/** The time for the producer and the server to warm up under the load. A server may still be below the offered rate afterwards. */
const LOAD_SETTLE_MS: Readonly<Record<BenchSize, number>> = { smoke: 500, quick: 4000, full: 4000 };
const load = { recordBytes: 1000, acks: 'all', batchBytes: 16_384, compression: 'none' } as const;

async function quantiles(
  { bootstrap }: RunningBroker,
  topic: string,
  { records, warmUp }: { records: number; warmUp: number },
): Promise<number[]> {
  const printed = await runWarm('LatencyProgram', [bootstrap, topic, String(warmUp), String(records)]);
  const figures = printed.trim().split(' ').map(Number);
  if (figures.length !== 3 || figures.some(Number.isNaN))
    throw new Error(`expected three percentiles from LatencyProgram, but got: ${printed}`);
  return figures;
}

/** Measures the percentiles and the kafka-e2e-latency average while a producer offers 50 MB/s. `traffic` is the achieved load in MB/s. */
async function measureBesideLoad(broker: RunningBroker, size: BenchSize) {
  const counts = COUNTS[size].besideLoad;
  const send = (seconds: number): Promise<number> =>
    produceRecords(broker.bootstrap, 'traffic', load, {
      records: seconds * LOAD_RECORDS_PER_SECOND[size],
      recordsPerSecond: LOAD_RECORDS_PER_SECOND[size],
      run: runWarm,
    });
  const endOffset = (): Promise<number> => waitForEnd(broker, 'traffic');
  const measure = async () => {
    await sleep(LOAD_SETTLE_MS[size]);
    const [startMs, first] = [performance.now(), await endOffset()];
    const [p50, p99, p999] = await quantiles(broker, 'loaded', counts);
    const loadedAverage = await officialAverage(broker, counts.warmUp);
    const last = await endOffset();
    const traffic = ((last - first) * load.recordBytes) / 1000 / (performance.now() - startMs);
    return { last, figures: { loadedP50: p50!, loadedP99: p99!, loadedP999: p999!, loadedAverage, traffic } };
  };
  await createTopic(broker, 'traffic', {});
  // The producer tool cannot be stopped early, so its duration is doubled until the load outlasts the measurement.
  for (let seconds = LOAD_SECONDS[size]; seconds <= LOAD_SECONDS_MAX; seconds *= 2) {
    const [{ last, figures }] = await Promise.all([measure(), send(seconds)]);
    if (last < (await endOffset())) return figures;
    noteRaw('discarded: the load ended before the measurement did');
  }
  throw new Error(`measuring the latency under load took more than ${LOAD_SECONDS_MAX} s`);
}

/** The average that kafka-e2e-latency prints, in microseconds. */
async function officialAverage({ bootstrap }: RunningBroker, records: number): Promise<number> {
  const printed = await runCold('org.apache.kafka.tools.EndToEndLatency', [
    ...['--bootstrap-server', bootstrap, '--topic', 'official', '--num-records', String(records)],
    ...['--producer-acks', 'all', '--record-size', '100'],
  ]);
  const average = /Avg latency: ([\d.]+) ms/.exec(printed)?.[1];
  if (average === undefined) throw new Error(`found no average in the output of kafka-e2e-latency: ${printed}`);
  return 1000 * Number(average);
}

async function measureUnloaded(broker: RunningBroker, size: BenchSize) {
  const [p50, p99, p999] = await quantiles(broker, 'unloaded', COUNTS[size].unloaded);
  return { p50: p50!, p99: p99!, p999: p999! };
}

async function measureAll(broker: RunningBroker, size: BenchSize) {
  const { unloaded } = COUNTS[size];
  const first = await measureUnloaded(broker, size);
  const average = await officialAverage(broker, OFFICIAL_RECORDS[size]);
  const warmUp = LONG_WARM_UP[size] - unloaded.warmUp - unloaded.records;
  const [warmP50, warmP99] = await quantiles(broker, 'warm', { records: unloaded.records, warmUp });
  const loaded = await measureBesideLoad(broker, size);
  return { ...first, average, warmP50: warmP50!, warmP99: warmP99!, ...loaded };
}

/** Starts a new broker of each kind for each round. */
function inRounds<Figure extends string>(rounds: number, measure: (broker: RunningBroker) => Promise<Sample<Figure>>) {
  return alternate(rounds, async (kind) => {
    const broker = await startServer(kind);
    try {
      await untilIdle(broker.pid);
      return await measure(broker);
    } finally {
      await broker.remove();
    }
  });
}

export async function benchLatency({ size }: BenchOptions): Promise<BenchRow[]> {
  const { unloaded } = COUNTS[size];
  await rehearse(async (broker) => {
    await quantiles(broker, 'long', { ...unloaded, warmUp: LONG_WARM_UP[size] / 2 });
    await quantiles(broker, 'again', { ...unloaded, warmUp: 0 });
    await produceRecords(broker.bootstrap, 'traffic', load, {
      records: 2 * LOAD_RECORDS_PER_SECOND[size],
      run: runWarm,
    });
  });
  const brief = await inRounds(UNLOADED_ROUNDS[size] - ROUNDS[size], (broker) => measureUnloaded(broker, size));
  const samples = await inRounds(ROUNDS[size], (broker) => measureAll(broker, size));
  const lone = together<'p50' | 'p99' | 'p999'>([brief, samples]);
  const unit = 'µs';
  return [
    rowOf(lone, 'p50', { name: 'end to end, unloaded: p50', unit, target: 0.6 }),
    rowOf(lone, 'p99', { name: 'end to end, unloaded: p99', unit, target: 0.6 }),
    rowOf(lone, 'p999', { name: 'end to end, unloaded: p99.9', unit }),
    rowOf(samples, 'warmP50', { name: 'end to end, unloaded, after a long warm-up: p50', unit }),
    rowOf(samples, 'warmP99', { name: 'end to end, unloaded, after a long warm-up: p99', unit }),
    rowOf(samples, 'average', { name: 'kafka-e2e-latency, unloaded: average', unit }),
    rowOf(samples, 'loadedP50', { name: 'end to end under load: p50', unit }),
    rowOf(samples, 'loadedP99', { name: 'end to end under load: p99', unit }),
    rowOf(samples, 'loadedP999', { name: 'end to end under load: p99.9', unit }),
    rowOf(samples, 'loadedAverage', { name: 'kafka-e2e-latency under load: average', unit }),
    rowOf(samples, 'traffic', { name: 'end to end under load: achieved load (50 MB/s offered)', unit: 'MB/s' }),
  ];
}
