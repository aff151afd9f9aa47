import { mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { inspect } from 'node:util';
import { expect, onTestFinished, test, vi } from 'vitest';
import { Alias } from 'yaml';
import { Broker } from '../../../src/index.ts';
import { Project } from '../../../src/local/project/project.ts';
import { jaasSettingName, LOGIN_MODULE_CLASSES } from '../../../src/security/sasl/jaas.ts';
import { planOfFlags, planOfOptions } from '../../support/start-plan.ts';

function saved(content: string | Buffer): string {
  const folder = mkdtempSync(join(tmpdir(), 'ottla-project-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  writeFileSync(join(folder, 'orders.jsonl'), '{"key":"a","value":{"id":1}}\n');
  writeFileSync(join(folder, 'order.avsc'), '{"type":"record","name":"O","fields":[{"name":"id","type":"int"}]}');
  writeFileSync(join(folder, 'ottla.yaml'), content);
  return join(folder, 'ottla.yaml');
}

test.each(['utf8', 'utf16le'] as const)('keeps values as typed in %s with a BOM and CRLF', (encoding) => {
  const lines = [
    '\ufeffemulate: 4.0',
    'users: [{username: a, password: 007}]',
    'env: {A: 3.10}',
    'x-long: &long {configs: {retention.ms: 9223372036854775807}}',
    'topics: [orders:3, {<<: *long, name: no}]',
  ];
  expect(new Project(saved(Buffer.from(lines.join('\r\n'), encoding)))).toMatchObject({
    env: { A: '3.10' },
    options: {
      emulate: '4.0',
      users: [{ password: '007' }],
      topics: [
        { name: 'orders', partitions: 3 },
        { name: 'no', configs: { 'retention.ms': '9223372036854775807' } },
      ],
    },
  });
});

test.each(['', '# Nothing yet.', '---', 'topics:'])('accepts %j', (text) => {
  expect(new Project(saved(text)).options.topics).toEqual([]);
});

/** The first setting is on line 2. */
const config = (...settings: string[]) => ['config:', ...settings].join('\n  ');
const secured = (protocol: string, ...settings: string[]) =>
  config(...settings, `listeners: ${protocol}://localhost:0`, `security.inter.broker.protocol: ${protocol}`);
const sasl = (mechanism: keyof typeof LOGIN_MODULE_CLASSES, options: string, ...settings: string[]) =>
  secured(
    'SASL_PLAINTEXT',
    `${jaasSettingName('SASL_PLAINTEXT', mechanism)}: ${LOGIN_MODULE_CLASSES[mechanism]} required ${options};`,
    ...settings,
    `sasl.enabled.mechanisms: ${mechanism}`,
  );

const bomb = Array.from({ length: 30 }, (_, n) => `&a${n + 1} [*a${n}, *a${n}]`);
test.each([
  ['\nadvertise: a:1', /line 2: .*only as the flag --advertise/],
  ['\ntopcs: []', /line 2: .*'topics'/],
  ['\nemulate: 3.10', /line 2: .*"3.10"/],
  ['topics:\n\t- a', /line 2: .*tabs/],
  ['\ntls:\u00a0true', /line 2: .*non-breaking/],
  ['tls: true\n---\ntls: false', /line 2: .*second document/],
  ['tls: true\n]', /line 2: /],
  ['topics:\n- {name: a, configs: {ottla.value.message: x, confluent.value.schema.validation: 7}}', /line 2: topic a/],
  ['```yaml', /line 1: .*Markdown/],
  ['tls: true\ntls: false', /line 2: .*line 1/],
  ['topics:\n- a\n- a:2', /line 3: .*twice/],
  ['config:\n  num.partitons: 2', /line 2: .*'num.partitions'/],
  ['config:\n  num.partitions: many', /line 2: .*many/s],
  ['topics:\n- name: a\n  seed: order.jsonl', /line 3: .*'orders.jsonl'/],
  ['topics:\n- name: a\n  configs: {retension.ms: 1}', /line 3: .*'retention.ms'/],
  ['topics:\n- a\n- b:1:3', /line 3: topic b/],
  ['topics:\n- {name: a, records: [{value: x, partition: 9}]}', /line 2: /],
  ['topics:\n- {name: a, seed: orders.jsonl, valueSchema: gone}', /line 2: /],
  ['topics:\n- {name: a, seed: orders.jsonl, partitions: 0}', /line 2: .*whole number/],
  ['schemas:\n  a-value: {schema: {type: nope}}', /line 2: /],
  ['topics:\n- a\n- name: b/c', /line 3: topic b/],
  ['topics:\n- name: a\n  configs:\n    segment.ms: 1\n    retention.ms: x', /line 5: topic a/],
  ['topics:\n- name: a\n  configs: {ottla.value.message: x}\nschemas: {s: order.avsc}', /line 3: .*requires/],
  ['topics:\n- a\n- {name: b, valueSchema: x}', /line 3: .*no 'records'/],
  ['topics:\n- gone\n- {name: a, seed: orders.jsonl, valueSchema: gone}', /line 3: /],
  [
    'topics:\n- {name: a, seed: orders.jsonl}\n- {name: b, configs: {cleanup.policy: compact}, records: [{value: x}]}',
    /line 3: /,
  ],
  ['topics: [a]\nschemas:\n  a: {schema: {type: nope}}', /line 3: /],
  ['schemas:\n  a/b.proto: {schema: {type: nope}}', /line 2: /],
  ['topics: [many]\nconfig:\n  num.partitions: many', /line 3: /],
  [secured('SSL', 'ssl.keystore.password: p', 'ssl.keystore.location: gone'), /line 3: Cannot load/],
  [secured('SSL', 'ssl.truststore.type: JKS', 'ssl.truststore.certificates: x'), /line 3: .*must be PEM/],
  [secured('SSL', 'listener.name.ssl.ssl.keystore.location: gone'), /line 2: .*must be set too/],
  [secured('SSL', 'ssl.cipher.suites: a', 'listener.name.ssl.ssl.cipher.suites: b'), /line 3: .*cipher suite/],
  [secured('SSL', 'ssl.provider: x'), /line 2: ssl.provider/],
  [secured('SASL_PLAINTEXT', 'ottla.sasl.jaas.file: gone'), /line 2: Cannot read the JAAS file/],
  [secured('SASL_PLAINTEXT', 'sasl.enabled.mechanisms: PLAIN', 'sasl.jaas.config: x'), /line 3: .*no JAAS/],
  [sasl('PLAIN', 'user_a'), /line 2: .*JAAS syntax/],
  [sasl('OAUTHBEARER', 'unsecuredValidatorAllowableClockSkewMs=x'), /line 2: .*milliseconds/],
  [sasl('OAUTHBEARER', '', 'sasl.oauthbearer.expected.issuer: a'), /line 3: .*unsigned tokens/],
  [sasl('GSSAPI', ''), /line 2: .*needs a keytab/],
  [sasl('GSSAPI', 'keyTab=gone principal=a serviceName=a'), /line 2: .*Correct keyTab/],
  [sasl('GSSAPI', 'keyTab=gone principal=a', 'ottla.sasl.kerberos.config.file: gone'), /line 3: .*krb5.conf/],
  [config('ottla.sasl.aws.iam.region: eu-west-1'), /line 2: .*no listener accepts IAM/],
  [config('ottla.emulate.release: 4.0', 'ottla.old.clients.enable: true'), /line 3: .*refuses old clients/],
  [config('ottla.emulate.release: 0.1'), /line 2: .*"0.1"/],
  [config('num.partitions: 2', 'nope: 1'), /line 3: Kafka has no setting/],
  [`${config('ssl.keystore.location: a')}\ntls: true`, /line 2: .*cannot be combined/],
  [`${config('sasl.enabled.mechanisms: GSSAPI')}\nusers: [{username: a, password: b}]`, /line 2: .*not offer/],
  [config('listeners: PLAINTEXT://localhost:0,PLAINTEXT://127.0.0.1:0'), /line 2: .*same name/],
  ['\nacl: true', /line 2: .*'users'/],
  ['\nfrom: orders.jsonl', /ottla.yaml, line 2: /],
  ['\nusers:', /line 2: .*list/],
  ['\nacls: [{principal: b, producer: true, topic: a}]', /line 2: .*not be enforced/],
  ['topics: [&a {<<: *a}]', /own anchor/],
  [`topics: [{name: a, records: [&a0 x, ${bomb}]}]`, /Aliases are limited/],
])('names the line of mistake %#', async (text, message) => {
  await expect(Broker.start({ project: saved(text), port: 0, ephemeral: true })).rejects.toThrow(message);
});

test('flags win, and merge by name', async () => {
  const path = saved('brokers: 3\nport: 1\ndataDir: d\ntopics: [a:2:1, b]\nusers: [{username: u, password: p}]');
  const args = ['--project', path, ...'--brokers 1 --port 0 --ephemeral --topic a:5 --acl'.split(' ')];
  expect(await planOfFlags(args)).not.toHaveProperty('dataDir');
  expect(await planOfFlags(args)).toMatchObject({
    brokers: 1,
    port: 0,
    topics: [{ partitions: 5, replicas: 1 }, { name: 'b' }],
    security: { acl: true, users: [{ username: 'u' }] },
  });
});

test.each(['', 'brokers: 3'])('seeds once, and reports a stored topic that differs: %s', async (extra) => {
  const project = saved(
    `dataDir: d\nschemas: {orders-value: order.avsc}\ntopics: [{name: orders, partitions: 2, seed: orders.jsonl}]\n${extra}`,
  );
  const warnings: string[] = [];
  const logger = { warn: (message: string) => void warnings.push(message) };
  for (const topics of [[], [{ name: 'orders', partitions: 5 }]]) {
    const broker = await Broker.start({ project, port: 0, topics, logger });
    expect(await broker.records('orders').finally(() => broker.stop())).toHaveLength(1);
  }
  expect(warnings.filter((text) => text.includes('stored topic'))).toEqual([
    expect.stringContaining('partitions is 2, not 5'),
  ]);
});

test.each([
  'registryPort: PORT\nmetricsPort: PORT',
  'config: {ottla.schema.registry.port: PORT, ottla.metrics.port: PORT}',
])("port 0 also frees the file's other ports: %j", async (text) => {
  const other = await Broker.start({ port: 0, ephemeral: true });
  onTestFinished(() => other.stop());
  const taken = other.bootstrapServers.split(':').at(-1)!;
  const project = saved(text.replaceAll('PORT', taken));
  const broker = await Broker.start({ project, port: 0, ephemeral: true });
  onTestFinished(() => broker.stop());
  expect(broker.metricsPort).toBeGreaterThan(0);
  const ports = async (...flags: string[]) => {
    const { settings: overrides, metricsPort } = await planOfFlags(['--project', project, ...flags]);
    return [overrides.get('ottla.schema.registry.port'), String(metricsPort ?? overrides.get('ottla.metrics.port'))];
  };
  expect(await ports()).toEqual([taken, taken]);
  expect(await ports('--port', '0')).toEqual(['0', '0']);
  expect(await ports('--port', '0', '--registry-port', '1', '--metrics-port', '2')).toEqual(['1', '2']);
});

test("options win over the file's settings of the same meaning", async () => {
  const project = saved('config: {log.dirs: stored, ottla.metrics.port: 1}');
  const { config } = await planOfOptions({ project, dataDir: 'other', metricsPort: 2 });
  expect(config).toEqual({});
});

const nested = (levels: number, inner = '1') => `${'['.repeat(levels)}${inner}${']'.repeat(levels)}`;

test.each([
  `x-a: ${nested(256, '')}`,
  `x-a: ${nested(400_000)}`,
  `x-a:\n${'- '.repeat(1001)}a`,
  `x-a: &a ${nested(200)}\ntopics: [{name: a, records: [{value: ${nested(200, '*a')}}]}]`,
])('refuses deep nesting %#', (text) => {
  expect(() => new Project(saved(text))).toThrow(/line \d: .*limited to 256 levels/);
});

test('accepts nesting up to the limit', () => {
  expect(new Project(saved(`topics: [{name: a, records: [{value: ${nested(251)}}]}]`)).options.topics).toHaveLength(1);
});

test('resolves an alias to the latest anchor above it, without scanning the document', () => {
  const scan = vi.spyOn(Alias.prototype, 'resolve');
  onTestFinished(() => scan.mockRestore());
  expect(new Project(saved('env: {A: &a 1, B: *a, C: &a 2, D: *a}')).env).toMatchObject({ B: '1', D: '2' });
  expect(scan).not.toHaveBeenCalled();
});

test.each([
  'topics: [{name: a, configs: {retention.ms: "\\e[2J"}}]',
  'topics: [{name: a, configs: {"\\e[2J": 1}}]',
  'topics: [{name: "\\e[2J"}]',
  'dataDir: "orders.jsonl/\\e[2J"',
])('escapes control characters in the error for %s', async (text) => {
  const options = { project: saved(text), port: 0, ephemeral: !text.startsWith('dataDir') };
  const error = await Broker.start(options).catch((error) => error);
  expect(error.message).toContain('[2J');
  expect(error.message + inspect(error)).not.toContain('\x1b');
});

test('every use of an anchor in a record gives the same JSON', () => {
  const { topics } = new Project(saved('topics: [{name: a, records: [{value: &v [1, {a: b}]}, {value: [*v, *v]}]}]'))
    .options;
  const values = topics[0].records.read({}).records.map(({ value }) => String(value));
  expect(values).toEqual(['[1,{"a":"b"}]', '[[1,{"a":"b"}],[1,{"a":"b"}]]']);
});

test.each(['', 'schemas: {o-value: order.avsc}'])("a program's subject encodes its records: %s", async (extra) => {
  await using broker = await Broker.start({
    project: saved(`ephemeral: true\ntopics: [{name: o, seed: orders.jsonl}]\n${extra}`),
    port: 0,
    schemas: { 'o-value': { schema: { type: 'string' } } },
    topics: [{ name: 'o', records: [{ value: 'A' }] }],
  });
  expect(await broker.records('o')).toMatchObject([{ value: Buffer.from('\0\0\0\0\x01\x02A') }]);
});

test('a topic that is given twice is created once, also without a file', async () => {
  const dataDir = join(saved(''), '../data');
  const broker = await Broker.start({ port: 0, dataDir, topics: [{ name: 'o' }, { name: 'o', partitions: 2 }] });
  const folders = readdirSync(dataDir).filter((name) => name.startsWith('o-'));
  await broker.stop();
  expect(folders).toEqual(['o-0', 'o-1']);
});
