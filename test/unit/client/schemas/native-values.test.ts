// Values that JSON has no type for are written as they are, or refused.
import { describe, expect, it } from 'vitest';
import { jsonTextOf, untagged } from '../../../../src/toolkit/client/schemas/javascript-values.ts';
import { parseExactJson } from '../../../../src/toolkit/json/exact-json.ts';
import { parseSchema } from '../../../../src/toolkit/schema-formats/parse-schema.ts';

function encoded(type, text: string, value: unknown): string {
  const json = parseExactJson(jsonTextOf(value, 'value'), { depthMax: 20 });
  return parseSchema(type, { text, references: [] }).encode(untagged(type, json)).payload.toString('hex');
}
const avro = (schema, value) => encoded('AVRO', JSON.stringify(schema), value);
const IMPORTS = [
  'google/protobuf/struct',
  'google/protobuf/wrappers',
  'google/protobuf/timestamp',
  'confluent/type/decimal',
]
  .map((name) => `import "${name}.proto";`)
  .join('');
const protobuf = (type, a) => encoded('PROTOBUF', `syntax = "proto3"; ${IMPORTS} message M { ${type} a = 1; }`, { a });

const HI = Buffer.from('hi');
const DECIMAL = { type: 'bytes', logicalType: 'decimal', precision: 20, scale: 2 };
const FIXED = { type: 'fixed', name: 'F', size: 2 };
const MAP = { type: 'map', values: 'string' };
const time = (logicalType: string) => ({ type: 'long', logicalType });
const INSTANT = { $ottlaTime: ['1970-01-01T00:00:00.001002Z', 1] };

describe('Avro', () => {
  it.each([
    [DECIMAL, Buffer.of(0x30, 0x39), '3039'],
    [['null', DECIMAL], Buffer.of(0x30, 0x39), '02043039'],
    [{ ...DECIMAL, ...FIXED, precision: 4 }, Buffer.from('\x011'), '0131'],
    [['string', 'bytes'], HI, '02046869'],
    [['string', 'bytes'], { string: HI }, '00046869'],
    [[MAP, 'string', FIXED], HI, '046869'],
    ['string', Buffer.from('é'), '04c3a9'],
    [['string', 'double'], Number.POSITIVE_INFINITY, '02000000000000f07f'],
    ['double', -0, '0000000000000080'],
    ['int', -0, '00'],
    [['string', time('timestamp-millis')], new Date(1), '0202'],
    [['null', 'string'], new Date(1), `0230${Buffer.from(new Date(1).toJSON()).toString('hex')}`],
    [time('timestamp-micros'), INSTANT, 'd40f'],
    [time('local-timestamp-millis'), INSTANT, '02'],
    [['null', 'long'], INSTANT, '0202'],
  ])('writes %j from %o', (schema, value, hex) => expect(avro(schema, value)).toBe(hex));

  it.each([
    ['string', Buffer.of(255), /UTF-8/],
    ['double', Buffer.from('NaN'), /not bytes/],
    [MAP, HI, /not bytes/],
    [FIXED, Buffer.of(1), /2 bytes/],
    [DECIMAL, Buffer.of(), /decimal/],
    [{ ...DECIMAL, precision: 4 }, Buffer.of(0x30, 0x39), /123\.45/],
    [DECIMAL, 2 ** 53 + 2, /bigint/],
    ['double', 2n ** 53n + 1n, /digits/],
    ['string', Number.NaN, /not a number/],
    ['long', Number.NaN, /NaN/],
    [time('local-timestamp-micros'), INSTANT, /without an offset/],
    ['bytes', { $ottlaBytes: 'a!b?' }, /base64/],
    [MAP, new Error('lost'), /Error/],
    [MAP, new Blob(['lost']), /Blob/],
    [MAP, new Map([[{}, 'a']]), /key/],
    [
      MAP,
      new Map<unknown, string>([
        [1, 'a'],
        ['1', 'b'],
      ]),
      /key/,
    ],
  ])('refuses %j from %o', (schema, value, problem) => expect(() => avro(schema, value)).toThrow(problem));
});

describe('Protobuf', () => {
  it.each([
    ['string', HI, '0a026869'],
    ['bytes', HI, '0a026869'],
    ['google.protobuf.StringValue', HI, '0a040a026869'],
    ['google.protobuf.BytesValue', HI, '0a040a026869'],
    ['google.protobuf.Value', HI, '0a041a026869'],
    ['google.protobuf.Timestamp', new Date(1000), '0a020801'],
    ['double', -0, '090000000000000080'],
    ['uint32', -0, ''],
  ])('writes %s from %o', (type, value, hex) => expect(protobuf(type, value)).toBe(hex));

  it.each([
    ['string', Buffer.of(255), /UTF-8/],
    ['int32', Buffer.from('1234', 'base64'), /not bytes/],
    ['confluent.type.Decimal', Buffer.from('1234', 'base64'), /not bytes/],
    ['confluent.type.Decimal', 2 ** 53 + 2, /bigint/],
    ['M', HI, /not bytes/],
    ['map<string, string>', HI, /not bytes/],
    ['bytes', Number.NaN, /NaN/],
    ['google.protobuf.Value', 2n ** 53n + 1n, /digits/],
  ])('refuses %s from %o', (type, value, problem) => expect(() => protobuf(type, value)).toThrow(problem));
});

it('refuses NaN in a JSON schema, and names the field', () => {
  expect(() => encoded('JSON', '{}', { a: [Number.NaN] })).toThrow(expect.objectContaining({ path: '.a[0]' }));
});
