// Counts the broker's instructions per request, in the working tree and in the last release. bench/README.md has the method.

import { join } from 'node:path';
import { RawConnection } from '../../test/support/clients/raw-client.ts';
import { startProcess, temporaryFolder } from '../../test/support/processes.ts';
import { type BenchOptions, type BenchRow, BenchUsageError, median } from '../harness/bench.ts';
import { noteRaw } from '../harness/raw.ts';
import { isOttlaAlone } from '../harness/side-by-side.ts';
import { withoutTypes } from '../harness/without-types.ts';
import { type Counter, findCounter } from '../instructions/counters.ts';
import { type Workload, workloadsOn } from '../instructions/workloads.ts';
import { type Build, mainOf, releasedBuild, WORKING_TREE } from '../start/builds.ts';
import { bannerPort } from '../start/scenarios.ts';

/** A count may exceed that of the last release by this share, or by the spread of that release's counts. */
const TOLERANCE = 0.02;
const SIZES = {
  smoke: { runs: 1, rounds: 1, scale: 0.002 },
  quick: { runs: 1, rounds: 5, scale: 1 },
  full: { runs: 2, rounds: 5, scale: 1 },
};
/** With these flags, compilation and garbage collection depend on the work done, and hardly on elapsed time. */
const NODE_FLAGS = [
  '--single-threaded',
  '--no-memory-reducer',
  '--no-incremental-marking',
  '--no-allocation-site-pretenuring',
  '--initial-old-space-size=1024',
  '--heap-growing-percent=2000',
  '--min-semi-space-size=16',
  '--max-semi-space-size=16',
  '--hash-seed=1',
  '--random-seed=1',
  `--import=${withoutTypes('instructions/preload.ts')}`,
];
const START_TIMEOUT_MS = 500_000;

interface Count extends Pick<Workload, 'name'> {
  readonly build: Build;
  readonly value: number;
}

async function repeat({ send }: Workload, requests: number): Promise<number> {
  let units = 0;
  for (let sent = 0; sent < requests; sent++) units += await send();
  return units;
}

/** Starts one broker, and returns the median round of each workload. */
async function measure(build: Build, counter: Counter, { rounds, scale }: typeof SIZES.full): Promise<Count[]> {
  const { path: folder, remove } = temporaryFolder('bench');
  const [command, ...args] = [...counter.prefix(folder), process.execPath, ...NODE_FLAGS, mainOf(build)];
  const broker = startProcess(command!, [...args, '--port', '0', '--data-dir', join(folder, 'data')]);
  try {
    const port = await bannerPort(broker, START_TIMEOUT_MS);
    const workloads = await workloadsOn(await RawConnection.open({ host: '127.0.0.1', port }));
    console.error(`${build.name}: warming up`);
    // The workloads alternate, because one that ran for the first time would deoptimize the code of the others.
    for (let round = 0; round < rounds; round++) {
      for (const workload of workloads) await repeat(workload, (workload.warmUpRequests * scale) / rounds);
    }
    broker.child.kill('SIGURG');
    const counts: Count[] = [];
    for (const workload of workloads) {
      const samples: number[] = [];
      for (let round = 0; round < rounds; round++) {
        let units = 0;
        const instructions = await counter.count({ pid: broker.pid, folder }, async () => {
          units = await repeat(workload, workload.requestsPerRound * scale);
        });
        samples.push(Math.round(instructions / units));
      }
      const line = `${build.name}: ${workload.name}, by ${counter.name}: ${samples.join(' ')}`;
      console.error(line);
      noteRaw(line);
      counts.push({ ...workload, build, value: median(samples) });
    }
    return counts;
  } finally {
    await broker.stop('SIGKILL');
    remove();
  }
}

function rowsOf({ name }: Count, builds: readonly Build[], counts: readonly Count[]): BenchRow[] {
  const rows: BenchRow[] = [];
  const [tree, release] = builds.map((build) => {
    const values = counts.filter((count) => count.build === build && count.name === name).map(({ value }) => value);
    const [value, spread] = [median(values), Math.max(...values) - Math.min(...values)];
    rows.push({ name: `${name}, ${build.name}`, value, unit: 'instructions' });
    if (values.length > 1) rows.push({ name: `${name}, ${build.name}: spread`, value: spread, unit: 'instructions' });
    return { value, spread };
  });
  if (tree === undefined || release === undefined) return rows;
  // Only the release's spread is allowed for, so that an erratic working tree cannot widen its own target.
  const target = Number((1 + Math.max(TOLERANCE, release.spread / release.value)).toFixed(3));
  const value = tree.value / release.value;
  return [...rows, { name: `${name}, relative to the release`, value, unit: 'times', target }];
}

export async function benchInstructions({ size, runs = SIZES[size].runs }: BenchOptions): Promise<BenchRow[]> {
  const counter = await findCounter();
  if (counter === null) {
    throw new BenchUsageError('"perf stat" cannot count instructions here, and valgrind is missing. Install valgrind.');
  }
  const release = isOttlaAlone() ? null : await releasedBuild();
  const builds = release ? [WORKING_TREE, release] : [WORKING_TREE];
  const results: Count[][] = [];
  for (let run = 0; run < runs; run++) {
    results.push(...(await Promise.all(builds.map((build) => measure(build, counter, SIZES[size])))));
  }
  return results[0]!.flatMap((count) => rowsOf(count, builds, results.flat()));
}
