import { expect, test } from 'vitest';
import { lastingRefusal } from '../../../src/local/lasting-refusal.ts';
import { FakeTime, outcome } from '../replication/fakes.ts';

const LOST = new Error('lost');

test.each([
  [0, null, 0],
  [4000, null, 4000],
  [Infinity, LOST, 5000],
])('a verdict that holds for %d ms gives %s after %d ms', async (heldMs, expected, durationMs) => {
  const time = new FakeTime();
  const startMs = time.monotonicMs();
  const result = lastingRefusal(() => (time.monotonicMs() - startMs < heldMs ? LOST : null), time);
  while ((await outcome(result)) === 'waiting') time.advance(250);
  expect([await result, time.monotonicMs() - startMs]).toEqual([expected, durationMs]);
});
