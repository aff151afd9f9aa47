/**
 * The headline benchmark: franz-go against Apache Kafka, kfake and Ottla, warm and cold. franz-go needs little CPU time,
 * so the results depend on the server more than they do with a JVM client. The replay server shows the client's own limit.
 * bench/README.md describes the method.
 */
import { type BenchOptions, type BenchRow, type BenchSize, printRows } from '../harness/bench.ts';
import { noteRaw } from '../harness/raw.ts';
import { hasSettled, sum } from '../harness/settling.ts';
import { isOttlaAlone } from '../harness/side-by-side.ts';
import { peakResidentMegabytes } from '../harness/watch.ts';
import {
  CACHED,
  CODECS,
  CONSUME,
  headlineRows,
  headlineTable,
  isOlder,
  type Kind,
  NAMES,
  pageCacheRows,
  type Sample,
  SINGLES,
  WORKLOADS,
  type Workload,
} from './headline-rows.ts';
import { type Load, runWorkload, type Server, start, warmFetchPath, writeLastingTopics } from './headline-workloads.ts';

interface Plan {
  readonly runs: number;
  /** The minimum lets the older data age. No warm-up round begins after the maximum. */
  readonly warmUpSeconds: { readonly min: number; readonly max: number };
  readonly rounds: number;
  readonly warm: Load;
  readonly cold: Load;
  readonly coldWorkloads: readonly Workload[];
}

interface Run {
  readonly warm: readonly Sample[];
  readonly cold: readonly Sample[];
  /** Says how long the warm-up took, and whether the servers settled. */
  readonly warmUp: string;
  readonly peakMegabytes: number;
}

const FRESH_WORKLOADS = WORKLOADS.filter((workload) => !isOlder(workload));
const FULL: Plan = {
  runs: 3,
  warmUpSeconds: { min: 120, max: 600 },
  rounds: 3,
  warm: { uncompressed: 1_000_000, compressed: 300_000, singles: 30_000, older: 1_500_000, smallFetches: 10_000 },
  cold: { uncompressed: 200_000, compressed: 200_000, singles: 10_000, older: 0, smallFetches: 0 },
  coldWorkloads: FRESH_WORKLOADS,
};
const QUICK: Plan = { ...FULL, runs: 1, warmUpSeconds: { min: 0, max: 0 }, rounds: 1, coldWorkloads: [] };
const SMOKE_LOAD: Load = { uncompressed: 2000, compressed: 2000, singles: 200, older: 2000, smallFetches: 200 };
const PLANS: Readonly<Record<BenchSize, Plan>> = {
  full: FULL,
  quick: QUICK,
  smoke: { ...QUICK, warm: SMOKE_LOAD, cold: SMOKE_LOAD, coldWorkloads: [CONSUME] },
};
/** Each path must settle separately, because producing costs so much more that it would hide a trend in consuming. */
const PATHS: Readonly<Record<string, readonly Workload[]>> = {
  producing: [...CODECS, SINGLES],
  consuming: [CONSUME, CACHED],
};
const MEMORY_AIM_MB = 200;

export async function benchHeadline(options: BenchOptions): Promise<BenchRow[]> {
  const plan = PLANS[options.size];
  const count = options.runs ?? plan.runs;
  const runs: Run[] = [];
  while (runs.length < count) {
    const title = `Run ${runs.length + 1} of ${count}`;
    noteRaw(title);
    runs.push({ ...(await measureWarm(plan)), cold: await measureCold(plan) });
    printRuns(title, runs.slice(-1));
    if (runs.length > 1) printRuns(`Ranges over ${runs.length} runs`, runs);
  }
  const phases = (['warm', 'cold'] as const).flatMap((phase) =>
    headlineRows(
      runs.map((run) => run[phase]),
      phase,
    ),
  );
  return [...phases, ...memoryRows(runs)];
}

function memoryRows(runs: readonly Run[]): BenchRow[] {
  const peak = Math.max(...runs.map(({ peakMegabytes }) => peakMegabytes));
  return [
    ...pageCacheRows(runs.flatMap(({ warm }) => warm)),
    { name: 'peak resident memory of Ottla', value: peak, unit: 'MB', target: MEMORY_AIM_MB },
  ];
}

function printRuns(title: string, runs: readonly Run[]): void {
  printRows(title, memoryRows(runs));
  for (const { warmUp } of runs) console.log(`  ${warmUp}`);
  for (const phase of ['warm', 'cold'] as const) {
    const samples = runs.map((run) => run[phase]);
    if (samples.flat().length > 0) console.log(`\nWith ${phase} servers\n\n${headlineTable(samples)}`);
  }
}

async function withServers<Result>(
  kinds: readonly Kind[],
  use: (servers: readonly Server[]) => Promise<Result>,
): Promise<Result> {
  const servers: Server[] = [];
  try {
    for (const kind of kinds) if (kind === 'ottla' || !isOttlaAlone()) servers.push(await start(kind));
    return await use(servers);
  } finally {
    for (const server of servers) await server.remove();
  }
}

/** Runs every workload against each server, one server at a time. */
async function runRound(
  servers: readonly Server[],
  workloads: readonly Workload[],
  load: Load,
  label: string,
): Promise<Sample[]> {
  const samples: Sample[] = [];
  for (const workload of workloads) {
    for (const server of servers) samples.push(await runWorkload(server, workload, load, label));
  }
  return samples;
}

function measureWarm(plan: Plan): Promise<Omit<Run, 'cold'>> {
  // Ottla runs between the two servers that it is compared with in each round.
  return withServers(['replay', 'ottla', 'apache'], async (servers) => {
    for (const server of servers) await writeLastingTopics(server, plan.warm);
    // The Go servers are compiled ahead of time, so they get no warm-up.
    const warmUp = await warmUntilSettled(
      servers.filter(({ kind }) => kind !== 'replay'),
      plan,
    );
    noteRaw(warmUp);
    const warm: Sample[] = [];
    for (let round = 1; round <= plan.rounds; round++) {
      warm.push(...(await runRound(servers, WORKLOADS, plan.warm, `round ${round}`)));
      console.error(`Measured round ${round} of ${plan.rounds}`);
    }
    warm.push(...(await withServers(['kfake'], (kfake) => runRound(kfake, FRESH_WORKLOADS, plan.warm, 'round 1'))));
    return { warm, warmUp, peakMegabytes: peakResidentMegabytes(servers.find(({ kind }) => kind === 'ottla')!.pid) };
  });
}

/** Gives both servers the same rounds until both have settled or the time is up, and describes the outcome. */
async function warmUntilSettled(servers: readonly Server[], { warm, warmUpSeconds }: Plan): Promise<string> {
  const startMs = performance.now();
  const rounds: Sample[][] = [];
  for (;;) {
    const label = `Warm-up round ${rounds.length + 1}`;
    for (const server of servers) await warmFetchPath(server, warm);
    rounds.push(await runRound(servers, WORKLOADS, warm, label));
    const seconds = Math.floor((performance.now() - startMs) / 1000);
    const paths = servers.flatMap(({ kind }) => cpuByPath(rounds, kind));
    const latest = paths.map(({ name, cpuPerRound }) => `${name} ${cpuPerRound.at(-1)!.toFixed(3)}`);
    console.error(`${label} ended at ${seconds} s. CPU seconds: ${latest.join(', ')}`);
    const unsettled = paths.filter(({ cpuPerRound }) => !hasSettled(cpuPerRound)).map(({ name }) => name);
    const duration = `by round ${rounds.length} of the warm-up (${seconds} s)`;
    if (unsettled.length === 0 && seconds >= warmUpSeconds.min) return `CPU time settled ${duration}.`;
    if (seconds >= warmUpSeconds.max) return `CPU time did NOT settle ${duration}: ${unsettled.join(', ')}.`;
  }
}

function cpuByPath(rounds: readonly Sample[][], kind: Kind): { name: string; cpuPerRound: number[] }[] {
  return Object.entries(PATHS).map(([path, workloads]) => {
    const isOnPath = (sample: Sample): boolean => sample.kind === kind && workloads.includes(sample.workload);
    const cpuPerRound = rounds.map((round) => sum(round.filter(isOnPath).map(({ cpuSeconds }) => cpuSeconds)));
    return { name: `${NAMES[kind]} ${path}`, cpuPerRound };
  });
}

/** Each workload is the first load of a new server. */
async function measureCold({ cold, coldWorkloads }: Plan): Promise<Sample[]> {
  const samples: Sample[] = [];
  for (const workload of coldWorkloads) {
    console.error(`Cold servers: ${workload}`);
    for (const kind of ['apache', 'kfake', 'ottla', 'replay'] as const) {
      samples.push(...(await withServers([kind], (servers) => runRound(servers, [workload], cold, 'cold'))));
    }
  }
  return samples;
}
