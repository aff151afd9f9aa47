// npm run fuzz -- [--seed <number>] [--count <number>]
// Runs the fuzzer in test/fuzz for any length of time. Each finding is printed with its requests. The same seed sends the same requests
// again, except for values that come from the broker's responses.
import { spawnSync } from 'node:child_process';
import { parseArgs } from 'node:util';

const { values } = parseArgs({ options: { seed: { type: 'string' }, count: { type: 'string' } } });
const seed = values.seed ?? String(Date.now() % 1_000_000);
const run = spawnSync('npx', ['vitest', 'run', 'test/fuzz'], {
  stdio: 'inherit',
  env: { ...process.env, OTTLA_FUZZ_SEED: seed, OTTLA_FUZZ_COUNT: values.count ?? '100000' },
});
process.exitCode = run.status ?? 1;
