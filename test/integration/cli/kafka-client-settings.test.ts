// The JAAS file and the consumer's settings in Kafka's commands. test/compat/tools compares them with the official tools.
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { PassThrough, Readable } from 'node:stream';
import { afterAll, expect, test, vi } from 'vitest';
import { runTool } from '../../../src/cli/kafka-tools/run-tool.ts';
import { Broker } from '../../../src/index.ts';
import { temporaryFolder } from '../../support/processes.ts';

const folder = temporaryFolder('client-settings');
const secured = await Broker.start({
  port: 0,
  ephemeral: true,
  users: [{ username: 'alice', password: 'secret' }],
  topics: [{ name: 't' }],
});
const open = await Broker.start({ port: 0, ephemeral: true });
afterAll(async () => {
  await Promise.all([secured.stop(), open.stop()]);
  folder.remove();
});

function write(name: string, text: string): string {
  writeFileSync(join(folder.path, name), text);
  return join(folder.path, name);
}

const OPTION = '-Djava.security.auth.login.config=';
const LOGIN = 'org.apache.kafka.common.security.scram.ScramLoginModule required username="alice" password="secret";';
const SASL = 'security.protocol=SASL_PLAINTEXT\nsasl.mechanism=SCRAM-SHA-256';
const CLIENT = `KafkaClient {\n  ${LOGIN}\n};\n`;
const good = write('good.conf', CLIENT);
const missing = join(folder.path, 'missing.conf');
const LIST = 'kafka-topics --list';

async function tool(line: string, { jvm = OPTION + good, settings = SASL, broker = secured } = {}) {
  vi.stubEnv('KAFKA_OPTS', jvm);
  let output = '';
  const sink = new PassThrough().on('data', (chunk) => (output += chunk));
  const connection = ['--bootstrap-server', broker.bootstrapServers, '--command-config', write('client', settings)];
  const streams = { stdin: Readable.from([Buffer.from('<1>\n')]), stdout: sink, stderr: sink };
  return { exitCode: await runTool([...line.split(' '), ...connection], streams, async () => 1), output };
}

const ended = (exitCode: number, text = '') => ({ exitCode, output: expect.stringContaining(text) });

test.each([
  'kafka-consumer-groups --list',
  'kafka-configs --describe --topic t',
  'kafka-get-offsets --topic t',
  'kafka-broker-api-versions',
  'kafka-cluster cluster-id',
  'kafka-reassign-partitions --list',
  'cub kafka-ready 1 60',
])('%s logs in with the JAAS file', async (line) => expect(await tool(line)).toEqual(ended(0)));

test('the console tools log in with it, and the consumer takes an assignor from either flag', async () => {
  expect(await tool('kafka-console-producer --topic t')).toEqual(ended(0));
  const strategy = 'partition.assignment.strategy=org.apache.kafka.clients.consumer.CooperativeStickyAssignor';
  for (const flag of ['--command-property', '--consumer-property']) {
    const line = `kafka-console-consumer --topic t --from-beginning --max-messages 1 ${flag} ${strategy}`;
    expect(await tool(line)).toEqual(ended(0, '<1>'));
  }
});

test.each([
  ['quotes around the variable', `"-Xmx1g ${OPTION}${good}"`],
  ['quotes around the path', `${OPTION}'${write('with space.conf', CLIENT)}' -Da=b`],
  ['an earlier file', `${OPTION}${missing}\n${OPTION}${good}`],
  ['== and a URL', `${OPTION}=file:${good}`],
  ['a file from Windows', OPTION + write('windows.conf', `\ufeff// A note\n${CLIENT}`.replaceAll('\n', '\r\n'))],
])('KAFKA_OPTS may have %s', async (_, jvm) => expect(await tool(LIST, { jvm })).toEqual(ended(0, 't\n')));

test('the file is not read without SASL, or if the settings have a login', async () => {
  const jvm = OPTION + missing;
  expect(await tool(LIST, { jvm, settings: '', broker: open })).toEqual(ended(0));
  for (const login of [`sasl.jaas.config=${LOGIN}`, 'sasl.username=alice\nsasl.password=secret'])
    expect(await tool(LIST, { jvm, settings: `${SASL}\n${login}` })).toEqual(ended(0));
});

test.each([
  ['or name a JAAS file', ''],
  ['Cannot read the JAAS file', missing],
  ['no login in a KafkaClient section', write('server.conf', `KafkaServer { ${LOGIN} };`)],
  ['Close the section', write('open.conf', `KafkaClient { ${LOGIN}`)],
  ['Java system property', write('property.conf', CLIENT.replace('secret', `\${secret}`))],
  ['Kerberos', write('kerberos.conf', 'KafkaClient { com.sun.security.auth.module.Krb5LoginModule required; };')],
  ['section KafkaClient of', write('wrong.conf', CLIENT.replace('secret', 'secret2'))],
])('an unusable login is explained with "%s"', async (text, path) => {
  const result = await tool(LIST, { jvm: path && OPTION + path });
  expect(result).toEqual(ended(1, text));
  expect(result.output).not.toMatch(/secret|--user/);
});

test.each([
  ['group.remote.assignor=range', 'set group.protocol=consumer'],
  ['partition.assignment.strategy=cooperative-sticky', 'org.apache.kafka.clients.consumer.CooperativeStickyAssignor'],
])('the refusal of %s names the way out', async (setting, text) => {
  expect(await tool(`kafka-console-consumer --topic t --command-property ${setting}`)).toEqual(ended(1, text));
});
