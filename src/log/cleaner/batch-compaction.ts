/**
 * Compacts one batch. The result is the same bytes, the same batch with fewer records, an empty batch, or nothing.
 * Offsets never change: a batch keeps its base offset, last offset, producer id, epoch and sequence.
 *
 * Tombstones, and markers whose transaction has no records left, are removed in two steps (KIP-534). The first
 * compaction that sees such a record writes a delete horizon into its batch. A later compaction removes the record once
 * the horizon has passed. Every consumer that lags by no more than `delete.retention.ms` therefore sees the record.
 */
import { addLongs, type Long, subtractLongs } from '../../base/long.ts';
import * as batch from '../../wire/records/record-batch.ts';
import { RecordCursor } from '../../wire/records/record-cursor.ts';
import { limitedRecordBytes } from '../../wire/records/record-size-limit.ts';
import { RecordWriter } from '../../wire/records/record-writer.ts';
import { checkedRecordCount, ensureNoneRemaining, ensureValidBatch } from '../../wire/records/records.ts';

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
  /** Returns whether a record of a data batch is the latest for its key. `compactBatch` handles tombstone expiry. */
  readonly isLatest: (records: Buffer, cursor: RecordCursor, offset: number) => 'latest' | 'superseded' | 'unmapped';
}

const EMPTY = Buffer.alloc(0);

/**
 * Returns what remains of the batch at `position`: a view of `buffer` if it is unchanged, and an empty buffer if it is
 * removed. Throws RecordError.
 */
export function compactBatch(buffer: Buffer, position: number, batchRule: BatchRule, rule: RecordRule): Buffer {
  const attributes = batch.attributes(buffer, position);
  const deleteHorizonMs = batch.deleteHorizonMs(buffer, position);
  const recordCount = batchRule.discardRecords ? 0 : checkedRecordCount(buffer, position);
  if (recordCount === 0) return batchRule.keepEmpty ? emptied(buffer, position) : EMPTY;

  const records = limitedRecordBytes(buffer, position, rule.maxDecompressedMessageBytes);
  const cursor = new RecordCursor(records, 0, records.length);
  const baseOffset = batch.baseOffset(buffer, position);
  const isControl = batch.isControl(attributes);
  const tombstonesExpired = deleteHorizonMs !== null && rule.nowMs >= deleteHorizonMs;
  const kept = new Uint8Array(recordCount);
  let keptCount = 0;
  let hasTombstone = false;
  for (let i = 0; i < recordCount; i++) {
    cursor.next();
    const isTombstone = cursor.valueSize < 0;
    let stays = isControl;
    if (!isControl) {
      const found = rule.isLatest(records, cursor, baseOffset + cursor.offsetDelta);
      stays = found === 'unmapped' || (found === 'latest' && !(isTombstone && tombstonesExpired));
    }
    if (!stays) continue;
    kept[i] = 1;
    keptCount++;
    hasTombstone ||= isTombstone;
  }
  ensureNoneRemaining(cursor);

  if (keptCount === 0) return batchRule.keepEmpty ? emptied(buffer, position) : EMPTY;
  const needsHorizon = deleteHorizonMs === null && (hasTombstone || batchRule.isMarkerObsolete);
  const horizonMs = needsHorizon ? newDeleteHorizon(rule) : deleteHorizonMs;
  if (keptCount === recordCount && horizonMs === deleteHorizonMs) {
    return buffer.subarray(position, position + batch.sizeInBytes(buffer, position));
  }
  return rebuilt(buffer, position, records, kept, horizonMs);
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
 * Builds a batch of the `kept` records. The records are copied unchanged, except that their timestamp deltas are
 * recomputed for the new batch's base timestamp.
 */
function rebuilt(
  buffer: Buffer,
  position: number,
  records: Buffer,
  kept: Uint8Array,
  deleteHorizonMs: Long | null,
): Buffer {
  // Verify the original batch first. Otherwise a corrupt batch would get a new, valid checksum.
  ensureValidBatch(buffer, position);
  const attributes = batch.attributes(buffer, position);
  const isLogAppendTime = batch.isLogAppendTime(attributes);
  const oldBaseTimestamp = batch.baseTimestamp(buffer, position);
  const oldMaxTimestamp = batch.maxTimestamp(buffer, position);
  const cursor = new RecordCursor(records, 0, records.length);
  const writer = new RecordWriter(records.length + 16);
  let baseTimestamp = deleteHorizonMs;
  let maxTimestamp: Long = batch.NO_TIMESTAMP;
  for (let i = 0; i < kept.length; i++) {
    cursor.next();
    if (kept[i] === 0) continue;
    const timestamp = isLogAppendTime ? oldMaxTimestamp : batch.timestampAt(oldBaseTimestamp, cursor.timestampDelta);
    baseTimestamp ??= timestamp;
    if (timestamp > maxTimestamp) maxTimestamp = timestamp;
    const timestampDelta = subtractLongs(timestamp, baseTimestamp);
    writer.appendEncoded(timestampDelta, cursor.offsetDelta, records, cursor.keyLengthPosition, cursor.end);
  }
  return writer.close({
    ...keptHeader(buffer, position),
    compressionType: batch.compressionType(attributes) ?? 'none',
    baseTimestamp: baseTimestamp ?? batch.NO_TIMESTAMP,
    maxTimestamp: isLogAppendTime ? oldMaxTimestamp : maxTimestamp,
    hasDeleteHorizon: deleteHorizonMs !== null,
  });
}

function emptied(buffer: Buffer, position: number): Buffer {
  return new RecordWriter(0).close({
    ...keptHeader(buffer, position),
    compressionType: 'none',
    baseTimestamp: batch.NO_TIMESTAMP,
    maxTimestamp: batch.maxTimestamp(buffer, position),
    hasDeleteHorizon: false,
  });
}

function keptHeader(buffer: Buffer, position: number) {
  const attributes = batch.attributes(buffer, position);
  return {
    baseOffset: batch.baseOffset(buffer, position),
    lastOffset: batch.lastOffset(buffer, position),
    partitionLeaderEpoch: batch.partitionLeaderEpoch(buffer, position),
    compressionLevel: null,
    timestampType: batch.timestampType(attributes),
    producerId: batch.exactProducerId(buffer, position),
    producerEpoch: batch.producerEpoch(buffer, position),
    baseSequence: batch.baseSequence(buffer, position),
    transactional: batch.isTransactional(attributes),
    control: batch.isControl(attributes),
  };
}
