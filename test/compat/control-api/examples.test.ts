// Runs a copy of the Node.js project in examples/ with the command in its README. The packages that a user would install
// are linked from this checkout; test/compat/install checks the installation itself. test/compat/packages runs the others.
import { cpSync, mkdirSync, readFileSync, symlinkSync } from 'node:fs';
import { basename, delimiter, dirname, join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { UserProject } from '../../support/clusters/user-project.ts';
import { repositoryPath, runOrThrow } from '../../support/processes.ts';

const textOf = (...path: string[]) => readFileSync(join(repositoryPath, ...path), 'utf8');

function copyOf(example: string) {
  const { path } = new UserProject();
  const filter = (source: string) => basename(source) !== 'node_modules';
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
