// The command line of `npm run bench`. bench/README.md describes the commands and flags.
import { execFileSync, spawnSync } from 'node:child_process';
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { repositoryPath, temporaryFolder } from '../test/support/processes.ts';
import { type BenchOptions, type BenchRow, BenchUsageError, printRows } from './harness/bench.ts';
import { stopWarmClients } from './harness/java-clients.ts';
import { printProfiles, startProfiling } from './harness/profile.ts';
import { takeRaw } from './harness/raw.ts';
import { leaveApacheKafkaOut, standInForApacheKafka } from './harness/side-by-side.ts';
import { beginSmokeRun } from './harness/smoke.ts';
import { takeWatchRows } from './harness/watch.ts';
import { printGoals } from './report/goals.ts';
import { compare, describeMachine, type Result, readResults, resultsPath, writeResult } from './report/results.ts';

interface Bench {
  readonly title: string;
  readonly run: (options: BenchOptions) => Promise<BenchRow[]>;
  /** `all` skips this benchmark, because it takes long or needs more tools. */
  readonly isLong?: boolean;
}

const benches: Record<string, Bench> = {
  headline: {
    title:
      'headline: franz-go with every codec, against Apache Kafka, kfake and a replay server, warm and cold; --runs <count> (run separately)',
    run: async (options) => (await import('./cases/headline.ts')).benchHeadline(options),
    isLong: true,
  },
  backlog: {
    title:
      "backlog: a new Ottla's first five passes over 300 MB, against a warm Apache Kafka; --runs <count> (run separately)",
    run: async (options) => (await import('./cases/backlog.ts')).benchBacklog(options),
    isLong: true,
  },
  latency: {
    title: 'latency: from send to receipt',
    run: async (options) => (await import('./cases/latency.ts')).benchLatency(options),
  },
  start: {
    title: 'start: start times and idle memory, against the releases; --only <pattern>, --runs <count>',
    run: async (options) => (await import('./cases/start.ts')).benchStart(options),
  },
  instructions: {
    title:
      'instructions: per small request, batch and fetched megabyte, against a release; --runs <count> (run separately)',
    run: async (options) => (await import('./cases/instructions.ts')).benchInstructions(options),
    isLong: true,
  },
  partitions: {
    title: 'partitions: 1,000 and 10,000',
    run: async (options) => (await import('./cases/partitions.ts')).benchPartitions(options),
  },
  replicas: {
    title: 'replicas: three brokers, replication factor 3',
    run: async (options) => (await import('./cases/replicas.ts')).benchReplicas(options),
  },
  failover: {
    title: 'failover: kill -9 of a leader, the active controller, or a node that is both (run separately)',
    run: async (options) => (await import('./cases/failover.ts')).benchFailover(options),
    isLong: true,
  },
  'idle-partitions': {
    title: 'idle-partitions: --brokers 3 with and without 700 idle topics; --runs <count> (run separately)',
    run: async (options) => (await import('./cases/idle-partitions.ts')).benchIdlePartitions(options),
    isLong: true,
  },
  stalls: {
    title: 'stalls: the longest wait of a second client during long work (run separately)',
    run: async (options) => (await import('./cases/stalls.ts')).benchStalls(options),
    isLong: true,
  },
  cost: {
    title: 'cost: CPU time, memory and stalls for large Kafka, HTTP and file inputs; --only <pattern> (run separately)',
    run: async (options) => (await import('./cost/bench.ts')).benchCost(options),
    isLong: true,
  },
  spring: {
    title: 'spring: one Spring Boot test with @EmbeddedOttla and with @EmbeddedKafka (run separately)',
    run: async (options) => (await import('./cases/spring.ts')).benchSpring(options),
    isLong: true,
  },
  recovery: {
    title: 'recovery: start after a crash without recovery points (run separately)',
    run: async (options) => (await import('./cases/recovery.ts')).benchRecovery(options),
    isLong: true,
  },
  tools: {
    title:
      "tools: Ottla's commands and packages against other clients; --only <pattern>, --runs <count> (run separately)",
    run: async (options) => (await import('./cases/tools.ts')).benchTools(options),
    isLong: true,
  },
  soak: {
    title: 'soak: half an hour of producing and consuming, memory must stay flat (run separately)',
    run: async (options) => (await import('./cases/soak.ts')).benchSoak(options),
    isLong: true,
  },
};

async function runBench(name: string, { title, run }: Bench, options: BenchOptions): Promise<Result> {
  const machine = describeMachine();
  const startMs = performance.now();
  const measured = await run(options);
  const rows = [...measured, ...takeWatchRows(name)];
  const seconds = Math.round((performance.now() - startMs) / 1000);
  printRows(`${title} (${seconds} s)`, rows);
  console.log(`\nEnvironment: ${machine}`);
  if (options.size === 'smoke')
    console.log('\nA smoke run only shows that the benchmark works. Its figures mean nothing.');
  return { bench: name, title, machine, size: options.size, seconds, rows, raw: takeRaw() };
}

/** Runs the main set. The summary also includes earlier results of the long benchmarks from bench/results. */
async function runAll(options: BenchOptions): Promise<boolean> {
  const failed: string[] = [];
  for (const [name, bench] of Object.entries(benches)) {
    if (bench.isLong === true) continue;
    rmSync(join(resultsPath, `${name}.json`), { force: true });
    try {
      writeResult(join(resultsPath, `${name}.json`), await runBench(name, bench, options));
    } catch (error) {
      failed.push(name);
      takeWatchRows(name);
      takeRaw();
      console.error(`\n${name} failed`, error);
    }
  }
  const results = readResults(resultsPath);
  const ran = results.filter(({ bench }) => benches[bench]?.isLong !== true);
  const total = ran.reduce((sum, { seconds }) => sum + seconds, 0);
  console.log(`\n${ran.length} benchmarks ran in ${Math.floor(total / 60)} min ${total % 60} s`);
  printGoals(results);
  const earlier = results.filter((result) => !ran.includes(result)).map(({ bench }) => bench);
  if (earlier.length > 0) console.log(`\nIncluded from earlier runs: ${earlier.join(', ')}`);
  if (failed.length > 0) console.log(`\nFailed: ${failed.join(', ')}`);
  return failed.length === 0;
}

/** Reruns the command on the Node.js that the archives and the Java artifacts contain. */
async function runOnPackagedNode(args: readonly string[]): Promise<number> {
  const { buildNodeRuntime, PLATFORMS, thisPlatform } = await import('../scripts/packaging/node-runtime.ts');
  const platform = PLATFORMS.find((candidate) => candidate === thisPlatform);
  if (platform === undefined)
    throw new BenchUsageError(`The packages have no Node.js for ${thisPlatform}. Omit --packaged-node.`);
  const folder = temporaryFolder('bench-node');
  try {
    buildNodeRuntime(platform, folder.path);
    return spawnSync(join(folder.path, 'node'), [import.meta.filename, ...args], { stdio: 'inherit' }).status ?? 1;
  } finally {
    folder.remove();
  }
}

function printUsage(): void {
  console.log(
    'npm run bench -- <name> | all [--quick | --smoke [--stand-in]] [--alone] [--packaged-node] [--json <file>]',
  );
  console.log('npm run bench -- --profile <name> [--quick | --smoke]');
  console.log('npm run bench -- compare <folder of earlier results> [<folder of later results>]\n');
  for (const [name, { title }] of Object.entries(benches))
    console.log(`  ${name.padEnd(20)} ${title.replace(`${name}: `, '')}`);
  console.log('\n`all` omits the benchmarks that are marked "run separately".');
}

function runsOf(args: readonly string[]): number | undefined {
  if (!args.includes('--runs')) return undefined;
  const runs = Number(args[args.indexOf('--runs') + 1]);
  if (!Number.isInteger(runs) || runs < 1) throw new BenchUsageError('--runs needs a positive integer, such as 5.');
  return runs;
}

function reportUsageError(error: unknown): number {
  if (!(error instanceof BenchUsageError)) throw error;
  console.error(error.message);
  return 1;
}

async function runCommand(words: readonly string[]): Promise<number> {
  if (words.includes('--packaged-node')) return runOnPackagedNode(words.filter((word) => word !== '--packaged-node'));
  const isProfiled = words.includes('--profile');
  const [command, ...args] = words.filter((word) => word !== '--profile');
  const size = args.includes('--quick') ? 'quick' : args.includes('--smoke') ? 'smoke' : 'full';
  if (isProfiled || args.includes('--alone')) leaveApacheKafkaOut();
  if (size === 'smoke') beginSmokeRun();
  if (args.includes('--stand-in')) standInForApacheKafka();
  if (command === 'all' || benches[command ?? ''] !== undefined)
    execFileSync(process.execPath, [join(repositoryPath, 'scripts/build.js'), '--if-stale'], { stdio: 'inherit' });
  if (command === 'all') return (await runAll({ size })) ? 0 : 1;
  if (command === 'compare' && args[0] !== undefined) return compare(args[0], args[1] ?? resultsPath) ? 0 : 1;
  const bench = command === undefined ? undefined : benches[command];
  if (command === undefined || bench === undefined) {
    printUsage();
    return command === undefined ? 0 : 1;
  }
  const jsonAt = args.indexOf('--json');
  // Profiling distorts the figures, so they are stored with the profiles instead of with the results.
  const folder = isProfiled ? startProfiling(command) : resultsPath;
  const file = (jsonAt === -1 ? undefined : args[jsonAt + 1]) ?? join(folder, `${command}.json`);
  const only = args.includes('--only') ? new RegExp(args[args.indexOf('--only') + 1] ?? '', 'i') : undefined;
  const result = await runBench(command, bench, { size, only, runs: runsOf(args) });
  // A subset must not replace the results of the whole benchmark.
  if (only !== undefined && jsonAt === -1) return 0;
  writeResult(file, result);
  console.log(`\nThe raw results are in ${file}.`);
  printProfiles();
  return 0;
}

// Some machines set this variable globally. Every Node.js process then loads all certificates first, which takes as long as starting a
// broker.
delete process.env['NODE_EXTRA_CA_CERTS'];
process.exitCode = await runCommand(process.argv.slice(2)).catch(reportUsageError).finally(stopWarmClients);
