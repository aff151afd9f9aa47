import { describe, expect, test } from 'vitest';
import { parseSchema } from '../../../../src/toolkit/schema-formats/parse-schema.ts';
import { SchemaError } from '../../../../src/toolkit/schema-formats/parsed-schema.ts';
import { DRAFT_4, DRAFT_2020, problemOf, type Source, schemaOf } from './support.ts';

describe('the text of a JSON schema', () => {
  const text =
    '\uFEFF{ "type": "object",\r\n "properties": { "2": { "maximum": 9223372036854775807 }, "1": { "default": 1.50 } } }';

  test('is minified, with the order of names and the digits kept', () => {
    expect(schemaOf(text).text('canonical')).toBe(
      '{"type":"object","properties":{"2":{"maximum":9223372036854775807},"1":{"default":1.50}}}',
    );
  });

  test('has sorted names when it is normalized', () => {
    expect(schemaOf(text).text('normalized')).toBe(
      '{"properties":{"1":{"default":1.50},"2":{"maximum":9223372036854775807}},"type":"object"}',
    );
  });
});

describe('a new JSON schema', () => {
  test.each<[Source, string]>([
    ['{"type":', 'not valid JSON: unexpected end at line 1, column 9'],
    ['[]', 'The schema at "#" must be an object, true or false, not []'],
    [`${'{"not":'.repeat(201)}{}${'}'.repeat(201)}`, 'more than 200 levels'],
    [{ type: 'record' }, '"type" at "#" must be one of null, boolean'],
    [{ properties: { a: 'string' } }, 'The schema at "#/properties/a" must be an object'],
    [{ properties: { a: { required: true } } }, '"required" at "#/properties/a" must be an array of property names'],
    [{ minLength: 1.5 }, 'must be an integer of at least 0'],
    [{ multipleOf: 0 }, 'must be a number above 0'],
    [{ exclusiveMinimum: true }, 'must be a number'],
    [{ $schema: DRAFT_4, exclusiveMinimum: 1 }, 'must be true or false'],
    [{ $schema: DRAFT_2020, items: [{}] }, 'The schema at "#/items" must be an object'],
    [{ pattern: '(' }, 'must be a valid regular expression'],
    [{ patternProperties: { '[': {} } }, 'Each name at "#/patternProperties" must be a valid regular expression'],
    [{ dependencies: { a: 1 } }, 'schemas or arrays of property names'],
    [{ $ref: '#/definitions/gone' }, 'There is no schema at "#/definitions/gone"'],
    [{ $ref: '#/constructor' }, 'cannot be resolved'],
    [{ items: { $ref: 'customer.json#/a' } }, 'add a reference with the name "customer.json"'],
    [{ $ref: '#/$defs/a', $defs: { a: { $ref: '#' } } }, 'leads only back to itself'],
  ])('%j is refused', (source, message) => {
    expect(() => schemaOf(source)).toThrow(SchemaError);
    expect(() => schemaOf(source)).toThrow(message);
  });

  test.each<Source>([
    true,
    { 'connect.index': 0, javaType: { type: 7 }, default: { $ref: 'data' }, enum: [{ $ref: 'data' }] },
    { properties: { type: {}, $ref: {}, id: {} }, id: 5 },
    { pattern: '(?i)^a++(?<=a)[\\u{1F600}-\\u{1F64F}]' },
    { $ref: 'http://json-schema.org/draft-07/schema#' },
  ])('%j is accepted', (source) => {
    expect(schemaOf(source).text('canonical')).toBe(JSON.stringify(source));
  });
});

test('a stored schema works without its malformed keywords and unresolved references', () => {
  const text = '{"required":true,"properties":{"a":{"$ref":"gone.json"},"b":{"type":"string"},"c":7}}';
  const schema = parseSchema('JSON', { text, references: [], isStored: true });
  expect(problemOf(schema, '{"a":1,"c":1}')).toBeNull();
  expect(problemOf(schema, '{"b":1}')).toBe('.b must be a string, not an integer');
});

describe('a $ref', () => {
  const integer = { type: 'integer' };
  const expectInteger = (schema: ReturnType<typeof schemaOf>) => {
    expect([problemOf(schema, '[1]'), problemOf(schema, '[""]')]).toEqual([
      null,
      '[0] must be an integer, not a string',
    ]);
  };

  test.each<[string, object]>([
    ['#/definitions/a~1b%20c', { definitions: { 'a/b c': integer } }],
    ['#/components/schemas/0', { components: { schemas: [{ $ref: '#/$defs/a' }] }, $defs: { a: integer } }],
    ['#a', { definitions: { x: { $id: '#a', ...integer } } }],
    ['#a', { $schema: DRAFT_4, definitions: { x: { id: '#a', ...integer } } }],
    ['#a', { $schema: DRAFT_2020, $defs: { x: { $anchor: 'a', ...integer } } }],
    ['b.json', { $id: 'https://example.com/a.json', $defs: { x: { $id: '/b.json', ...integer } } }],
    ['#/$defs/x', { $defs: { x: { $id: 'ignored.json', $ref: '#/$defs/y' }, y: integer } }],
    ['urn:a#/$defs/x', { $id: 'urn:a', $defs: { x: integer } }],
  ])('finds %s in its own schema', ($ref, rest) => expectInteger(schemaOf({ items: { $ref }, ...rest })));

  test.each([
    ['common.json#/$defs/count', 'common.json'],
    ['./common.json#/$defs/count', 'common.json'],
    ['common.json#/$defs/count', 'https://example.com/common.json'],
    ['urn:common#/$defs/count', 'another name'],
  ])('finds %s in the reference %s', ($ref, name) => {
    const common = schemaOf({ $id: 'urn:common', $defs: { count: { $ref: 'int' } } }, { int: schemaOf(integer) });
    expectInteger(schemaOf({ $id: 'https://example.com/order.json', items: { $ref } }, { [name]: common }));
  });

  test('may start a long chain', () => {
    const chain = Array.from({ length: 9000 }, (_, index) => ({ $ref: `#/chain/${index + 1}` }));
    expectInteger(schemaOf({ items: { $ref: '#/chain/0' }, chain: [...chain, integer] }));
  });
});

test('a new schema may have 10,000 subschemas, and a stored one more', () => {
  const union = (length: number) => JSON.stringify({ anyOf: Array.from({ length }, () => ({})) });
  expect(schemaOf(union(9999)).type).toBe('JSON');
  expect(() => schemaOf(union(10_000))).toThrow('more than 10000 subschemas');
  expect(parseSchema('JSON', { text: union(10_000), references: [], isStored: true }).type).toBe('JSON');
});
