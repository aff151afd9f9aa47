// Kafka's commands expose no password, and report success only for a change that took place.
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Readable, Writable } from 'node:stream';
import { afterAll, expect, onTestFinished, test } from 'vitest';
import { runTool } from '../../../src/cli/kafka-tools/run-tool.ts';
import { maskedArguments } from '../../../src/cli/secret-arguments.ts';
import { Broker } from '../../../src/index.ts';
import { temporaryFolder } from '../../support/processes.ts';

const folder = temporaryFolder('tool-safety');
afterAll(() => folder.remove());

function file(name: string, text: string) {
  writeFileSync(join(folder.path, name), text);
  return join(folder.path, name);
}

async function run(line: string | string[], { isClosed = false, input = '' } = {}) {
  let printed = '';
  const open = () =>
    new Writable({
      write(chunk, _, done) {
        printed += chunk;
        done();
      },
    });
  const closed = new Writable({ write: (_, __, done) => done(Object.assign(new Error(), { code: 'EPIPE' })) });
  const streams = { stdin: Readable.from([input]), stdout: isClosed ? closed : open(), stderr: open() };
  const exitCode = await runTool(typeof line === 'string' ? line.split(' ') : line, streams, async () => 1);
  return { exitCode, printed };
}

async function started(options: Parameters<typeof Broker.start>[0] = {}) {
  const broker = await Broker.start({ port: 0, ephemeral: true, ...options });
  onTestFinished(() => broker.stop());
  return broker;
}

test.each([
  [['kafka-configs', '--alter', '--add-config', 'SCRAM-SHA-256=[password=a', 'hunter2]'], '1 argument'],
  [['kafka-topics', '--list', 'hunter2', 'hunter2'], '2 arguments'],
  [['kafka-storage', 'format', '--add-scram', 'SCRAM-SHA-256=[name=a,', 'password=hunter2]'], '1 argument'],
  [['kafka-cluster', 'cluster-id', 'hunter2'], '1 argument'],
  [['kafka-metadata-quorum', 'hunter2', 'describe'], '2 arguments'],
  [['kafka-cluster', 'password=hunter2'], '1 argument'],
  [['cub', 'sr-ready', '--password hunter2'], 'password and its value'],
  [['kafka-topics', '--sasl-password hunter2'], 'sasl-password'],
  [['kafka-configs', '--authorizer-properties', 'a', '--add-config', 'a=[password=a', 'hunter2]'], 'for each *'],
])('%j is reported without the password', async (args, text) => {
  const { printed } = await run(args);
  expect(printed).toContain(text);
  expect(printed).not.toContain('hunter2');
});

test('the process title omits the rest of a password that the shell has split', () => {
  const args = ['kafka-configs', '--add-config', 'SCRAM-SHA-256=[password=a', 'b', 'c]', '--user', 'bob'];
  expect(maskedArguments(args).slice(2)).toEqual(['SCRAM-SHA-256=[password=*', '*', '*', '--user', 'bob']);
});

test('--delete-config does not print a credential that was meant for --add-config', async () => {
  const { bootstrapServers } = await started();
  const flags = '--alter --user bob --delete-config SCRAM-SHA-256=[password=hunter2]';
  const { exitCode, printed } = await run(`kafka-configs --bootstrap-server ${bootstrapServers} ${flags}`);
  expect([exitCode, printed.includes('hunter2')]).toEqual([1, false]);
});

test('a closed output cancels no change, and hides no failure', async () => {
  const config = { 'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer' };
  const broker = await started({ config: { ...config, 'super.users': 'User:ANONYMOUS' } });
  const unread = async (line: string, input = '') =>
    (await run(`${line} --bootstrap-server ${broker.bootstrapServers}`, { isClosed: true, input })).exitCode;

  // The name causes a warning on standard output before the topic is created.
  expect(await unread('kafka-topics --create --topic a.b')).toBe(0);
  expect(await unread('kafka-topics --create --topic a.b')).toBe(1);

  await broker.produce('a.b', [{ value: 'old' }]);
  const offsets = file('offsets.json', '{"version":1,"partitions":[{"topic":"a.b","partition":0,"offset":1}]}');
  expect(await unread(`kafka-delete-records --offset-json-file ${offsets}`)).toBe(0);
  expect(await broker.records('a.b')).toEqual([]);

  const [{ nodeId }] = (await broker.describeCluster()).brokers;
  const moves = file('moves.json', `{"version":1,"partitions":[{"topic":"a.b","partition":0,"replicas":[${nodeId}]}]}`);
  expect(await unread(`kafka-reassign-partitions --execute --throttle 12345 --reassignment-json-file ${moves}`)).toBe(
    0,
  );
  const described = await run(`kafka-configs --describe --topic a.b --bootstrap-server ${broker.bootstrapServers}`);
  expect(described.printed).toContain('leader.replication.throttled.replicas');

  expect(await unread('kafka-acls --add --allow-principal User:a --topic t')).toBe(0);
  expect(await broker.acls()).toHaveLength(1);
  expect(await unread('kafka-acls --remove --topic t', 'y\n')).toBe(0);
  expect(await broker.acls()).toEqual([]);
});

test('kafka-configs does not appear to replace or revoke a password of --user', async () => {
  const broker = await started({ users: [{ username: 'bob', password: 'old' }] });
  const login = 'security.protocol=SASL_PLAINTEXT\nsasl.mechanism=PLAIN\nsasl.username=bob\nsasl.password=old';
  const connection = `--bootstrap-server ${broker.bootstrapServers} --command-config ${file('bob.properties', login)}`;
  const alter = (flags: string) => run(`kafka-configs ${connection} --alter ${flags}`);
  const refusal = { exitCode: 1, printed: expect.stringContaining('has a password from --user') };

  expect(await alter('--user bob --add-config SCRAM-SHA-256=[password=new]')).toEqual(refusal);
  expect(await broker.users()).toEqual([]);
  expect(await alter('--user bob --delete-config SCRAM-SHA-256')).toEqual(refusal);

  for (const flags of [
    '--user bob --add-config producer_byte_rate=1000000',
    '--user eve --add-config SCRAM-SHA-256=[password=a],SCRAM-SHA-512=[password=a]',
    '--user eve --delete-config SCRAM-SHA-256',
  ])
    expect(await alter(flags)).toMatchObject({ exitCode: 0 });
  expect(await broker.users()).toMatchObject([{ name: 'eve', credentials: [{ mechanism: 'SCRAM-SHA-512' }] }]);
});
