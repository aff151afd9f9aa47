/** What release 23310752 added to the command line, used as a script would. Do not change this test to make it pass. */
import { expect, onTestFinished, test } from 'vitest';
import { run, temporaryFolder } from '../../support/processes.ts';
import { cliOf, testedPackage } from '../cli-process.ts';

test("run --print-console prints the console's address to standard error", async () => {
  const { path, remove } = temporaryFolder('release-print-console');
  onTestFinished(remove);
  const printUrl = ['--env', 'URL={httpUrl}', '--', process.execPath, '-p', 'process.env.URL'];
  const args = [cliOf(testedPackage), 'run', '--print-console', ...printUrl];

  const { exitCode, stdout, stderr } = await run(process.execPath, args, { cwd: path, env: {} });
  expect(exitCode, stderr).toBe(0);
  expect(stdout).toMatch(/^http:\S+\n$/);
  expect(stderr).toContain(stdout.trim());
});
