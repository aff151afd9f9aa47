import { defineConfig } from 'vitest/config';
import { namedShards } from './.ci/parts.js';
import { SlowestFirst } from './test/support/gate/sequencer.ts';
import { owns, SHARDS } from './test/support/gate/shards.ts';
import { findSuites } from './test/support/gate/suites.ts';

const suites = findSuites(import.meta.dirname);
/** Makes test/support/toolchain.ts refuse to look for Java, Python, Go or kcat. */
const env = { OTTLA_TEST_NODE_ONLY: '1' };
const choice = process.env['OTTLA_SHARD'] ?? 'all';
const shards = choice === 'all' ? [] : namedShards(choice, SHARDS);
const inCore = (files: string[]): string[] => (choice === 'all' || choice.split(',').includes('core') ? files : []);
const compat = suites.compat.filter((path) => choice === 'all' || !SHARDS.some((shard) => owns(shard, path)));
const globOf = (path: string): string => (path.endsWith('/') ? `${path}**/*.test.ts` : path);
const ignoringCase = { env, isolate: false, setupFiles: ['test/support/disks/case-insensitive-disks.ts'] };

export default defineConfig({
  test: {
    // `npm run test:compat` runs the projects whose names begin with `compat`, and `npm test` runs the others.
    projects: [
      { name: 'shared', include: suites.shared, env, isolate: false },
      { name: 'isolated', include: suites.isolated, env },
      { name: 'compat-shared', include: inCore(suites.slowShared), env, isolate: false },
      { name: 'compat', include: inCore(compat) },
      { name: 'compat-case-insensitive', include: inCore(suites.caseInsensitive), ...ignoringCase },
      ...shards.flatMap((shard) => [
        {
          name: `compat:${shard.name}`,
          include: [...suites.compat.filter((path) => owns(shard, path)), ...(shard.repeats ?? []).map(globOf)],
          env: { ...shard.env },
        },
        { name: `compat-case-insensitive:${shard.name}`, include: [...(shard.caseInsensitive ?? [])], ...ignoringCase },
      ]),
    ].flatMap((test) => (test.include.length > 0 ? [{ extends: true as const, test }] : [])),
    // Many tests provoke the broker's warnings. Node's own warnings are still printed.
    execArgv: ['--disable-warning=OttlaWarning'],
    // The first prints only failures. The second shows progress, ends each run with one line, and makes a skip a failure in CI.
    reporters: ['minimal', './test/support/gate/summary-reporter.ts'],
    sequence: { sequencer: SlowestFirst },
    // Transforming the broker's source takes longer than most test files, so local runs keep the result on disk.
    experimental: { fsModuleCache: process.env['CI'] !== 'true' },
    pool: 'forks',
    maxWorkers: 2,
    maxConcurrency: 2,
    // These limits only catch hangs, so a busy machine must not reach them. A test that takes minutes sets its own.
    testTimeout: 300_000,
    hookTimeout: 300_000,
  },
});
