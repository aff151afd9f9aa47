import { expect, test } from 'vitest';
import { closestName } from '../../../src/base/closest-name.ts';

test.each([
  ['strat', 'start'],
  ['STOP', 'stop'],
  ['num.partition', 'num.partitions'],
  ['serve', null],
  ['x'.repeat(100_000), null],
])('a mistyped name leads to the closest candidate (%#)', (name, expected) => {
  expect(closestName(name, ['start', 'stop', 'status', 'num.partitions'])).toBe(expected);
});
