/**
 * Chooses the records that one fetch acquires from the batches that it has read.
 *
 * In `record-limit` mode (KIP-1206) `maxRecords` is exact. In `batch-optimized` mode it is rounded up to the end of a
 * record batch or, for a redelivery, to the end of the range that was first delivered together.
 *
 * Records that have used half of their deliveries are redelivered in ever smaller groups, and a record's last delivery
 * is alone. A record that crashes its consumer therefore does not take its neighbours to the delivery limit.
 */
import type { Offset } from '../base/flavor.ts';
import { type DeliveryBatch, isAcquirable, type OffsetRange, type Run, sizeOf } from './record-runs.ts';

/** The index of a mode is its id in the protocol. */
export const ACQUIRE_MODES = ['batch-optimized', 'record-limit'] as const;

export interface AcquireOptions {
  readonly mode: (typeof ACQUIRE_MODES)[number];
  readonly maxRecords: number;
  /** The preferred size of an acquired range. Ranges are split only between record batches. */
  readonly batchSize: number;
}

export interface AcquiredRange extends OffsetRange {
  /** Includes this delivery. */
  readonly deliveryCount: number;
}

export interface ChosenRange extends AcquiredRange {
  readonly batch: DeliveryBatch;
}

export interface Choice {
  readonly ranges: readonly ChosenRange[];
  /** True if the fetch must take nothing more from this partition, because of records near the delivery limit. */
  readonly isThrottled: boolean;
}

export interface ChoiceLimits extends AcquireOptions {
  /** How many records the fetch has already acquired from this partition. They count towards `maxRecords`. */
  readonly acquiredCount: number;
  /** The first offset beyond the in-flight limit. Redeliveries are exempt from that limit. */
  readonly windowEndOffset: Offset;
  readonly deliveryCountLimit: number;
}

const THROTTLED_DELIVERY_COUNT_MIN = 2;

/** `recordBatches` must not be empty, and every acquirable offset between its ends must lie in one of the batches. */
export function chooseRecords(
  runs: readonly Run[],
  recordBatches: readonly OffsetRange[],
  limits: ChoiceLimits,
): Choice {
  const { mode, maxRecords, windowEndOffset } = limits;
  const boundaries = new BatchBoundaries(recordBatches);
  const ranges: ChosenRange[] = [];
  let count = limits.acquiredCount;
  let throttledCountMax = Number.POSITIVE_INFINITY;
  for (const run of runs) {
    const firstOffset = Math.max(run.firstOffset, recordBatches[0]!.firstOffset);
    let lastOffset = Math.min(run.lastOffset, recordBatches.at(-1)!.lastOffset);
    if (firstOffset > lastOffset || !isAcquirable(run)) continue;
    const { batch } = run;
    const previous = ranges.at(-1);
    const continuesBatch = batch === previous?.batch;
    const groupSize = throttledGroupSize(run, limits.deliveryCountLimit);
    throttledCountMax = Math.min(throttledCountMax, groupSize);
    const isThrottled = throttledCountMax !== Number.POSITIVE_INFINITY;
    if (isThrottled && count > 0 && !continuesBatch) break;
    if (count >= maxRecords && !(continuesBatch && mode === 'batch-optimized')) break;

    const countMax = Math.min(throttledCountMax, batch === null || mode === 'record-limit' ? maxRecords : Infinity);
    if (count >= countMax) break;
    lastOffset = Math.min(lastOffset, firstOffset + (countMax - count) - 1);
    if (batch !== null) {
      const deliveryCount = run.deliveryCount + 1;
      const isAdjacent = continuesBatch && previous.lastOffset + 1 === firstOffset;
      if (isAdjacent && previous.deliveryCount === deliveryCount)
        ranges[ranges.length - 1] = { ...previous, lastOffset };
      else ranges.push({ firstOffset, lastOffset, deliveryCount, batch });
    } else {
      if (firstOffset >= windowEndOffset) continue;
      lastOffset = Math.min(lastOffset, windowEndOffset - 1);
      if (mode === 'record-limit') ranges.push(firstDelivery({ firstOffset, lastOffset }));
      else lastOffset = addWholeBatches(ranges, { firstOffset, lastOffset }, run.lastOffset, boundaries, limits);
    }
    count += lastOffset - firstOffset + 1;
  }
  return { ranges, isThrottled: throttledCountMax !== Number.POSITIVE_INFINITY };
}

/** Returns how many records may be delivered together with one of this run, which is usually unlimited. */
function throttledGroupSize({ deliveryCount, batch }: Run, deliveryCountLimit: number): number {
  const threshold = Math.max(THROTTLED_DELIVERY_COUNT_MIN, Math.ceil(deliveryCountLimit / 2));
  if (batch === null || deliveryCount < threshold) return Number.POSITIVE_INFINITY;
  if (deliveryCount >= deliveryCountLimit - 1) return 1;
  return Math.max(1, Math.floor(batch.size / 2 ** (deliveryCount - threshold + 1)));
}

/** Adds `wanted` up to the end of its last record batch, in ranges of about `batchSize`. Returns the last offset. */
function addWholeBatches(
  ranges: ChosenRange[],
  wanted: OffsetRange,
  lastOffsetMax: Offset,
  boundaries: BatchBoundaries,
  { batchSize }: AcquireOptions,
): Offset {
  let firstOffset = wanted.firstOffset;
  while (firstOffset <= wanted.lastOffset) {
    const target = Math.min(wanted.lastOffset, firstOffset + Math.max(1, batchSize) - 1);
    const lastOffset = Math.min(lastOffsetMax, boundaries.endOfBatchAt(target));
    ranges.push(firstDelivery({ firstOffset, lastOffset }));
    firstOffset = lastOffset + 1;
  }
  return firstOffset - 1;
}

function firstDelivery(range: OffsetRange): ChosenRange {
  return { ...range, deliveryCount: 1, batch: { size: sizeOf(range) } };
}

class BatchBoundaries {
  readonly #batches: readonly OffsetRange[];
  #index = 0;

  constructor(batches: readonly OffsetRange[]) {
    this.#batches = batches;
  }

  /** Returns the last offset of the batch that contains `offset`. The offsets of successive calls must ascend. */
  endOfBatchAt(offset: Offset): Offset {
    while (this.#batches[this.#index]!.lastOffset < offset) this.#index++;
    return this.#batches[this.#index]!.lastOffset;
  }
}
