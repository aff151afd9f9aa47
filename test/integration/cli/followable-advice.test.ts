// Every flag that an error suggests must be accepted by the command that printed it.
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { PassThrough, Readable } from 'node:stream';
import { afterAll, expect, test } from 'vitest';
import { CLIENT_COMMANDS } from '../../../src/cli/client/command-names.ts';
import { FOREIGN_CLIENT_FLAGS } from '../../../src/cli/client/flags/flag-hints.ts';
import { runTool } from '../../../src/cli/kafka-tools/run-tool.ts';
import { namesBySpelling } from '../../../src/cli/kafka-tools/tool-options.ts';
import { TOOLS } from '../../../src/cli/kafka-tools/tools.ts';
import { Broker } from '../../../src/index.ts';
import { clientCli } from '../../support/clients/client-cli.ts';
import { parse } from '../../support/parsed-line.ts';
import { freePort, temporaryFolder } from '../../support/processes.ts';

const folder = temporaryFolder('followable-advice');
const users = ['alice', 'bob'].map((username) => ({ username, password: `${username}-secret` }));
const plain = await Broker.start({ port: 0, ephemeral: true });
const config = { 'connection.failed.authentication.delay.ms': '0' };
const sasl = await Broker.start({ port: 0, ephemeral: true, users, acl: true, config });
const tls = await Broker.start({ port: 0, dataDir: join(folder.path, 'data'), tls: true, users });
const generated = readFileSync(join(folder.path, 'data', 'client.properties'), 'utf8');
const vacant = { bootstrapServers: `127.0.0.1:${await freePort()}` };
afterAll(async () => {
  await Promise.all([plain, sasl, tls].map((broker) => broker.stop()));
  folder.remove();
});

const LOGIN = 'security.protocol=SASL_PLAINTEXT\nsasl.username=bob\nsasl.password=bob-secret\n';
const OFFSETS = join(folder.path, 'offsets.json');
writeFileSync(OFFSETS, JSON.stringify({ partitions: [{ topic: 'a', partition: 0, offset: -1 }] }));
/** The arguments without which a command does not connect. */
const ARGUMENTS: Record<string, string> = {
  wait: '--json --timeout 60',
  produce: 'a b',
  consume: 'a --until-end',
  copy: 'a b',
  verify: 'a b',
  configs: '--topic a',
  advance: '1h',
  cub: 'kafka-ready 1 60',
  'kafka-acls': '--list',
  'kafka-cluster': 'cluster-id',
  'kafka-configs': '--describe --topic a',
  'kafka-consumer-groups': '--describe --group a',
  'kafka-leader-election': '--election-type preferred --all-topic-partitions',
  'kafka-metadata-quorum': 'describe --status',
  'kafka-reassign-partitions': '--list',
  'kafka-topics': '--create --topic a',
};
const CONNECTING = [
  ...Object.keys(CLIENT_COMMANDS).filter((name) => name !== 'completion'),
  ...Object.keys(TOOLS).filter((name) => 'bootstrap-server' in TOOLS[name]!().options),
];

function argumentsOf(name: string): string[] {
  if (name === 'kafka-delete-records') return ['--offset-json-file', OFFSETS];
  if (!name.includes('-console-')) return ARGUMENTS[name]?.split(' ') ?? [];
  if (name.startsWith('kafka-console-')) return ['--topic', 'a'];
  const schema = { avro: '"string"', json: '{}', protobuf: 'message A {}' }[name.split('-')[1]!];
  const registry = ['--topic', 'a', '--property', `schema.registry.url=${plain.schemaRegistryUrl}`];
  return name.endsWith('producer') ? [...registry, '--property', `value.schema=${schema}`] : registry;
}

/** Kafka's commands retry after a warning, some of them for ever, so the first such warning ends them. */
async function errorsOf(args: readonly string[], input: Buffer = Buffer.alloc(0)): Promise<string> {
  if (!(args[0]! in TOOLS)) return (await clientCli()(args, { input })).stderr;
  let printed = '';
  const interruption = new Error('The test has seen the warning.');
  const write = (text: string): void => {
    printed += text;
    if (text.includes('Retrying.')) throw interruption;
  };
  // As in Kafka, kafka-acls prints its errors to standard output.
  const stdout = args[0] === 'kafka-acls' ? new PassThrough().on('data', write) : new PassThrough().resume();
  const streams = { stdin: Readable.from([input]), stdout, stderr: { write, on() {} } };
  await runTool(args, streams).catch((error) => expect(error).toBe(interruption));
  return printed;
}

function accepts(command: string, flag: string): boolean {
  if (!(command in TOOLS)) return !parse(`${command} ${flag}`).output.includes(`unknown option '${flag}'`);
  const { options } = TOOLS[command]!();
  const name = namesBySpelling(options).get(flag.slice(2));
  return ['--help', '--version'].includes(flag) || (name !== undefined && options[name] !== 'unimplemented');
}

/** The flags within another command line, such as "ottla acls add --topic a", are those of that command. */
function expectFollowable(command: string, message: string): void {
  const flags =
    message
      .replace(/\b(ottla |kafka-)[a-z][^"\n]*|broker was started with \S+/g, '')
      .match(/(?<![\w-])--[a-z](?:[\w.-]*\w)?/g) ?? [];
  const refused = flags.filter((flag) => !accepts(command, flag));
  expect.soft(refused, `${command}: ${message}`).toEqual([]);
  expect.soft(message, command).not.toMatch(/ in (null|undefined)/);
}

test.each([
  ['no broker', vacant, null, /Nothing is listening/],
  ['no TLS', tls, null, /requires TLS/],
  ['no TLS in the file', tls, '', /requires TLS/],
  ['needless TLS', plain, 'security.protocol=SSL', /does not use TLS/],
  ['no CA', tls, generated.replace(/ssl\.truststore.*/s, ''), /broker's CA/],
  ['no login', sasl, null, /requires a login/],
  ['no login in the file', sasl, '', /requires a login/],
  ['no user', sasl, 'security.protocol=SASL_PLAINTEXT', /no login/],
  ['Kerberos', sasl, `${LOGIN}sasl.mechanism=GSSAPI`, /Kerberos/],
  ['a wrong password', sasl, `${LOGIN}sasl.password=wrong`, /refused the login/],
  ['no password', sasl, `${LOGIN}sasl.password=`, /has no password/],
  ['a disabled mechanism', sasl, `${LOGIN}sasl.mechanism=OAUTHBEARER\nsasl.oauthbearer.config=principal=a`, /refused/],
  // Some commands need no permission, or show only what the user may see.
  ['no permission', sasl, LOGIN, /authoriz|permission|No partition|^$/i],
])('the advice for %s', async (title, { bootstrapServers }, settings, cause) => {
  const path = join(folder.path, `${title}.properties`);
  writeFileSync(path, settings ?? '');
  const connection = ['--bootstrap-server', bootstrapServers, ...(settings === null ? [] : ['--command-config', path])];
  for (const name of CONNECTING) {
    // It would wait for the broker until its timeout.
    if (name === 'wait' && bootstrapServers === vacant.bootstrapServers) continue;
    const parts = [argumentsOf(name), connection];
    const message = await errorsOf([name, ...(name === 'kafka-metadata-quorum' ? parts.reverse() : parts).flat()]);
    expect.soft(message, name).toMatch(cause);
    expectFollowable(name, message);
  }
});

test.each([
  [tls, 'security.protocol=SSL', "broker's CA"],
  [plain, 'security.protocol=SSL', 'does not use TLS'],
  [plain, LOGIN.trim(), 'refused the login'],
  [sasl, `${LOGIN}sasl.password=wrong`, 'refused the login'],
  [plain, 'acks=1', 'NUL'],
])('the advice of a console producer without a file (%#)', async ({ bootstrapServers }, settings, cause) => {
  const name = 'kafka-console-producer';
  const properties = settings.split('\n').flatMap((setting) => ['--command-property', setting]);
  const args = [name, '--bootstrap-server', bootstrapServers, '--topic', 'a', ...properties];
  const message = await errorsOf(args, Buffer.of(0xff, 0xfe, 0, 0));
  expect(message).toContain(cause);
  expectFollowable(name, message);
});

test("the advice for a wrong use of Kafka's commands", async () => {
  for (const name of Object.keys(TOOLS)) {
    const mistakes = [['--unknown'], ...(CONNECTING.includes(name) ? [['--bootstrap-server', 'a:b']] : [])];
    for (const mistake of mistakes) {
      const message = await errorsOf([name, ...mistake]);
      expect(message, name).not.toBe('');
      expectFollowable(name, message);
    }
  }
});

test('the advice for the prefix of an option', async () => {
  const message = await errorsOf(['kafka-topics', '--de']);
  expect(message).toContain('--describe');
  expectFollowable('kafka-topics', message);
});

test("the advice for another tool's flag in one of Ottla's commands", () => {
  for (const name of Object.keys(CLIENT_COMMANDS)) {
    const help = parse(`${name} --help`).output.split('Commands:')[1]?.split('\n\n')[0] ?? '';
    const subcommands = help.match(/(?<=^ {2})(?!help)[a-z-]+/gm) ?? [];
    const rows = FOREIGN_CLIENT_FLAGS.filter(([names]) => names === '*' || names.split(' ').includes(name));
    for (const command of [name, ...subcommands.map((subcommand) => `${name} ${subcommand}`)]) {
      for (const flag of rows.map(([, flags]) => flags.split(' ')[0]!)) {
        expectFollowable(command, parse(`${command} ${flag}`).output.replace(`'${flag}'`, ''));
      }
    }
  }
});
