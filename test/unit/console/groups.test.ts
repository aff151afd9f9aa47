import { expect, it } from 'vitest';
import { chartedPartitions, lagSample } from '../../../src/toolkit/console/groups/lag-history.ts';
import { partitionRanges } from '../../../src/toolkit/console/groups/partition-ranges.ts';
import type { GroupDetails } from '../../../src/toolkit/public/groups.ts';

function sampleOf(lags: readonly (number | null)[]) {
  const partitions = lags.map((lag, partition) => ({ topic: 't', partition, lag }));
  const lag = lags.reduce((sum: number, each) => sum + (each ?? 0), 0);
  return lagSample({ partitions, lag } as unknown as GroupDetails, 0);
}

it('writes runs of three or more partitions as ranges', () => {
  expect(partitionRanges([0, 1, 2, 3, 5, 6, 9])).toBe('0–3, 5, 6, 9');
  expect(partitionRanges([])).toBe('');
});

it('charts the partitions with the highest peaks, in the order of their numbers', () => {
  const history = [sampleOf([0, 0, 90, 0, 0, 0, 0, 0, 0, 0, 0]), sampleOf([1, 1, 0, 5, 5, 5, 5, 1, 1, 1, 70])];
  expect(chartedPartitions(history)).toEqual(['t-2', 't-3', 't-4', 't-5', 't-6', 't-10']);
});

it('keeps a bounded sample of a large group, and no total if no lag is known', () => {
  const { lags, total } = sampleOf(Array.from({ length: 1000 }, (_, index) => index));
  expect([lags.size, lags.get('t-999'), total]).toEqual([100, 999, 499_500]);
  expect(sampleOf([null, null]).total).toBeNull();
});
