// Every writer encodes with a topic's mapping or subject, and a test reads the value back, with no option.
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { type AddressInfo, createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, onTestFinished, test } from 'vitest';
import { Broker, connect } from '../../../../src/index.ts';
import { clientCli, outputOf } from '../../../support/clients/client-cli.ts';

const ORDER = { type: 'record', name: 'Order', fields: [{ name: 'total', type: 'long' }] };
const PERSON = { type: 'record', name: 'Person', fields: [{ name: 'age', type: 'long' }] };
const EVENTS =
  'syntax = "proto3"; package shop; message OrderPlaced { string id = 1; } message OrderCancelled { string id = 1; }';

const folder = mkdtempSync(join(tmpdir(), 'ottla-topic-schemas-'));
const kafka = await Broker.start({ port: 0, ephemeral: true });
const remote = await connect(kafka.bootstrapServers);
const cli = clientCli('--bootstrap', kafka.bootstrapServers);
afterAll(async () => {
  await kafka.stop();
  rmSync(folder, { recursive: true });
});

let count = 0;
async function topicWith(value: object | string | null, { key = '', mapped = false } = {}): Promise<string> {
  const topic = `t${++count}`;
  const subject = mapped ? `mapped-${topic}` : `${topic}-value`;
  const type = typeof value === 'string' && value.startsWith('syntax') ? 'PROTOBUF' : 'AVRO';
  if (value !== null) await kafka.registerSchema(subject, { type, schema: value });
  if (key !== '') await kafka.registerSchema(`${topic}-key`, { schema: key });
  await kafka.createTopic(topic, { configs: mapped ? { 'ottla.value.schema': subject } : {} });
  return topic;
}
const valuesOf = async (topic: string, broker: Pick<Broker, 'records'> = kafka) =>
  (await broker.records(topic)).map((record) => record.decodedValue ?? record.text());
const lines = (topic: string, flags = '') => outputOf(cli(`consume ${topic} --until-end --json ${flags}`.trim()));

async function started(options: object): Promise<Broker> {
  const broker = await Broker.start({ port: 0, ephemeral: true, ...options });
  onTestFinished(() => broker.stop());
  return broker;
}

function projectWith(seed: string, topic = '') {
  const place = mkdtempSync(join(folder, 'project-'));
  writeFileSync(join(place, 'seed.jsonl'), seed);
  writeFileSync(join(place, 'ottla.yaml'), `topics:\n  - name: orders\n    seed: seed.jsonl\n${topic}`);
  return join(place, 'ottla.yaml');
}

describe.each([
  ['in the process', kafka],
  ['through connect()', remote],
])('a program %s', (_, broker) => {
  test.each([false, true])('encodes structured values, and json() returns them (mapped: %s)', async (mapped) => {
    const topic = await topicWith(ORDER, { mapped });
    await broker.produce(topic, [{ value: { total: 12 } }, { value: new Map([['total', 2n ** 60n]]) }]);
    const records = await broker.records(topic);
    expect(records.map((record) => record.json())).toEqual([{ total: 12 }, { total: 2n ** 60n }]);
    expect(records[0]!.value!.subarray(mapped ? 0 : 5)).toEqual(Buffer.of(24));
    expect(
      await broker.records(topic, { filter: (record) => record.json<{ total: number }>().total === 12 }),
    ).toHaveLength(1);
  });

  test('writes nothing if one value does not fit', async () => {
    const topic = await topicWith(ORDER);
    const writing = broker.produce(topic, [{ value: { total: 1 } }, { value: { total: 'x' } }]);
    await expect(writing).rejects.toThrow(/records\[1\]\.value\.total must be a long.*pass it as bytes/);
    expect(await broker.records(topic)).toEqual([]);
  });

  test('keeps null, bytes and poison text, and encodes text for a string schema', async () => {
    const topic = await topicWith(ORDER, { key: '"string"' });
    const values = ['{"total":12}', Buffer.from('{"total":12}'), null];
    await broker.produce(
      topic,
      values.map((value) => ({ key: 'a', value })),
    );
    const records = await broker.records(topic);
    expect(records.map((record) => [record.decodedKey, record.text()])).toEqual([
      ['a', '{"total":12}'],
      ['a', '{"total":12}'],
      ['a', null],
    ]);
  });

  test('writes plain JSON to a topic without a schema, and refuses what JSON cannot hold', async () => {
    const topic = await topicWith(null);
    await broker.produce(topic, [{ value: { at: new Date(0), big: 2n ** 60n } }, { value: 12 }]);
    expect(await valuesOf(topic)).toEqual(['{"at":"1970-01-01T00:00:00.000Z","big":1152921504606846976}', '12']);
    await expect(broker.produce(topic, [{ value: new Map() }])).rejects.toThrow(/it is a Map.*Only a schema/);
  });

  test('writes a record that it has read as it is', async () => {
    const [from, to] = [await topicWith(ORDER), await topicWith(PERSON)];
    await broker.produce(from, [{ value: { total: 12 } }]);
    const read = await broker.records(from);
    await broker.produce(to, read);
    expect((await broker.records(to))[0]!.value).toEqual(read[0]!.value);
  });

  test('keeps the Protobuf message of each record', async () => {
    const [from, to] = [await topicWith(EVENTS), await topicWith(EVENTS.replace('shop', 'archive'))];
    await broker.produce(from, [{ value: { id: 'a' } }], { valueMessage: 'OrderCancelled' });
    const [read] = await broker.records(from);
    await broker.produce(to, [read!], { valueSchema: `${to}-value` });
    await broker.produce(to, [{ ...read!, value: { id: 'b' } }]);
    const messages = (await broker.records(to)).map(({ valueSchema }) => valueSchema?.message);
    expect(messages).toEqual(['archive.OrderCancelled', 'archive.OrderCancelled']);
  });

  test('fails only json() for a value that cannot be decoded', async () => {
    const topic = await topicWith(ORDER);
    await broker.produce(topic, [{ value: Buffer.from([0, 0, 0, 99, 99, 1]) }]);
    const [record] = await broker.records(topic);
    expect(() => record!.json()).toThrow('The registry has no schema with the id 25443.');
  });
});

describe('ottla produce', () => {
  test('encodes values and string keys, and names the flag that writes what does not fit', async () => {
    const topic = await topicWith(ORDER, { key: '["null","string"]' });
    expect(await cli(`produce ${topic} {"total":12} --key 7`)).toMatchObject({ exitCode: 0, stderr: '' });
    await outputOf(cli(`produce ${topic} --json`, { input: '{"key":"b","value":"{\\"total\\":13}"}' }));
    for (const value of ['hello', '{"sum":1}'])
      expect((await cli(`produce ${topic} ${value}`)).stderr).toMatch(/must fit schema .* add --no-topic-schema\.\n$/);
    await outputOf(cli(`produce ${topic} hello --no-topic-schema`));
    await outputOf(cli(`produce ${topic} 6869 --value-format hex`));
    await outputOf(cli(`produce ${topic} --json`, { input: '{"valueBase64":"aG8="}' }));
    expect(await valuesOf(topic)).toEqual([{ total: 12 }, { total: 13 }, 'hello', 'hi', 'ho']);
    expect((await kafka.records(topic, { max: 2 })).map(({ decodedKey }) => decodedKey)).toEqual(['7', 'b']);
  });

  test.each([
    [false, ORDER, '{"total":12}'],
    [true, ORDER, '{"total":12}'],
    [false, '"string"', 'text'],
    [true, '"string"', 'text'],
  ])('does not encode a short payload twice (mapped: %s, %j)', async (mapped, schema, value) => {
    const [from, to] = [await topicWith(schema, { mapped }), await topicWith(schema, { mapped })];
    await outputOf(cli(`produce ${from} ${value}`));
    const input = await lines(from);
    expect(input).toContain('"value":"\\');
    await outputOf(cli(`produce ${to} --json`, { input }));
    expect((await kafka.records(to))[0]!.value).toEqual((await kafka.records(from))[0]!.value);
  });

  test("refuses another registry's id, and encodes the decoded line", async () => {
    const [people, orders] = [await topicWith(PERSON), await topicWith(ORDER)];
    await kafka.produce(people, [{ value: { age: 12 } }]);
    // In the other cluster, this id was that of the orders.
    const input = (await lines(people)).replace(people, 'staging');
    const { exitCode, stderr } = await cli(`produce ${orders} --json`, { input });
    expect([exitCode, stderr]).toEqual([2, expect.stringMatching(/belongs to subject .*--keep-schema-ids/)]);
    expect(await kafka.records(orders)).toEqual([]);

    await outputOf(cli(`produce ${orders} --json`, { input: input.replace(/}\n/, ',"decodedValue":{"total":12}}') }));
    await outputOf(cli(`produce ${orders} --json --keep-schema-ids`, { input }));
    await outputOf(cli(`produce ${orders} --json`, { input: await lines(people) }));
    expect(await valuesOf(orders)).toEqual([{ total: 12 }, { age: 12 }, { age: 12 }]);

    const schemas = { 'people-value': { schema: PERSON }, 'orders-value': { schema: ORDER } };
    const project = projectWith('{"topic":"staging","offset":0,"valueBase64":"AAAAAAEY"}');
    await expect(started({ project, schemas })).rejects.toThrow('belongs to subject "people-value"');
  });

  test('keeps each Protobuf message in a pipe and in a seed, or refuses it', async () => {
    const [from, to] = [await topicWith(EVENTS), await topicWith(EVENTS)];
    await outputOf(cli(`produce ${from} {"id":"a"}`));
    await outputOf(cli(`produce ${from} {"id":"b"} --value-message OrderCancelled`));
    const input = await lines(from, '--decode');
    await outputOf(cli(`produce ${to} --json --value-schema ${to}-value`, { input }));
    const schemas = { 'orders-value': { type: 'PROTOBUF', schema: EVENTS } };
    const seeded = await started({ project: projectWith(input), schemas });
    for (const records of [await kafka.records(to), await seeded.records('orders')])
      expect(records.map(({ valueSchema }) => valueSchema?.message)).toEqual([
        'shop.OrderPlaced',
        'shop.OrderCancelled',
      ]);

    const lacking = await topicWith(EVENTS.replace('OrderCancelled', 'Other'));
    expect((await cli(`produce ${lacking} --json`, { input })).stderr).toContain('the schema has no such message');
    const mapped = await topicWith(EVENTS, { mapped: true });
    expect((await cli(`produce ${mapped} --json`, { input })).stderr).toContain('the topic is mapped to');
  });

  test('keeps the Avro record that a line names, or refuses it', async () => {
    const [placed, cancelled] = ['Placed', 'Cancelled'].map((name) => ({ ...ORDER, name }));
    const from = await topicWith(cancelled!);
    await kafka.produce(from, [{ value: { total: 1 } }]);
    const input = await lines(from, '--decode');

    const [other, union] = [await topicWith(placed!), await topicWith([placed, cancelled])];
    expect((await cli(`produce ${other} --json`, { input })).stderr).toMatch(/is a .*Cancelled.* no such record/);
    await outputOf(cli(`produce ${union} --json`, { input }));
    expect(await valuesOf(union)).toEqual([{ Cancelled: { total: 1 } }]);
    await outputOf(cli(`produce ${await topicWith({ ...cancelled, namespace: 'archive' })} --json`, { input }));
  });

  test('keeps a field that the Protobuf schema lacks, unless its number has another meaning', async () => {
    const schema = 'syntax = "proto3"; message Order { Item item = 1; } message Item { int32 count = 1; }';
    const [from, to] = [await topicWith(schema, { mapped: true }), await topicWith(schema, { mapped: true })];
    const value = Buffer.from('0a04080110051007', 'hex');
    await kafka.produce(from, [{ value }]);
    const input = await lines(from, '--decode');
    await outputOf(cli(`produce ${to} --json`, { input: input.replace('"count":1', '"count":2') }));
    expect((await kafka.records(to))[0]!.value!.toString('hex')).toBe('0a04080210051007');

    const other = await topicWith(schema.replace('item = 1;', 'item = 1; int32 age = 2;'));
    expect((await cli(`produce ${other} --json`, { input })).stderr).toContain('the number 2, which is age');
  });

  test('writes nothing if the registry that it was given fails', async () => {
    const topic = await topicWith(null);
    const server = createServer((socket) => socket.destroy());
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
    onTestFinished(() => void server.close());
    const { stderr } = await cli(
      `produce ${topic} a --registry http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    );
    expect(stderr).toMatch(/Nothing was written.*--no-topic-schema/);
    expect(await kafka.records(topic)).toEqual([]);
  });

  test('says how to log in to the registry of another host, which gets no password by default', async () => {
    const broker = await started({
      users: [{ username: 'app', password: 'secret' }],
      topics: ['orders'],
      schemas: { 'orders-value': { schema: ORDER } },
    });
    // This form of the loopback address looks like another host.
    const other = clientCli('-b', `127.1:${broker.port}`, '--user', 'app:secret');
    expect((await other('produce orders {"total":1}')).stderr).toMatch(/requires a login.*--sasl-mechanism PLAIN/);
    await outputOf(other('produce orders {"total":12} --sasl-mechanism PLAIN'));
    expect(await valuesOf('orders', broker)).toEqual([{ total: 12 }]);
  });

  test('encodes for a user who may only write, and on an emulated release', async () => {
    const broker = await started({
      emulate: '2.8',
      users: ['admin', 'app'].map((username) => ({ username, password: 'secret' })),
      acl: true,
      acls: [{ principal: 'User:app', operation: 'WRITE', resourceType: 'TOPIC', resourceName: 'orders' }],
      topics: ['orders'],
      schemas: { 'orders-value': { schema: ORDER } },
    });
    await outputOf(clientCli('-b', broker.bootstrapServers, '--user', 'app:secret')('produce orders {"total":12}'));
    expect(await valuesOf('orders', broker)).toEqual([{ total: 12 }]);
  });
});

test('a plain record among encoded ones is marked for a person', async () => {
  const topic = await topicWith(ORDER);
  await kafka.produce(topic, [{ value: { total: 1 } }, { value: '{"total":2}' }]);
  const shown = await outputOf(cli(`consume ${topic} --until-end`, { isTerminal: true }));
  expect(shown).toMatch(/^\{"total":1\}\n\{"total":2\} {2}\(value not decoded: It has no schema id/);

  const page = await fetch(`${kafka.schemaRegistryUrl}/api/v1/topics/${topic}/browse`, {
    method: 'POST',
    headers: { 'content-type': 'application/json' },
    body: '{"decode":true}',
  });
  expect((await page.text()).match(/"decodeError":"It has no schema id/g)).toHaveLength(1);
});

test("a program's seed is encoded with a subject of the start or of the data directory", async () => {
  const dataDir = join(folder, 'seeded');
  const schemas = { 'orders-value': { schema: ORDER }, 'later-value': { schema: ORDER } };
  const records = [{ value: { total: 12 } }, { value: 'poison' }];
  const first = await started({ ephemeral: false, dataDir, schemas, topics: [{ name: 'orders', records }] });
  expect(await valuesOf('orders', first)).toEqual([{ total: 12 }, 'poison']);
  await first.stop();
  const config = { 'ottla.reset.enable': true };
  const second = await started({ ephemeral: false, dataDir, config, topics: [{ name: 'later', records }] });
  expect(await valuesOf('later', second)).toEqual([{ total: 12 }, 'poison']);
  await second.reset({ schemas: true });
  expect(await valuesOf('later', second)).toEqual([{ total: 12 }, 'poison']);
});

test('a restart is not stopped by a stored seed that does not fit a subject of the application', async () => {
  const topics = [{ name: 'orders', records: [{ value: { other: 1 } }] }];
  const options = { ephemeral: false, dataDir: join(folder, 'stored'), topics };
  const first = await started(options);
  await first.registerSchema('orders-value', { schema: ORDER });
  await first.stop();
  expect(await valuesOf('orders', await started(options))).toEqual(['{"other":1}']);
});

test('nothing is encoded without a registry', async () => {
  const broker = await started({
    schemaRegistry: false,
    topics: ['_schemas', { name: 'a', records: [{ value: {} }] }],
  });
  await broker.produce('a', [{ value: { total: 12 } }]);
  await outputOf(clientCli('-b', broker.bootstrapServers)('produce a hello'));
  expect(await valuesOf('a', broker)).toEqual(['{}', '{"total":12}', 'hello']);
});

test('an incompatible schema at a restart names the data directory and each way on', async () => {
  const options = { ephemeral: false, dataDir: join(folder, 'draft') };
  await (await started({ ...options, schemas: { 'orders-value': { schema: ORDER } } })).stop();
  const schema = { ...ORDER, fields: [...ORDER.fields, { name: 'note', type: 'string' }] };
  const { message } = await started({ ...options, schemas: { 'orders-value': { schema } } }).catch((error) => error);
  for (const part of [options.dataDir, '--ephemeral', '--data-dir', 'ottla schemas compatibility orders-value NONE'])
    expect(message).toContain(part);
});

test("refuses a foreign id in the field that has no subject, if the topic's other field has one", async () => {
  const [topic, keyed, plain] = [
    await topicWith(ORDER),
    await topicWith(null, { key: '"long"' }),
    await topicWith(null),
  ];
  const { id } = await kafka.schema(`${topic}-value`);
  const foreign = Buffer.of(0, 0, 0, 0, id, 14).toString('base64');
  const line = (fields: object) => ({ input: JSON.stringify({ topic: 'staging', offset: 0, ...fields }) });

  for (const value of [{ total: 1 }, null]) {
    const { exitCode, stderr } = await cli(`produce ${topic} --json`, line({ keyBase64: foreign, value }));
    expect([exitCode, stderr]).toEqual([
      2,
      expect.stringMatching(`key has the schema id ${id}.*Register .*${topic}-key`),
    ]);
  }
  expect((await cli(`produce ${keyed} --json`, line({ valueBase64: foreign }))).stderr).toMatch('would misread it');
  const response = await fetch(`${kafka.schemaRegistryUrl}/api/v1/topics/${topic}/records`, {
    method: 'POST',
    headers: { 'content-type': 'application/json' },
    body: `[${line({ keyBase64: foreign, value: null }).input}]`,
  });
  expect(await response.text()).toMatch('would misread it');
  expect([await kafka.records(topic), await kafka.records(keyed)]).toEqual([[], []]);

  for (const target of [`${topic} --keep-schema-ids`, plain])
    expect((await cli(`produce ${target} --json`, line({ keyBase64: foreign, value: null }))).exitCode).toBe(0);
});

test.each([ORDER, EVENTS])('json() fails for plain JSON in a topic with the subject %j', async (schema) => {
  const topic = await topicWith(schema);
  await kafka.produce(topic, [{ key: 'a', value: '{"total":12}' }, { value: null }]);
  for (const broker of [kafka, remote]) {
    const [plain, tombstone] = await broker.records(topic);
    expect(() => plain!.json()).toThrow(/no schema id.*serializer.*ottla\.value\.schema.*text\(\)/);
    expect([plain!.text(), plain!.keyError, tombstone!.json()]).toEqual(['{"total":12}', undefined, null]);
    expect((await broker.records(topic, { decode: false }))[0]!.json()).toEqual({ total: 12 });
    await expect(broker.records(topic, { filter: (record) => record.json().total === 12 })).rejects.toThrow(
      'no schema id',
    );
  }
});

test('json() returns plain JSON in a topic with a JSON schema', async () => {
  await kafka.registerSchema('documents-value', { type: 'JSON', schema: { type: 'object' } });
  await kafka.produce('documents', [{ value: '{"total":12}' }]);
  expect((await kafka.records('documents'))[0]!.json()).toEqual({ total: 12 });
});
