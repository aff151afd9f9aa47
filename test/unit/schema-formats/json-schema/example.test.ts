import { expect, test } from 'vitest';
import { schemaOf } from './support.ts';

const many = (length, itemOf) => Array.from({ length }, (_, index) => itemOf(index));
const objectOf = (properties) => ({ type: 'object', properties: Object.fromEntries(properties) });

test('a wide object gets all its properties', () => {
  const schema = objectOf(many(1000, (index) => [`p${index}`, { type: 'string', minLength: 1 }]));
  expect(Object.keys(JSON.parse(schemaOf(schema).example()))).toHaveLength(1000);
});

test('the search ends when its validations have used up a budget', () => {
  // Each level doubles the cost of refusing a value.
  const $defs = Object.fromEntries(
    many(30, (level) => [level, { anyOf: many(2, () => ({ $ref: `#/$defs/${level + 1}` })) }]),
  );
  const costly = { not: { not: { $ref: '#/$defs/0' } }, examples: many(5000, String) };
  expect(schemaOf({ $defs: { ...$defs, 30: false }, anyOf: [costly, { const: 1 }] }).example()).toBeUndefined();
});
