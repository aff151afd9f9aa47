/**
 * Measures Apache Kafka and Ottla alternately (A B A B …) with the same clients and the same properties, because the speed of a shared
 * machine can drift by a third within a minute. Apache Kafka's JVM gets the options of its start script.
 */
import { type RunningBroker, startApacheKafka, startOttla } from '../../test/support/clusters/brokers.ts';
import { runOrThrow } from '../../test/support/processes.ts';
import { javaArguments } from '../../test/support/toolchain.ts';
import { type BenchRow, type BenchSize, BenchUsageError, median } from './bench.ts';
import { runStorageTool, toolchain } from './java-clients.ts';
import { profileArguments } from './profile.ts';
import { noteRaw } from './raw.ts';
import { isSmokeRun, jvmOptionsOf } from './smoke.ts';
import { newProbe, watched } from './watch.ts';

export { cpuSeconds, residentMegabytes } from './watch.ts';

export type ServerKind = RunningBroker['kind'];

const SERVER_KINDS: readonly ServerKind[] = ['apache', 'ottla'];
let isAlone = false;
let hasStandIn = false;
const shippedJvmOptions = [
  ...['-Xmx1G', '-Xms1G', '-server', '-XX:+UseG1GC', '-XX:MaxGCPauseMillis=20'],
  ...['-XX:InitiatingHeapOccupancyPercent=35', '-XX:+ExplicitGCInvokesConcurrent', '-XX:MaxInlineLevel=15'],
];

/** Returns a function that builds the `java` arguments for Apache Kafka, with the options of its start script. */
export async function javaOfServer(): Promise<(configPath: string) => string[]> {
  const tools = await toolchain();
  return (configPath) => javaArguments(tools, shippedJvmOptions, 'kafka.Kafka', [configPath]);
}

/** Starts a server and waits until it serves. Both kinds of server accept the same `properties`. */
export async function startServer(
  kind: ServerKind,
  properties: Readonly<Record<string, string>> = {},
  { startTimeoutMs = 180_000, isProbed = true }: { startTimeoutMs?: number; isProbed?: boolean } = {},
): Promise<RunningBroker> {
  const options = { startTimeoutMs, properties, ownSession: true };
  if (kind === 'apache') {
    if (hasStandIn) return watched(Object.assign(await startOttla(options), { kind }), null);
    const apacheOptions = { ...options, jvmOptions: jvmOptionsOf(shippedJvmOptions), runStorageTool };
    return watched(await startApacheKafka(await toolchain(), apacheOptions), null);
  }
  const probe = isProbed ? newProbe() : null;
  const nodeArguments = [...profileArguments(), ...(probe?.nodeArguments ?? [])];
  return watched(await startOttla({ ...options, nodeArguments }), probe);
}

/** Warms up the client's JVM by running `work` against a temporary broker that is not measured. */
export async function rehearse(work: (broker: RunningBroker) => Promise<unknown>): Promise<void> {
  const broker = await startOttla();
  try {
    await work(broker);
  } finally {
    await broker.remove();
  }
}

/** The number of times that each server is measured. */
export const ROUNDS: Readonly<Record<BenchSize, number>> = { smoke: 1, quick: 1, full: 3 };

/** The servers that three-node benchmarks measure. A smoke run skips Apache Kafka, because three JVMs are too slow for it. */
export const KINDS_OF_THREE: Readonly<Record<BenchSize, readonly ServerKind[]>> = {
  ...{ smoke: ['ottla'], quick: SERVER_KINDS, full: SERVER_KINDS },
};

/** The figures of one run, by name. */
export type Sample<Figure extends string> = Readonly<Record<Figure, number>>;

export type Samples<Figure extends string> = Readonly<Record<ServerKind, readonly Sample<Figure>[]>>;

/** Implements --alone. A run then takes half the time, but targets that are ratios to Apache Kafka are not checked. */
export function leaveApacheKafkaOut(): void {
  isAlone = true;
}

/** Implements --stand-in: a second Ottla takes Apache Kafka's place, so that a smoke run reaches the compared rows without Kafka's JVM. */
export function standInForApacheKafka(): void {
  if (!isSmokeRun())
    throw new BenchUsageError('--stand-in needs --smoke, because its figures are not those of Apache Kafka.');
  hasStandIn = true;
}

export function isOttlaAlone(): boolean {
  return isAlone;
}

/** Runs `measure` against each kind of server alternately, `rounds` times. */
export async function alternate<Figure extends string>(
  rounds: number,
  measure: (kind: ServerKind) => Promise<Sample<Figure>>,
  kinds: readonly ServerKind[] = SERVER_KINDS,
): Promise<Samples<Figure>> {
  const samples: Record<ServerKind, Sample<Figure>[]> = { apache: [], ottla: [] };
  for (let round = 0; round < rounds; round++) {
    for (const kind of kinds.filter((each) => !isAlone || each === 'ottla')) {
      const sample = await measure(kind).catch((cause: unknown) => {
        throw new Error(`round ${round + 1} against ${kind} failed`, { cause });
      });
      // Flush this run's writes and deletions, so that they do not keep the disk busy during the next run.
      if (!isSmokeRun()) await runOrThrow('sync', []);
      samples[kind].push(sample);
      noteRaw(`${kind}, round ${round + 1}: ${JSON.stringify(sample)}`);
    }
  }
  return samples;
}

export function together<Figure extends string>(parts: readonly Samples<Figure>[]): Samples<Figure> {
  return { apache: parts.flatMap(({ apache }) => apache), ottla: parts.flatMap(({ ottla }) => ottla) };
}

/** Builds a row from both servers' medians of a figure. If Ottla ran alone, the row has no target. */
export function rowOf<Figure extends string>(
  samples: Samples<Figure>,
  figure: Figure,
  row: Pick<BenchRow, 'name' | 'unit' | 'target' | 'targetAtLeast'>,
): BenchRow {
  const of = (kind: ServerKind): number => median(samples[kind].map((sample) => sample[figure]));
  if (samples.apache.length === 0) return { name: row.name, unit: row.unit, value: of('ottla') };
  return { ...row, value: of('ottla'), apache: of('apache') };
}
