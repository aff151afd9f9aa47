// What all of Kafka's commands share. test/compat/tools compares their output with that of the official tools.
import { mkdtempSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Readable, Writable } from 'node:stream';
import { afterAll, expect, onTestFinished, test } from 'vitest';
import { runTool } from '../../../src/cli/kafka-tools/run-tool.ts';
import { maskedArguments } from '../../../src/cli/secret-arguments.ts';
import { Broker } from '../../../src/index.ts';
import { freePort, temporaryFolder } from '../../support/processes.ts';

const folder = temporaryFolder('kafka-tools');
afterAll(() => folder.remove());

function start(line: string, settings?: string) {
  const file = join(folder.path, 'client.properties');
  if (settings !== undefined) writeFileSync(file, settings);
  const printed = { stdout: '', stderr: '' };
  const into = (name: keyof typeof printed) =>
    new Writable({
      write(chunk, _, done) {
        printed[name] += chunk;
        done();
      },
    });
  const args = [...line.split(' '), ...(settings === undefined ? [] : ['--command-config', file])];
  const running = runTool(args, { stdin: Readable.from([]), stdout: into('stdout'), stderr: into('stderr') });
  return { printed, result: running.then((exitCode) => ({ exitCode, ...printed })) };
}

async function started(options: Parameters<typeof Broker.start>[0]) {
  const broker = await Broker.start({ ...options, dataDir: mkdtempSync(join(folder.path, 'data-')) });
  onTestFinished(() => broker.stop());
  return broker;
}

const failure = (text: string) => ({ exitCode: 1, stderr: expect.stringContaining(text) });

test.each([
  [
    'kafka-topics.sh --list --zookeeper 127.0.0.1:0 --topic a.*',
    "kafka-topics.sh --list --bootstrap-server localhost:9092 --topic 'a.*'",
  ],
  ['kafka-topics --zookeeper=127.0.0.1:0 --list', 'kafka-topics --bootstrap-server localhost:9092 --list'],
  ['cub kafka-ready -z 127.0.0.1:0 1 20', 'cub kafka-ready -b localhost:9092 1 20'],
  ['kafka-topics --disable-rack-aware', 'does not implement --disable-rack-aware'],
  ['kafka-topics --desc', 'desc is not a recognized option'],
  ['kafka-topics --de', '--describe or --delete'],
  ['kafka-topics --list --bootstrap-server a:b', 'host:port'],
  ['kafka-mirror-maker.sh', 'does not implement kafka-mirror-maker'],
])('%s is refused with the cause', async (line, text) => {
  expect(await start(line).result).toMatchObject({ ...failure(text), stdout: '' });
});

test('a command waits for a broker that starts later, up to its time limit', async () => {
  const port = await freePort();
  const line = `kafka-topics --bootstrap-server PLAINTEXT://127.0.0.1:${port} --create --topic a`;
  expect(await start(line, 'default.api.timeout.ms=50').result).toMatchObject(
    failure('TimeoutException: Timed out after 50 ms'),
  );
  const { printed, result } = start(line);
  await expect.poll(() => printed.stderr, { timeout: 30_000 }).toContain('Retrying');
  await started({ port });
  expect(await result).toMatchObject({ exitCode: 0, stdout: 'Created topic a.\n' });
  expect(await start(line).result).toMatchObject(failure('TopicExistsException'));
});

test('cub kafka-ready counts the brokers', async () => {
  const { bootstrapServers } = await started({ port: 0 });
  expect(await start(`cub kafka-ready 1 30 -b ${bootstrapServers}`).result).toMatchObject({ exitCode: 0 });
  expect(await start(`cub kafka-ready -b ${bootstrapServers} 2 1`).result).toMatchObject(failure('Timed out'));
});

test('cub sr-ready needs a registry that accepts its login', async () => {
  const { schemaRegistryUrl } = await started({ port: 0, users: [{ username: 'anna', password: 'se:c%ret' }] });
  const line = `cub sr-ready ${new URL(schemaRegistryUrl).host.replace(':', ' ')}`;
  expect(await start(`${line} 30 --username anna --password se:c%ret`).result).toMatchObject({ exitCode: 0 });
  expect(await start(`${line} 0`).result).toMatchObject(failure('status 401'));
});

test('cub has the flags and the waits of ub', async () => {
  const { bootstrapServers, schemaRegistryUrl } = await started({ port: 0 });
  const exitCodeOf = async (line: string) => (await start(`cub ${line}`).result).exitCode;
  expect(await exitCodeOf(`kafka-ready 1 30 --bootstrap-servers ${bootstrapServers}`)).toBe(0);
  expect(await exitCodeOf(`http-ready ${schemaRegistryUrl}/subjects 30`)).toBe(0);
  expect(await exitCodeOf(`http-ready ${schemaRegistryUrl}/subjects/none/versions 0`)).toBe(1);
  expect(await exitCodeOf(`wait ${bootstrapServers.replace(':', ' ')} 30`)).toBe(0);
  expect(await exitCodeOf(`wait 127.0.0.1 ${await freePort()} 0`)).toBe(1);
});

test("cub reads flags as Go's pflag does", async () => {
  const { bootstrapServers: at, schemaRegistryUrl } = await started({ port: 0 });
  const succeeds = async (line: string) => expect(await start(line).result, line).toMatchObject({ exitCode: 0 });
  for (const flags of [`-b${at}`, `-b=${at} --config= -z `, `-b : -b ${at} -sPLAINTEXT`, `-bootstrap-server ${at}`])
    await succeeds(`cub kafka-ready 1 30 ${flags}`);
  expect(await start(`cub kafka-ready 1 0 -b${at} -sSSL`).result).toMatchObject(failure('security.protocol'));

  const line = `cub sr-ready ${new URL(schemaRegistryUrl).host.replace(':', ' ')}`;
  for (const flags of ['--secure=false', '--secure --secure=0', '--password --secure --password='])
    await succeeds(`${line} 30 ${flags}`);
  expect(await start(`${line} 0 --secure=F --secure=True`).result).toMatchObject(failure('No schema registry'));
  expect(await start(`${line} 0 --ignore-cert=no`).result).toMatchObject(failure('true or false'));
});

test('a command logs in, and does not retry a refused login', async () => {
  const { bootstrapServers } = await started({ port: 0, users: [{ username: 'anna', password: 'secret' }] });
  const list = (password: string) =>
    start(
      `kafka-topics --bootstrap-server ${bootstrapServers} --list`,
      `security.protocol=SASL_PLAINTEXT\nsasl.mechanism=PLAIN\nsasl.username=anna\nsasl.password=${password}`,
    ).result;
  expect(await list('secret')).toEqual({ exitCode: 0, stdout: '\n', stderr: '' });
  expect(await list('wrong')).toMatchObject(failure('refused the login'));
  expect(await list('wrong')).toMatchObject(failure('errors.SaslAuthenticationException: '));
});

test('a command does not retry an untrusted certificate', async () => {
  const { bootstrapServers } = await started({ port: 0, tls: true });
  const result = await start(`kafka-cluster cluster-id -b ${bootstrapServers}`, 'security.protocol=SSL').result;
  expect(result).toMatchObject(failure('certificate'));
  expect(result).toMatchObject(failure('errors.SslAuthenticationException: '));
  expect(result.stderr).not.toContain('Retrying');
});

test.each([
  ['kafka-configs.sh', '--add-config', 'SCRAM-SHA-256=[password=hunter2]'],
  ['kafka-console-producer', '--producer-property=sasl.jaas.config=Module required token="hunter2";'],
  ['kafka-avro-console-consumer', '--property', 'schema.registry.url=http://a:hunter2@h:1'],
  ['kafka-console-consumer', '-command-prop', 'ssl.keystore.key=hunter2'],
])('the process title of %s has no secret', (...args) => {
  expect(maskedArguments(args).join(' ')).not.toContain('hunter2');
});

test('kafka-acls warns of the flags that Kafka ignores', async () => {
  const { bootstrapServers } = await started({ port: 0 });
  const flags = '--remove --force --topic t --cluster --resource-pattern-type prefixed --deny-host h --operation Read';
  const { stderr } = await start(`kafka-acls --bootstrap-server ${bootstrapServers} ${flags}`).result;
  expect(stderr.match(/\S+(?= has no effect)/g)).toEqual(['--deny-host', '--operation', '--cluster']);
});

test.each([
  ['kafka-topics --alter --topic a --delete-config retention.ms', 'kafka-configs --alter'],
  ['kafka-topics --create --topic a --disable-rack-aware', 'Remove it'],
  ['kafka-acls --list --zk-tls-config-file a', 'Remove it'],
  ['kafka-acls --list --authorizer com.example.Authorizer', 'Remove the option'],
])("%s does not advise Kafka's script, which lacks the option too", async (line, advice) => {
  const result = await start(line).result;
  expect(result).toMatchObject(failure(advice));
  expect(result.stderr).not.toContain('own script');
});

test("kafka-acls ignores Kafka's own authorizers", async () => {
  const config = { 'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer' };
  const { bootstrapServers } = await started({ port: 0, config: { ...config, 'super.users': 'User:ANONYMOUS' } });
  const acls = `kafka-acls --bootstrap-server ${bootstrapServers} --authorizer-properties zookeeper.connect=127.0.0.1:0`;
  await start(`${acls} --authorizer kafka.security.auth.SimpleAclAuthorizer --add --allow-principal User:a --topic t`)
    .result;
  const listed = await start(`${acls} --authorizer=kafka.security.authorizer.AclAuthorizer --list`).result;
  expect(listed).toEqual({ ...(await start(`${acls} --list`).result), stdout: expect.stringContaining('User:a') });
});

test.each([
  ['an unknown assignor', {}, '--command-property group.remote.assignor=none', 'UnsupportedAssignorException'],
  ['a release without it', { emulate: '3.9' }, '--from-beginning', 'group.protocol=classic'],
  ['an older release', { emulate: '3.6' }, '--from-beginning', 'group.protocol=consumer'],
])('group.protocol=consumer fails clearly with %s', async (_, options, flags, text) => {
  const { bootstrapServers } = await started({ port: 0, topics: ['t'], ...options });
  const line = `kafka-console-consumer --bootstrap-server ${bootstrapServers} --topic t ${flags}`;
  expect(await start(`${line} --command-property group.protocol=consumer`).result).toMatchObject(failure(text));
});
