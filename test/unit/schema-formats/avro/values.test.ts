import { describe, expect, it } from 'vitest';
import { NativeTime, NativeUuid } from '../../../../src/toolkit/schema-formats/native-values.ts';
import { avro, avroText, encoded, field, record, valueProblem } from '../../../support/avro.ts';

const logical = (type: string, logicalType: string): object => ({ type, logicalType });
const array = (items: unknown): object => ({ type: 'array', items });
const map = (values: unknown): object => ({ type: 'map', values });
const price = { type: 'bytes', logicalType: 'decimal', precision: 30, scale: 2 };
const state = { type: 'enum', name: 'State', symbols: ['OPEN', 'PAID'] };
const uuid = { type: 'fixed', name: 'Id', size: 16, logicalType: 'uuid' };
const textUuid = logical('string', 'uuid');
const [cat, dog] = [record('pets.Cat', field('name', 'string')), record('pets.Dog', field('name', 'string'))];
const list = record('Node', field('next', ['null', 'Node']));
const order = record(
  'Order',
  field('total', 'long', { default: 0 }),
  field('customer', ['null', record('Customer', field('tags', array(map('int'))))], { default: null }),
);

function roundTrip(schema: unknown, json: string): string {
  return avro(schema).decode(encoded(avro(schema), json)).json;
}

describe('an Avro value', () => {
  it.each<[unknown, string, string]>([
    ['null', 'null', ''],
    ['boolean', 'true', '01'],
    ['int', '-2147483648', 'ffffffff0f'],
    ['long', '9007199254740993', '8280808080808020'],
    ['long', '-9223372036854775808', 'ffffffffffffffffff01'],
    ['float', '0.1', 'cdcccc3d'],
    ['float', '"NaN"', '0000c07f'],
    ['double', '"-Infinity"', '000000000000f0ff'],
    ['double', '-0', '0000000000000080'],
    ['string', '"é\\"\\n"', '08c3a9220a'],
    ['bytes', '"ÿ\\u0000"', 'ff00'],
    [array('bytes'), '["ÿ"]', '0202ff00'],
    [map('int'), '{"__proto__":1}', '02125f5f70726f746f5f5f0200'],
    [state, '"PAID"', '02'],
    [array(price), '["-0.05","1.28"]', '0402fb04008000'],
    [price, '"1234567890123456789012345678.90"', '018ee90ff6c373e0ee4e3f0ad2'],
    [{ ...price, type: 'fixed', name: 'P', size: 2, precision: 4 }, '"-0.01"', 'ffff'],
    [record('Empty'), '{}', ''],
    [list, '{"next":{"next":null}}', '0200'],
  ])('of %j is encoded and decoded exactly: %s', (schema, json, hex) => {
    expect(encoded(avro(schema), json).toString('hex')).toBe(hex);
    expect(avro(schema).decode(Buffer.from(hex, 'hex')).json).toBe(json);
  });

  it.each<[unknown, string, string]>([
    ['long', '1.20e2', '120'],
    [price, '12.5', '"12.50"'],
    [logical('int', 'date'), '"1969-12-31"', '-1'],
    [logical('int', 'date'), '"2024-02-29T00:00:00.000Z"', '19782'],
    [logical('int', 'time-millis'), '"00:01:02.5"', '62500'],
    [logical('long', 'time-micros'), '"00:01"', '60000000'],
    [logical('long', 'timestamp-millis'), '"1970-01-01T01:00:00.001999+01:00"', '1'],
    [logical('long', 'timestamp-micros'), '"1970-01-01T00:00:00-0030"', '1800000000'],
    [logical('long', 'timestamp-nanos'), '"2023-11-14T22:13:20.123456789Z"', '1700000000123456789'],
    [['null', logical('long', 'local-timestamp-millis')], '"1970-01-02 00:00:00"', '86400000'],
    [uuid, '"41414141-4141-4141-4141-41414141414A"', '"AAAAAAAAAAAAAAAJ"'],
    [textUuid, '"123E4567-e89b-12d3-a456-426614174000"', '"123E4567-e89b-12d3-a456-426614174000"'],
    [record('R', field('id', textUuid, { default: '' })), '{}', '{"id":""}'],
    [order, '{}', '{"total":0,"customer":null}'],
    [record('R', field('p', price, { default: '\u0001' })), '{}', '{"p":"0.01"}'],
    [record('R', field('u', ['float', 'int'], { default: 1 })), '{}', '{"u":{"float":1}}'],
  ])('of %j may be written as %s', (schema, json, decoded) => {
    expect(roundTrip(schema, json)).toBe(decoded);
  });

  it.each<[unknown, string, string]>([
    [['null', 'string'], '{"string":"a"}', '"a"'],
    [['null', cat], '{"pets.Cat":{"name":"a"}}', '{"name":"a"}'],
    [[cat, dog], '{"Dog":{"name":"a"}}', '{"pets.Dog":{"name":"a"}}'],
    [[cat, record('Fish', field('fins', 'int'))], '{"Fish":{"fins":1}}', '{"fins":1}'],
    [[cat, record('Robot', field('name', 'int'))], '{"Robot":{"name":1}}', '{"name":1}'],
    [['int', 'long'], '{"long":1}', '{"long":1}'],
    [['int', 'long'], '{"long":3000000000}', '3000000000'],
    [['double', 'long'], '9007199254740993', '9007199254740993'],
    [['long', 'double'], '5.0', '{"double":5}'],
    [['string', 'double'], '{"double":"NaN"}', '{"double":"NaN"}'],
    [[state, 'string'], '{"string":"OPEN"}', '{"string":"OPEN"}'],
    [[state, 'string'], '{"string":"other"}', '"other"'],
    [['string', map('string')], '{"map":{"string":"a"}}', '{"map":{"string":"a"}}'],
    [['string', map('int')], '{"string":1}', '{"string":1}'],
    [['int', record('R', field('int', 'int'))], '{"R":{"int":1}}', '{"R":{"int":1}}'],
  ])('of the union %j keeps a wrapper only if it needs one: %s', (schema, json, decoded) => {
    expect(roundTrip(schema, json)).toBe(decoded);
    expect(encoded(avro(schema), decoded)).toEqual(encoded(avro(schema), json));
  });

  it.each<[unknown, string, string]>([
    [order, '{"total":"12"}', 'value.total must be a long, not a string'],
    [order, '{"totl":1}', 'value.totl is not a field of the record Order; the closest is "total"'],
    [order, '{"customer":{}}', 'value.customer.tags is missing, and the field has no default'],
    [order, '{"customer":{"tags":[{},{"a b":1.5}]}}', 'value.customer.tags[1]["a b"] must be an int, not 1.5'],
    [order, '{"customer":{"Customer":{"tags":1}}}', 'value.customer.tags must be an array, not a number'],
    [order, '{"customer":1}', 'value.customer must be null or an object for the record Customer, not a number'],
    [
      [record('A'), dog],
      '{"name":1}',
      'value.name must be a string, not a number (no branch of the union fits, and the closest is "pets.Dog")',
    ],
    ['int', '2147483648', 'value must fit in a 32-bit int, but is 2147483648'],
    ['long', '1e999999999', 'value must fit in a 64-bit long, but is 1e999999999'],
    ['float', '1e39', 'value must fit in a float, but is 1e39'],
    ['string', '"\\ud800"', 'value has an unpaired surrogate'],
    ['bytes', '"€"', 'value must contain only the characters U+0000 to U+00FF'],
    [state, '"open"', 'value must be a symbol of the enum State (OPEN, PAID), not "open"; the closest is "OPEN"'],
    [uuid, '"abc"', 'value must be a UUID, but has 3 characters'],
    [record('R', field('id', ['null', textUuid])), '{"id":"abc"}', 'value.id must be a UUID such as'],
    [price, '0.001', 'value must have at most 2 digits after the decimal point'],
    [price, '"1e28"', 'value must have at most 28 digits before the decimal point'],
    [price, '"1,5"', 'value must be a decimal such as'],
    [logical('int', 'date'), '"2023-02-29"', 'value must be an int or a date such as'],
    [logical('long', 'timestamp-millis'), '"2023-02-01T00:00:00"', 'a timestamp with an offset'],
    [record('R', field('s', state, { default: 'LOST' })), '{}', "(the value is the field's default)"],
  ])('is refused with its path: %#', (schema, json, problem) => {
    expect(valueProblem(() => encoded(avro(schema), json))).toContain(problem);
  });

  it.each<[unknown, string, string]>([
    [order, '000202020261', 'value.customer.tags[0].a is cut off by the end of the payload'],
    [order, '000000', 'value is followed by 1 byte that the schema does not describe'],
    [order, '0004', 'value.customer has the index 2, but the last branch of the union is 1'],
    [state, '01', 'value has the index -1, but the enum has 2 symbols'],
    ['boolean', '02', 'is not a boolean'],
    ['int', '8080808010', 'more than 32 bits'],
    ['long', 'ffffffffffffffffff02', 'more than 64 bits'],
    ['string', '01', 'negative length'],
    ['string', '02ff', 'is not valid UTF-8'],
    [array('null'), 'feffffffffffffff7f00', 'too many values that take no bytes'],
    [array(array(record('Empty'))), `d00f${'d00f00'.repeat(1000)}00`, 'too many values that take no bytes'],
    [list, '02'.repeat(100_000), 'more than 200 levels of nesting'],
    [record('Endless', field('again', 'Endless')), '', 'more than 200 levels of nesting'],
    [array(record('R', field('f'.repeat(100_000), 'null'))), 'd00f00', 'more than 16777216 characters'],
    [price, '01'.repeat(600), 'a decimal of more than 512 bytes'],
  ])('cannot be decoded from damaged or excessive bytes: %#', (schema, hex, problem) => {
    expect(valueProblem(() => avroText(JSON.stringify(schema), [], true).decode(Buffer.from(hex, 'hex')))).toContain(
      problem,
    );
  });

  it('is decoded from several blocks, with or without their sizes', () => {
    expect(avro(array('int')).decode(Buffer.from('03040204020600', 'hex')).json).toBe('[1,2,3]');
  });

  it('finds its branches in nested unions of records that differ only in their last field', () => {
    const child = field('child', ['null', 'A', 'B']);
    const schema = [record('A', child, field('tag', 'int')), record('B', child, field('tag', 'string'))];
    const nested = (leaf: string): string => `${'{"child":'.repeat(60)}${leaf}${',"tag":"b"}'.repeat(60)}`;
    const bytes = encoded(avro(schema), nested('null'));
    expect(bytes.toString('hex')).toBe(`02${'04'.repeat(59)}00${'0262'.repeat(60)}`);
    expect(encoded(avro(schema), avro(schema).decode(bytes).json)).toEqual(bytes);
    expect(valueProblem(() => encoded(avro(schema), nested('1')))).toContain(
      `value${'.child'.repeat(60)} must be null or`,
    );
  });

  it('carries a long duration into days, and takes the text of a UUID for 36 bytes', () => {
    const duration = avro({ type: 'fixed', name: 'D', size: 12, logicalType: 'duration' });
    expect(duration.encode(new NativeTime('PT1440H0.5S', '')).payload.toString('hex')).toBe('000000003c000000f4010000');
    const id = '123e4567-e89b-12d3-a456-426614174000';
    expect(`${avro({ type: 'fixed', name: 'I', size: 36 }).encode(new NativeUuid(id)).payload}`).toBe(id);
  });

  it('is refused if its defaults or its nesting are over a limit', () => {
    const wide = record('Wide', ...Array.from({ length: 2000 }, (_, i) => field(`f${i}`, 'null', { default: null })));
    expect(valueProblem(() => encoded(avro(array(wide)), JSON.stringify(Array(1000).fill({}))))).toContain(
      'too many steps',
    );
    const deep = `${'{"next":'.repeat(201)}null${'}'.repeat(201)}`;
    expect(valueProblem(() => encoded(avro(list), deep))).toContain('more than 200 levels of nesting');
  });
});
