/** Runs each release's Python tests on the current package. A file that imports a private module, or runs elsewhere unchanged, is left out. */
import { cpSync, mkdirSync, readdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { beforeAll, describe, expect, test } from 'vitest';
import { releasesSince95cfd12 } from '../../release/fixture.ts';
import { repositoryPath } from '../../support/processes.ts';
import { prepareNamespaces, preparePython, suiteTitle, toolsOf } from '../../support/toolchain.ts';
import { checkOut, newestFirst } from './history.ts';
import { runOnLoopback, TIMEOUT_MS } from './loopback.ts';
import { expectOnlyDifferences, listedFiles } from './verdict.ts';

const TESTS = 'packages/python/tests';
const namespaces = await prepareNamespaces();
const python =
  namespaces.kind === 'missing' ? namespaces : await preparePython(join(repositoryPath, TESTS, 'requirements.txt'));

const publicTests = (root: string): { file: string; code: string }[] =>
  readdirSync(join(root, TESTS))
    .filter((name) => /^test_.*\.py$/.test(name))
    .map((name) => ({ file: `${TESTS}/${name}`, code: readFileSync(join(root, TESTS, name), 'utf8') }))
    .filter(({ code }) => !/^(from|import) ottla\._/m.test(code));

/** Lays the package and its command out as `pip install --user` would, which is much quicker than building the wheel. */
function installCurrentPackage(site: string, scripts: string): void {
  rmSync(site, { recursive: true });
  cpSync(join(repositoryPath, 'packages/python/src'), site, {
    recursive: true,
    filter: (path) => !path.endsWith('_runtime'),
  });
  symlinkSync(repositoryPath, join(site, 'ottla/_runtime'));
  mkdirSync(join(site, 'ottla-0.dist-info'));
  writeFileSync(join(site, 'ottla-0.dist-info/METADATA'), 'Name: ottla\nVersion: 0\n');
  writeFileSync(join(site, 'ottla-0.dist-info/entry_points.txt'), '[pytest11]\nottla = ottla.pytest_plugin\n');

  mkdirSync(scripts, { recursive: true });
  const command = `#!${toolsOf(python).python}\nfrom ottla.__main__ import main\nraise SystemExit(main())\n`;
  writeFileSync(join(scripts, 'ottla'), command, { mode: 0o755 });
}

const seen = new Set(publicTests(repositoryPath).map(({ code }) => code));

for (const release of newestFirst.filter((name) => releasesSince95cfd12.includes(name))) {
  const root = await checkOut(release, 'packages/python');
  const site = join(root, 'packages/python/src');
  const userBase = join(root, 'user');
  const scripts = join(userBase, 'bin');
  const selected = publicTests(root);
  const files = selected.filter(({ code }) => !seen.has(code)).map(({ file }) => file);
  for (const { code } of selected) seen.add(code);

  describe.skipIf(python.kind === 'missing')(suiteTitle(release, python), { timeout: TIMEOUT_MS }, () => {
    beforeAll(() => installCurrentPackage(site, scripts));

    test('has public tests, including every file with a listed difference', () => {
      expect(selected).not.toEqual([]);
      expect(listedFiles(release, TESTS).filter((file) => !files.includes(file))).toEqual([]);
    });

    for (const file of files) {
      test(file, async () => {
        const pytest = [toolsOf(python).python, '-m', 'pytest', '--junit-xml=report.xml', file];
        rmSync(join(root, 'report.xml'), { force: true });
        const { exitCode, stdout, stderr } = await runOnLoopback(pytest, root, {
          PATH: `${scripts}${delimiter}${process.env['PATH']}`,
          PYTHONPATH: site,
          PYTHONUSERBASE: userBase,
          OTTLA_NODE: process.execPath,
        });
        expect([0, 1], stdout + stderr).toContain(exitCode);
        const report = readFileSync(join(root, 'report.xml'), 'utf8');
        const failures = [
          ...report.matchAll(/<testcase [^>]*\bname="([^"]*)"[^>]*><(?:failure|error) (.*?)<\/testcase>/gs),
        ];
        expect(failures.length > 0, stdout + stderr).toBe(exitCode === 1);
        expectOnlyDifferences(
          release,
          file,
          failures.map(([, test, error]) => ({ test, error })),
        );
      });
    }
  });
}
