// The split between `npm test` and `npm run test:compat`, as Vitest itself resolves the two commands.
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import { beforeAll, expect, test } from 'vitest';
import { listedFiles } from '../support/gate/suites.ts';
import { repositoryPath, runOrThrow } from '../support/processes.ts';
import { prepareGo, prepareJava, prepareKcat, preparePython } from '../support/toolchain.ts';

const { scripts } = JSON.parse(readFileSync(join(repositoryPath, 'package.json'), 'utf8'));

async function filesRunBy(script: string) {
  const [program, command, ...args] = scripts[script].split(' ');
  expect([program, command]).toEqual(['vitest', 'run']);
  const vitest = join(repositoryPath, 'node_modules', 'vitest', 'vitest.mjs');
  const listing = await runOrThrow(process.execPath, [vitest, 'list', ...args, '--filesOnly', '--json'], {
    env: { ...process.env, OTTLA_SHARD: 'all' },
  });
  return (JSON.parse(listing) as { file: string; projectName: string }[]).map(({ file, projectName }) => ({
    path: relative(repositoryPath, file).replaceAll('\\', '/'),
    isSecondRun: projectName === 'case-insensitive',
  }));
}

function testFilesIn(folder: string): string[] {
  return readdirSync(join(repositoryPath, folder), { withFileTypes: true }).flatMap((entry) => {
    const path = `${folder}/${entry.name}`;
    if (entry.isDirectory()) return entry.name === 'node_modules' ? [] : testFilesIn(path);
    return /\.(test|spec)\.[cm]?[jt]s$/.test(entry.name) ? [path] : [];
  });
}

const allFiles = ['src', 'bench', 'scripts', 'test'].flatMap(testFilesIn).sort();
const paths = (files: { path: string }[]) => files.map(({ path }) => path).sort();
let quick: Awaited<ReturnType<typeof filesRunBy>>;
let compat: typeof quick;

beforeAll(async () => {
  [quick, compat] = await Promise.all([filesRunBy('test'), filesRunBy('test:compat')]);
});

test('every test file is run by exactly one of the two commands', () => {
  expect(allFiles).toContain('test/unit/suites.test.ts');
  expect(paths([...quick.filter((file) => !file.isSecondRun), ...compat])).toEqual(allFiles);
});

test("npm test runs the log's tests a second time on disks that ignore case, but for three slow ones", () => {
  const slow = ['compaction-model', 'crash-points', 'faults'].map((name) => `test/unit/log/${name}.test.ts`);
  expect([...paths(quick.filter((file) => file.isSecondRun)), ...slow].sort()).toEqual(
    testFilesIn('test/unit/log').sort(),
  );
  for (const path of slow) expect(scripts['test:crash']).toContain(path);
});

test('the lists of exceptions name only files that exist', () => {
  expect(listedFiles.filter((path) => !existsSync(join(repositoryPath, path)))).toEqual([]);
});

test.each([prepareJava, preparePython, prepareGo, prepareKcat])(
  'a file of npm test cannot call $name',
  async (prepare) => {
    await expect(prepare()).rejects.toThrow('npm test may need only Node.js');
  },
);
