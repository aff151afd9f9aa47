import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fromBinary } from '@bufbuild/protobuf';
import { AnySchema } from '@bufbuild/protobuf/wkt';
import { afterAll, expect, onTestFinished, test } from 'vitest';
import { systemTimer } from '../../../../src/base/system.ts';
import { Broker } from '../../../../src/index.ts';
import { RecordDecoder } from '../../../../src/toolkit/client/schemas/record-decoder.ts';
import { clientCli, outputOf } from '../../../support/clients/client-cli.ts';
import { temporaryFolder } from '../../../support/processes.ts';

const EVENT = 'syntax = "proto3"; import "google/protobuf/any.proto"; message Event { google.protobuf.Any body = 1; }';
const SHOP = `syntax = "proto2"; package shop; import "google/protobuf/any.proto";
  message Paid { optional int32 total = 1; repeated google.protobuf.Any more = 2; extensions 9;
  message Note { optional string value = 1; }
  message Count { optional int32 value = 1; } }
  extend Paid { optional int64 tip = 9; }`;
const PAID = { '@type': 'x/shop.Paid', total: 12, more: [] };
const PACKED = { '@type': 'x/shop.Paid', '@base64': 'CAw=' };
const proto = (schema: string) => ({ type: 'PROTOBUF', schema }) as const;

const kafka = await Broker.start({
  port: 0,
  ephemeral: true,
  schemas: { event: proto(EVENT), shop: proto(SHOP) },
  topics: [{ name: 'paid', valueSchema: 'event', records: [{ key: 'a', value: { body: PAID } }] }],
});
afterAll(() => kafka.stop());
let topicCount = 0;

async function roundTrip(body: object) {
  const topic = `events-${topicCount++}`;
  await kafka.produce(topic, [{ value: { body } }], { valueSchema: 'event' });
  return (await kafka.records(topic, { decode: true }))[0]!;
}

// Both forms come from Google's library for Python.
test.each([
  [{ '@type': 'x/shop.Paid', total: 12, more: [] }, 'ChEKC3gvc2hvcC5QYWlkEgIIDA=='],
  [{ '@type': 'x/shop.Paid', more: [] }, 'Cg0KC3gvc2hvcC5QYWlk'],
  [{}, 'CgA='],
  [{ '@type': 'x/shop.Paid.Note', value: 'abcd' }, 'ChoKEHgvc2hvcC5QYWlkLk5vdGUSBgoEYWJjZA=='],
  [{ '@type': 'x/shop.Paid', '[shop.tip]': '5', more: [] }, 'ChEKC3gvc2hvcC5QYWlkEgJIBQ=='],
  [
    {
      '@type': 'x/shop.Paid',
      more: [{ '@type': 'x/google.protobuf.Duration', value: '1.500s' }, { '@type': 'x/google.protobuf.Empty' }],
    },
    'ClIKC3gvc2hvcC5QYWlkEkMSJgoaeC9nb29nbGUucHJvdG9idWYuRHVyYXRpb24SCAgBEIDKte4BEhkKF3gvZ29vZ2xlLnByb3RvYnVmLkVtcHR5',
  ],
  [
    { '@type': 'x/google.protobuf.Any', value: { '@type': 'x/shop.Paid', total: 1, more: [] } },
    'CioKFXgvZ29vZ2xlLnByb3RvYnVmLkFueRIRCgt4L3Nob3AuUGFpZBICCAE=',
  ],
  [
    { '@type': 'x/google.protobuf.SourceContext', file_name: 'a' },
    'CiYKH3gvZ29vZ2xlLnByb3RvYnVmLlNvdXJjZUNvbnRleHQSAwoBYQ==',
  ],
])("converts %j as Google's library does", async (body, base64) => {
  const record = await roundTrip(body);
  expect([record.decodedValue, record.value!.toString('base64', 6)]).toEqual([{ body }, base64]);
});

test('accepts the bytes of a known type', async () => {
  expect((await roundTrip(PACKED)).decodedValue).toEqual({ body: PAID });
  await expect(roundTrip({ ...PACKED, total: 1 })).rejects.toThrow('cannot have other members');
  await expect(roundTrip({ ...PACKED, '@base64': 'a b' })).rejects.toThrow(
    'value.body.@base64 must be bytes in base64',
  );
});

test.each([
  ['an unknown type', 'x/shop.Other', 'CAw='],
  ['truncated bytes', 'x/shop.Paid', 'CA=='],
  ['truncated bytes of a well-known type', 'x/google.protobuf.Duration', 'CA=='],
  ['a field that the other subject lacks', 'x/shop.Paid', 'CAwYAQ=='],
  ['a field "value" that looks like the whole message', 'x/shop.Paid.Note', 'CghDZ1JoWW1Oaw=='],
])('leaves %s in base64, and expands the Any around it', async (_, type, base64) => {
  const body = { ...PAID, more: [{ '@type': type, '@base64': base64 }, PAID] };
  expect((await roundTrip(body)).decodedValue).toEqual({ body });
});

test.each([
  ['x/shop.Other', 'CAw=', { '@base64': 'CAw=' }],
  ['x/shop.Paid', 'CAw=', { total: 12, more: [] }],
  ['x/shop.Paid.Count', 'CAw=', { value: 12 }],
  ['x/shop.Paid.Count', '', {}],
  ['x/shop.Paid.Note', 'OPEN', { value: 'OPEN' }],
  ['x/confluent.type.Decimal', 'CgF9GAE=', { value: '12.5' }],
])('reads the member "value" of %s, if %j has only one meaning', async (type, value, members) => {
  expect((await roundTrip({ '@type': type, value })).decodedValue).toEqual({ body: { '@type': type, ...members } });
});

test('refuses a member "value" that has two meanings, and names the form of each', async () => {
  await expect(roundTrip({ '@type': 'x/shop.Paid.Note', value: 'CgRhYmNk' })).rejects.toThrow(
    'For the bytes, rename it to "@base64". For the field, replace it with "@base64": "CghDZ1JoWW1Oaw=="',
  );
});

test('loads an ottla.yaml that has expandAny, or the bytes in "value"', async () => {
  const { path, remove } = temporaryFolder('any');
  onTestFinished(remove);
  const project = join(path, 'ottla.yaml');
  const seeded = (body: object) => ({ valueSchema: 'event', records: [{ value: { body } }] });
  const topics = [
    { name: 'fields', expandAny: true, ...seeded(PAID) },
    { name: 'bytes', expandAny: false, ...seeded({ '@type': 'x/shop.Paid', value: 'CAw=' }) },
  ];
  writeFileSync(project, JSON.stringify({ schemas: { event: proto(EVENT), shop: proto(SHOP) }, topics }));
  const broker = await Broker.start({ port: 0, ephemeral: true, project });
  onTestFinished(() => broker.stop());
  for (const { name } of topics)
    expect((await broker.records(name, { decode: true }))[0]!.decodedValue).toEqual({ body: PAID });
});

test("takes the newest declaration in the schema's context, and leaves other types in base64", async () => {
  const register = (subject: string, field: string) =>
    kafka.registerSchema(subject, proto(`syntax = "proto3"; message Twin { int32 ${field} = 1; }`));
  const body = { '@type': 'x/Twin', '@base64': 'CAw=' };
  await register(':.other:twin', 'elsewhere');
  expect((await roundTrip(body)).decodedValue).toEqual({ body });
  await expect(roundTrip({ '@type': 'x/Twin', elsewhere: 1 })).rejects.toThrow(
    'Register the type, or give its bytes in "@base64"',
  );
  for (const name of ['a', 'c', 'b']) await register(name, name);
  expect((await roundTrip(body)).decodedValue).toEqual({ body: { '@type': 'x/Twin', b: 12 } });
});

test('names the field of bad JSON, and leaves what is nested too deeply in base64', async () => {
  await expect(roundTrip({ ...PAID, totl: 1 })).rejects.toThrow('value.body.totl is not a field of shop.Paid');
  const nested = (levels: number, body: object): object =>
    levels === 0 ? body : nested(levels - 1, { ...PAID, more: [body] });
  await expect(roundTrip(nested(60, PAID))).rejects.toThrow('more than 100 messages deep');
  const { value: half } = await roundTrip(nested(30, PAID));
  const any = fromBinary(AnySchema, half!.subarray(9));
  const deep = await roundTrip(nested(30, { ...PACKED, '@base64': Buffer.from(any.value).toString('base64') }));
  expect(JSON.stringify(deep.decodedValue)).toContain('@base64');
  expect((await roundTrip(deep.decodedValue.body)).value).toEqual(deep.value);
});

test('decodes a record whose expansion would be too long without expanding it', async () => {
  const name = 'f'.repeat(500);
  await kafka.registerSchema(
    'wide',
    proto(`syntax = "proto3"; message Wide { repeated Wide all = 1; int32 ${name} = 2; }`),
  );
  const body = { '@type': 'x/Wide', '@base64': Buffer.from('0a00'.repeat(100_000), 'hex').toString('base64') };
  expect((await roundTrip(body)).decodedValue).toEqual({ body });
});

test('the commands write, print and filter the JSON form', async () => {
  const cli = clientCli('--bootstrap', kafka.bootstrapServers);
  const run = (line: string) => outputOf(cli(line.split(' ')));
  const [small, large] = [1, 12].map((total) => JSON.stringify({ body: { ...PAID, total } }));
  const filter = '--filter value.body.total>10';
  await run(`produce typed ${small} ${large} --value-schema event`);
  expect(await run(`consume typed -e --decode ${filter}`)).toBe(`${large}\n`);
  await run(`wait --topic typed ${filter}`);
  await run(`copy typed large ${filter}`);
  expect(await kafka.records('large')).toHaveLength(1);
  await run(`verify typed large --id value.body.total ${filter}`);
});

test.each([403, 500])('remembers status %i for the subject of a type, and later looks again', async (status) => {
  let [nowMs, calls] = [0, 0];
  const registry = async ({ url }: { url: string }) => {
    calls++;
    if (nowMs === 0 && /^\/(schemas\?|subjects\/shop)/.test(url)) return { status, body: '' };
    const response = await fetch(kafka.schemaRegistryUrl + url);
    return { status: response.status, body: await response.text() };
  };
  const clock = { nowMs: () => nowMs, monotonicMs: () => nowMs };
  const decoder = new RecordDecoder({ registry, clock, timer: systemTimer, signal: new AbortController().signal });
  const [record] = await kafka.records('paid');
  expect(await decoder.decode(record!)).toMatchObject({ decodedValueJson: JSON.stringify({ body: PACKED }) });
  calls = 0;
  await decoder.decode(record!);
  expect(calls).toBe(0);
  nowMs = 10_000;
  expect((await decoder.decode(record!)).decodedValueJson).toBe(JSON.stringify({ body: PAID }));
});
