// The advice of a built CLI whose codecs cannot be loaded.
import { cpSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test, vi } from 'vitest';
import { Broker } from '../../../src/index.ts';
import { remediesOf } from '../../../src/toolkit/console/events/remedy.ts';
import { type RunningProcess, repositoryPath, run, startProcess, temporaryFolder } from '../../support/processes.ts';

const folder = temporaryFolder('missing-codecs');
const completeCli = join(repositoryPath, 'dist/bundle/main.cjs');
const brokenCli = join(folder.path, 'dist/bundle/main.cjs');
const REINSTALL = /"snappy" cannot be loaded.*npm install/;
const STACK_FRAME = /\bat .*:\d+:\d+/;
let complete: Broker;
let broken: RunningProcess;
let brokenAddress: string;

const node = (...args: string[]) => run(process.execPath, args, { cwd: folder.path, env: {}, input: 'value\n' });

beforeAll(async () => {
  for (const path of ['package.json', 'dist/bundle'])
    cpSync(join(repositoryPath, path), join(folder.path, path), { recursive: true });
  complete = await Broker.start({ port: 0, ephemeral: true, topics: ['stored', 'copy'] });
  await node(completeCli, 'produce', 'stored', '--compression', 'snappy', '-b', complete.bootstrapServers);

  const args = [brokenCli, '--ephemeral', '--host', '127.0.0.1', '--port', '0', '--topic', 'orders'];
  broken = startProcess(process.execPath, args, { env: {} });
  const address = () => /"bootstrapServers":"([^"]+)"/.exec(broken.output())?.[1];
  brokenAddress = await vi.waitUntil(address, { timeout: 60_000 });
});

afterAll(async () => {
  await Promise.all([complete.stop(), broken.stop()]);
  folder.remove();
});

test('explain, the events and the console say to reinstall the broker, and do not blame the producer', async () => {
  const produced = await node(completeCli, 'produce', 'orders', '--compression', 'snappy', '-b', brokenAddress);
  expect(produced.stderr).toMatch(REINSTALL);

  const explained = await node(brokenCli, 'explain', '-b', brokenAddress);
  expect(explained.stdout).toMatch(REINSTALL);
  expect(explained.stdout).not.toContain('Correct the');

  const events = await node(brokenCli, 'events', '--kind', 'record-rejected', '--json', '-b', brokenAddress);
  const [event] = [JSON.parse(events.stdout)].flatMap((parsed) => parsed.events ?? parsed);
  expect(event.message).toMatch(REINSTALL);
  expect(remediesOf(event)).toEqual([{ type: 'advice', text: expect.stringContaining('in the broker') }]);
});

test.each([
  ['produce', 'stored', '--compression', 'snappy'],
  ['consume', 'stored', '--from-beginning', '--max', '1'],
  ['copy', 'stored', 'copy'],
  ['kafka-console-producer', '--topic', 'stored', '--compression-codec', 'snappy'],
  ['kafka-console-consumer', '--topic', 'stored', '--from-beginning', '--max-messages', '1'],
])('%s says to reinstall, without a stack trace', async (...args) => {
  const flag = args[0].startsWith('kafka-') ? '--bootstrap-server' : '-b';
  const { exitCode, stderr } = await node(brokenCli, ...args, flag, complete.bootstrapServers);
  expect(stderr).toMatch(REINSTALL);
  expect(stderr).not.toMatch(STACK_FRAME);
  expect(exitCode).toBe(1);
});

test('an option of Node.js that forbids the codec is named instead of a reinstallation', async () => {
  const args = ['produce', 'stored', '--compression', 'snappy', '-b', complete.bootstrapServers];
  const { stderr } = await node('--no-addons', completeCli, ...args);
  expect(stderr).toContain('without --no-addons');
  expect(stderr).not.toContain('npm install');
});
