/**
 * Finds the range of a log that may be compacted, and decides whether compaction is due:
 *
 *     | clean                 | dirty, cleanable            | uncleanable: open transactions, too recent, active
 *     logStartOffset          firstDirtyOffset              firstUncleanableOffset (a segment begins there)
 *
 * Compaction is due when the dirty part exceeds `min.cleanable.dirty.ratio` of the clean and dirty parts together, or
 * contains a record that is older than `max.compaction.lag.ms`.
 */

import type { Offset } from '../../base/flavor.ts';
import type { LogConfig } from '../log-config.ts';
import type { LogSegment } from '../segment/log-segment.ts';
import type { LogSegments } from '../segment/log-segments.ts';

export interface CleanablePart {
  readonly firstDirtyOffset: Offset;
  readonly firstUncleanableOffset: Offset;
  /** Whether the cleaner checkpoint lies outside the log's current offset range. */
  readonly isCheckpointInvalid: boolean;
  /** The share of dirty bytes in the clean and dirty parts together, from 0 to 1. */
  readonly dirtyRatio: number;
  readonly isDue: boolean;
}

export function cleanablePart(input: {
  readonly segments: LogSegments;
  readonly config: LogConfig;
  readonly logStartOffset: Offset;
  readonly logEndOffset: Offset;
  readonly lastStableOffset: Offset;
  readonly checkpointOffset: Offset | null;
  readonly nowMs: number;
  /** Returns the age that the control API has added to the record at an offset. */
  readonly addedAgeMs: (offset: Offset) => number;
  /** Returns the time before which a segment's records do not age, whatever their timestamps. */
  readonly loadedAtMs: (segment: LogSegment) => number;
}): CleanablePart {
  const { segments, config, logStartOffset, logEndOffset, lastStableOffset, nowMs, addedAgeMs, loadedAtMs } = input;
  const checkpointOffset = input.checkpointOffset ?? logStartOffset;
  const isCheckpointInvalid = checkpointOffset < logStartOffset || checkpointOffset > logEndOffset;
  const firstDirtyOffset = isCheckpointInvalid ? logStartOffset : checkpointOffset;

  let uncleanable = Math.min(lastStableOffset, segments.active.baseOffset);
  if (config.minCompactionLagMs > 0) {
    const youngestMs = nowMs - config.minCompactionLagMs;
    const young = segments.closedFrom(firstDirtyOffset).find((segment, index, closed) => {
      const lastOffset = (closed[index + 1] ?? segments.active).baseOffset - 1;
      return Math.max(segment.largestTimestampMs, loadedAtMs(segment)) - addedAgeMs(lastOffset) > youngestMs;
    });
    if (young !== undefined) uncleanable = Math.min(uncleanable, young.baseOffset);
  }
  uncleanable = Math.max(firstDirtyOffset, uncleanable);
  const firstUncleanableOffset = segments.closedFrom(uncleanable)[0]?.baseOffset ?? segments.active.baseOffset;

  let cleanBytes = 0;
  let cleanableBytes = 0;
  for (const segment of segments.all()) if (segment.baseOffset < firstDirtyOffset) cleanBytes += segment.size;
  for (const segment of segments.closedFrom(Math.min(firstDirtyOffset, firstUncleanableOffset))) {
    if (segment.baseOffset < firstUncleanableOffset) cleanableBytes += segment.size;
  }
  const totalBytes = cleanBytes + cleanableBytes;
  const dirtyRatio = totalBytes === 0 ? 0 : cleanableBytes / totalBytes;
  const isOverdue = () => {
    const untilMs = nowMs - config.maxCompactionLagMs;
    const firstMs = (segment: LogSegment): number =>
      Math.max(segment.firstTimestampMs, loadedAtMs(segment)) - addedAgeMs(segment.baseOffset);
    return segments.closedFrom(firstDirtyOffset).some((segment) => segment.size > 0 && firstMs(segment) < untilMs);
  };
  const isDue =
    totalBytes > 0 &&
    (dirtyRatio > config.minCleanableDirtyRatio || (cleanableBytes > 0 && hasMaxCompactionLag(input) && isOverdue()));
  return { firstDirtyOffset, firstUncleanableOffset, isCheckpointInvalid, dirtyRatio, isDue };
}

/**
 * Whether the topic's `max.compaction.lag.ms` is small enough for a record to exceed it. For most topics it is not, so
 * the cleaner does not need to read timestamps from their segment files.
 */
function hasMaxCompactionLag({ config, nowMs }: { readonly config: LogConfig; readonly nowMs: number }): boolean {
  return config.maxCompactionLagMs < nowMs;
}
