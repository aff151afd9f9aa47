// A broker stops between the metadata of a new topic and its logs. No record was lost, so the next start does not warn.
import { existsSync, mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { Broker } from '../../src/index.ts';
import { ottlaMainPath } from '../support/clusters/brokers.ts';
import { freePort, run, startProcess, temporaryFolder, waitUntilServing } from '../support/processes.ts';
import { until } from '../support/until.ts';

const PARTITIONS = 300;

async function start(...flags: string[]) {
  const folder = temporaryFolder('interrupted');
  const [dataDir, port] = [join(folder.path, 'data'), await freePort()];
  const args = [ottlaMainPath(), `--port=${port}`, `--data-dir=${dataDir}`, ...flags];
  const broker = startProcess(process.execPath, args, { cwd: folder.path });
  onTestFinished(async () => {
    await broker.stop('SIGKILL');
    folder.remove();
  });
  const interrupt = async (signal: NodeJS.Signals) => {
    await until(() => existsSync(join(dataDir, 'wide-0')));
    await broker.stop(signal);
  };
  const command = (...words: string[]) => [ottlaMainPath(), ...words, `--bootstrap-server=127.0.0.1:${port}`];
  return { dataDir, port, broker, interrupt, command };
}

async function warningsOfNextStart(dataDir: string) {
  const warnings: object[] = [];
  const warn = (message: string, fields?: object) => void warnings.push({ message, ...fields });
  await using kafka = await Broker.start({ port: 0, dataDir, logger: { warn } });
  expect((await kafka.topic('wide')).partitions).toHaveLength(PARTITIONS);
  return warnings;
}

test.each(['SIGINT', 'SIGKILL'] as const)('%s during the first start', async (signal) => {
  const { dataDir, interrupt } = await start(`--topic=wide:${PARTITIONS}`);
  await interrupt(signal);
  expect(await warningsOfNextStart(dataDir)).toEqual([]);
});

test('a folder that was created, but not yet filled', async () => {
  const { dataDir, interrupt } = await start(`--topic=wide:${PARTITIONS}`);
  await interrupt('SIGKILL');
  const last = join(dataDir, `wide-${PARTITIONS - 1}`);
  rmSync(last, { recursive: true, force: true });
  mkdirSync(last);
  writeFileSync(join(last, 'partition.metadata'), '');
  expect(await warningsOfNextStart(dataDir)).not.toContainEqual(expect.objectContaining({ directory: last }));
});

test('after SIGKILL during a creation, only a log that was deleted is reported', async () => {
  const { dataDir, port, broker, interrupt, command } = await start();
  await waitUntilServing(broker, { host: '127.0.0.1', port }, 240_000);
  expect(await run(process.execPath, command('topics', 'create', 'lost'))).toMatchObject({ exitCode: 0 });
  const creation = startProcess(process.execPath, command('topics', 'create', 'wide', `--partitions=${PARTITIONS}`));
  await interrupt('SIGKILL');
  await creation.stop('SIGKILL');
  rmSync(join(dataDir, 'lost-0'), { recursive: true });
  expect(await warningsOfNextStart(dataDir)).toMatchObject([
    { message: expect.stringContaining('logs are missing'), logs: ['lost-0'] },
  ]);
});
