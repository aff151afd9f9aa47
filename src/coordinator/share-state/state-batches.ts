/**
 * Merges the changes of a share partition's state. The result does not depend on the order of the changes, so a Kafka
 * leader may have several writes in flight, and any leader may repeat a write whose outcome it does not know.
 */
import type { Offset } from '../../base/flavor.ts';
import type { ShareState, ShareStateSummary, StateBatch } from './share-state.ts';

export type Progress = Pick<ShareStateSummary, 'startOffset' | 'deliveryCompleteCount'>;

const ACKNOWLEDGED = 2;
const ARCHIVED = 4;

/** Returns the offset after the complete records at the start of a stored state. */
export function firstIncompleteOffset({ startOffset, stateBatches }: ShareState): Offset {
  let offset = startOffset;
  for (const { firstOffset, lastOffset, deliveryState } of stateBatches) {
    if (firstOffset > offset || (deliveryState !== ACKNOWLEDGED && deliveryState !== ARCHIVED)) break;
    offset = lastOffset + 1;
  }
  return offset;
}

/** The start offset never moves back, and a count is meaningful only with the start offset that it was counted from. */
export function isBehind(a: Progress, b: Progress): boolean {
  return (a.startOffset - b.startOffset || a.deliveryCompleteCount - b.deliveryCompleteCount) < 0;
}

export function furthestProgress(a: Progress, b: Progress): Progress {
  const { startOffset, deliveryCompleteCount } = isBehind(a, b) ? b : a;
  return { startOffset, deliveryCompleteCount };
}

/**
 * Returns sorted batches that do not overlap and have no offset below `startOffset`. Where batches overlap, the higher
 * delivery count wins, and then the higher state. Adjacent batches with the same count and state are joined.
 *
 * `merged` must be an earlier result of this function. `added` may be in any order and may overlap.
 */
export function mergeStateBatches(
  merged: readonly StateBatch[],
  added: readonly StateBatch[],
  startOffset: Offset,
): readonly StateBatch[] {
  // The start offset -1 means that there is none yet.
  const from = startOffset === -1 ? Number.MIN_SAFE_INTEGER : startOffset;
  return overlay(merged, sorted(added, from), from);
}

function sorted(batches: readonly StateBatch[], from: Offset): readonly StateBatch[] {
  if (batches.length <= 1) return batches;
  const middle = batches.length >>> 1;
  return overlay(sorted(batches.slice(0, middle), from), sorted(batches.slice(middle), from), from);
}

/** Merges two lists, each of which is sorted and free of overlaps. */
function overlay(left: readonly StateBatch[], right: readonly StateBatch[], from: Offset): StateBatch[] {
  const result: StateBatch[] = [];
  let next = from;
  for (let l = 0, r = 0; ;) {
    while (l < left.length && isEmptyFrom(left[l]!, next)) l++;
    while (r < right.length && isEmptyFrom(right[r]!, next)) r++;
    const a = left[l];
    const b = right[r];
    if (a === undefined && b === undefined) return result;
    const aFirst = a === undefined ? Number.POSITIVE_INFINITY : Math.max(a.firstOffset, next);
    const bFirst = b === undefined ? Number.POSITIVE_INFINITY : Math.max(b.firstOffset, next);
    let lastOffset: Offset;
    if (aFirst === bFirst) {
      lastOffset = Math.min(a!.lastOffset, b!.lastOffset);
      append(result, aFirst, lastOffset, outranks(a!, b!) ? a! : b!);
    } else {
      const earlier = aFirst < bFirst ? a! : b!;
      lastOffset = Math.min(earlier.lastOffset, Math.max(aFirst, bFirst) - 1);
      append(result, Math.min(aFirst, bFirst), lastOffset, earlier);
    }
    next = lastOffset + 1;
  }
}

function isEmptyFrom({ firstOffset, lastOffset }: StateBatch, from: Offset): boolean {
  return lastOffset < Math.max(firstOffset, from);
}

function outranks(a: StateBatch, b: StateBatch): boolean {
  return (a.deliveryCount - b.deliveryCount || a.deliveryState - b.deliveryState) > 0;
}

function append(batches: StateBatch[], firstOffset: Offset, lastOffset: Offset, source: StateBatch): void {
  const { deliveryState, deliveryCount } = source;
  const tail = batches.at(-1);
  const continuesTail =
    tail?.lastOffset === firstOffset - 1 &&
    tail.deliveryState === deliveryState &&
    tail.deliveryCount === deliveryCount;
  if (continuesTail) batches[batches.length - 1] = { ...tail, lastOffset };
  else batches.push({ firstOffset, lastOffset, deliveryState, deliveryCount });
}
