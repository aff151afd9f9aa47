import { defineConfig } from 'vitest/config';
import { SlowestFirst } from './test/support/gate/sequencer.ts';
import { filesOutside } from './test/support/gate/shards.ts';
import { findSuites } from './test/support/gate/suites.ts';

const suites = findSuites(import.meta.dirname);
/** Makes test/support/toolchain.ts refuse to look for Java, Python, Go or kcat. */
const env = { OTTLA_TEST_NODE_ONLY: '1' };

export default defineConfig({
  test: {
    // `npm run test:compat` runs the project `compat`, and `npm test` runs the others.
    projects: [
      { extends: true, test: { name: 'shared', include: suites.shared, env, isolate: false } },
      { extends: true, test: { name: 'isolated', include: suites.isolated, env } },
      {
        extends: true,
        test: {
          name: 'case-insensitive',
          include: suites.caseInsensitive,
          env,
          isolate: false,
          setupFiles: ['test/support/disks/case-insensitive-disks.ts'],
        },
      },
      {
        extends: true,
        test: { name: 'compat', include: suites.compat, exclude: filesOutside(process.env['OTTLA_SHARD']) },
      },
    ],
    // Ends each run with one line, and makes a skip a failure in CI.
    reporters: ['default', './test/support/gate/summary-reporter.ts'],
    sequence: { sequencer: SlowestFirst },
    // Transforming the broker's source takes longer than most test files, so local runs keep the result on disk.
    experimental: { fsModuleCache: process.env['CI'] !== 'true' },
    pool: 'forks',
    maxWorkers: 2,
    // A net for what hangs; a busy machine is no reason to fail. A test says more only where it takes minutes by itself.
    testTimeout: 300_000,
    hookTimeout: 300_000,
  },
});
