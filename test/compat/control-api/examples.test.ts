// Runs a copy of each project in examples/ with the command in its README. The packages that a user would install are
// linked from this checkout and from the cached Python environment; test/compat/install checks the installation itself.
import { cpSync, mkdirSync, readFileSync, symlinkSync } from 'node:fs';
import { basename, delimiter, dirname, join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { ottlaMainPath } from '../../support/clusters/brokers.ts';
import { UserProject } from '../../support/clusters/user-project.ts';
import { repositoryPath, runOrThrow } from '../../support/processes.ts';
import { preparePython, suiteTitle, toolsOf } from '../../support/toolchain.ts';

const python = await preparePython();
const textOf = (...path: string[]) => readFileSync(join(repositoryPath, ...path), 'utf8');

function copyOf(example: string) {
  const { path } = new UserProject();
  const filter = (source: string) => !['node_modules', '.venv'].includes(basename(source));
  cpSync(join(repositoryPath, 'examples', example), path, { recursive: true, filter });
  const bin = join(path, 'node_modules', '.bin');
  mkdirSync(bin, { recursive: true });
  const PATH = [bin, dirname(process.execPath), process.env['PATH']].join(delimiter);
  return { path, bin, options: { cwd: path, env: { PATH, HOME: dirname(path), NO_COLOR: '1' } } };
}

describe('examples/vitest-kafkajs', () => {
  test('names the versions that are tested', () => {
    const { version, devDependencies } = JSON.parse(textOf('package.json'));
    expect(JSON.parse(textOf('examples', 'vitest-kafkajs', 'package.json'))).toMatchObject({
      dependencies: { kafkajs: devDependencies.kafkajs },
      devDependencies: { vitest: devDependencies.vitest, ottla: `file:../../ottla-${version}.tgz` },
    });
  });

  test('passes', async () => {
    const { path, bin, options } = copyOf('vitest-kafkajs');
    symlinkSync(repositoryPath, join(path, 'node_modules', 'ottla'));
    for (const name of ['kafkajs', 'vitest']) {
      symlinkSync(join(repositoryPath, 'node_modules', name), join(path, 'node_modules', name));
    }
    symlinkSync(join(repositoryPath, 'node_modules', '.bin', 'vitest'), join(bin, 'vitest'));
    expect(await runOrThrow('npm', ['test', '--no-update-notifier'], options)).toMatch(/Tests +3 passed \(3\)/);
  });
});

describe.skipIf(python.kind === 'missing')(suiteTitle('examples/pytest-confluent-kafka', python), () => {
  test('names the versions that are tested', () => {
    const tested = textOf('test', 'compat', 'clients', 'python', 'requirements.txt').split('\n');
    const named = textOf('examples', 'pytest-confluent-kafka', 'requirements.txt').split('\n');
    expect(tested).toEqual(expect.arrayContaining(named));
  });

  test('passes', async () => {
    const { bin, options } = copyOf('pytest-confluent-kafka');
    symlinkSync(ottlaMainPath(), join(bin, 'ottla'));
    // The pytest script has the environment's original path in its first line, so it fails if the checkout was moved.
    expect(await runOrThrow(toolsOf(python).python, ['-I', '-m', 'pytest'], options)).toMatch(/= 3 passed in /);
  });
});
