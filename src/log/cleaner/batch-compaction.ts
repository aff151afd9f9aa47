/**
 * Compacts one batch. The result is the same bytes, the same batch with fewer records, an empty batch, or nothing.
 * Offsets never change: a batch keeps its base offset, last offset, producer id, epoch and sequence.
 *
 * Tombstones, and markers whose transaction has no records left, are removed in two steps (KIP-534). The first
 * compaction that sees such a record writes a delete horizon into its batch. A later compaction removes the record once
 * the horizon has passed. Every consumer that lags by no more than `delete.retention.ms` therefore sees the record.
 */
import { addLongs, type Long, subtractLongs } from '../../base/long.ts';
import type { Steps } from '../../base/steps.ts';
import { BatchRewriter, rewrittenSizeMax } from '../../wire/records/batch-rewriter.ts';
import * as batch from '../../wire/records/record-batch.ts';
import { type Pace, RecordStream } from '../../wire/records/record-stream.ts';
import { RecordWriter } from '../../wire/records/record-writer.ts';
import {
  checkedCompressionType,
  checkedRecordCount,
  ensureValidBatch,
  recordTimestamp,
} from '../../wire/records/records.ts';
import { type KeyedRecord, keyedRecord } from './keyed-record.ts';

export interface BatchRule {
  /** Whether all records of the batch are removed. */
  readonly discardRecords: boolean;
  /** Whether the batch is kept as an empty batch if no record remains, because its header is still needed. */
  readonly keepEmpty: boolean;
  /** Whether the batch is a transaction marker whose transaction has no batches left. */
  readonly isMarkerObsolete: boolean;
}

export interface RecordRule {
  readonly nowMs: number;
  readonly deleteRetentionMs: Long;
  readonly maxDecompressedMessageBytes: number;
  readonly pace: Pace;
  /** The secret of `keyedRecord`. */
  readonly hashKey: Uint8Array;
  /** Returns whether a record of a data batch is the latest for its key. `compactBatch` handles tombstone expiry. */
  readonly isLatest: (bytes: Buffer, record: KeyedRecord, offset: number) => 'latest' | 'superseded' | 'unmapped';
}

const EMPTY = Buffer.alloc(0);

/**
 * Returns what remains of a batch: `stored` itself if it is unchanged, and an empty buffer if it is removed. Throws
 * RecordError.
 */
export function* compactBatch(stored: Buffer, batchRule: BatchRule, rule: RecordRule): Steps<Buffer> {
  const deleteHorizonMs = batch.deleteHorizonMs(stored, 0);
  const recordCount = batchRule.discardRecords ? 0 : checkedRecordCount(stored, 0);
  if (recordCount === 0) return batchRule.keepEmpty ? emptied(stored) : EMPTY;

  const { pace } = rule;
  const records = new RecordStream(stored, { recordSizeMax: rule.maxDecompressedMessageBytes, pace });
  const baseOffset = batch.baseOffset(stored, 0);
  const isControl = batch.isControl(batch.attributes(stored, 0));
  const tombstonesExpired = deleteHorizonMs !== null && rule.nowMs >= deleteHorizonMs;
  const kept = new Uint8Array(Math.ceil(recordCount / 8));
  let keptCount = 0;
  let hasTombstone = false;
  try {
    for (let i = 0; i < recordCount; i++) {
      const record: KeyedRecord = records.next() ?? (yield* keyedRecord(records, rule.hashKey));
      const isTombstone = record.valueSize < 0;
      let stays = isControl;
      if (!isControl) {
        const found = rule.isLatest(record.keyBytes ?? records.bytes, record, baseOffset + record.offsetDelta);
        stays = found === 'unmapped' || (found === 'latest' && !(isTombstone && tombstonesExpired));
      }
      if (!stays) continue;
      kept[i >>> 3]! |= 1 << (i & 7);
      keptCount++;
      hasTombstone ||= isTombstone;
    }
    yield* records.ensureNoneRemaining();
  } finally {
    records.close();
  }

  if (keptCount === 0) return batchRule.keepEmpty ? emptied(stored) : EMPTY;
  const needsHorizon = deleteHorizonMs === null && (hasTombstone || batchRule.isMarkerObsolete);
  const horizonMs = needsHorizon ? newDeleteHorizon(rule) : deleteHorizonMs;
  if (keptCount === recordCount && horizonMs === deleteHorizonMs) return stored;
  const again = new RecordStream(stored, { pace, decompressed: records.isLarge ? null : records.bytes });
  return yield* rebuilt(stored, again, kept, horizonMs);
}

/**
 * Returns the current time plus `delete.retention.ms`, or null if that sum overflows an int64. As in Kafka, the batch
 * then gets no delete horizon, and its tombstones are never removed.
 */
function newDeleteHorizon({ nowMs, deleteRetentionMs }: RecordRule): Long | null {
  const horizonMs = addLongs(nowMs, deleteRetentionMs);
  return horizonMs < 0 ? null : horizonMs;
}

/**
 * Builds a batch of the records whose bit is set in `kept`. The records are copied unchanged, except that their
 * timestamp deltas are recomputed for the new batch's base timestamp.
 */
function* rebuilt(
  stored: Buffer,
  records: RecordStream,
  kept: Uint8Array,
  deleteHorizonMs: Long | null,
): Steps<Buffer> {
  // Verify the original batch first. Otherwise a corrupt batch would get a new, valid checksum.
  ensureValidBatch(stored, 0);
  const compression = { compressionType: checkedCompressionType(stored), compressionLevel: null };
  const writer = new BatchRewriter(records, compression, rewrittenSizeMax(stored));
  let baseTimestamp = deleteHorizonMs;
  let maxTimestamp: Long = batch.NO_TIMESTAMP;
  try {
    for (let i = 0; i < records.count; i++) {
      const record = records.next() ?? (yield* records.nextInSteps());
      if ((kept[i >>> 3]! & (1 << (i & 7))) === 0) continue;
      const timestamp = recordTimestamp(stored, record.timestampDelta);
      baseTimestamp ??= timestamp;
      if (timestamp > maxTimestamp) maxTimestamp = timestamp;
      const appending = writer.append(record, subtractLongs(timestamp, baseTimestamp), record.offsetDelta);
      if (appending !== undefined) yield* appending;
    }
  } finally {
    records.close();
  }
  return yield* writer.close({
    ...keptHeader(stored),
    baseTimestamp: baseTimestamp ?? batch.NO_TIMESTAMP,
    maxTimestamp: batch.isLogAppendTime(batch.attributes(stored, 0)) ? batch.maxTimestamp(stored, 0) : maxTimestamp,
    hasDeleteHorizon: deleteHorizonMs !== null,
  });
}

function emptied(stored: Buffer): Buffer {
  return new RecordWriter(0).close({
    ...keptHeader(stored),
    compressionType: 'none',
    compressionLevel: null,
    baseTimestamp: batch.NO_TIMESTAMP,
    maxTimestamp: batch.maxTimestamp(stored, 0),
    hasDeleteHorizon: false,
  });
}

function keptHeader(stored: Buffer) {
  const attributes = batch.attributes(stored, 0);
  return {
    baseOffset: batch.baseOffset(stored, 0),
    lastOffset: batch.lastOffset(stored, 0),
    partitionLeaderEpoch: batch.partitionLeaderEpoch(stored, 0),
    timestampType: batch.timestampType(attributes),
    producerId: batch.exactProducerId(stored, 0),
    producerEpoch: batch.producerEpoch(stored, 0),
    baseSequence: batch.baseSequence(stored, 0),
    transactional: batch.isTransactional(attributes),
    control: batch.isControl(attributes),
  };
}
