// kafka-consumer-perf-test against both servers: a log from its start, and its tail while a producer writes.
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
/** From the start, six hundred megabytes are but six hundred requests; at the tail, half a run has thousands. */
const WARM_UP_RUNS: Readonly<Record<BenchSize, { start: number; tail: number }>> = {
  smoke: { start: 1, tail: 0 },
  quick: { start: 2, tail: 1 },
  full: { start: 2, tail: 1 },
};
/** Of a warm broker, from the start: one takes half a second of processor time, and the next may take a third more or less. */
const START_RUNS: Readonly<Record<BenchSize, number>> = { smoke: 1, quick: 5, full: 9 };
/** At the tail, for Ottla and the floor: they are closer to each other than two runs of one of them. Apache Kafka has `ROUNDS`. */
const TAIL_RUNS: Readonly<Record<BenchSize, number>> = { smoke: 1, quick: 3, full: 3 };
const workload = { recordBytes: RECORD_BYTES, acks: 'all', batchBytes: 16_384, compression: 'none' } as const;
/** For the log that is read from its start: large, or a consumer that comes and goes costs more than what it reads, and soon there. */
const filling = { ...workload, batchBytes: 131_072 } as const;
const LOG_BYTES: Readonly<Record<BenchSize, number>> = { smoke: 1e6, quick: 6.4e8, full: 1e9 };
const TAIL_BYTES: Readonly<Record<BenchSize, number>> = { smoke: 1e6, quick: 1.6e8, full: 1e9 };

/** Records per second while records were fetched, without the time of joining a group. */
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

/** Records per second, and the server's processor seconds for a gigabyte of them. */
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
  // Measured with cold clients: a warm producer is far ahead before the consumer has joined its group.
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
