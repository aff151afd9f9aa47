// Writes, reads and compares the JSON files that hold benchmark results.
import { execFileSync, spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { cpus, loadavg, release, tmpdir, totalmem } from 'node:os';
import { dirname, join } from 'node:path';
import { repositoryPath } from '../../test/support/processes.ts';
import { type BenchRow, type BenchSize, isMoreBetter, ratioOf } from '../harness/bench.ts';

export interface Result {
  readonly bench: string;
  readonly title: string;
  readonly machine: string;
  readonly size: BenchSize;
  /** The duration of the benchmark. */
  readonly seconds: number;
  readonly rows: readonly BenchRow[];
  /** The clients' output and the figures of every round. */
  readonly raw: readonly string[];
}

/** A figure is a regression only if it is worse by more than this factor, because shared machines are noisy. */
const TOLERANCE = 1.25;

export const resultsPath = join(repositoryPath, 'bench', 'results');

/** Describes the hardware, the software versions and the current load average. */
export function describeMachine(): string {
  const [load = 0] = loadavg();
  const memory = `${Math.round(totalmem() / 2 ** 30)} GiB`;
  const java = /version "([^"]+)"/.exec(spawnSync('java', ['-version'], { encoding: 'utf8' }).stderr ?? '')?.[1];
  return [
    `${cpus().length} × ${cpus()[0]?.model.trim()}`,
    ...[
      memory,
      `Linux ${release().split('-')[0]}`,
      `Node ${process.version}`,
      `Java ${java ?? '(none)'}`,
      `Apache Kafka ${kafkaVersion()}`,
    ],
    // The file system matters, because fsync costs nothing on tmpfs.
    `data on ${spawnSync('findmnt', ['-n', '-o', 'FSTYPE', '-T', tmpdir()], { encoding: 'utf8' }).stdout?.trim() || '(unknown)'}`,
    ...[`Ottla ${commit()}`, `initial load average ${load.toFixed(1)}`],
  ].join(', ');
}

function kafkaVersion(): string {
  const pom = readFileSync(join(repositoryPath, 'test', 'compat', 'java', 'pom.xml'), 'utf8');
  return /kafka_2\.13<\/artifactId><version>([^<]+)/.exec(pom)?.[1] ?? '(unknown)';
}

function commit(): string {
  try {
    // The hash gets the suffix "-dirty" if there are uncommitted changes.
    return execFileSync('git', ['describe', '--always', '--dirty', '--exclude', '*'], {
      cwd: repositoryPath,
      encoding: 'utf8',
      stdio: ['ignore', 'pipe', 'ignore'],
    }).trim();
  } catch {
    return '(not from git)';
  }
}

export function writeResult(path: string, result: Result): void {
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, `${JSON.stringify(result, null, 2)}\n`);
}

/** Returns an empty list if the folder does not exist. */
export function readResults(folder: string): Result[] {
  if (!existsSync(folder)) return [];
  return readdirSync(folder)
    .filter((name) => name.endsWith('.json'))
    .sort()
    .map((name) => JSON.parse(readFileSync(join(folder, name), 'utf8')) as Result); // written by `writeResult`
}

/** Prints the figures in `folder` that are worse than those in `baselineFolder`. Returns true if all compared figures pass. */
export function compare(baselineFolder: string, folder: string): boolean {
  const baselines = new Map(readResults(baselineFolder).map((result) => [result.bench, result]));
  let [compared, worse] = [0, 0];
  for (const { bench, size, rows } of readResults(folder)) {
    const baseline = baselines.get(bench);
    if (baseline?.size !== size) {
      console.log(`  Skipped ${bench}: this run is ${size}, but the baseline is ${baseline?.size ?? 'missing'}`);
      continue;
    }
    const old = new Map(baseline.rows.map((row) => [row.name, row]));
    for (const row of rows) {
      const then = old.get(row.name);
      if (then === undefined) continue;
      compared++;
      if (!isWorse(row, then)) continue;
      worse++;
      const [before, now, unit] = judged(then, row);
      console.log(`  ${row.name}: ${before.toFixed(2)} → ${now.toFixed(2)} ${unit}`);
    }
  }
  console.log(`${worse} of ${compared} figures are worse than the baseline.`);
  if (compared === 0) console.log(`${baselineFolder} and ${folder} have no comparable results.`);
  return worse === 0 && compared > 0;
}

/** Returns the two ratios if both runs measured Apache Kafka, and otherwise the two absolute values. */
function judged(then: BenchRow, now: BenchRow): [before: number, now: number, unit: string] {
  const [before, after] = [ratioOf(then), ratioOf(now)];
  return before === null || after === null ? [then.value, now.value, now.unit] : [before, after, '× Apache Kafka'];
}

export function isWorse(row: BenchRow, then: BenchRow): boolean {
  const [before, now] = judged(then, row);
  return isMoreBetter(row) ? now * TOLERANCE < before : now > before * TOLERANCE;
}
