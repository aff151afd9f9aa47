/** Validates batches that already carry their offsets and epochs: those fetched by a follower or built by raft. */

import type { LeaderEpoch, Offset } from '../base/flavor.ts';
import type { Long } from '../base/long.ts';
import * as batch from '../wire/records/record-batch.ts';
import { isAfterWideGap, RELATIVE_OFFSET_MAX } from './segment/log-segment.ts';

export interface ReadyBatches {
  readonly kind: 'ready';
  /** The whole batches to append. The buffer is empty if there are none. */
  readonly bytes: Buffer;
  readonly firstOffset: Offset;
  /** The offset after the last batch, or the log end offset if there are no batches. */
  readonly nextOffset: Offset;
  readonly recordCount: number;
  readonly maxTimestampMs: Long;
}

export interface BadBatches {
  readonly kind: 'bad';
  readonly error: 'CORRUPT_MESSAGE' | 'INVALID_RECORD' | 'OFFSET_OUT_OF_RANGE';
  readonly message: string;
}

/**
 * Returns the prefix of `records` that can be appended. The prefix ends before:
 *
 * - an incomplete last batch;
 * - the first batch whose epoch is above `leaderEpoch`, which comes from a leader that the caller does not know yet;
 * - a batch whose offsets are too far from the first batch to fit into the same segment. Compaction can cause this,
 *   and the next fetch returns that batch again.
 *
 * Batches from the raft leader must all carry `leaderEpoch`.
 */
export function checkReadyBatches(
  records: Buffer,
  logEndOffset: Offset,
  leaderEpoch: LeaderEpoch,
  origin: 'raft-leader' | 'replication',
): ReadyBatches | BadBatches {
  let end = 0;
  let nextOffset = logEndOffset;
  let firstOffset: Offset = logEndOffset;
  /** The base offset that a new segment for these batches would have. */
  let segmentStart: Offset = logEndOffset;
  let recordCount = 0;
  let maxTimestampMs: Long = -1;

  while (end + batch.RECORD_BATCH_OVERHEAD <= records.length) {
    const size = batch.sizeInBytes(records, end);
    if (size < batch.RECORD_BATCH_OVERHEAD || batch.magic(records, end) !== batch.CURRENT_MAGIC) {
      return { kind: 'bad', error: 'CORRUPT_MESSAGE', message: 'malformed record batch' };
    }
    if (end + size > records.length) break;

    const epoch = batch.partitionLeaderEpoch(records, end);
    if (origin === 'raft-leader' && epoch !== leaderEpoch) {
      const message = "the batch does not carry the raft leader's epoch";
      return { kind: 'bad', error: 'INVALID_RECORD', message };
    }
    if (epoch > leaderEpoch) break;

    const baseOffset = batch.baseOffset(records, end);
    if (baseOffset < nextOffset || batch.lastOffsetDelta(records, end) < 0) {
      const message = `unexpected offset ${baseOffset}, the next offset is ${nextOffset}`;
      return { kind: 'bad', error: 'OFFSET_OUT_OF_RANGE', message };
    }
    if (batch.computeCrc(records, end) !== batch.crc(records, end)) {
      return { kind: 'bad', error: 'CORRUPT_MESSAGE', message: `the checksum at offset ${baseOffset} does not match` };
    }

    const lastOffset = batch.lastOffset(records, end);
    if (end === 0) {
      firstOffset = baseOffset;
      segmentStart = isAfterWideGap(logEndOffset, lastOffset) ? firstOffset : logEndOffset;
    } else if (lastOffset - segmentStart > RELATIVE_OFFSET_MAX) break;

    nextOffset = batch.nextOffset(records, end);
    recordCount += batch.recordCount(records, end);
    const timestampMs = batch.maxTimestamp(records, end);
    if (timestampMs > maxTimestampMs) maxTimestampMs = timestampMs;
    end += size;
  }

  const bytes = end === records.length ? records : records.subarray(0, end);
  return { kind: 'ready', bytes, firstOffset, nextOffset, recordCount, maxTimestampMs };
}
