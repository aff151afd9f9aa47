/** Scans the batches of a segment file for recovery, replay and searches. It reads large chunks and copies no batch. */
import type { FilePosition, Offset } from '../../base/flavor.ts';
import type { FileHandle } from '../../io/file-system.ts';
import * as batch from '../../wire/records/record-batch.ts';

export const CHUNK_SIZE = 1_048_576;
const FIRST_CHUNK_SIZE = 16_384;

/**
 * Calls `visit` for each batch between `from` and `to`, with the whole batch in `buffer`, until `visit` returns false.
 * Returns the position at which the scan stopped. That is `to`, the start of the batch for which `visit` returned
 * false, or the start of any data that is not a complete batch of magic 2.
 *
 * If `scratch` is given, it is reused for every chunk that fits into it, so `visit` must not keep a reference to the
 * buffer.
 */
export function scanBatches(
  handle: FileHandle,
  from: FilePosition,
  to: FilePosition,
  visit: (buffer: Buffer, position: number, filePosition: FilePosition) => boolean,
  scratch?: Buffer,
): FilePosition {
  let at = from;
  let buffer: Buffer = Buffer.alloc(0);
  let bufferStart = from;
  let nextSize = FIRST_CHUNK_SIZE;
  for (;;) {
    const position = at - bufferStart;
    const available = buffer.length - position;
    let needed = batch.RECORD_BATCH_OVERHEAD;
    if (available >= needed) {
      const size = batch.sizeInBytes(buffer, position);
      if (size < batch.RECORD_BATCH_OVERHEAD || batch.magic(buffer, position) !== batch.CURRENT_MAGIC) return at;
      needed = size;
    }
    if (at + needed > to) return at;
    if (available < needed) {
      const size = Math.min(Math.max(needed, nextSize), to - at);
      nextSize = CHUNK_SIZE;
      // Without `scratch`, each chunk gets a new buffer, because slices of the previous one may still be in use.
      const fits = scratch !== undefined && size <= scratch.length;
      const chunk = fits ? scratch.subarray(0, size) : Buffer.allocUnsafe(size);
      const count = handle.readSync(chunk, 0, size, at);
      if (count < needed) return at;
      buffer = count === size ? chunk : chunk.subarray(0, count);
      bufferStart = at;
      continue;
    }
    if (!visit(buffer, position, at)) return at;
    at += needed;
  }
}

/**
 * Adds the batches with a valid CRC that begin in the next chunk to `found`, and returns the position at which to
 * continue. Corrupt data is skipped byte by byte, because its length field cannot be trusted. `baseOffset` is the
 * segment's.
 */
export function readIntactBatches(
  handle: FileHandle,
  { from, to, baseOffset }: { readonly from: FilePosition; readonly to: FilePosition; readonly baseOffset: Offset },
  found: Buffer[],
): FilePosition {
  const read = (position: FilePosition, size: number): Buffer => {
    const buffer = Buffer.alloc(size);
    handle.readSync(buffer, 0, size, position);
    return buffer;
  };
  const chunk = read(from, Math.min(CHUNK_SIZE, to - from));
  let checkedBytes = 0;
  const batchAt = (at: number): Buffer | null => {
    if (batch.magic(chunk, at) !== batch.CURRENT_MAGIC) return null;
    const size = batch.sizeInBytes(chunk, at);
    if (size < batch.RECORD_BATCH_OVERHEAD || from + at + size > to) return null;
    const relativeOffset = Number(chunk.readBigInt64BE(at)) - baseOffset;
    if (relativeOffset < 0 || relativeOffset >= 2 ** 31) return null;
    const bytes = at + size <= chunk.length ? chunk.subarray(at, at + size) : read(from + at, size);
    checkedBytes += size;
    return batch.computeCrc(bytes, 0) === batch.crc(bytes, 0) ? bytes : null;
  };

  let at = 0;
  while (at + batch.RECORD_BATCH_OVERHEAD <= chunk.length && checkedBytes < CHUNK_SIZE) {
    const bytes = batchAt(at);
    if (bytes !== null) found.push(bytes);
    at += bytes?.length ?? 1;
  }
  return at === 0 ? to : from + at;
}
