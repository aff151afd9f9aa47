import { availableParallelism } from 'node:os';
import { defineConfig } from 'vitest/config';
import { ownerOf } from './.ci/owners.ts';
import { namedShards } from './.ci/parts.ts';
import { SlowestFirst } from './test/support/gate/sequencer.ts';
import { SHARDS } from './test/support/gate/shards.ts';
import { STRIPPED_FILE, strippedImports } from './test/support/gate/stripped-source.ts';
import { findSuites, isolationOf, WITHOUT_PROC_FILES } from './test/support/gate/suites.ts';

// Node.js parses these certificates at every start, which can take longer than the start of a broker. In the tests, only npm needs
// them, and it ignores them if it has a `cafile`.
if (process.env['npm_config_cafile']) delete process.env['NODE_EXTRA_CA_CERTS'];

const suites = findSuites(import.meta.dirname);
/** Makes test/support/toolchain.ts refuse to look for Java, Python, Go or kcat. */
const env = { OTTLA_TEST_NODE_ONLY: '1' };
const choice = process.env['OTTLA_SHARD'] ?? 'all';
const shards = choice === 'all' ? [] : namedShards(choice, SHARDS);
const inCore = (files: string[]): string[] => (choice === 'all' || choice.split(',').includes('core') ? files : []);
const compat = suites.compat.filter((path) => choice === 'all' || ownerOf(path) === 'core');
const log = suites.log.filter((path) => !SHARDS.some(({ caseInsensitive }) => caseInsensitive?.includes(path)));
const globOf = (path: string): string => (path.endsWith('/') ? `${path}**/*.test.ts` : path);
/** Vitest maps coverage to src/ only for the modules that Vite loads. */
const measuresCoverage = process.argv.some((argument) => argument.startsWith('--coverage'));
/** `vi.mock` reaches only the modules that Vite loads, so the projects that use it go without this. */
const stripped = measuresCoverage ? {} : strippedImports(import.meta.dirname);
const ignoringCase = { env, isolate: false, setupFiles: ['test/support/disks/case-insensitive-disks.ts'] };
/** Shards start JVMs and benchmarks, and the gate runs several of them at once. Vitest needs a group for each number of workers. */
const workersOf = (project: string) =>
  project.startsWith('compat') && choice !== 'core' ? { maxWorkers: 2, sequence: { groupOrder: 1 } } : {};

function nodeOnlyProjects(suite: 'quick' | 'integration') {
  const options = { shared: { isolate: false, ...stripped }, isolated: stripped, mocking: {} };
  return Object.entries(options).map(([isolation, own]) => {
    const include = suites[suite].filter((path) => isolationOf(`${import.meta.dirname}/${path}`) === isolation);
    return { name: `${suite}-${isolation}`, include, env, ...own };
  });
}

export default defineConfig({
  test: {
    // The scripts in package.json select projects by the beginning of their names.
    projects: [
      ...nodeOnlyProjects('quick'),
      ...nodeOnlyProjects('integration'),
      { name: 'compat', include: inCore(compat), ...stripped },
      { name: 'compat-case-insensitive', include: inCore(log), ...ignoringCase },
      {
        name: 'compat-without-proc',
        include: inCore(WITHOUT_PROC_FILES),
        setupFiles: ['test/support/without-proc.cjs'],
      },
      ...shards.flatMap((shard) => [
        {
          name: `compat:${shard.name}`,
          include: [
            ...suites.compat.filter((path) => ownerOf(path) === shard.name),
            ...(shard.repeats ?? []).map(globOf),
          ],
          env: { ...shard.env },
          ...stripped,
        },
        { name: `compat-case-insensitive:${shard.name}`, include: [...(shard.caseInsensitive ?? [])], ...ignoringCase },
      ]),
    ]
      .filter(({ include }) => include.length > 0)
      .map((test) => ({ extends: true as const, test: { ...test, ...workersOf(test.name) } })),
    // Many tests provoke the broker's warnings. Node's own warnings are still printed.
    execArgv: ['--disable-warning=OttlaWarning'],
    // The first prints only failures. The second shows progress, ends each run with one line, and makes a skip a failure in CI.
    reporters: ['minimal', './test/support/gate/summary-reporter.ts'],
    sequence: { sequencer: SlowestFirst },
    globalSetup: ['test/support/gate/stripped-source.ts'],
    setupFiles: ['test/support/gate/buffer-equality.ts', 'test/support/patient-waits.ts'],
    server: { deps: { external: [STRIPPED_FILE] } },
    // Vite does not see which tests import which source files, so watch mode reruns all chosen tests.
    forceRerunTriggers: [`${import.meta.dirname}/src/**`],
    // Projects and runs share the transformed test files through this cache.
    fsModuleCache: true,
    coverage: { include: ['src/**/*.{ts,tsx}'], reporter: ['text-summary', 'html', 'json'], reportOnFailure: true },
    pool: 'forks',
    // Many tests wait for timers or for other processes, so the cores stay busy only with some more workers.
    maxWorkers: availableParallelism() + 2,
    maxConcurrency: 2,
    // These limits only catch hangs, so a busy machine must not reach them. A test that takes minutes sets its own.
    testTimeout: 300_000,
    hookTimeout: 300_000,
    expect: { poll: { timeout: 60_000 } },
  },
});
