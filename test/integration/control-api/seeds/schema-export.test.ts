// A broker that starts from the export of another registry.
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, expect, onTestFinished, test } from 'vitest';
import { Broker } from '../../../../src/index.ts';
import { clientCli, outputOf } from '../../../support/clients/client-cli.ts';
import { temporaryFolder } from '../../../support/processes.ts';
import { avro, call, register } from '../../schema-registry/host/registry-client.ts';

const folder = temporaryFolder('schema-export');
afterAll(folder.remove);
const cliOf = (broker) => clientCli('--bootstrap', broker.bootstrapServers, '--registry', broker.schemaRegistryUrl);
const exportOf = (broker) => outputOf(cliOf(broker)('schemas export'));
const withMoney = (name) => JSON.stringify({ type: 'record', name, fields: [{ name: 'total', type: 'Money' }] });
const references = [{ name: 'Money', subject: 'shared/money', version: 3 }];
const schemaExport = join(folder.path, 'staging.json');

const staging = await Broker.start({ port: 0, ephemeral: true });
for (const [line, body] of [
  ['PUT /mode', { mode: 'IMPORT' }],
  ['POST /subjects/shared%2Fmoney/versions', { id: 900, version: 3, schema: avro('Money', 'cents') }],
  ['POST /subjects/orders-value/versions', { id: 1, schema: '"int"' }],
  ['POST /subjects/orders-value/versions', { id: 70, schema: withMoney('Order'), references }],
  ['POST /subjects/gone/versions', { id: 950, schema: '"long"', metadata: { properties: { owner: 'Zoë' } } }],
  ['PUT /mode', { mode: 'READWRITE' }],
  ['POST /subjects/:.team:a/versions', { schemaType: 'JSON', schema: '{}' }],
  ['DELETE /subjects/gone'],
  ['DELETE /subjects/orders-value/versions/1'],
  ['PUT /config', { compatibility: 'FULL' }],
  ['PUT /config/:.team:', { compatibility: 'FORWARD' }],
  ['PUT /config/orders-value', { compatibility: 'NONE', normalize: true }],
  ['PUT /mode/shared%2Fmoney', { mode: 'READONLY' }],
]) {
  expect((await call(staging.schemaRegistryUrl, line, { body })).status).toBe(200);
}
await outputOf(cliOf(staging)(['schemas', 'export', schemaExport]));
const READS = [
  'schemas?subjectPrefix=:*:',
  'schemas?deleted=true',
  'contexts',
  'config',
  'config/:.team:',
  'config/orders-value',
  'mode/shared%2Fmoney',
];
const contentOf = (broker) =>
  Promise.all(READS.map(async (path) => (await call(broker.schemaRegistryUrl, `GET /${path}`)).json));
const expected = await contentOf(staging);
await staging.stop();
const text = readFileSync(schemaExport, 'utf8');

async function start(options) {
  const broker = await Broker.start({ port: 0, ephemeral: !options.dataDir, ...options });
  onTestFinished(() => broker.stop());
  return broker;
}

function file(name, content) {
  writeFileSync(join(folder.path, name), content);
  return join(folder.path, name);
}

test.each([{}, { brokers: 3 }])('has the same content, also after a reset: %j', async (options) => {
  const broker = await start({ schemaExport, ...options });
  expect(await contentOf(broker)).toEqual(expected);
  expect(await exportOf(broker)).toBe(text);
  expect((await register(broker.schemaRegistryUrl, 'new', '"string"')).json.id).toBe(951);
  await broker.deleteSubject('orders-value', { permanent: true });
  await broker.reset({ schemas: true });
  expect(await contentOf(broker)).toEqual(expected);
});

test('a registry that forwards its writes to another one is writable here', async () => {
  const forwarding = { ...JSON.parse(text), modes: [{ mode: 'FORWARD' }, { subject: ':.__GLOBAL:', mode: 'FORWARD' }] };
  const broker = await start({ schemaExport: file('forward.json', JSON.stringify(forwarding)) });
  expect((await register(broker.schemaRegistryUrl, 'new', '"string"')).json.id).toBe(951);
});

test("a config with the settings of Confluent's newer releases keeps its level", async () => {
  const config = { compatibilityLevel: 'FULL', compatibilityPolicy: 'LOGICAL' };
  const configs = [{ ...config, validateNewSchemas: true, aliasForDeks: 'other' }];
  const broker = await start({ schemaExport: file('logical.json', JSON.stringify({ ...JSON.parse(text), configs })) });
  expect((await call(broker.schemaRegistryUrl, 'GET /config')).json).toMatchObject(config);
});

test("a project's schemas and seeds use the export, which may be UTF-16", async () => {
  file('wide.json', Buffer.from(`\ufeff${text.replaceAll('\n', '\r\n')}`, 'utf16le'));
  file('refund.avsc', withMoney('Refund'));
  file('orders.jsonl', '{"value":{"total":{"cents":5}}}');
  const yaml =
    'schemaExport: wide.json\nschemas: { refund: refund.avsc }\ntopics: [{ name: orders, seed: orders.jsonl }]';
  const broker = await start({ project: file('ottla.yaml', yaml) });
  await broker.reset({ schemas: true });
  expect(await broker.schema('refund')).toMatchObject({ id: 951, references });
  expect((await broker.records('orders'))[0].value.toString('hex')).toBe('00000000460a');
});

test('a restart writes nothing, and keeps what was added', async () => {
  const options = { schemaExport, dataDir: join(folder.path, 'restart') };
  const first = await start(options);
  await register(first.schemaRegistryUrl, 'orders-value', '"string"');
  const { length } = await first.records('_schemas');
  await first.stop();
  const second = await start(options);
  expect(await second.records('_schemas')).toHaveLength(length);
  expect(await second.schema('orders-value')).toMatchObject({ id: 951, versions: [2, 3] });
});

test.each([
  ['own', '"string"', /id 1 to version 1 of subject "orders-value", but version 1 of subject "own"/],
  ['gone', '"int"', /id 950 to version 1 of subject "gone", but that version already has the id 1/],
])('a conflict with the stored subject %s stops the start and changes nothing', async (subject, schema, message) => {
  const dataDir = join(folder.path, subject);
  const first = await start({ dataDir, schemas: { [subject]: { schema } } });
  const before = await exportOf(first);
  await first.stop();
  await expect(start({ dataDir, schemaExport })).rejects.toThrow(message);
  expect(await exportOf(await start({ dataDir }))).toBe(before);
});

test.each([
  [/not valid JSON/, text.slice(0, 200)],
  [/not written by/, avro('Order')],
  [/subject "orders-value": The field "id"/, text.replace('"id": 70', '"id": -1')],
  [/already has that id/, text.replace('"id": 70', '"id": 900')],
  [/lacks version 4 of subject "shared\/money"/, text.replace('"version": 3', '"version": 4')],
  [/configs\[0\]: The field "compatibilityLevel"/, text.replace('FULL', 'HALF')],
])('refuses a damaged file: %s', async (message, content) => {
  await expect(start({ schemaExport: file('bad.json', content) })).rejects.toThrow(message);
});
