import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { Broker, type Cluster, connect, type Testkit } from '../../../../src/index.ts';
import { call } from '../../control-api/http/http-client.ts';
import { avroRecord, failureOf, ORDER, ORDERS, TYPES, withPrefix } from './fixtures.ts';

let broker: Broker;
let cluster: Cluster;
const kits: Record<string, Testkit> = {};
beforeAll(async () => {
  broker = await Broker.start({ port: 0, ephemeral: true });
  cluster = await Broker.start({ brokers: 3, port: 0, ephemeral: true });
  Object.assign(kits, { broker, cluster, remote: await connect(cluster.bootstrapServers.split(',').reverse()) });
});
afterAll(() => Promise.all([broker.stop(), cluster.stop()]));

let count = 0;
const fresh = (name: string) => `${name}${++count}`;

describe.each(['broker', 'cluster', 'remote'])('the %s', (kit) => {
  it('registers, checks, describes and deletes the versions of a subject', async () => {
    const kafka = kits[kit]!;
    const subject = fresh('shop/order €');
    const first = { schema: avroRecord(fresh('Order'), { total: 'int' }) };
    const second = { schema: { ...first.schema, fields: [...first.schema.fields, { name: 'note', type: 'string' }] } };
    expect(await kafka.checkSchema(subject, first)).toEqual({ compatible: true, messages: [] });
    const registered = await kafka.registerSchema(subject, first);
    expect(registered).toMatchObject({ subject, version: 1, type: 'AVRO', schema: JSON.stringify(first.schema) });
    expect(await kafka.registerSchema(subject, first)).toEqual(registered);

    const check = await kafka.checkSchema(subject, second);
    expect(check).toMatchObject({
      compatible: false,
      messages: expect.arrayContaining([expect.stringMatching('note')]),
    });
    expect(await failureOf(kafka.registerSchema(subject, second))).toMatch(/^OTTLA_INVALID_ARGUMENT: .*note/);
    await kafka.setCompatibility(subject, 'NONE');
    const { id } = await kafka.registerSchema(subject, second);
    expect(await kafka.schemas()).toContainEqual({ subject, version: 2, id, type: 'AVRO' });
    const details = { ...registered, versions: [1, 2], compatibility: 'NONE', referencedBy: [] };
    expect(await kafka.schema(subject, { version: 1 })).toEqual(details);
    await kafka.setCompatibility(subject, null);
    await kafka.setCompatibility(subject, null);
    expect((await kafka.schema(subject)).compatibility).toBe('BACKWARD');

    expect(await failureOf(kafka.schema(subject, { version: 3 }))).toMatch('no version 3. Its versions are 1, 2.');
    await kafka.deleteSubject(subject, { version: 2, permanent: true });
    expect((await kafka.schema(subject)).versions).toEqual([1]);
    await kafka.deleteSubject(subject);
    expect(await failureOf(kafka.deleteSubject(subject))).toMatch(/^OTTLA_NOT_FOUND: .*already deleted/);
    await kafka.deleteSubject(subject, { permanent: true });
    expect(await failureOf(kafka.deleteSubject(subject, { permanent: true }))).toMatch('There is no subject');
  });

  it.each(TYPES)('writes and reads %s, with the id in the prefix or in a header', async (type) => {
    const kafka = kits[kit]!;
    const topic = fresh('orders');
    const { id, guid } = await kafka.registerSchema(`${topic}-value`, ORDERS[type]);
    await kafka.produce(topic, [{ key: 'a', value: ORDER }, { value: null }], { valueSchema: `${topic}-value` });
    const inHeaders = { keySchema: id, valueSchema: id, schemaIdIn: 'header' } as const;
    await kafka.produce(topic, [{ key: ORDER, value: ORDER, partition: 0 }], inHeaders);
    const [prefixed, tombstone, headed] = await kafka.records(topic, { decode: true });
    const schema = { id, type, ...(type === 'PROTOBUF' && { message: 'Order' }) };
    expect(prefixed!.value!.subarray(0, 5)).toEqual(withPrefix(id));
    expect([prefixed!.decodedValue, prefixed!.valueSchema, prefixed!.keySchema]).toEqual([ORDER, schema, undefined]);
    expect(Object.keys(tombstone!).filter((name) => /decoded|Schema|Error/.test(name))).toEqual([]);
    expect(headed).toMatchObject({ decodedKey: ORDER, decodedValue: ORDER, keySchema: { ...schema, idIn: 'header' } });
    const header = `01${guid!.replaceAll('-', '')}${type === 'PROTOBUF' ? '00' : ''}`;
    expect(headed!.rawHeaders.map(([name, value]) => [name, value!.toString('hex')])).toEqual([
      ['__key_schema_id', header],
      ['__value_schema_id', header],
    ]);
    expect((await kafka.records(topic, { decode: false }))[0]).not.toHaveProperty('decodedValue');

    const records = [{ value: ORDER }, { value: { ...ORDER, tags: ['a', 7] } }];
    const refusal = await failureOf(kafka.produce(topic, records, { valueSchema: id }));
    expect(refusal).toMatch('OTTLA_INVALID_ARGUMENT: records[1].value.tags[1] ');
    expect(await kafka.records(topic)).toHaveLength(3);
  });
});

describe.each(['broker', 'remote'])('the %s', (kit) => {
  async function roundTrip(schema: Parameters<Testkit['registerSchema']>[1], value: unknown) {
    const kafka = kits[kit]!;
    const topic = fresh('values');
    const { id } = await kafka.registerSchema(`${topic}-value`, schema);
    await kafka.produce(topic, [{ value }], { valueSchema: id });
    return (await kafka.records(topic, { decode: true }))[0]!;
  }

  it('converts JavaScript values for each format', async () => {
    const time = new Date('2025-01-31T09:30:00.250Z');
    const value = { big: 2n ** 63n - 1n, time, data: Buffer.of(0, 255), note: undefined, counts: new Map([['a', 1]]) };
    const avro = avroRecord('Values', {
      big: 'long',
      time: { type: 'long', logicalType: 'timestamp-micros' },
      data: 'bytes',
      counts: { type: 'map', values: 'int' },
    });
    const withNote = { ...avro, fields: [...avro.fields, { name: 'note', type: 'string', default: 'none' }] };
    expect((await roundTrip({ schema: withNote }, value)).decodedValue).toMatchObject({
      big: value.big,
      time: time.getTime() * 1000,
      data: '\x00\xff',
      note: 'none',
      counts: { a: 1 },
    });
    const proto = `syntax = "proto3"; import "google/protobuf/timestamp.proto"; message Values {
      int64 big = 1; google.protobuf.Timestamp time = 2; bytes data = 3; string note = 4; map<string, int32> counts = 5; }`;
    const asText = { time: time.toISOString(), data: 'AP8=', counts: { a: 1 } };
    const protobuf = await roundTrip({ type: 'PROTOBUF', schema: proto }, value);
    expect(protobuf.decodedValue).toEqual({ ...asText, big: String(value.big), note: '' });
    expect((await roundTrip({ type: 'JSON', schema: {} }, value)).decodedValue).toEqual({ ...asText, big: value.big });
  });

  it('takes a string as a string value, and keeps digits inside strings', async () => {
    const text = '{"a":"\\"","b":12345678901234567890}';
    expect((await roundTrip({ schema: '"string"' }, text)).decodedValue).toBe(text);
    expect((await roundTrip({ schema: '"bytes"' }, Buffer.of(1, 2))).value!.subarray(5)).toEqual(Buffer.of(1, 2));
    const entries = [['__proto__', [1.2345678901234567, '\\', -(10n ** 19n)]]];
    const value = Object.fromEntries(entries);
    const { decodedValue } = await roundTrip({ type: 'JSON', schema: {} }, value);
    expect(Object.entries(decodedValue as object)).toEqual(entries);
  });

  it('names the mistake in a call', async () => {
    const kafka = kits[kit]!;
    const topic = fresh('mistakes');
    const { id } = await kafka.registerSchema(`${topic}-value`, ORDERS.AVRO);
    const circular: Record<string, unknown> = {};
    circular['self'] = circular;
    const produce = (options: object, value: unknown = ORDER) => kafka.produce(topic, [{ value }], options);
    const cases: [() => Promise<unknown>, string][] = [
      [
        () => produce({ valueSchema: topic }),
        `NOT_FOUND: There is no subject "${topic}". Did you mean "${topic}-value"?`,
      ],
      [() => kafka.schema(`${topic}-valeu`), `Did you mean "${topic}-value"?`],
      [() => produce({ valueSchema: 99_999 }), 'NOT_FOUND: There is no schema with the id 99999.'],
      [() => produce({ valueSchema: String(id) }), 'NOT_FOUND: There is no subject'],
      [() => produce({ valueSchema: 0 }), 'valueSchema must be a whole number from 1'],
      [() => produce({ valueShema: id }), 'Did you mean "valueSchema"?'],
      [() => produce({ keyMessage: 'Order' }), 'keyMessage requires keySchema.'],
      [() => produce({ valueSchema: id, valueMessage: 'Order' }), 'has the type AVRO'],
      [() => produce({ valueSchema: id }, { tags: [() => 1] }), 'records[0].value.tags[0] is a function'],
      [() => produce({ valueSchema: id }, circular), 'records[0].value is circular'],
      [() => kafka.registerSchema('a', ORDERS.AVRO.schema as never), 'must be wrapped in an object'],
      [() => kafka.registerSchema('a', { schema: '{"type":"absent"}' }), 'OTTLA_INVALID_ARGUMENT: Could not register'],
      [() => kafka.checkSchema('a', { schema: '{"type":"absent"}' }), 'OTTLA_INVALID_ARGUMENT: Could not check'],
      [() => kafka.registerSchema('a', { type: 'PROTOBUF', schema: {} }), 'the text of a .proto file'],
      [() => kafka.setCompatibility('', 'NONE'), 'subject must be the name of a subject'],
      [() => kafka.setCompatibility('a', 'BACKWARDS' as never), 'Did you mean "BACKWARD"?'],
    ];
    for (const [action, expected] of cases) expect(await failureOf(action())).toContain(expected);
  });

  it('writes decoded records again, as bytes or with another schema', async () => {
    const kafka = kits[kit]!;
    const [from, to] = [fresh('from'), fresh('to')];
    const avro = await kafka.registerSchema(`${from}-value`, ORDERS.AVRO);
    const json = await kafka.registerSchema(`${to}-value`, ORDERS.JSON);
    await kafka.produce(from, [{ value: ORDER }], { valueSchema: avro.id, schemaIdIn: 'header' });
    const [record] = await kafka.records(from, { decode: true });
    await kafka.produce(to, [record!]);
    await kafka.produce(to, [record!, { ...record!, value: { total: 1 } }], { valueSchema: json.id });
    const copies = await kafka.records(to, { decode: true });
    expect(copies.map((copy) => [copy.valueSchema?.type, copy.decodedValue, copy.rawHeaders.length])).toEqual([
      ['AVRO', ORDER, 1],
      ['JSON', ORDER, 0],
      ['JSON', { total: 1 }, 0],
    ]);
  });

  it('keeps the bytes of a record that cannot be decoded, and gives the reason', async () => {
    const kafka = kits[kit]!;
    const topic = fresh('broken');
    const { id } = await kafka.registerSchema(`${topic}-value`, { schema: '"int"' });
    const values = [withPrefix(id, 2), withPrefix(id, 2, 2), withPrefix(99_999), withPrefix(0, 0, 0, 5), 'text'];
    await kafka.produce(topic, [
      ...values.map((value) => ({ value })),
      { value: 'a', headers: { __value_schema_id: 'a' } },
    ]);
    const records = await kafka.records(topic, { decode: true });
    expect(records.map(({ decodedValue, valueError }) => valueError ?? decodedValue)).toEqual([
      1,
      expect.stringContaining(`The value cannot be decoded with schema ${id}: `),
      'The registry has no schema with the id 99999.',
      expect.stringContaining('It has no schema id'),
      expect.stringContaining('It has no schema id'),
      expect.stringContaining('The header __value_schema_id is not'),
    ]);
    expect(records[1]).toMatchObject({ value: values[1], valueSchema: { id } });
  });
});

it('resolves references and ids within a context', async () => {
  const reference = (name: string) => [{ name, subject: name, version: 1 }];
  await broker.registerSchema(':.eu:Price', { schema: avroRecord('Price', { cents: 'long' }) });
  const item = { schema: avroRecord('Item', { price: 'Price' }), references: reference('Price') };
  await broker.registerSchema(':.eu:Item', item);
  const cart = { schema: avroRecord('Cart', { item: 'Item' }), references: reference('Item') };
  await broker.registerSchema(':.eu:carts-value', cart);
  const value = { item: { price: { cents: 5 } } };
  await broker.produce('carts', [{ value }], { valueSchema: ':.eu:carts-value' });
  await broker.produce('carts', [{ value }], { valueSchema: ':.eu:carts-value', schemaIdIn: 'header' });
  const records = await broker.records('carts', { decode: true });
  expect(records.map(({ decodedValue, valueError }) => valueError ?? decodedValue)).toEqual([value, value]);
  expect((await broker.schema(':.eu:Item')).referencedBy).toEqual([{ subject: ':.eu:carts-value', version: 1 }]);
  expect((await broker.schemas()).map(({ subject }) => subject)).toContain(':.eu:Item');
});

it('encodes the Protobuf message that the options name', async () => {
  const schema = 'syntax = "proto3"; package shop; message A {} message B { message C { int32 n = 1; } }';
  const { id } = await broker.registerSchema('nested-value', { type: 'PROTOBUF', schema });
  await broker.produce('nested', [{ value: { n: 1 } }], { valueSchema: id, valueMessage: 'shop.B.C' });
  const [record] = await broker.records('nested', { decode: true });
  expect(record).toMatchObject({ value: withPrefix(id, 4, 2, 0, 8, 1), valueSchema: { message: 'shop.B.C' } });
});

it('limits what small records may expand to', async () => {
  const field = { name: 'text', type: 'string', default: 'a'.repeat(900_000) };
  const { id } = await broker.registerSchema('defaults', { schema: { ...avroRecord('Large', {}), fields: [field] } });
  const records = Array.from({ length: 150 }, () => ({ value: {} }));
  expect(await failureOf(broker.produce('large', records, { valueSchema: id }))).toMatch(/LIMIT_EXCEEDED: .*128 MiB/);
  const wide = [{ value: new Array(250_000).fill(0) }];
  expect(await failureOf(broker.produce('large', wide, { valueSchema: id }))).toMatch('more than 250000 values');

  const names = await broker.registerSchema('names', { schema: avroRecord('Name', { ['n'.repeat(900_000)]: 'null' }) });
  await broker.produce('large', new Array(150).fill({ value: withPrefix(names.id) }));
  expect(await failureOf(broker.records('large', { decode: true }))).toMatch(/LIMIT_EXCEEDED: The decoded .*128 MiB/);
});

it('reads records without a registry, and refuses the rest', async () => {
  await using plain = await Broker.start({ port: 0, ephemeral: true, schemaRegistry: false });
  await plain.produce('orders', [{ value: withPrefix(1) }]);
  expect((await plain.records('orders', { decode: true }))[0]!.valueError).toMatch(/registry/);
  expect(await failureOf(plain.schemas())).toMatch('OTTLA_NOT_ENABLED');
  expect(await failureOf(plain.produce('orders', [{ value: 1 }], { valueSchema: 1 }))).toMatch('OTTLA_NOT_ENABLED');
});

describe('over HTTP', () => {
  const send = (line: string, body?: unknown) => call(broker.bootstrapServers, line.replace(' ', ' /api/v1'), { body });

  it('numbers keep their digits, in a schema and in a record', async () => {
    const schema = '{"type":"record","name":"N","fields":[{"name":"n","type":"long","default":9007199254740993}]}';
    const { json: registered } = await send('POST /schemas/digits-value', `{"schema": ${schema}}`);
    expect(registered.schema).toBe(schema);
    const body = '[{"value":{"n":-9007199254740995}},{"value":{}}]';
    expect((await send(`POST /topics/digits/records?valueSchema=${registered.id}`, body)).status).toBe(200);
    const { text } = await send('GET /topics/digits/records?decode=true');
    expect(text.match(/"decodedValue":[^}]*/g)).toEqual([
      '"decodedValue":{"n":-9007199254740995',
      '"decodedValue":{"n":9007199254740993',
    ]);
    const fixed = await send('GET /topics/digits/records?decode=true&encoding=base64');
    expect(fixed.json[0]).toMatchObject({ decodedValueJson: '{"n":-9007199254740995}', valueSchema: { type: 'AVRO' } });

    for (const query of ['', '?valueSchema=digits-value']) {
      for (const output of [text, fixed.text]) await send(`POST /topics/digit-copies/records${query}`, output);
    }
    const values = async (topic: string) => (await broker.records(topic)).map(({ value }) => value!.toString('hex'));
    expect((await values('digit-copies')).sort()).toEqual(
      new Array(4)
        .fill(await values('digits'))
        .flat()
        .sort(),
    );
  });

  it('a formatted JSON payload stays on one line', async () => {
    const { id } = await broker.registerSchema('formatted-value', { type: 'JSON', schema: {} });
    await broker.produce('formatted', [{ value: withPrefix(id, ...Buffer.from('{\n  "a": "b c"\n}\n')) }]);
    const { json } = await send('POST /topics/formatted/export', { decode: true });
    expect(json.lines).toMatch(/^[^\n]*"decodedValue":\{"a":"b c"\}\}\n$/);
  });

  it.each([
    ['?valueShema=a', [], 'Did you mean "valueSchema"?'],
    ['?records=a', [], 'must be the JSON body'],
    ['?schemaIdIn=body', [], 'schemaIdIn cannot be "body"'],
    ['?valueSchema=any-text', [{ valueBase64: 'AA==' }], 'Put the JSON value in "value"'],
    ['', [{ value: 1, valueSchema: 'orders-value' }], 'no field "valueSchema"'],
  ])('produce refuses %j with %j', async (query, body, message) => {
    await send('POST /schemas/any-text', { schema: '"string"' });
    const { status, json } = await send(`POST /topics/refused/records${query}`, body);
    expect([status, json.message]).toEqual([400, expect.stringContaining(message)]);
  });
});
