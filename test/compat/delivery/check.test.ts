// Runs a copy of examples/chaos with the commands in its README. Its packages are linked from this checkout.
import { cpSync, mkdirSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { UserProject } from '../../support/clusters/user-project.ts';
import { repositoryPath, run } from '../../support/processes.ts';
import { examplePath } from './services.ts';

function check(variant: string) {
  const { path } = new UserProject();
  for (const name of ['package.json', 'check.js', 'src'])
    cpSync(join(examplePath, name), join(path, name), { recursive: true });
  mkdirSync(join(path, 'node_modules'));
  symlinkSync(repositoryPath, join(path, 'node_modules', 'ottla'));
  symlinkSync(join(repositoryPath, 'node_modules', 'kafkajs'), join(path, 'node_modules', 'kafkajs'));
  const args = ['check.js', 'at-least-once', '7', process.execPath, 'src/payments.js', variant];
  return run(process.execPath, args, { cwd: path, timeoutMs: 200_000 });
}

test('check.js reports on a correct service', async () => {
  expect(await check('at-least-once')).toMatchObject({ exitCode: 0, stdout: expect.stringContaining('inputs: 1000') });
});

test('check.js fails for a service that loses records', async () => {
  expect(await check('commit-first')).toMatchObject({
    exitCode: 1,
    stderr: expect.stringContaining('OTTLA_DELIVERY_VIOLATED'),
  });
});
