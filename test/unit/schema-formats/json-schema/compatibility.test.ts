import { expect, test } from 'vitest';
import { SchemaError } from '../../../../src/toolkit/schema-formats/parsed-schema.ts';
import { DRAFT_4, DRAFT_2020, type Source, schemaOf } from './support.ts';

const [string, integer, number, nothing] = ['string', 'integer', 'number', 'null'].map((type) => ({ type })) as [
  object,
  object,
  object,
  object,
];
const open = (properties: object, rest = {}) => ({ type: 'object', properties, ...rest });
const closed = (properties: object, rest = {}) => open(properties, { additionalProperties: false, ...rest });
const tagged = (kind: string, size: object) => open({ kind: { const: kind }, size });

function findings(older: Source, newer: Source, direction: 'backward' | 'forward' = 'backward'): string[] {
  return schemaOf(newer)
    .incompatibilities(schemaOf(older), direction)
    .map(({ path, rule }) => `${path} ${rule}`);
}

test.each<[strict: Source, loose: Source, finding: string]>([
  [integer, number, '$ TYPE_CHANGED'],
  [string, {}, '$ TYPE_CHANGED'],
  [string, { allOf: [] }, '$ TYPE_CHANGED'],
  [false, string, '$ TYPE_CHANGED'],
  [string, { type: ['null', 'string'] }, '$ UNION_NARROWED'],
  [string, { oneOf: [nothing, string] }, '$ UNION_NARROWED'],
  [{ anyOf: [string, nothing] }, { anyOf: [integer, nothing, string] }, '$ UNION_NARROWED'],
  [{ anyOf: [integer, number] }, { anyOf: [number, integer, string] }, '$ UNION_NARROWED'],
  [{ oneOf: [string, nothing] }, { anyOf: [string, nothing] }, '$ UNION_KIND_CHANGED'],
  [{ allOf: [{ minimum: 1 }, { maxLength: 2 }] }, { allOf: [{ maxLength: 2 }] }, '$ ALL_OF_EXTENDED'],
  [
    { oneOf: [tagged('a', string), tagged('b', integer)] },
    { oneOf: [tagged('b', number), tagged('a', string)] },
    '$.size TYPE_CHANGED',
  ],
  [{ ...string, maxLength: 5 }, string, '$ MAX_LENGTH_ADDED'],
  [{ minItems: 2 }, { minItems: 1 }, '$ MIN_ITEMS_CHANGED'],
  ['{"maximum":9223372036854775806}', '{"maximum":9223372036854775807}', '$ MAXIMUM_CHANGED'],
  [{ $schema: DRAFT_4, minimum: 0, exclusiveMinimum: true }, { minimum: 0 }, '$ MINIMUM_CHANGED'],
  [{ multipleOf: 0.3 }, { multipleOf: 0.1 }, '$ MULTIPLE_OF_CHANGED'],
  [{ enum: ['a'] }, { enum: [1, 'a'] }, '$ ENUM_NARROWED'],
  [{ ...string, const: 'a' }, string, '$ ALL_OF_EXTENDED'],
  [{ ...string, pattern: 'a' }, string, '$ PATTERN_ADDED'],
  [{ type: 'array', uniqueItems: true }, { type: 'array' }, '$ UNIQUE_ITEMS_ADDED'],
  [{ not: number }, { not: integer }, '$ NOT_CHANGED'],
  [open({ a: string }), open({}), '$.a PROPERTY_ADDED_TO_OPEN_CONTENT_MODEL'],
  [closed({}), closed({ a: string }), '$.a PROPERTY_REMOVED_FROM_CLOSED_CONTENT_MODEL'],
  [closed({}), open({}), '$ ADDITIONAL_PROPERTIES_REMOVED'],
  [
    open({}, { additionalProperties: integer }),
    open({ a: number }, { additionalProperties: integer }),
    '$.a TYPE_CHANGED',
  ],
  [
    closed({}, { patternProperties: { '^x': integer } }),
    closed({ x1: number }, { patternProperties: { '^x': integer } }),
    '$.x1 TYPE_CHANGED',
  ],
  [open({ a: string }, { required: ['a'] }), open({ a: string }), '$.a REQUIRED_PROPERTY_ADDED'],
  [open({}, { dependencies: { a: ['b'] } }), open({}), '$.a DEPENDENCY_ADDED'],
  [{ items: [string, string] }, { items: [string] }, '$[1] ITEM_ADDED_TO_OPEN_CONTENT_MODEL'],
  [
    { items: [string], additionalItems: false },
    { $schema: DRAFT_2020, prefixItems: [string, string], items: false },
    '$[1] ITEM_REMOVED_FROM_CLOSED_CONTENT_MODEL',
  ],
  [
    open({ items: { items: open({ 'unit price': integer }) } }),
    open({ items: { items: open({ 'unit price': number }) } }),
    '$.items[*]["unit price"] TYPE_CHANGED',
  ],
  [open({ next: { $ref: '#' }, a: integer }), open({ next: { $ref: '#' }, a: number }), '$.a TYPE_CHANGED'],
])('%j may become %j, but not the reverse', (strict, loose, finding) => {
  expect(findings(strict, loose)).toEqual([]);
  expect(findings(loose, strict)).toEqual([finding]);
  expect(findings(loose, strict, 'forward')).toEqual([]);
  expect(findings(strict, loose, 'forward')).toEqual([finding]);
});

test.each<[Source, Source]>([
  [
    { ...string, title: 'A', format: 'email' },
    { ...string, description: 'B', format: 'uri', default: '' },
  ],
  [open({}), open({ a: { description: 'Any value.' } })],
  [open({ a: { ...string, default: '' } }), open({ a: { ...string, default: '' } }, { required: ['a'] })],
  [{ type: ['string', 'null'] }, { anyOf: [nothing, string] }],
  [open({ a: string }), open({ a: { $ref: '#/definitions/a' } }, { definitions: { a: string } })],
  [{ allOf: [string] }, string],
])('%j and %j are fully compatible', (first, second) => {
  expect([findings(first, second), findings(second, first)]).toEqual([[], []]);
});

test.each<[Source, Source, string]>([
  [{ const: 'a' }, { const: 'b' }, '$ CONST_CHANGED'],
  [{ pattern: 'a' }, { pattern: 'a|b' }, '$ PATTERN_CHANGED'],
  [{ anyOf: [integer, number] }, { anyOf: [number, string] }, '$ UNION_NARROWED'],
  [{ enum: ['a', 'b'] }, { const: 'a' }, '$ CONST_CHANGED'],
  [{ ...string, enum: ['a'] }, { anyOf: [{ ...string, enum: ['a'] }, nothing] }, '$ UNION_KIND_CHANGED'],
  [{ exclusiveMinimum: 0 }, { minimum: 0 }, '$ MINIMUM_ADDED'],
])('%j may not become %j', (older, newer, finding) => {
  expect(findings(older, newer)).toEqual([finding]);
});

test('a property that is added to an open object comes with the reason and the ways out', () => {
  const [older, newer] = [schemaOf(open({})), schemaOf(open({ note: string }))];
  const [added] = newer.incompatibilities(older, 'backward');
  expect(added!.problem).toMatch(
    /adds the property "note", but the old object is open.*even if the addition is optional/,
  );
  expect(added!.remedy).toMatch(/Declare it as \{\}.*FORWARD.*close the object/);
  expect(older.incompatibilities(newer, 'forward')[0]!.problem).toContain('The new schema drops the property "note"');
});

test('a comparison looks through references', () => {
  const order = (id: object) =>
    schemaOf(open({ customer: { $ref: 'customer' } }), { customer: schemaOf(open({ id })) });
  expect(order(string).incompatibilities(order(integer), 'backward')).toMatchObject([{ path: '$.customer.id' }]);
});

test('a pair that passed only by assuming a pair that then failed is compared again', () => {
  const [toA, toB] = [{ $ref: '#/$defs/a' }, { $ref: '#/$defs/b' }];
  const schema = (leaf: object) =>
    open({ first: { anyOf: [toA, {}] }, second: toB }, { $defs: { a: open({ b: toB, leaf }), b: open({ a: toA }) } });
  expect(findings(schema(number), schema(integer))).toContain('$.second.a.leaf TYPE_CHANGED');
});

test('shared definitions and long unions in the same order take few steps', () => {
  const level = (index: number) => open({ a: { $ref: `#/levels/${index + 1}` }, b: { $ref: `#/levels/${index + 1}` } });
  const shared = (leaf: object) => ({
    $ref: '#/levels/0',
    levels: [...Array.from({ length: 100 }, (_, index) => level(index)), leaf],
  });
  expect(findings(shared(number), shared(integer))).toHaveLength(20);
  const oneOf = Array.from({ length: 5000 }, (_, index) => ({ const: index }));
  expect(findings({ oneOf }, { oneOf: [nothing, ...oneOf] })).toEqual([]);
});

test('a comparison has a limit on steps and on depth', () => {
  const oneOf = Array.from({ length: 5000 }, (_, index) => ({ const: index }));
  expect(() => findings({ oneOf }, { oneOf: oneOf.toReversed() })).toThrow('more than 100000 steps');
  const levels = [
    ...Array.from({ length: 1000 }, (_, index) => ({ items: { $ref: `#/levels/${index + 1}` } })),
    string,
  ];
  expect(() => findings({ $ref: '#/levels/0', levels }, { $ref: '#/levels/0', levels })).toThrow(SchemaError);
});
