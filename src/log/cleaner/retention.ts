/**
 * Decides which of a log's oldest segments can be deleted: those entirely below the log start offset and, if the
 * cleanup policy includes `delete`, those that exceed `retention.bytes` or `retention.ms`.
 *
 * Only whole segments below the high watermark are deleted, oldest first, so uncommitted records never expire. A
 * non-empty active segment can be deleted too; the caller rolls a new one first.
 */
import type { Offset } from '../../base/flavor.ts';
import type { LogConfig } from '../log-config.ts';
import type { LogSegment } from '../segment/log-segment.ts';

export interface RetentionInput {
  /** All segments of the log. The last one is active. */
  readonly segments: readonly LogSegment[];
  readonly config: Pick<LogConfig, 'cleanupPolicy' | 'retentionMs' | 'retentionBytes'>;
  readonly logStartOffset: Offset;
  readonly logEndOffset: Offset;
  readonly highWatermark: Offset;
  readonly nowMs: number;
  /** Returns the age that the control API has added to the record at an offset. */
  readonly addedAgeMs: (offset: Offset) => number;
  /** Returns the time before which a segment's records do not age, whatever their timestamps. */
  readonly loadedAtMs: (segment: LogSegment) => number;
}

/** Returns the number of segments that can be deleted, counted from the oldest. */
export function deletableSegmentCount(input: RetentionInput): number {
  const { segments, config, logStartOffset, logEndOffset, highWatermark, nowMs } = input;
  let committed = 0;
  while (committed < segments.length) {
    const next = segments[committed + 1];
    if (next === undefined && segments[committed]!.size === 0) break;
    if ((next?.baseOffset ?? logEndOffset) > highWatermark) break;
    committed++;
  }
  let count = 0;
  while (count < committed && count + 1 < segments.length && segments[count + 1]!.baseOffset <= logStartOffset) count++;
  if (!config.cleanupPolicy.delete) return count;
  if (config.retentionBytes >= 0) {
    let excess = -config.retentionBytes;
    for (let index = count; index < segments.length; index++) excess += segments[index]!.size;
    while (count < committed && excess >= segments[count]!.size) excess -= segments[count++]!.size;
  }
  if (config.retentionMs >= 0) {
    const ageMs = (index: number): number =>
      nowMs -
      Math.max(segments[index]!.largestTimestampMs, input.loadedAtMs(segments[index]!)) +
      input.addedAgeMs((segments[index + 1]?.baseOffset ?? logEndOffset) - 1);
    while (count < committed && ageMs(count) > config.retentionMs) count++;
  }
  return count;
}
