/**
 * Enforces `max.decompressed.message.bytes`. As in Kafka, it limits each record of a compressed batch, without the
 * record's length prefix. Uncompressed batches are limited only by `max.message.bytes`.
 */
import { DECOMPRESSED_SIZE_MAX } from './compression.ts';
import * as header from './record-batch.ts';
import { RecordCursor } from './record-cursor.ts';
import { RecordError } from './record-error.ts';
import { transientRecordBytes } from './records.ts';

const LENGTH_PREFIX_SIZE_MAX = 5;

/** Like `transientRecordBytes`, but also throws RecordError if a compressed record is larger than `recordSizeMax`. */
export function limitedRecordBytes(buffer: Buffer, position: number, recordSizeMax: number): Buffer {
  if (recordSizeMax >= DECOMPRESSED_SIZE_MAX || !isCompressed(buffer, position))
    return transientRecordBytes(buffer, position);
  const count = header.recordCount(buffer, position);
  // Decompression stops at the size that records within the limit can have, so the limit also bounds the memory used.
  const totalMax = Math.min(Math.max(count, 1) * (recordSizeMax + LENGTH_PREFIX_SIZE_MAX), DECOMPRESSED_SIZE_MAX);
  let bytes: Buffer;
  try {
    bytes = transientRecordBytes(buffer, position, totalMax);
  } catch (error) {
    const isOverLimit = error instanceof RecordError && error.kind === 'too-large' && totalMax < DECOMPRESSED_SIZE_MAX;
    throw isOverLimit ? oversized(recordSizeMax) : error;
  }
  if (bytes.length <= recordSizeMax) return bytes;
  const cursor = new RecordCursor(bytes, 0, bytes.length);
  for (let i = 0; i < count; i++) {
    cursor.next();
    ensureRecordSize(cursor, recordSizeMax);
  }
  return bytes;
}

export function isCompressed(buffer: Buffer, position: number): boolean {
  return (header.attributes(buffer, position) & header.COMPRESSION_MASK) !== 0;
}

/** Throws RecordError if the cursor's current record is larger than `recordSizeMax`. */
export function ensureRecordSize(cursor: RecordCursor, recordSizeMax: number): void {
  if (cursor.bodySize() > recordSizeMax) throw oversized(recordSizeMax);
}

function oversized(recordSizeMax: number): RecordError {
  return new RecordError(
    'oversized-record',
    `A compressed record is larger than max.decompressed.message.bytes (${recordSizeMax}) after decompression. ` +
      'Raise that topic config, or produce smaller records.',
  );
}
