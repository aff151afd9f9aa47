/**
 * Memory that every decompression of a thread reuses. Most decompressed records are scanned once and dropped. A new
 * buffer for each batch would not be in the CPU cache, and would trigger frequent garbage collections.
 */

/**
 * The size of each reused buffer. Only the pages that have been written use physical memory. It holds a batch of the
 * default maximum size at a typical compression ratio, and LZ4's largest block.
 */
export const REUSED_SIZE = 8 * 1024 * 1024;

const reused = new WeakSet<ArrayBufferLike>();
let output: Buffer | undefined;

/** Returns the buffer that the codecs decompress into. */
export function reusedOutput(): Buffer {
  output ??= markReused(Buffer.allocUnsafeSlow(REUSED_SIZE));
  return output;
}

/** Declares that a later call of a codec may overwrite the memory of `view`. */
export function markReused(view: Buffer): Buffer {
  reused.add(view.buffer);
  return view;
}

/** Returns `bytes`, or a copy if they are in reused memory. */
export function owned(bytes: Buffer): Buffer {
  return reused.has(bytes.buffer) ? Buffer.from(bytes) : bytes;
}

/** Returns `target` if it has `size` bytes, or else a larger buffer of at most `sizeMax` with its first `kept` bytes. */
export function withCapacity(target: Buffer, size: number, kept: number, sizeMax: number): Buffer {
  if (Math.min(size, sizeMax) <= target.length) return target;
  const grown = Buffer.allocUnsafe(Math.min(sizeMax, Math.max(target.length * 2, size)));
  target.copy(grown, 0, 0, kept);
  return grown;
}
