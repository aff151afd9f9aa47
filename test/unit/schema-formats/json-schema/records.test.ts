import { describe, expect, test } from 'vitest';
import { parseExactJson } from '../../../../src/toolkit/json/exact-json.ts';
import { readDocument } from '../../../../src/toolkit/schema-formats/json-schema/read-document.ts';
import { isQuicklyAccepted } from '../../../../src/toolkit/schema-formats/json-schema/validate-value.ts';
import { ValueError } from '../../../../src/toolkit/schema-formats/parsed-schema.ts';
import { DRAFT_4, DRAFT_2019, DRAFT_2020, problemOf, type Source, schemaOf } from './support.ts';

test('a payload has the exact digits and the order of the value', () => {
  const value = parseExactJson('{ "2": 9223372036854775807, "1": 0.10 }', { depthMax: 9 });
  const { messagePath, payload } = schemaOf({ type: 'object' }).encode(value);
  expect([messagePath.length, payload.toString()]).toEqual([0, '{"2":9223372036854775807,"1":0.10}']);
});

test('decoding checks only that the payload is JSON', () => {
  const schema = schemaOf({ type: 'string' });
  expect(schema.decode(Buffer.from('{"a": 1.50}'))).toEqual({ json: '{"a": 1.50}' });
  for (const payload of ['', '{"a":1} x', '"\xff"', `${'['.repeat(201)}${']'.repeat(201)}`]) {
    expect(() => schema.decode(Buffer.from(payload, 'latin1'))).toThrow(ValueError);
  }
});

const tagged = (kind: string, size: object) => ({ properties: { kind: { const: kind }, size } });

test.each<[schema: Source, fitting: string, other: string, problem: string]>([
  [
    { properties: { items: { items: { properties: { 'unit/price': { type: ['number', 'null'] } } } } } },
    '{"items":[{"unit/price":1.5}]}',
    '{"items":[{},{"unit/price":"1"}]}',
    '.items[1]["unit/price"] must be a number or null, not a string',
  ],
  [{ required: ['constructor'] }, '{"constructor":1}', '{}', '.constructor is required'],
  [{ dependencies: { a: ['b'] } }, '{"b":1}', '{"a":1}', '.b is required'],
  [{ dependencies: { a: { maxProperties: 1 } } }, '{"a":1}', '{"a":1,"b":1}', 'must have at most 1 member'],
  [{ additionalProperties: false }, '{}', '{"__proto__":1}', '.__proto__ is not allowed by the schema'],
  [
    '{"maximum":9223372036854775807}',
    '9223372036854775807',
    '9223372036854775808',
    'must be at most 9223372036854775807, not 9223372036854775808',
  ],
  [{ type: 'integer' }, '1.0e400', '9007199254740993.5', 'must be an integer, not a number'],
  [{ $schema: DRAFT_4, minimum: 0, exclusiveMinimum: true }, '1e-400', '0', 'must be greater than 0, not 0'],
  [{ multipleOf: 0.01 }, '19.99', '19.995', 'must be a multiple of 0.01, not 19.995'],
  [{ enum: ['a', { x: 1, y: 2 }] }, '{"y":2.0,"x":1}', '"b"', 'must be one of "a", {"x":1,"y":2}'],
  [
    { uniqueItems: true },
    '[9007199254740992,9007199254740993]',
    '[1,2,1.0]',
    'must have unique items, but items 0 and 2 are equal',
  ],
  [{ maxLength: 1 }, '"😀"', '"ab"', 'must have at most 1 character'],
  [{ minItems: 2 }, '[1,2]', '[]', 'must have at least 2 items'],
  [{ pattern: '\\u00e9\\d$' }, '"café1"', '"é1x"', 'must match the pattern "\\\\u00e9\\\\d$"'],
  [{ format: 'date' }, '"2024-02-29"', '"2023-02-29"', 'must have the format "date"'],
  [
    { patternProperties: { '^x-': { type: 'string' } }, additionalProperties: false },
    '{"x-a":""}',
    '{"x-a":1}',
    '.x-a must be a string, not an integer',
  ],
  [
    { propertyNames: { pattern: '^a' } },
    '{"a":1,"ab":1}',
    '{"a":1,"b":1}',
    '.b has a name that "propertyNames" does not allow',
  ],
  [{ items: [{}], additionalItems: false }, '[1]', '[1,2]', '[1] is not allowed by the schema'],
  [{ contains: { const: 2 } }, '[1,2]', '[1,3]', 'has too few items that match the schema in "contains"'],
  [{ not: { const: 1 } }, '2', '1', 'must not match the schema in "not"'],
  [{ oneOf: [{ type: 'null' }, { required: ['a'], type: 'object' }] }, 'null', '{}', '.a is required'],
  [
    { oneOf: [tagged('a', { minimum: 1 }), tagged('b', { maximum: 1 })] },
    '{"kind":"b","size":0}',
    '{"kind":"b","size":2}',
    '.size must be at most 1, not 2',
  ],
  [{ anyOf: [{ type: 'null' }, { type: 'string' }] }, '""', '1', 'matches none of the alternatives of "anyOf"'],
  [
    { oneOf: [{ minimum: 1 }, { maximum: 1 }] },
    '2',
    '1',
    'matches several alternatives of "oneOf", but must match exactly one',
  ],
  [
    { $schema: DRAFT_2020, allOf: [{ properties: { a: {} } }], unevaluatedProperties: { const: 1 } },
    '{"a":2,"b":1}',
    '{"a":1,"b":2}',
    '.b must be the value 1',
  ],
  [{ $schema: DRAFT_2019, $ref: '#/$defs/a', maximum: 1, $defs: { a: {} } }, '1', '2', 'must be at most 1, not 2'],
  [{ $ref: '#/$defs/a', maximum: 1, $defs: { a: { maximum: 2 } } }, '2', '3', 'must be at most 2, not 3'],
])('%j accepts %s and refuses %s', (source, fitting, other, problem) => {
  const schema = schemaOf(source);
  expect([problemOf(schema, fitting), problemOf(schema, other)]).toEqual([null, problem]);
});

test.each<[schema: Source, fitting: string, other: string]>([
  [{ minItems: 1, maxItems: 1 }, '[1]', '[1,2]'],
  [{ items: { format: 'date' } }, '["2026-01-31"]', '["soon"]'],
  [{ properties: { a: { maxProperties: 1 } } }, '{"a":{"b":1}}', '{"a":{"b":1,"c":2}}'],
  [{ items: { oneOf: [{ required: ['a'] }, { minProperties: 2 }] } }, '[{"a":1}]', '[{"a":1,"b":2}]'],
])('the first pass over %j accepts %s and not %s', (source, ...values) => {
  const parse = (text: string) => parseExactJson(text, { depthMax: 9 });
  const options = { references: new Map(), isLenient: false, limitsParts: true };
  const { root } = readDocument(parse(JSON.stringify(source)), options);
  expect(values.map((value) => isQuicklyAccepted(parse(value), root))).toEqual([true, false]);
});

test('a dynamic reference uses the outermost anchor', () => {
  const tree = schemaOf({
    $schema: DRAFT_2020,
    $dynamicAnchor: 'node',
    properties: { child: { $dynamicRef: '#node' } },
  });
  const named = schemaOf({ $schema: DRAFT_2020, $dynamicAnchor: 'node', $ref: 'tree', required: ['name'] }, { tree });
  expect(problemOf(tree, '{"child":{}}')).toBeNull();
  expect(problemOf(named, '{"name":1,"child":{}}')).toBe('.child.name is required');
});

describe('the work of a validation', () => {
  const bait = `${'a'.repeat(500)}!`;

  test('is linear for patterns and formats that make a backtracking engine hang', () => {
    expect(problemOf(schemaOf({ pattern: '^(a+)+$' }), `"${bait}"`)).toContain('must match the pattern');
    const names = schemaOf({ patternProperties: { '^(a+)+$': {} }, additionalProperties: false });
    expect(problemOf(names, `{"${bait}":1}`)).toContain('is not allowed');
    expect(problemOf(schemaOf({ format: 'url' }), `"http://${bait}"`)).toBeNull();
  });

  test.each(['^(?!a)', '(?<=b)a', '(b)\\1', '(?<x>b)\\k<x>'])('leaves out the pattern %s', (pattern) => {
    expect(problemOf(schemaOf({ pattern }), '"a"')).toBeNull();
    const names = schemaOf({ patternProperties: { [pattern]: false }, additionalProperties: false });
    expect(problemOf(names, '{"a":1}')).toBeNull();
  });

  test('is enough for a long list of unique items and for the deepest value', () => {
    const numbers = JSON.stringify(Array.from({ length: 20_000 }, (_, index) => index));
    expect(problemOf(schemaOf({ uniqueItems: true, items: { type: 'integer' } }), numbers)).toBeNull();
    expect(problemOf(schemaOf({ items: { $ref: '#' } }), `${'['.repeat(200)}${']'.repeat(200)}`)).toBeNull();
  });

  test('is enough for more scalars than there are steps, and still finds the wrong one', () => {
    const schema = schemaOf({ items: { type: 'integer' } });
    expect(problemOf(schema, `[${'1,'.repeat(110_000)}1.5]`)).toContain('must be an integer');
  });

  test('has a limit on steps and on depth', () => {
    const twice = (index: number) => ({ allOf: [0, 1].map(() => ({ $ref: `#/levels/${index + 1}` })) });
    const levels = [...Array.from({ length: 60 }, (_, index) => twice(index)), {}];
    expect(problemOf(schemaOf({ $ref: '#/levels/0', levels }), '1')).toContain('limit of 100000 steps');
    expect(problemOf(schemaOf({ allOf: [{ $ref: '#' }] }), '1')).toContain('limit of 250 nested schemas');
    expect(problemOf(schemaOf({ pattern: '(a?){400}b' }), `"${'a'.repeat(500_000)}"`)).toContain('steps');
  });

  test('reaches the limit on depth before that of the call stack', () => {
    const nested = (depth: number) => `${'{"a":'.repeat(depth)}1${'}'.repeat(depth)}`;
    const schema = schemaOf({ properties: { a: { allOf: [{ $ref: '#' }] } }, minProperties: 1 });
    expect(problemOf(schema, nested(124))).toBeNull();
    expect(problemOf(schema, nested(126))).toContain('limit of 250 nested schemas');
  });

  test('copes with a name that has an unpaired surrogate', () => {
    const schema = schemaOf({ additionalProperties: { type: 'number' }, minProperties: 1 });
    expect(problemOf(schema, '{"\\ud800":1}')).toBeNull();
    expect(problemOf(schema, '{"\\ud800":"a"}')).toMatch(/must be a number|not valid Unicode/);
  });
});

test('a hostname follows RFC 1123', () => {
  const fits = (name: string) => problemOf(schemaOf({ format: 'hostname' }), JSON.stringify(name)) === null;
  expect(['db--1.example', 'a.b', '1a'].filter(fits)).toHaveLength(3);
  expect(['', 'a.b.', 'a_b', '-a', 'a-.b', 'a..b', 'a'.repeat(64), `${'a.'.repeat(127)}a`].filter(fits)).toEqual([]);
});
