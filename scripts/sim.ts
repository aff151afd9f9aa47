// npm run sim -- [--seed <number>] [--hours <number> | --seeds <count>] [--outages] [--faulty <seconds>] [--workers <count>] [--trace]
// Runs the simulation in test/simulation with consecutive seeds for --hours of virtual time. With --seed but no --hours, it runs only that
// seed. A failure prints its seed, which reproduces it with the same --faulty: the time for which each run injects faults (45 seconds by
// default). --trace prints the nodes' logs. --seeds runs that many seeds, and continues after a failure. --outages injects outages that
// damage logs instead of the other faults.
// By default each core runs one simulation. The code is bundled and runs without a test runner, which would slow down every call between
// modules.
import { once } from 'node:events';
import { availableParallelism } from 'node:os';
import { dirname, join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { parseArgs } from 'node:util';
import { Worker } from 'node:worker_threads';
import { rolldown } from 'rolldown';
import { isInstalled } from './is-installed.js';

const { values } = parseArgs({
  options: {
    seed: { type: 'string' },
    hours: { type: 'string' },
    seeds: { type: 'string' },
    outages: { type: 'boolean', default: false },
    workers: { type: 'string' },
    faulty: { type: 'string' },
    trace: { type: 'boolean', default: false },
  },
});
const root = dirname(import.meta.dirname);
const directory = join(root, 'dist/sim');
const bundle = await rolldown({
  input: ['seeds', 'seed-worker'].map((name) => join(root, 'test/simulation', `${name}.ts`)),
  platform: 'node',
  external: (id) => isInstalled(id),
  logLevel: 'warn',
});
await bundle.write({ dir: directory, format: 'esm', sourcemap: true });
await bundle.close();
const { simulateSeeds } = await import(pathToFileURL(join(directory, 'seeds.js')).href);

const isOne = values.seed !== undefined && values.hours === undefined && values.seeds === undefined;
const first = Number(values.seed ?? 1);
const workerData = {
  ...(values.faulty === undefined ? {} : { faultyMs: Number(values.faulty) * 1000 }),
  hasOutages: values.outages,
  isTraced: values.trace,
};
const workers = Array.from(
  { length: isOne ? 1 : Number(values.workers ?? availableParallelism()) },
  () => new Worker(join(directory, 'seed-worker.js'), { workerData, execArgv: ['--enable-source-maps'] }),
);
const failedSeeds: number[] = [];
const { virtualMs, counts, faults } = await simulateSeeds({
  first,
  seedsMax: isOne ? 1 : Number(values.seeds ?? Number.POSITIVE_INFINITY),
  virtualMsMax: isOne || values.seeds !== undefined ? Number.POSITIVE_INFINITY : Number(values.hours ?? 1) * 3_600_000,
  simulators: workers.map((worker) => async (seed: number) => {
    worker.postMessage(seed);
    const [result] = await once(worker, 'message');
    if (!(result instanceof Error)) return result;
    if (values.seeds === undefined) throw result;
    console.error(result.message);
    failedSeeds.push(seed);
    return null;
  }),
});
await Promise.all(workers.map((worker) => worker.terminate()));
const facts = {
  virtualHours: virtualMs / 3_600_000,
  ...Object.fromEntries(counts),
  faults: Object.fromEntries(faults),
};
console.info(`simulated from seed ${first} on: ${JSON.stringify(facts)}`);
if (failedSeeds.length > 0) throw new Error(`${failedSeeds.length} of ${values.seeds} seeds failed: ${failedSeeds}`);
// Runs in which an operation never succeeded prove nothing, but in a single run that may be bad luck.
const missing = [...counts].filter(([, count]) => count === 0).map(([kind]) => kind);
if (values.seed === undefined && missing.length > 0)
  throw new Error(`These operations did not succeed in any run: ${missing}`);
