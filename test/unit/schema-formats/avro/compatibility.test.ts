import { describe, expect, it } from 'vitest';
import type { Direction } from '../../../../src/toolkit/schema-formats/parsed-schema.ts';
import { avro, field, record } from '../../../support/avro.ts';

function findings(older: unknown, newer: unknown, direction: Direction = 'backward'): string[] {
  return avro(newer)
    .incompatibilities(avro(older), direction)
    .map(({ path, rule }) => `${path} ${rule}`);
}

const states = (...symbols: string[]): object => ({ type: 'enum', name: 'State', symbols });
const hash = (size: number): object => ({ type: 'fixed', name: 'Hash', size });
const [a, b] = [field('a', 'int'), field('b', 'int')];

describe('the compatibility of Avro schemas', () => {
  it.each<[unknown, unknown, string[], string[]]>([
    ['int', 'double', [], ['double TYPE_MISMATCH']],
    ['string', 'bytes', [], []],
    ['int', ['null', 'long'], [], ['union TYPE_MISMATCH', 'union TYPE_MISMATCH']],
    [['null', 'int'], ['null', 'string'], ['union MISSING_UNION_BRANCH'], ['union MISSING_UNION_BRANCH']],
    [record('R', a), record('R', a, b), ['R.b READER_FIELD_MISSING_DEFAULT_VALUE'], []],
    [record('R', a), record('R', a, { ...b, default: 0 }), [], []],
    [record('R', a), record('R', { ...b, aliases: ['a'] }), [], ['R.a READER_FIELD_MISSING_DEFAULT_VALUE']],
    [
      record('R', a, b),
      record('R', { ...b, aliases: ['a'] }),
      ['R.b AMBIGUOUS_FIELD_ALIAS'],
      ['R.a READER_FIELD_MISSING_DEFAULT_VALUE'],
    ],
    [
      record('R', a, b),
      [record('S', { ...b, aliases: ['a'] }), record('R', a, b)],
      ['S.b AMBIGUOUS_FIELD_ALIAS'],
      ['union NAME_MISMATCH', 'union.a READER_FIELD_MISSING_DEFAULT_VALUE'],
    ],
    [record('x.R'), record('y.R'), [], []],
    [record('x.R'), { ...record('x.S'), aliases: ['R'] }, [], ['S NAME_MISMATCH']],
    [states('A'), states('A', 'B'), [], ['State MISSING_ENUM_SYMBOLS']],
    [states('A', 'B'), { ...states('A'), default: 'A' }, [], []],
    [hash(4), hash(8), ['Hash FIXED_SIZE_MISMATCH'], ['Hash FIXED_SIZE_MISMATCH']],
  ])('follows the rules for %j and %j', (older, newer, backward, forward) => {
    expect(findings(older, newer)).toEqual(backward);
    expect(findings(older, newer, 'forward')).toEqual(forward);
  });

  it('names the field inside arrays and nullable unions, with a problem and a remedy for the direction', () => {
    const order = (...fields: object[]) =>
      avro(record('Order', field('items', ['null', { type: 'array', items: record('Item', ...fields) }])));
    const [without, withPrice] = [order(), order(field('price', 'long'))];
    expect(withPrice.incompatibilities(without, 'backward')).toEqual([
      {
        path: 'Order.items.price',
        rule: 'READER_FIELD_MISSING_DEFAULT_VALUE',
        problem: 'The new field "price" has no default, and old records do not contain it.',
        remedy: 'Give the field a "default". If it was renamed, add the old name to its "aliases".',
      },
    ]);
    expect(without.incompatibilities(withPrice, 'forward')).toMatchObject([
      {
        path: 'Order.items.price',
        problem: expect.stringContaining('was removed'),
        remedy: expect.stringContaining('Keep the field'),
      },
    ]);
  });

  it('compares recursive types, and looks through references', () => {
    const list = (type: string) =>
      avro(['Node'], avro(record('Node', field('next', ['null', 'Node']), field('value', type))));
    expect(list('long').incompatibilities(list('int'), 'backward')).toEqual([]);
    expect(list('int').incompatibilities(list('long'), 'backward')).toMatchObject([{ path: 'union.value' }]);
  });

  it('reports a type that is reached in very many ways once', () => {
    const levels = (leaf: string): object[] =>
      Array.from({ length: 60 }, (_, i) =>
        record(`T${i}`, ...['a', 'b'].map((name) => field(name, i === 0 ? leaf : `T${i - 1}`))),
      );
    expect(findings(levels('long'), levels('int'))).toHaveLength(2);
  });

  it('compares unions of thousands of records', () => {
    const events = Array.from({ length: 5000 }, (_, i) => record(`E${i}`, a));
    expect(findings(events, events.toReversed())).toEqual([]);
    expect(findings(events, ['null'])).toHaveLength(100);
  });

  it('refuses a comparison that is over its limit', () => {
    const namesakes = (name: string) => Array.from({ length: 2000 }, (_, i) => record(`n${i}.R`, field(name, 'int')));
    expect(() => findings(namesakes('a'), namesakes('b'))).toThrow('Comparing the schemas takes more than');
  });
});
