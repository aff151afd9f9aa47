// The core and the shards together run every test file, seed range and benchmark smoke run. Vitest itself resolves each command.
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import { beforeAll, expect, test } from 'vitest';
import { parse } from 'yaml';
import { OWNERS, ownerOf } from '../../.ci/owners.ts';
import { partsOf } from '../../.ci/parts.ts';
import { ALONE, benchMain, COMPARED, WITH_PACKAGES } from '../compat/bench/smoke-runs.ts';
import { SHARDS } from '../support/gate/shards.ts';
import { MOCKS_MODULES, SLOWEST_FILES, WITHOUT_PROC_FILES } from '../support/gate/suites.ts';
import { repositoryPath, runOrThrow } from '../support/processes.ts';
import { prepareGo, prepareJava, prepareKcat, preparePython } from '../support/toolchain.ts';

const read = (path: string) => readFileSync(join(repositoryPath, path), 'utf8');
const { scripts } = JSON.parse(read('package.json'));

async function filesRunBy(script: string, choice: string) {
  const [, filter] = /&& vitest run "(\S+)"$/.exec(scripts[script])!;
  const vitest = join(repositoryPath, 'node_modules', 'vitest', 'vitest.mjs');
  const listing = await runOrThrow(process.execPath, [vitest, 'list', filter!, '--filesOnly', '--json'], {
    env: { ...process.env, OTTLA_SHARD: choice },
  });
  const listed = JSON.parse(listing) as { file: string; projectName: string }[];
  return listed
    .filter(({ projectName }) => projectName !== 'compat-without-proc')
    .map(({ file, projectName }) => {
      const path = relative(repositoryPath, file).replaceAll('\\', '/');
      const shard = SHARDS.find(({ name }) => name === projectName.split(':')[1]);
      const isRepeat = shard !== undefined && ownerOf(path) !== shard.name;
      return {
        path,
        shard,
        isRepeat,
        ignoresCase: projectName.includes('case-insensitive'),
        canMock: projectName.endsWith('-mocking'),
      };
    });
}

function filesIn(folder: string, pattern = /\.(test|spec)\.[cm]?[jt]s$/): string[] {
  return readdirSync(join(repositoryPath, folder), { withFileTypes: true }).flatMap((entry) => {
    const path = `${folder}/${entry.name}`;
    if (entry.isDirectory()) return entry.name === 'node_modules' ? [] : filesIn(path, pattern);
    return pattern.test(entry.name) ? [path] : [];
  });
}

const runs: Awaited<ReturnType<typeof filesRunBy>> = [];
const pathsOf = (isWanted: (run: (typeof runs)[0]) => boolean) =>
  runs
    .filter(isWanted)
    .map(({ path }) => path)
    .sort();

beforeAll(async () => {
  const parts = partsOf('all', SHARDS).map(({ command, shard }) => ({ script: command.split(' ').at(-1), shard }));
  for (const script of new Set(parts.map((part) => part.script))) {
    const names = parts.filter((part) => part.script === script).map(({ shard }) => shard);
    runs.push(...(await filesRunBy(script, names.join())));
  }
});

test('a shard that is chosen alone runs the same files as in a list', async () => {
  const inList = runs.filter(({ shard }) => shard?.name === 'simulation');
  expect(new Set(await filesRunBy('test:compat', 'simulation'))).toEqual(new Set(inList));
});

test('every shard has tests, a name of its own and a row in the manual', () => {
  const names = SHARDS.map(({ name }) => name);
  const [table] = /^\| Shard \|.*?\n\n/ms.exec(read('docs/internals/testing.md'))!;
  expect([...table.matchAll(/^\| `([a-z][a-z\d-]*)`/gm)].map(([, name]) => name).sort()).toEqual(names.sort());
  expect(new Set([...names, 'all', 'core']).size).toBe(names.length + 2);
  expect(SHARDS.filter((shard) => !runs.some((run) => run.shard === shard))).toEqual([]);
});

test("the workflow gives each shard's job twice its estimate", () => {
  const installationMinutes = 5;
  const minutes = SHARDS.map(({ seconds }) => installationMinutes + seconds / 60);
  const { jobs } = parse(read('.github/workflows/test.yml'));
  expect(jobs.gate['timeout-minutes']).toBeGreaterThanOrEqual(2 * Math.max(...minutes));
});

test('every test file belongs to the core or to exactly one shard', () => {
  const allFiles = ['src', 'bench', 'scripts', 'test'].flatMap((folder) => filesIn(folder)).sort();
  expect(allFiles).toContain('test/integration/suites.test.ts');
  expect(pathsOf((run) => !run.isRepeat && !run.ignoresCase)).toEqual(allFiles);
});

test("each of the log's test files runs once more on disks that ignore case", () => {
  expect(pathsOf((run) => run.ignoresCase)).toEqual(
    [...filesIn('test/unit/log'), ...filesIn('test/integration/log')].sort(),
  );
});

test('every benchmark has a smoke run', async () => {
  const usage = await runOrThrow(process.execPath, [benchMain]);
  const names = [...usage.matchAll(/^ {2}([a-z][\w-]*) {2}/gm)].map(([, name]) => name);
  expect(new Set([...ALONE, ...WITH_PACKAGES, ...COMPARED.map(([name]) => name)])).toEqual(new Set(names));
});

test('no environment variable enables tests or seeds that neither the gate nor a shard runs', () => {
  /** These describe the machine, or let a developer narrow a run, record its output, or go beyond the usual seeds. */
  const forDevelopers =
    /^(CI|PATH|NODE_EXTRA_CA_CERTS|PIP_INDEX_URL|npm_lifecycle_event|KAFKAJS_\w+|\w+_(DIR|RUNS|SEEDS|ONLY|DUMP|TIMES)|OTTLA_(TEST_\w+|FUZZ_\w+|RECORD|MAIN|CHROMIUM|SCREENSHOTS|COMPAT_SELFTEST))$/;
  const wrong = filesIn('test', /\.ts$/).flatMap((path) =>
    [...read(path).matchAll(/process\.env\['(\w+)'\](?! = )/g)].flatMap(([, name]) => {
      const isSet = runs.some((run) => run.path === path && run.shard?.env?.[name!] !== undefined);
      return isSet || forDevelopers.test(name!) ? [] : [`${path}: ${name}`];
    }),
  );
  expect(wrong).toEqual([]);
});

test('a file that mocks modules runs only in the project that loads the source through Vite', () => {
  expect(pathsOf(({ path }) => MOCKS_MODULES.test(read(path)))).toEqual(pathsOf((run) => run.canMock));
});

test('property tests use the fixed seed', () => {
  const importers = filesIn('test', /\.ts$/).filter((path) => /from 'fast-check';$/m.test(read(path)));
  expect(importers).toEqual(['test/support/seeded-check.ts']);
});

test('the lists of exceptions and the shards name only files that exist', () => {
  const repeated = SHARDS.flatMap(({ repeats = [], caseInsensitive = [] }) => [...repeats, ...caseInsensitive]);
  const sharded = [...Object.keys(OWNERS), ...repeated];
  const tests = filesIn('test');
  expect(sharded.filter((entry) => !tests.some((path) => path.startsWith(entry)))).toEqual([]);
  expect([...SLOWEST_FILES, ...WITHOUT_PROC_FILES].filter((path) => !existsSync(join(repositoryPath, path)))).toEqual(
    [],
  );
});

test.each([prepareJava, preparePython, prepareGo, prepareKcat])(
  'a file of npm test cannot call $name',
  async (prepare) => {
    await expect(prepare()).rejects.toThrow('npm test may need only Node.js');
  },
);
