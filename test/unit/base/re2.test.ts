import { createRequire } from 'node:module';
import { expect, test, vi } from 'vitest';
import { compileExpression, ExpressionError } from '../../../src/base/re2.ts';

const { RE2JS } = createRequire(import.meta.url)('re2js') as typeof import('re2js');

test('an expression matches the whole text', () => {
  const matches = compileExpression('(orders|payments)\\.[a-z]{1,20}(-[0-9]{2}){0,3}');
  expect(['orders.eu-01-02', 'orders.eu-1', 'my.orders.eu'].map(matches)).toEqual([true, false, false]);
});

test('an expression with five hundred names is accepted', () => {
  const names = Array.from({ length: 500 }, (_, i) => `team${(i * 7919) % 1000}.payments-of-customers-${i}`);
  const matches = compileExpression(names.map((name) => name.replace('.', '\\.')).join('|'));
  expect(names.every(matches)).toBe(true);
});

test('the costs of consecutive repeated groups add up instead of multiplying', () => {
  const matches = compileExpression('([a-z]+-){1,50}([0-9]+-){1,50}(eu|us){1,50}[)(]?');
  expect(['orders-of-2024-eu', 'orders-eu)', 'orders'].map(matches)).toEqual([true, false, false]);
});

test('an invalid expression is rejected with the reason', () => {
  expect(() => compileExpression('(')).toThrow(new ExpressionError('missing closing )'));
});

const repeated = (count: number, item: (index: number) => string) => Array.from({ length: count }, (_, i) => item(i));
const HEAVY = '(.?){1000}'.repeat(12);

test.each([
  ['counted repetitions', '.{0,1000}'.repeat(15)],
  ['repeated groups', HEAVY],
  ['a long expression', '.?'.repeat(100_000)],
  ['unclosed groups', '('.repeat(100_000)],
  ['unclosed classes', '['.repeat(1_000_000)],
  ['wide ranges with case folding', `(?i)${String.raw`[B-\x{1E942}]`.repeat(2500)}`],
  ['the same ranges without escapes', `(?si:${'[B-\u{1E942}]'.repeat(100)})`],
  ['the same ranges with leading zeros', `(?i)${String.raw`[\102-\x{${'0'.repeat(99)}1E942}]`.repeat(100)}`],
  ['the same ranges in one class', `(?i)[${String.raw`B-\x{1E942}`.repeat(100)}]`],
  ['Unicode classes', `[${String.raw`\pL\p{Lu}`.repeat(2000)}]`],
  ['folded Perl classes', `(?i)${String.raw`\W`.repeat(15_000)}`],
  ['unclosed named classes', `[${'[:'.repeat(16_000)}x]`],
  ['deep nesting', `${'(?:'.repeat(3000)}a${'b.)'.repeat(3000)}`],
  ['many optional parts', '.?'.repeat(9000)],
  ['many empty alternatives', '(?:a|b|)'.repeat(3000)],
  ['long tails after a star', repeated(75, (i) => `[ab${i}]*a.{249}`).join('|')],
  ['self-overlapping literals after a star', repeated(75, (i) => `[a${i}]*${'a'.repeat(249)}`).join('|')],
  ['repetitions after a quoted bracket', String.raw`\Q[\E${HEAVY}`],
  ['repetitions after a class that starts with a bracket', `[][]${HEAVY}`],
  ['repetitions after a negated class that starts with a bracket', `[^][]${HEAVY}`],
  ['repetitions after a named class', `[[:alpha:][]${HEAVY}`],
  ['repetitions after flags', `(${'a'.repeat(100)})(?s){1000}`],
  ['repetitions after an empty quotation', String.raw`(${'a'.repeat(100)})\Q\E{1000}`],
])('refuses %s before compiling, and names the limit', (_name, expression) => {
  const compile = vi.spyOn(RE2JS, 'compile').mockClear();
  expect(() => compileExpression(expression)).toThrow(/^expression too large: the limit is .*\d+/);
  expect(compile).not.toHaveBeenCalled();
});

test.each([
  [String.raw`(?i)[\x00-\x{10FFFF}]+[а-я]\pL{1,249}`, 'aЯb'],
  [String.raw`\Q(.?){1000}[\E[]a]`, '(.?){1000}[]'],
  [`.*(${repeated(500, (i) => `team${i}\\.payments`).join('|')})`, 'eu.team7.payments'],
  [repeated(500, (i) => `team${i}.payments.*`).join('|'), 'team7.payments.eu'],
  [repeated(3000, (i) => `t${i}`).join('|'), 't2999'],
  ['^.{0,1000}$', 'orders'],
  ['', ''],
])('accepts the practical expression %#', (expression, text) => {
  expect(compileExpression(expression)(text)).toBe(true);
});

test('an anchored expression gets no one-pass program, which takes cubic time to build', () => {
  const compile = vi.spyOn(RE2JS, 'compile').mockClear();
  expect(['ab', 'ba', ''].map(compileExpression('^a?b?$'))).toEqual([true, false, true]);
  expect(compile.mock.results[0]!.value.re2().onepass).toBeNull();
  expect(() => compileExpression('*a')).toThrow(new ExpressionError('missing argument to repetition operator'));
});

test('only a complex expression refuses a very long text', () => {
  const text = 'a'.repeat(32_767);
  expect(compileExpression('.*(orders|payments).*')(text)).toBe(false);
  expect(compileExpression('.{0,1000}')(text.slice(0, 249))).toBe(true);
  expect(() => compileExpression('.{0,1000}')(text)).toThrow(/limited to texts of \d+ characters/);
});

test('the refusal of deep nesting names the limit', () => {
  const nested = (depth) => `${'(?:'.repeat(depth)}a${')'.repeat(depth)}`;
  expect(compileExpression(nested(250))('a')).toBe(true);
  expect(() => compileExpression(nested(251))).toThrow('the limit is 250 nested groups');
});
