// Runs kafka-consumer-perf-test against both servers: from the start of a log, and at its tail while a producer writes.
import type { BenchOptions, BenchRow, BenchSize } from '../harness/bench.ts';
import { type RunClient, runCold, runWarm } from '../harness/java-clients.ts';
import {
  cpuSecondsOf,
  floorRateRows,
  floorRows,
  ROUNDS,
  rowOf,
  together,
  withContenders,
} from '../harness/side-by-side.ts';
import type { Contender } from './floor.ts';
import { produceRecords } from './produce.ts';

const RECORD_BYTES = 1024;
const GIGABYTE = 1e9;
/** Reading from the start needs more warm-up runs, because 600 MB take only 600 requests. Half a run at the tail takes thousands. */
const WARM_UP_RUNS: Readonly<Record<BenchSize, { start: number; tail: number }>> = {
  smoke: { start: 1, tail: 0 },
  quick: { start: 2, tail: 1 },
  full: { start: 2, tail: 1 },
};
/** The number of measured runs from the start. A run takes half a second of CPU time, which varies by a third between runs. */
const START_RUNS: Readonly<Record<BenchSize, number>> = { smoke: 1, quick: 5, full: 9 };
/**
 * The number of runs at the tail for Ottla and the bare Node program, whose difference is smaller than the noise between runs. Apache Kafka
 * runs `ROUNDS` times.
 */
const TAIL_RUNS: Readonly<Record<BenchSize, number>> = { smoke: 1, quick: 3, full: 3 };
const workload = { recordBytes: RECORD_BYTES, acks: 'all', batchBytes: 16_384, compression: 'none' } as const;
/** Large batches fill the log quickly. The log must be large, or the consumer's startup would cost more than its reading. */
const filling = { ...workload, batchBytes: 131_072 } as const;
const LOG_BYTES: Readonly<Record<BenchSize, number>> = { smoke: 1e6, quick: 6.4e8, full: 1e9 };
const TAIL_BYTES: Readonly<Record<BenchSize, number>> = { smoke: 1e6, quick: 1.6e8, full: 1e9 };

/** Returns the records per second while fetching, which excludes the time to join the group. */
export async function consumeRecords(
  bootstrap: string,
  topic: string,
  records: number,
  run: RunClient,
): Promise<number> {
  const output = await run('org.apache.kafka.tools.ConsumerPerformance', [
    ...['--bootstrap-server', bootstrap, '--topic', topic, '--num-records', String(records), '--timeout', '60000'],
    '--hide-header',
  ]);
  const columns = output.trimEnd().split('\n').at(-1)?.split(', ') ?? [];
  const [consumed, fetchRate] = [Number(columns[4]), Number(columns[9])];
  if (!(consumed >= records && fetchRate > 0)) throw new Error(`not all records were consumed: ${output}`);
  return fetchRate;
}

/** Returns the records per second, and the server's CPU seconds per gigabyte. */
async function measured(
  server: Contender,
  records: number,
  consume: (server: Contender, records: number) => Promise<number>,
) {
  const { result, seconds } = await cpuSecondsOf(server.pid, () => consume(server, records));
  return { rate: result, cpu: (seconds * GIGABYTE) / (records * RECORD_BYTES) };
}

export async function benchConsume({ size }: BenchOptions): Promise<BenchRow[]> {
  const inLog = Math.round(LOG_BYTES[size] / RECORD_BYTES);
  const atTail = Math.round(TAIL_BYTES[size] / RECORD_BYTES);
  let tailCount = 0;
  const fromStart = ({ bootstrap }: Contender): Promise<number> =>
    consumeRecords(bootstrap, 'consumed', inLog, runWarm);
  // The measured runs use cold clients, because a warm producer would be far ahead before the consumer joined its group.
  const follow = async ({ bootstrap }: Contender, records: number, run = runCold): Promise<number> => {
    const topic = `followed-${++tailCount}`;
    const consumed = consumeRecords(bootstrap, topic, records, run);
    return (await Promise.all([consumed, produceRecords(bootstrap, topic, workload, { records, run })]))[0];
  };
  const { start, tail } = await withContenders({}, async (inTurn) => {
    await inTurn(1, async ({ bootstrap }) => ({
      filling: await produceRecords(bootstrap, 'consumed', filling, { records: inLog, run: runWarm }),
    }));
    await inTurn(WARM_UP_RUNS[size].start, async (server) => ({ warmUp: await fromStart(server) }));
    const start = await inTurn(START_RUNS[size], (server) => measured(server, inLog, fromStart));
    await inTurn(WARM_UP_RUNS[size].tail, async (server) => ({
      warmUp: await follow(server, Math.ceil(atTail / 2), runWarm),
    }));
    const tailRun = (server: Contender) => measured(server, atTail, follow);
    const ofAll = await inTurn(ROUNDS[size], tailRun);
    const further = await inTurn(TAIL_RUNS[size] - ROUNDS[size], tailRun, ['ottla', 'floor']);
    return { start, tail: together([ofAll, further]) };
  });
  const startCpu = 'consume 1 KiB from the start: broker CPU';
  const tailCpu = 'producer and consumer at the tail: broker CPU';
  return [
    rowOf(start, 'rate', { name: 'consume 1 KiB from the start', unit: 'records/s', targetAtLeast: 1 }),
    ...floorRateRows(start, 'rate', 'consume 1 KiB from the start'),
    rowOf(start, 'cpu', { name: startCpu, unit: 's/GB', target: 1 }),
    ...floorRows(start, 'cpu', startCpu),
    rowOf(tail, 'rate', { name: 'consume 1 KiB at the tail of a producer', unit: 'records/s', targetAtLeast: 1 }),
    rowOf(tail, 'cpu', { name: tailCpu, unit: 's/GB', target: 1 }),
    ...floorRows(tail, 'cpu', tailCpu),
  ];
}
