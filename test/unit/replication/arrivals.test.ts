import { expect, it } from 'vitest';
import { Arrivals } from '../../../src/replication/arrivals.ts';

it('bounds the arrival of every record, and keeps recent times exact', () => {
  const arrivals = new Arrivals();
  for (let offset = 10; offset < 5000; offset++) arrivals.appended(offset, offset * 700);
  expect(arrivals.of(9)).toBeUndefined();
  for (let offset = 10; offset < 5000; offset++) {
    const { firstMs, lastMs } = arrivals.of(offset)!;
    expect(firstMs <= offset * 700 && offset * 700 <= lastMs).toBe(true);
  }
  expect(arrivals.of(4998)!.firstMs).toBeGreaterThan(4995 * 700);
});

it('forgets the records of a truncated log', () => {
  const arrivals = new Arrivals();
  for (const [offset, nowMs] of [
    [0, 0],
    [5, 2000],
    [3, 9000],
  ])
    arrivals.appended(offset, nowMs);
  expect([arrivals.of(2)!.lastMs, arrivals.of(6)!.firstMs]).toEqual([0, 9000]);
});
