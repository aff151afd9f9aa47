// Runs kafka-producer-perf-test, which is the load of several benchmarks.
import { type RunClient, runCold } from './java-clients.ts';

interface Workload {
  readonly recordBytes: number;
  readonly acks: '1' | 'all';
  readonly batchBytes: number;
  readonly compression: 'none' | 'lz4';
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
  workload: Workload,
  load: ProducerLoad,
): Promise<number> {
  return (await runProducer(bootstrap, topic, workload, load)).recordsPerSecond;
}

/** Main class of kafka-producer-perf-test. */
const PRODUCER_TOOL = 'org.apache.kafka.tools.ProducerPerformance';

function producerArguments(
  bootstrap: string,
  topic: string,
  { recordBytes, acks, batchBytes, compression }: Workload,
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
  workload: Workload,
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
