/** A program written against a release compiles against the published types of every later one, and runs. */
import { cpSync, mkdirSync, readFileSync, symlinkSync } from 'node:fs';
import { createRequire } from 'node:module';
import { dirname, join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { repositoryPath, run, runOrThrow, temporaryFolder } from '../support/processes.ts';
import { testedPackage } from './cli-process.ts';
import { releases } from './fixture.ts';

const compiler = join(repositoryPath, 'node_modules/typescript/bin/tsc');
const project = temporaryFolder('release-library');
const modules = join(project.path, 'node_modules');

function link(name: string, checkout: string): void {
  mkdirSync(dirname(join(modules, name)), { recursive: true });
  symlinkSync(join(checkout, 'node_modules', name), join(modules, name), 'junction');
}

// The project gets only the files that would be published, and the dependencies that the package declares.
beforeAll(async () => {
  const listing = await runOrThrow('npm', ['pack', '--dry-run', '--json', '--ignore-scripts'], { cwd: testedPackage });
  const [{ files }] = JSON.parse(listing) as [{ files: { path: string }[] }];
  for (const { path } of files) cpSync(join(testedPackage, path), join(modules, 'ottla', path));
  const { dependencies = {} } = JSON.parse(readFileSync(join(testedPackage, 'package.json'), 'utf8'));
  for (const name of Object.keys(dependencies)) link(name, testedPackage);
  for (const name of ['kafkajs', '@types/node']) link(name, repositoryPath);
});
afterAll(() => project.remove());

test('the manifest can be imported', () => {
  expect(createRequire(join(project.path, 'program.js'))('ottla/package.json')).toMatchObject({ name: 'ottla' });
});

describe.each(releases)('the program written against release %s', (release) => {
  test.concurrent.each([
    { kind: 'an ES module', source: 'library.mts', compiled: 'library.mjs' },
    { kind: 'CommonJS', source: 'library.cts', compiled: 'library.cjs' },
  ])('compiles and runs as $kind', async ({ source, compiled }) => {
    const cwd = join(project.path, `${release}-${source}`);
    cpSync(join(import.meta.dirname, release, 'library.ts'), join(cwd, source));
    const settings = ['--module', 'node16', '--target', 'es2022', '--lib', 'es2022', '--types', 'node', '--strict'];
    expect(await run(process.execPath, [compiler, ...settings, source], { cwd })).toMatchObject({
      exitCode: 0,
      stdout: '',
    });
    const { exitCode, stdout, stderr } = await run(process.execPath, [compiled], { cwd, env: {} });
    expect({ exitCode, stdout }, stderr).toEqual({ exitCode: 0, stdout: 'done\n' });
  });
});
