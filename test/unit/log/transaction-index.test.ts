import { expect, test, vi } from 'vitest';
import { SegmentPlace } from '../../../src/log/log-files.ts';
import { type AbortedTransaction, TransactionIndex } from '../../../src/log/segment/transaction-index.ts';
import { SimulatedDisk } from '../../support/disks/simulated-disk.ts';

test('a read examines only the aborted transactions in its range, not all those of the segment', () => {
  const index = new TransactionIndex(new SimulatedDisk(), new SegmentPlace('/d', 0), false);
  for (let at = 0; at < 1000; at++) {
    index.append({ producerId: at, firstOffset: 2 * at, lastOffset: 2 * at + 1, lastStableOffset: 2 * at + 2 });
  }
  const entry = vi.spyOn(index, 'entry');
  const met = (fetchOffset: number, endOffset: number) => {
    const found: AbortedTransaction[] = [];
    index.collect(fetchOffset, endOffset, found);
    return found.map(({ producerId }) => producerId);
  };
  expect(met(1991, 1996)).toEqual([995, 996, 997]);
  expect(met(1992, 1993)).toEqual([996]);
  expect(met(1999, 2010)).toEqual([999]);
  expect(met(0, 1)).toEqual([0]);
  expect(met(2000, 2010)).toEqual([]);
  expect(entry.mock.calls.length).toBeLessThan(10);
});
