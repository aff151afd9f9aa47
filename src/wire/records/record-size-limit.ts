/**
 * Enforces `max.decompressed.message.bytes`. As in Kafka, it limits each record of a compressed batch, without the
 * record's length prefix. Uncompressed batches are limited only by `max.message.bytes`.
 */
import * as header from './record-batch.ts';
import { RecordCursor } from './record-cursor.ts';
import { RecordError } from './record-error.ts';

/** Throws RecordError if one of the `count` decompressed records in `bytes` is larger than `recordSizeMax`. */
export function ensureRecordSizes(bytes: Buffer, count: number, recordSizeMax: number): void {
  if (bytes.length <= recordSizeMax) return;
  const cursor = new RecordCursor(bytes, 0, bytes.length);
  for (let i = 0; i < count; i++) {
    cursor.next();
    if (cursor.bodySize() > recordSizeMax) throw oversizedRecord(recordSizeMax);
  }
}

export function isCompressed(buffer: Buffer, position: number): boolean {
  return (header.attributes(buffer, position) & header.COMPRESSION_MASK) !== 0;
}

export function oversizedRecord(recordSizeMax: number): RecordError {
  return new RecordError(
    'oversized-record',
    `A compressed record is larger than max.decompressed.message.bytes (${recordSizeMax}) after decompression. ` +
      'Raise that topic config, or produce smaller records.',
  );
}
