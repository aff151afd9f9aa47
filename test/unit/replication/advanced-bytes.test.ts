import { expect, test } from 'vitest';
import { AdvancedBytes } from '../../../src/replication/advanced-bytes.ts';

test('after a truncation, counts the bytes that were kept and those appended since', () => {
  const bytes = new AdvancedBytes();
  for (const endOffset of [1, 2, 5]) bytes.appended(endOffset, 100 * endOffset);
  bytes.truncateTo(2);
  bytes.appended(3, 7);
  expect([bytes.advanceTo(1), bytes.advanceTo(3)]).toEqual([100, 207]);
});
