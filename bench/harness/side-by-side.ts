/**
 * Measures Apache Kafka and Ottla alternately (A B A B …) on one machine, with the same clients and the same properties. Apache Kafka's JVM
 * gets the options of its start script.
 */
import { type RunningBroker, startApacheKafka, startOttla } from '../../test/support/clusters/brokers.ts';
import { runOrThrow } from '../../test/support/processes.ts';
import { javaArguments } from '../../test/support/toolchain.ts';
import { type Contender, startFloor } from '../cases/floor.ts';
import { type BenchRow, type BenchSize, BenchUsageError, median } from './bench.ts';
import { areClientsCold, runStorageTool, toolchain } from './java-clients.ts';
import { profileArguments } from './profile.ts';
import { noteRaw } from './raw.ts';
import { isSmokeRun, jvmOptionsOf } from './smoke.ts';
import { newProbe, restProbe, untilIdle, watched } from './watch.ts';

export { cpuSeconds, cpuSecondsOf, residentMegabytes } from './watch.ts';

export type ServerKind = RunningBroker['kind'];

export const SERVER_KINDS: readonly ServerKind[] = ['apache', 'ottla'];
const CONTENDER_KINDS: readonly ContenderKind[] = [...SERVER_KINDS, 'floor'];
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

/** Apache Kafka, Ottla, or the "floor": the bare Node program in bench/cases/floor-broker.ts. */
export type ContenderKind = ServerKind | 'floor';

function startContender(kind: ContenderKind, properties?: Readonly<Record<string, string>>): Promise<Contender> {
  return kind === 'floor' ? startFloor() : startServer(kind, properties);
}

/** Warms up the client's JVM by running `work` against a temporary broker that is not measured. */
export async function rehearse(work: (broker: RunningBroker) => Promise<unknown>): Promise<void> {
  if (areClientsCold()) return;
  const broker = await startOttla();
  try {
    await work(broker);
  } finally {
    await broker.remove();
  }
}

/** The number of times that each server is measured. `quick` has one round, so that `all --quick` fits into twenty minutes. */
export const ROUNDS: Readonly<Record<BenchSize, number>> = { smoke: 1, quick: 1, full: 3 };

/** The servers that three-node benchmarks measure. A smoke run skips Apache Kafka, because three JVMs are too slow for it. */
export const KINDS_OF_THREE: Readonly<Record<BenchSize, readonly ServerKind[]>> = {
  ...{ smoke: ['ottla'], quick: SERVER_KINDS, full: SERVER_KINDS },
};

/** The figures of one run, by name. */
export type Sample<Figure extends string> = Readonly<Record<Figure, number>>;

export type Samples<Figure extends string> = Readonly<Record<ContenderKind, readonly Sample<Figure>[]>>;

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
  return take(rounds, kinds, (kind) => measure(kind));
}

export function together<Figure extends string>(parts: readonly Samples<Figure>[]): Samples<Figure> {
  const of = (kind: ContenderKind) => parts.flatMap((part) => part[kind]);
  return { apache: of('apache'), ottla: of('ottla'), floor: of('floor') };
}

/** Runs `measure` against each of the running servers alternately, `rounds` times. */
export type InTurn = <Figure extends string>(
  rounds: number,
  measure: (server: Contender) => Promise<Sample<Figure>>,
  kinds?: readonly ContenderKind[],
) => Promise<Samples<Figure>>;

/**
 * Keeps both servers and the bare Node program running during `use`, so that their short runs can follow each other closely. This matters
 * because the speed of a shared machine drifts by a third within a minute. A server's event-loop probe is paused while another server is
 * measured.
 */
export async function withContenders<Result>(
  properties: Readonly<Record<string, string>>,
  use: (inTurn: InTurn) => Promise<Result>,
): Promise<Result> {
  const servers = new Map<ContenderKind, Contender>();
  const inTurn: InTurn = (rounds, measure, kinds = CONTENDER_KINDS) =>
    take(rounds, kinds, async (kind) => {
      const server = servers.get(kind)!;
      await restProbe(server.pid, false);
      const sample = await measure(server);
      await restProbe(server.pid, true);
      await untilIdle(server.pid);
      return sample;
    });
  try {
    for (const kind of CONTENDER_KINDS.filter(takesPart)) {
      const server = await startContender(kind, properties);
      servers.set(kind, server);
      await restProbe(server.pid, true);
    }
    return await use(inTurn);
  } finally {
    for (const server of servers.values()) await server.remove();
  }
}

const takesPart = (kind: ContenderKind): boolean => !isAlone || kind === 'ottla';

async function take<Figure extends string, Kind extends ContenderKind>(
  rounds: number,
  kinds: readonly Kind[],
  measure: (kind: Kind) => Promise<Sample<Figure>>,
): Promise<Samples<Figure>> {
  const samples: Record<ContenderKind, Sample<Figure>[]> = { apache: [], ottla: [], floor: [] };
  for (let round = 0; round < rounds; round++) {
    for (const kind of kinds.filter(takesPart)) {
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

/** Builds a row from both servers' medians of a figure. If Ottla ran alone, the row has no target. */
export function rowOf<Figure extends string>(
  samples: Samples<Figure>,
  figure: Figure,
  row: Pick<BenchRow, 'name' | 'unit' | 'target' | 'targetAtLeast'>,
): BenchRow {
  const of = (kind: ServerKind): number => medianOf(samples, kind, figure);
  if (samples.apache.length === 0) return { name: row.name, unit: row.unit, value: of('ottla') };
  return { ...row, value: of('ottla'), apache: of('apache') };
}

const FLOOR_TARGET = 1.5;

export function medianOf<Figure extends string>(samples: Samples<Figure>, kind: ContenderKind, figure: Figure): number {
  return median(samples[kind].map((sample) => sample[figure]));
}

/** Returns a row with the clients' rate against the bare Node program, if that was measured. */
export function floorRateRows<Figure extends string>(
  samples: Samples<Figure>,
  figure: Figure,
  name: string,
): BenchRow[] {
  if (samples.floor.length === 0) return [];
  const [value, apache] = [medianOf(samples, 'floor', figure), medianOf(samples, 'apache', figure)];
  return [{ name: `${name}, with a bare Node program in Ottla's place`, unit: 'records/s', value, apache }];
}

/** Returns rows with the bare Node program's figure and Ottla's ratio to it, if that program was measured. */
export function floorRows<Figure extends string>(samples: Samples<Figure>, figure: Figure, name: string): BenchRow[] {
  if (samples.floor.length === 0) return [];
  const of = (kind: ContenderKind): number => medianOf(samples, kind, figure);
  return [
    { name: `${name} of a bare Node program`, value: of('floor'), unit: 's/GB' },
    {
      name: `${name}, relative to the bare Node program`,
      value: of('ottla') / of('floor'),
      unit: '×',
      target: FLOOR_TARGET,
    },
  ];
}
