import { describe, expect, it } from 'vitest';
import { ValueError } from '../../../src/toolkit/schema-formats/parsed-schema.ts';
import { encoded, LEGACY, LEGACY_JSON, ORDER, ORDER_JSON, PROTO3, proto } from '../../support/protobuf.ts';

const order = proto(ORDER);
const legacy = proto(LEGACY);
const hex = (text: string) => Buffer.from(text.replaceAll(' ', ''), 'hex');

function failureOf(action: () => unknown): string {
  try {
    action();
  } catch (error) {
    if (error instanceof ValueError) return `${error.path} ${error.message}`;
    throw error;
  }
  return 'no failure';
}

describe('Protobuf records', () => {
  it('round-trip every kind of field exactly', () => {
    expect(order.decode(encoded(order, ORDER_JSON))).toEqual({ json: ORDER_JSON, message: 'shop.v1.Order' });
    expect(legacy.decode(encoded(legacy, LEGACY_JSON)).json).toBe(LEGACY_JSON);
  });

  it('are the same with the descriptor of the schema', () => {
    const descriptor = proto(order.text('serialized'));
    expect(encoded(descriptor, ORDER_JSON)).toEqual(encoded(order, ORDER_JSON));
    expect(descriptor.decode(encoded(order, ORDER_JSON)).json).toBe(ORDER_JSON);
  });

  it('have implicit defaults written out, and absent fields left out', () => {
    const json = '{"order_id":"0","items_by_sku":{},"history":[],"deltas":[],"flags":{},"lines":[],"by_flag":{}}';
    expect(order.decode(hex('00')).json).toBe(json);
    expect(encoded(order, json)).toEqual(hex('00'));
  });

  it('may use JSON names, numbers for 64-bit integers, and null for absent fields', () => {
    expect(encoded(order, '{"id":9007199254740993,"note":null,"history":[1e0]}')).toEqual(
      hex('00 08 8180808080808010 32 01 01'),
    );
  });

  it('keep a negative zero, special floats and a byte order mark', () => {
    const schema = proto(`${PROTO3} message A { double a = 1; repeated float b = 2; string c = 3; }`);
    const json = '{"a":-0,"b":["NaN","-Infinity",3.4028235e+38,16777216],"c":"\ufeffx"}';
    expect(schema.decode(encoded(schema, json)).json).toBe(json);
  });

  it('merge repeated occurrences, keep the last member of a oneof, and skip unknown fields', () => {
    const json = order.decode(hex('00 1a0161 22030a0162 22021005 3001 320102 f80101')).json;
    expect(JSON.parse(json)).toMatchObject({ voucher: { sku: 'b', count: 5 }, history: ['PAID', 2] });
    expect(json).not.toContain('card');
  });

  it.each([
    ['"12.50"', '0a0204e2 1004 1802'],
    ['"-1.28"', '0a0180 1003 1802'],
    ['"128"', '0a020080 1003'],
    ['"0.005"', '0a0105 1001 1803'],
    ['"5E+3"', '0a0105 1001 18fdffffffffffffffff01'],
    ['"123456789012345678901234567890.1"', '0a0d0f951a9fa3a286c94f0e766c35 101f 1801'],
    ['{"value":"AQ==","precision":0,"scale":2000000000}', '0a0101 1880a8d6b907'],
  ])('hold the decimal %s', (text, bytes) => {
    const schema = proto(
      `${PROTO3} import "confluent/type/decimal.proto"; message A { confluent.type.Decimal d = 1; }`,
    );
    const record = encoded(schema, `{"d":${text}}`);
    expect(record.subarray(3)).toEqual(hex(bytes));
    expect(schema.decode(record).json).toBe(`{"d":${text}}`);
  });

  it.each([
    ['{"time":"2024-03-01T01:30:00.5+02:00"}', '{"time":"2024-02-29T23:30:00.500Z","extras":[]}'],
    ['{"time":{"seconds":1e15}}', '{"time":{"seconds":"1000000000000000","nanos":0},"extras":[]}'],
    ['{"extras":[{"@type":"x/y.Z","@base64":"CAE"},{}]}', '{"extras":[{"@type":"x/y.Z","@base64":"CAE="},{}]}'],
  ])('convert %s', (json, decoded) => {
    expect(order.decode(encoded(order, json, 'Known')).json).toBe(decoded);
  });

  it('treat a message with a well-known name but other fields as an ordinary one', () => {
    const schema = proto(`${PROTO3} package google.protobuf; message Timestamp { string text = 1; }`);
    expect(schema.decode(encoded(schema, '{"text":"x"}')).json).toBe('{"text":"x"}');
  });

  it.each([
    ['[]', ' must be an object (shop.v1.Order), not an array'],
    ['{"notes":""}', '.notes is not a field of shop.v1.Order; the closest is "note"'],
    ['{"id":1,"order_id":1}', '.order_id is the same field as id'],
    ['{"card":"","voucher":{}}', '.voucher cannot be set together with card'],
    ['{"lines":[{},{"count":-1}]}', '.lines[1].count must be from 0 to 4294967295 (uint32), not -1'],
    ['{"lines":[null]}', '.lines[0] must be an object'],
    ['{"id":1.5}', '.id must be an integer (int64), not 1.5'],
    ['{"id":1e999999999}', '.id must be an integer'],
    ['{"itemsBySku":{"a":{"sku":5}}}', '.itemsBySku["a"].sku must be a string, not 5'],
    ['{"flags":{"x":true}}', '.flags["x"] must be an integer'],
    [
      '{"history":["SOLD"]}',
      '.history[0] must be a value of shop.v1.Status (NEW, PAID, SETTLED and 1 more), not "SOLD"',
    ],
    ['{"note":"\\ud800"}', '.note has an unpaired surrogate'],
    ['{"numbers":{"b":1e39}}', '.numbers.b must be in the range of a float'],
    ['{"numbers":{"n":"a b"}}', '.numbers.n must be bytes in base64'],
    ['{"known":{"time":"2023-02-30T00:00:00Z"}}', '.known.time must be a time such as'],
    ['{"known":{"took":3}}', '.known.took must be a duration'],
    ['{"known":{"big":true}}', '.known.big must be an integer'],
    [
      '{"known":{"extras":[{"@type":"x/y.Z","a":1}]}}',
      '.known.extras[0] has the type "x/y.Z", which is not in the schema',
    ],
  ])('refuse the value %s', (json, failure) => {
    expect(failureOf(() => encoded(order, json))).toContain(failure);
  });

  it('need their required fields, and the values of closed enums', () => {
    expect(failureOf(() => encoded(legacy, '{"query":"","result":[{}]}'))).toBe(
      '.result[0].url is required, but is missing',
    );
    expect(failureOf(() => legacy.decode(hex('00')))).toBe('.query is required, but is missing');
    expect(failureOf(() => encoded(legacy, '{"query":"","level":7}'))).toContain('.level must be a value of');
    expect(failureOf(() => legacy.decode(hex('00 0a00 2807')))).toContain('.level has the number 7');
  });

  it.each([
    ['00 5a00 5a020a05 2a03616263', '.lines[1].sku is truncated'],
    ['00 2a01ff', '.note is not valid UTF-8'],
    ['00 2801', '.note has the wire type 0, which does not fit its type string'],
    ['00 08', '.order_id is truncated'],
    ['00 0801 00', ' is truncated or is not valid Protobuf'],
    ['02 0a', ' has an index path that names no message'],
  ])('refuse the bytes %s', (bytes, failure) => {
    expect(failureOf(() => order.decode(hex(bytes)))).toContain(failure);
  });
});

describe('the index path', () => {
  it.each([
    [undefined, '00', 'Order'],
    ['shop.v1.Known', '02 04', 'Known'],
    ['Order.Item', '04 00 00', 'Order.Item'],
    ['Part', '06 00 00 00', 'Order.Item.Part'],
  ])('of %s is %s', (name, path, decodedName) => {
    expect(encoded(order, '{}', name)).toEqual(hex(path));
    expect(order.decode(hex(path)).message).toBe(`shop.v1.${decodedName}`);
    expect(order.decode(hex(''), hex(path)).message).toBe(`shop.v1.${decodedName}`);
  });

  it('counts explicit map entries', () => {
    const entry = 'message MEntry { option map_entry = true; string key = 1; string value = 2; }';
    const schema = proto(`${PROTO3} message A { repeated MEntry m = 1; ${entry} message B {} }`);
    expect(encoded(schema, '{}', 'B')).toEqual(hex('04 00 02'));
  });

  it('may be missing', () => {
    const bare = encoded(order, ORDER_JSON).subarray(1);
    expect(order.decode(bare).json).toBe(ORDER_JSON);
    expect(order.decode(bare, hex('')).json).toBe(ORDER_JSON);
    expect(order.decode(hex('')).message).toBe('shop.v1.Order');
  });

  it('is dropped if the payload only seems to start with one', () => {
    const schema = proto(`${PROTO3} message A { string s = 1; ${'message N {'.repeat(4)}${'}'.repeat(4)} }
      message B {} message C {} message D { ${'message N {'.repeat(4)}${'}'.repeat(4)} }`);
    expect(schema.decode(hex('0a 06 00000000 6162'))).toEqual({
      json: '{"s":"\\u0000\\u0000\\u0000\\u0000ab"}',
      message: 'A',
    });
  });

  it('cannot name a message that the schema lacks', () => {
    expect(failureOf(() => encoded(order, '{}', 'Nope'))).toContain('no such message (it has shop.v1.Order,');
    expect(failureOf(() => encoded(proto(`${PROTO3} enum E { A = 0; }`), '{}'))).toContain('the schema defines none');
    expect(failureOf(() => order.decode(hex(''), hex('02 0a')))).toContain('names no message');
  });
});

describe('the limits on a Protobuf record', () => {
  it('bound its depth', () => {
    const schema = proto(`${PROTO3} message A { A a = 1; }`);
    const nested = (depth: number) => `${'{"a":'.repeat(depth - 1)}{}${'}'.repeat(depth - 1)}`;
    const deepest = encoded(schema, nested(100));
    expect(schema.decode(deepest).json).toBe(nested(100));
    expect(failureOf(() => encoded(schema, nested(101)))).toContain('nested more than 100 messages deep');
    const length = deepest.length - 1;
    const deeper = Buffer.concat([Buffer.from([0, 0x0a, (length & 0x7f) | 0x80, length >> 7]), deepest.subarray(1)]);
    expect(failureOf(() => schema.decode(deeper))).toContain('nested more than 100 messages deep');
  });

  it('bound the JSON that defaults expand to', () => {
    const schema = proto(`${PROTO3} message A { repeated A a = 1; string ${'n'.repeat(500)} = 2; }`);
    const record = Buffer.concat([hex('00'), Buffer.alloc(80_000, hex('0a00'))]);
    expect(failureOf(() => schema.decode(record))).toContain('longer than 16777216 characters');
  });

  it('bound the number of values', () => {
    const schema = proto(`${PROTO3} message A { repeated bool a = 1; }`);
    const record = Buffer.concat([hex('00 0a 80808001'), Buffer.alloc(2 ** 21)]);
    expect(failureOf(() => schema.decode(record))).toContain('.a exceeds the limit of 2000000 values');
  });
});
