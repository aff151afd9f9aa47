// Compares the start of the working tree with that of each release. bench/README.md describes the method.
import { temporaryFolder } from '../../test/support/processes.ts';
import { type BenchOptions, type BenchRow, BenchUsageError, median } from '../harness/bench.ts';
import { noteRaw } from '../harness/raw.ts';
import { isOttlaAlone } from '../harness/side-by-side.ts';
import { markdownTable } from '../report/markdown-table.ts';
import { type Build, releasedBuild, WORKING_TREE } from '../start/builds.ts';
import { SCENARIOS, type Scenario } from '../start/scenarios.ts';
import { LIMITS, targetRows } from '../start/targets.ts';

const RUNS = { smoke: 1, quick: 5, full: 15 };
const MAX_MEMORY_RUNS = 3;

interface Column {
  readonly build: Build;
  readonly medians: Map<string, number>;
}

/** Runs a scenario on every build, and adds its medians to their columns. */
async function measure(
  scenario: Scenario,
  columns: readonly Column[],
  { warmUps, runs, scratch }: { warmUps: number; runs: number; scratch: string },
): Promise<void> {
  const subjects = columns.map((column) => ({ ...column, results: [] as number[][] }));
  const runOnce = async ({ build, results }: (typeof subjects)[number]) =>
    results.push(await scenario.measure(build, scratch));
  // Memory hardly varies and each run waits for seconds, so there are fewer runs and the builds idle concurrently.
  const isMemory = scenario.unit === 'MB';
  const rounds = warmUps + (isMemory ? Math.min(runs, MAX_MEMORY_RUNS) : runs);
  for (let round = 0; round < rounds; round++) {
    if (isMemory) await Promise.all(subjects.map(runOnce));
    else for (const subject of subjects) await runOnce(subject);
    // The order rotates, so that no build is always first.
    subjects.push(...subjects.splice(0, 1));
  }
  for (const { build, medians, results } of subjects) {
    for (const [index, row] of scenario.rows.entries()) {
      const samples = results.slice(warmUps).flatMap((figures) => figures[index] ?? []);
      if (samples.length === 0) continue;
      medians.set(row, median(samples));
      noteRaw(`${build.name}: ${row}: ${samples.map((sample) => sample.toFixed(1)).join(' ')}`);
    }
  }
}

export async function benchStart({ size, only, runs = RUNS[size] }: BenchOptions): Promise<BenchRow[]> {
  const scenarios = SCENARIOS.filter(({ name, rows }) => [name, ...rows].some((text) => only?.test(text) ?? true));
  if (scenarios.length === 0) {
    const names = SCENARIOS.map(({ name }) => name).join(', ');
    throw new BenchUsageError(`--only matches no row and no scenario. The scenarios are ${names}.`);
  }
  const release = isOttlaAlone() ? null : await releasedBuild();
  const baseline: Column | null = release && { build: release, medians: new Map() };
  const tree: Column = { build: WORKING_TREE, medians: new Map() };
  const columns = baseline ? [baseline, tree] : [tree];
  const scratch = temporaryFolder('bench');
  try {
    for (const scenario of scenarios) {
      console.error(`Measuring ${scenario.name}`);
      await measure(scenario, columns, { warmUps: size === 'smoke' ? 0 : 1, runs, scratch: scratch.path });
    }
  } finally {
    scratch.remove();
  }

  const rows = scenarios.flatMap(({ rows, unit }) => rows.map((name) => ({ name, unit })));
  const cells = rows.map(({ name, unit }) => [
    `${name} (${unit})`,
    ...columns.map(({ medians }) => medians.get(name)?.toFixed(1) ?? '-'),
  ]);
  console.log(`\n${markdownTable(['Median', ...columns.map(({ build }) => build.name)], cells)}`);
  if (baseline === null)
    console.log('\nThe required targets are not checked, because the last release was not measured.');
  const measured = rows.flatMap(({ name, unit }) => {
    const [value, target] = [tree.medians.get(name), LIMITS.get(name)];
    return value === undefined ? [] : { name, value, unit, ...(target !== undefined && { target }) };
  });
  return [...measured, ...targetRows(tree.medians, baseline?.medians)];
}
