/**
 * Separates ordinary batches, which are processed in one call, from large ones, which are streamed (record-stream.ts).
 * The limits keep that one call to a few tens of milliseconds, whatever the batch contains.
 */
import type { DecompressionRules } from './codec-types.ts';
import { decompressTransiently } from './compression.ts';
import * as header from './record-batch.ts';
import { RecordError } from './record-error.ts';
import { checkedCompressionType, storedRecordBytes } from './records.ts';
import { REUSED_SIZE } from './reused-memory.ts';

const COMPRESSED_SIZE_MAX = 2 * 1024 * 1024;
const RECORD_COUNT_MAX = 100_000;
const STRICT: DecompressionRules = { limitsParts: true, isStrict: true };
const LENIENT: DecompressionRules = { limitsParts: true, isStrict: false };

/**
 * Returns the decompressed records of the batch at the start of the buffer, or null if the batch is large. The result is
 * valid only until anything else is compressed or decompressed. Throws RecordError.
 */
export function ordinaryRecordBytes(batch: Buffer, isStrict: boolean): Buffer | null {
  const type = checkedCompressionType(batch);
  return isLargeByHeader(batch, type) ? null : ordinaryContent(type, storedRecordBytes(batch), isStrict);
}

/** Like `ordinaryRecordBytes`, for data without a batch header. */
export function ordinaryContent(type: header.CompressionType, bytes: Buffer, isStrict: boolean): Buffer | null {
  if (type !== 'none' && bytes.length > COMPRESSED_SIZE_MAX) return null;
  try {
    return decompressTransiently(type, bytes, REUSED_SIZE, isStrict ? STRICT : LENIENT);
  } catch (error) {
    if (error instanceof RecordError && error.kind === 'too-large') return null;
    throw error;
  }
}

/** Whether the size or the record count alone makes the batch large. */
export function isLargeByHeader(batch: Buffer, type: header.CompressionType): boolean {
  const sizeMax = type === 'none' ? REUSED_SIZE : COMPRESSED_SIZE_MAX;
  return header.sizeInBytes(batch, 0) > sizeMax || header.recordCount(batch, 0) > RECORD_COUNT_MAX;
}
