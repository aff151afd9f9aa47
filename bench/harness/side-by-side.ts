/**
 * Apache Kafka 4.4.0 and Ottla in turn (A B A B …) on this machine, driven by the same official clients. Both run with the same
 * properties; Apache Kafka's virtual machine gets the options that its start script gives it.
 */
import { type RunningBroker, startApacheKafka, startOttla } from '../../test/support/clusters/brokers.ts';
import { runOrThrow } from '../../test/support/processes.ts';
import { javaArguments } from '../../test/support/toolchain.ts';
import { type Contender, startFloor } from '../cases/floor.ts';
import { type BenchRow, type BenchSize, median } from './bench.ts';
import { areClientsCold, runStorageTool, toolchain } from './java-clients.ts';
import { profileArguments } from './profile.ts';
import { noteRaw } from './raw.ts';
import { newProbe, restProbe, untilIdle, watched } from './watch.ts';

export { cpuSeconds, cpuSecondsOf, residentMegabytes } from './watch.ts';

export type ServerKind = RunningBroker['kind'];

export const SERVER_KINDS: readonly ServerKind[] = ['apache', 'ottla'];
const CONTENDER_KINDS: readonly ContenderKind[] = [...SERVER_KINDS, 'floor'];
let isAlone = false;
const shippedJvmOptions = [
  ...['-Xmx1G', '-Xms1G', '-server', '-XX:+UseG1GC', '-XX:MaxGCPauseMillis=20'],
  ...['-XX:InitiatingHeapOccupancyPercent=35', '-XX:+ExplicitGCInvokesConcurrent', '-XX:MaxInlineLevel=15'],
];

/** Makes the arguments of `java` for Apache Kafka's server, as its start script gives them. */
export async function javaOfServer(): Promise<(configPath: string) => string[]> {
  const tools = await toolchain();
  return (configPath) => javaArguments(tools, shippedJvmOptions, 'kafka.Kafka', [configPath]);
}

/** A server that has just begun to serve. `properties` are the same for both. */
export async function startServer(
  kind: ServerKind,
  properties: Readonly<Record<string, string>> = {},
  { startTimeoutMs = 180_000, isProbed = true }: { startTimeoutMs?: number; isProbed?: boolean } = {},
): Promise<RunningBroker> {
  const options = { startTimeoutMs, properties, ownSession: true };
  if (kind === 'apache') {
    const apacheOptions = { ...options, jvmOptions: shippedJvmOptions, runStorageTool };
    return watched(await startApacheKafka(await toolchain(), apacheOptions), null);
  }
  const probe = isProbed ? newProbe() : null;
  const nodeArguments = [...profileArguments(), ...(probe?.nodeArguments ?? [])];
  return watched(await startOttla({ ...options, nodeArguments }), probe);
}

/** One of the two servers, or what stands for the floor. */
export type ContenderKind = ServerKind | 'floor';

function startContender(kind: ContenderKind, properties?: Readonly<Record<string, string>>): Promise<Contender> {
  return kind === 'floor' ? startFloor() : startServer(kind, properties);
}

/** Lets a warm client compile what `work` needs, against a broker of which nothing is measured. */
export async function rehearse(work: (broker: RunningBroker) => Promise<unknown>): Promise<void> {
  if (areClientsCold()) return;
  const broker = await startOttla();
  try {
    await work(broker);
  } finally {
    await broker.remove();
  }
}

/** How often each server is measured: `all --quick` has twenty minutes for everything. */
export const ROUNDS: Readonly<Record<BenchSize, number>> = { smoke: 1, quick: 1, full: 3 };

/** Of the benches with three nodes: three virtual machines are too much for a proof that a bench works. */
export const KINDS_OF_THREE: Readonly<Record<BenchSize, readonly ServerKind[]>> = {
  ...{ smoke: ['ottla'], quick: SERVER_KINDS, full: SERVER_KINDS },
};

/** What one run measured, by figure. */
export type Sample<Figure extends string> = Readonly<Record<Figure, number>>;

export type Samples<Figure extends string> = Readonly<Record<ContenderKind, readonly Sample<Figure>[]>>;

/** For who works on Ottla: nothing is judged, and it takes half the time. */
export function leaveApacheKafkaOut(): void {
  isAlone = true;
}

export function isOttlaAlone(): boolean {
  return isAlone;
}

/** Runs `measure` against each kind of server in turn, `rounds` times. */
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

/** Runs `measure` against each of the servers in turn, `rounds` times. */
export type InTurn = <Figure extends string>(
  rounds: number,
  measure: (server: Contender) => Promise<Sample<Figure>>,
  kinds?: readonly ContenderKind[],
) => Promise<Samples<Figure>>;

/**
 * Both servers and the floor, all there for as long as `use` takes, so that their short runs can follow each other: the speed of a shared
 * machine drifts by a third within a minute. Those whose turn it is not are idle, and that time is no part of the event loop's figures.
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
      // What it wrote and deleted is not to keep the disk busy under the next one.
      await runOrThrow('sync', []);
      samples[kind].push(sample);
      noteRaw(`${kind}, round ${round + 1}: ${JSON.stringify(sample)}`);
    }
  }
  return samples;
}

/** One row: the medians of a figure on both sides. Where Ottla ran alone, there is nothing to judge. */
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

/** What the clients reach with a server that does next to nothing. */
export function floorRateRows<Figure extends string>(
  samples: Samples<Figure>,
  figure: Figure,
  name: string,
): BenchRow[] {
  if (samples.floor.length === 0) return [];
  const [value, apache] = [medianOf(samples, 'floor', figure), medianOf(samples, 'apache', figure)];
  return [{ name: `${name}, with a bare Node program in Ottla's place`, unit: 'records/s', value, apache }];
}

/** A figure of the floor, and Ottla's in units of it; nothing where there was none. */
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
