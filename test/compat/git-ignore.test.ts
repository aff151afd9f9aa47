// A project may keep its own files in the data directory. Git must take those, and none of a broker's.
import * as fs from 'node:fs';
import { dirname, join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { Broker } from '../../src/index.ts';
import { ottlaMainPath } from '../support/clusters/brokers.ts';
import { run, temporaryFolder } from '../support/processes.ts';

const SECURITY = { tls: true, users: [{ username: 'alice', password: 'secret' }], oidc: true, kerberos: true };
const OWN_FILES = [
  '2024-01/1.log',
  '2024-01/sales.csv',
  'broker-9/notes.txt',
  'ottla-seed.jsonl',
  'sub/meta.properties',
];

function project(files: readonly string[]) {
  const { path: cwd, remove } = temporaryFolder('git-ignore');
  onTestFinished(remove);
  const dataDir = join(cwd, 'data');
  fs.mkdirSync(dataDir);
  for (const name of files) {
    fs.mkdirSync(dirname(join(dataDir, name)), { recursive: true });
    fs.writeFileSync(join(dataDir, name), 'mine');
  }
  const git = async (...args: string[]) => (await run('git', args, { cwd: dataDir })).stdout;
  return {
    cwd,
    dataDir,
    ignoreFile: join(dataDir, '.gitignore'),
    init: () => git('init', '..'),
    untracked: async () => (await git('ls-files', '--others', '--exclude-standard')).trim().split('\n'),
  };
}

test.each([
  [{}, OWN_FILES],
  [{ brokers: 2 }, OWN_FILES],
  [{}, ['client.properties', 'krb5.conf', 'librdkafka.properties']],
])("Git takes only the project's files after a start with %j beside %j", async (options, files) => {
  const { dataDir, init, untracked } = project(files);
  await using kafka = await Broker.start({ ...options, ...SECURITY, port: 0, dataDir });
  for (const topic of ['orders', 'deleted', '2024']) await kafka.produce(topic, [{ value: 'a' }]);
  await kafka.deleteTopic('deleted');
  await init();
  expect(await untracked()).toEqual(['.gitignore', ...files]);
  await kafka.stop();
  expect(await untracked()).toEqual(['.gitignore', ...files]);
});

test("an empty folder is covered, also for a later start's keys, but not for the project's later files", async () => {
  const { dataDir, init, untracked } = project([]);
  await (await Broker.start({ port: 0, dataDir })).stop();
  fs.writeFileSync(join(dataDir, 'krb5.conf'), 'mine');
  await (await Broker.start({ ...SECURITY, port: 0, dataDir })).stop();
  await init();
  expect(await untracked()).toEqual(['.gitignore', 'krb5.conf']);
});

test('a directory whose data is committed hides only the secrets of a later start', async () => {
  const { dataDir, ignoreFile, init, untracked } = project([]);
  await (await Broker.start({ port: 0, dataDir })).stop();
  fs.rmSync(ignoreFile);
  await (await Broker.start({ ...SECURITY, port: 0, dataDir })).stop();
  await init();
  const names = await untracked();
  expect(names).toContain('meta.properties');
  expect(names.filter((name) => /^(ottla-(?!logs)|client|krb5|librdkafka)/.test(name))).toEqual([]);
});

test('"ottla format" covers the folder too', async () => {
  const { cwd, init, untracked } = project(['sales.csv']);
  const settings = `process.roles=broker,controller\nnode.id=1\nlog.dirs=data\ncontroller.listener.names=CONTROLLER
listeners=PLAINTEXT://localhost:1,CONTROLLER://localhost:2\ncontroller.quorum.bootstrap.servers=localhost:2`;
  fs.writeFileSync(join(cwd, 'server.properties'), settings);
  const args = ['format', '-c', 'server.properties', '-t', 'MkU3OEVBNTcwNTJENDM2Qk', '--standalone'];
  expect(await run(process.execPath, [ottlaMainPath(), ...args], { cwd })).toMatchObject({ exitCode: 0 });
  await init();
  expect(await untracked()).toEqual(['.gitignore', 'sales.csv']);
});

test("a .gitignore keeps its lines, gets Ottla's once, and is restored if the first start fails", async () => {
  const { dataDir, ignoreFile } = project(['.gitignore']);
  const topics = [{ name: 'orders', replicationFactor: 3 }];
  await expect(Broker.start({ port: 0, dataDir, topics })).rejects.toThrow('replica');
  expect([fs.readdirSync(dataDir), fs.readFileSync(ignoreFile, 'utf8')]).toEqual([['.gitignore'], 'mine']);

  await (await Broker.start({ port: 0, dataDir })).stop();
  const text = fs.readFileSync(ignoreFile, 'utf8');
  expect(text).toMatch(/^mine\n.*ottla-ca\.key/s);
  const clone = project([]);
  fs.writeFileSync(clone.ignoreFile, text);
  await (await Broker.start({ port: 0, dataDir: clone.dataDir })).stop();
  expect(fs.readFileSync(clone.ignoreFile, 'utf8')).toBe(text);
});
