import { describe, expect, it } from 'vitest';
import { SchemaError } from '../../../../src/toolkit/schema-formats/parsed-schema.ts';
import { avro, avroText, field, record } from '../../../support/avro.ts';

const money = { type: 'record', name: 'Money', namespace: 'shop', fields: [field('cents', 'long')] };
const color = { type: 'enum', name: 'Color', symbols: ['RED'] };

describe('the text of an Avro schema', () => {
  it.each([
    ['{ "type": "int", "doc": "dropped" }', '"int"'],
    ['// a comment\n[ "null", /* another */ "string" ]\n', '["null","string"]'],
    [
      '{"z":1.50,"aliases":["b","x.A"],"fields":[{"p":1e7,"aliases":["f"],"order":"IGNORE","default":9007199254740993,"doc":"d\\u001f//","type":"long","name":"n"}],"doc":"D","name":"a.R","type":"record"}',
      '{"type":"record","name":"R","namespace":"a","doc":"D","fields":[{"name":"n","type":"long","doc":"d\\u001F//","default":9007199254740993,"order":"ignore","aliases":["f"],"p":1.0E7}],"z":1.5,"aliases":["b","x.A"]}',
    ],
    [
      '{"type":"record","name":"a.R","fields":[{"name":"e","type":{"type":"fixed","name":"F","namespace":"a","size":1}},{"name":"g","type":"a.F"},{"name":"h","type":{"type":"fixed","name":"G","namespace":"","size":1}}]}',
      '{"type":"record","name":"R","namespace":"a","fields":[{"name":"e","type":{"type":"fixed","name":"F","size":1}},{"name":"g","type":"F"},{"name":"h","type":{"type":"fixed","name":"G","namespace":"","size":1}}]}',
    ],
    ['{"type":"string","2":0,"1":0,"__proto__":{"a":1}}', '{"type":"string","2":0,"1":0,"__proto__":{"a":1}}'],
  ])('is canonical for %s', (text, canonical) => {
    expect(avroText(text).text('canonical')).toBe(canonical);
    expect(avroText(canonical).text('serialized')).toBe(canonical);
  });

  it('defines a type where it is first used', () => {
    const schema = avro(record('R', field('a', 'Color'), field('b', color)));
    expect(JSON.parse(schema.text('canonical'))).toEqual(record('R', field('a', color), field('b', 'Color')));
  });

  it('has sorted properties and aliases when it is normalized', () => {
    const fields = [field('f', { type: 'int', y: 1, x: { b: 1, a: 2 } }, { aliases: ['h', 'g'], q: 1, p: 2 })];
    expect(avro({ ...record('R', ...fields), z: 1, a: 2, aliases: ['T', 'S'] }).text('normalized')).toBe(
      '{"type":"record","name":"R","fields":[{"name":"f","type":{"type":"int","x":{"a":2,"b":1},"y":1},"aliases":["g","h"],"p":2,"q":1}],"a":2,"z":1,"aliases":["S","T"]}',
    );
  });

  it('names referenced types, also indirect ones, and writes them out when it is resolved', () => {
    const line = avro(record('shop.Line', field('price', 'Money')), avro(money));
    const order = avro(record('Order', field('line', 'shop.Line'), field('total', 'shop.Money')), line);
    expect(order.text('canonical')).toBe(
      JSON.stringify(record('Order', field('line', 'shop.Line'), field('total', 'shop.Money'))),
    );
    const inline = record(
      'Order',
      field('line', record('shop.Line', field('price', money))),
      field('total', 'shop.Money'),
    );
    expect(order.text('resolved')).toBe(avro(inline).text('canonical'));
    expect(avro(inline, line).text('canonical')).toBe(order.text('canonical'));
  });
});

describe('parsing an Avro schema', () => {
  it.each<[unknown, string]>([
    [record('R', field('a', 'strng')), 'at R.a: the type "strng" is not defined. Did you mean "string"?'],
    [record('R', field('a', money), field('b', 'Money')), 'Did you mean "shop.Money"?'],
    [record('R', field('a', 'shop.Money')), 'add a reference'],
    [record('R', field('a', 'array', { items: 'int' })), 'Write it as an object'],
    [record('R', field('a', [null, 'int'])), 'Write the null type as "null"'],
    [
      record('R', field('a', 'int', { default: null })),
      'at R.a: the default null does not fit the type int. To allow null',
    ],
    [record('R', field('a', 'int', { default: 2 ** 31 })), 'does not fit'],
    [record('R', field('a', 'int'), field('a', 'int')), 'two fields have the name "a"'],
    [record('R', field('a-b', 'int')), 'the field name "a-b" must begin with a letter'],
    [record('my-shop.R'), 'in the namespace "my-shop", the part "my-shop"'],
    [record('R', field('a', ['null', 'R'], { default: {} })), 'a value of the recursive record "R"'],
    [record('R', field('a', 'Color', { default: 'RED' }), field('b', color)), 'Define the type before this field'],
    [record('int'), 'is a primitive type'],
    [record('R', field('a', color), field('b', { ...color, symbols: ['BLUE'] })), 'two different definitions'],
    [{ ...color, default: 'BLUE' }, 'not one of the enum'],
    [{ type: 'fixed', name: 'F', size: '1' }, 'needs a "size"'],
    [['int', ['long']], 'cannot contain a union'],
    [['int', { type: 'int', logicalType: 'date' }], 'has the type "int" twice'],
    [{ type: { type: 'int' } }, 'needs a "type" that is a string'],
    [record(`${'a'.repeat(600)}.R`), 'longer than 500 characters'],
  ])('refuses bad schema %#', (schema, message) => {
    expect(() => avro(schema)).toThrow(SchemaError);
    expect(() => avro(schema)).toThrow(message);
  });

  it.each([
    ['{"type":\n"int",}', 'line 2, column 7'],
    ['string', 'needs quotes'],
    ['"int" // "int"', 'no comment after the end'],
    ['['.repeat(100_000), 'more than 200 levels'],
  ])('refuses bad text %#', (text, message) => {
    expect(() => avroText(text)).toThrow(message);
  });

  it('accepts a default of any branch, an unknown logical type and an equal second definition', () => {
    const fields = [
      field('a', ['null', 'int'], { default: 1 }),
      field('b', { type: 'int', logicalType: 'age' }),
      field('c', color),
      field('d', { ...color, doc: 'again' }),
      field('e', 'double', { default: 'NaN' }),
    ];
    expect(JSON.parse(avro(record('R', ...fields)).text('canonical'))).toEqual(
      record('R', ...fields.with(3, field('d', 'Color'))),
    );
  });

  it('accepts bad names and defaults only in a stored schema', () => {
    const text = JSON.stringify(record('R', field('a-b', 'int', { default: null })));
    expect(avroText(text, [], true).text('canonical')).toBe(text);
  });

  it('refuses references that define one name differently', () => {
    expect(() => avro('int', avro(money), avro({ ...money, fields: [] }))).toThrow('two different definitions');
  });

  it('limits the nesting that names create', () => {
    const chain = Array.from({ length: 5000 }, (_, i) =>
      record(`T${i}`, field('next', i === 4999 ? 'int' : `T${i + 1}`)),
    );
    expect(() => avro(chain)).toThrow('levels of nesting');
    expect(() => avro(chain.slice(-250))).toThrow('more than 200 levels of nesting');
  });

  it('limits the work for defaults that double at each level', () => {
    const levels = Array.from({ length: 60 }, (_, i) =>
      record(`T${i}`, ...(i === 0 ? [] : ['a', 'b']).map((name) => field(name, `T${i - 1}`, { default: {} }))),
    );
    expect(() => avro(levels)).toThrow('Checking the default values takes more than');
  });
});
