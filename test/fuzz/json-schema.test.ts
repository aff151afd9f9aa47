// Generated JSON schemas and values, with Ajv as the oracle. OTTLA_FUZZ_SEED and OTTLA_FUZZ_COUNT make other runs.

import { Ajv } from 'ajv';
import { expect, test } from 'vitest';
import { SchemaError } from '../../src/toolkit/schema-formats/parsed-schema.ts';
import { problemOf, schemaOf } from '../unit/schema-formats/json-schema/support.ts';
import { SeededRandom } from './seeded-random.ts';

const seed = Number(process.env['OTTLA_FUZZ_SEED'] ?? 1);
const count = Number(process.env['OTTLA_FUZZ_COUNT'] ?? 150);
const NAMES = ['a', 'b', 'x1'];

function some<Item>(random: SeededRandom, item: () => Item): Item[] {
  return Array.from({ length: 1 + random.nextInt(2) }, item);
}

function randomValue(random: SeededRandom, depth: number): unknown {
  const member = () => randomValue(random, depth - 1);
  if (depth === 0 || random.oneIn(2)) return random.pick([null, true, 0, 1, 2, 2.5, '', 'a', 'ab', [], {}]);
  return random.oneIn(2)
    ? some(random, member)
    : Object.fromEntries(some(random, () => [random.pick(NAMES), member()]));
}

/** The compatibility rules accept changes to `oneOf` and `patternProperties` that can reject a value, so `isExclusive` can leave them out. */
function randomSchema(random: SeededRandom, depth: number, isExclusive: boolean): unknown {
  const part = () => randomSchema(random, depth - 1, isExclusive);
  const member = () => (random.oneIn(8) ? { $ref: '#' } : part());
  const small = () => random.nextInt(3);
  const typed = (type: unknown, keywords: Record<string, () => unknown>) => ({
    type,
    ...Object.fromEntries(
      Object.entries(keywords).flatMap(([name, value]) => (random.oneIn(3) ? [[name, value()]] : [])),
    ),
  });
  const leaves = [
    () => random.oneIn(2),
    () =>
      typed(random.pick(['integer', 'number', ['null', 'number']]), {
        minimum: small,
        exclusiveMaximum: small,
        multipleOf: () => 1 + small(),
      }),
    () => typed('string', { maxLength: small, pattern: () => random.pick(['^a', 'b$']) }),
    () => ({ enum: [randomValue(random, 1)] }),
  ];
  const inner = [
    () =>
      typed('array', {
        items: () => (random.oneIn(2) ? member() : some(random, member)),
        additionalItems: member,
        uniqueItems: () => true,
        minItems: small,
      }),
    () =>
      typed('object', {
        properties: () => Object.fromEntries(some(random, () => [random.pick(['a', 'b']), member()])),
        patternProperties: () => (isExclusive ? { '^x': member() } : {}),
        additionalProperties: member,
        required: () => [random.pick(NAMES)],
        dependencies: () => ({ a: ['b'] }),
      }),
    () => ({ [random.pick(isExclusive ? ['allOf', 'anyOf', 'oneOf'] : ['allOf', 'anyOf'])]: some(random, part) }),
    () => ({ not: part() }),
  ];
  return random.pick(depth === 0 ? leaves : [...leaves, ...inner, ...inner])();
}

/** Replaces or removes one randomly chosen value inside a JSON value. */
function mutated(random: SeededRandom, value: unknown, replacement: () => unknown): unknown {
  if (typeof value !== 'object' || value === null || Object.keys(value).length === 0 || random.oneIn(4))
    return replacement();
  const chosen = random.pick(Object.keys(value));
  const entries = Object.entries(value).flatMap(([name, item]) => {
    if (name !== chosen) return [[name, item]];
    return random.oneIn(3) ? [] : [[name, mutated(random, item, replacement)]];
  });
  return Array.isArray(value) ? entries.map(([, item]) => item) : Object.fromEntries(entries);
}

test('values get the same verdict as from Ajv', () => {
  const random = new SeededRandom(seed);
  const ajv = new Ajv({ strict: false, validateSchema: false });
  let accepted = 0;
  for (let round = 0; round < count; round++) {
    const text = JSON.stringify(randomSchema(random, 3, true));
    const [schema, oracle] = [schemaOf(text), ajv.compile(JSON.parse(text))];
    for (let index = 0; index < 20; index++) {
      const value = randomValue(random, 2);
      const fits = problemOf(schema, JSON.stringify(value)) === null;
      expect(fits, `${text} with ${JSON.stringify(value)}`).toBe(oracle(value));
      if (fits) accepted++;
    }
  }
  expect(accepted).toBeGreaterThan(count);
});

test('a schema is compatible with itself, and a compatible one accepts the old values', () => {
  const random = new SeededRandom(seed);
  let compatible = 0;
  for (let round = 0; round < 3 * count; round++) {
    const [first, second] = [0, 1].map(() => randomSchema(random, 2, false));
    const texts = [first, random.oneIn(2) ? { anyOf: [second, first] } : second].map((schema) =>
      JSON.stringify(schema),
    );
    const [older, newer] = [schemaOf(texts[0]!), schemaOf(texts[1]!)];
    expect(schemaOf(texts[0]!).incompatibilities(older, 'backward'), texts[0]).toEqual([]);
    if (newer.incompatibilities(older, 'backward').length > 0) continue;
    compatible++;
    for (let index = 0; index < 20; index++) {
      const value = JSON.stringify(randomValue(random, 2));
      if (problemOf(older, value) === null)
        expect(problemOf(newer, value), `${texts.join(' to ')} with ${value}`).toBeNull();
    }
  }
  expect(compatible).toBeGreaterThan(count / 2);
});

test('a damaged schema is refused with a SchemaError, or else works', () => {
  const random = new SeededRandom(seed);
  let refused = 0;
  for (let round = 0; round < 5 * count; round++) {
    const source = randomSchema(random, 3, true);
    const junk = () => random.pick([randomValue(random, 1), -1, '(', '#/%', { $ref: '#' }, { $id: '//[', $ref: 'a' }]);
    const text = JSON.stringify(mutated(random, source, junk));
    try {
      const schema = schemaOf(text);
      schema.incompatibilities(schemaOf(JSON.stringify(source)), random.pick(['backward', 'forward'] as const));
      problemOf(schema, JSON.stringify(randomValue(random, 2)));
    } catch (error) {
      expect(error, text).toBeInstanceOf(SchemaError);
      refused++;
    }
  }
  expect(refused).toBeGreaterThan(count);
});
