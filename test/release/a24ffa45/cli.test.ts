/**
 * The commands, flags and variables that release a24ffa45 added, used as a script would.
 * `surface.txt` lists every new flag and field. Do not change these tests to make them pass.
 */
import { expect, onTestFinished, test } from 'vitest';
import { freePortRow, run, runOrThrow, temporaryFolder } from '../../support/processes.ts';
import { CliProcess, cliOf, testedPackage } from '../cli-process.ts';

const START = ['--ephemeral', '--host', '127.0.0.1', '--port', '0'];
const cli = cliOf(testedPackage);
const ottla = (...args: string[]) => runOrThrow(process.execPath, [cli, ...args], { env: {} });

// On Windows, `ottla stop` cannot stop the broker.
test.skipIf(process.platform === 'win32')('start --detach returns when the broker serves', async () => {
  const { path: cwd, remove } = temporaryFolder('release-detach');
  onTestFinished(async () => {
    await run(process.execPath, [cli, 'stop', '--data-dir', 'data'], { cwd, env: {} });
    remove();
  });
  const port = await freePortRow(1);
  const flags = ['--host', '127.0.0.1', '--port', `${port}`, '--data-dir', 'data'];
  await runOrThrow(process.execPath, [cli, 'start', '--detach', ...flags], { cwd, env: {} });

  await ottla('produce', 'orders', 'hello', '-b', `127.0.0.1:${port}`);
  expect(await ottla('consume', 'orders', '--until-end', '-b', `127.0.0.1:${port}`)).toBe('hello\n');
});

test('OTTLA_SHORTCUTS=minimal turns off the shortcuts, except instant visibility', async () => {
  await using broker = new CliProcess(START, { env: { OTTLA_SHORTCUTS: 'minimal' } });
  const configs = await ottla('configs', '--broker', '1', '-b', await broker.bootstrapServers());
  expect(configs).toMatch(/^ottla\.shortcuts\.enable\t\w+\tfalse\b/m);
  expect(configs).toMatch(/^ottla\.instant\.visibility\.enable\t\w+\ttrue\b/m);
});

test("Kafka's commands describe the API versions and the quorum", async () => {
  await using broker = new CliProcess(START);
  const server = ['--bootstrap-server', await broker.bootstrapServers()];
  expect(await ottla('kafka-cluster', 'api-versions', ...server)).toContain('Produce(0)');
  expect(await ottla('kafka-metadata-quorum', ...server, 'describe', '--status')).toMatch(/^LeaderId: +1$/m);
});
