/**
 * Compresses and decompresses LZ4 blocks with the `lz4-napi` package. Both functions return null if the caller must use
 * the JavaScript code instead.
 *
 * The package's compressed blocks are freed only after a garbage collection and a later event-loop iteration. Code that
 * compresses many batches must therefore yield to the event loop regularly.
 */
import { OptionalPackage } from '../../base/packages.ts';
import { requireFrom } from '../../base/require.ts';

/** The package's block format starts with the decompressed size, as a little-endian uint32. */
const PREFIX_SIZE = 4;
/** For a smaller block, the call into the library takes longer than the JavaScript code. */
const BLOCK_SIZE_MIN = 512;
/**
 * The highest compression ratio that the package is given room for. It bounds what a crafted batch can make the package
 * allocate. A block with a higher ratio consists of long matches, which JavaScript copies quickly.
 */
const RATIO_MAX = 32;
/** The expected ratio is this much higher than that of the last block, and falls by at most this factor per block. */
const RATIO_MARGIN = 1.2;

interface Lz4Module {
  compressSync(input: Buffer): Buffer;
  /** The size prefix may be too large, in which case the result is shorter. */
  uncompressSync(input: Buffer): Buffer;
}

export const nativeLz4 = new OptionalPackage(
  { name: 'lz4-napi', consequence: 'lz4 batches are processed in JavaScript, which is slower' },
  // The cast restates the package's own type declarations.
  () => requireFrom(import.meta.url)('lz4-napi') as Lz4Module,
);

/** A block is copied here, behind its size prefix. */
let prefixed = Buffer.alloc(0);
/**
 * An LZ4 frame does not state the decompressed size of a block, but the package allocates and zeroes its output in
 * advance. Doing that for `RATIO_MAX` takes as long as decompressing, so the first attempt assumes this ratio.
 */
let expectedRatio = RATIO_MAX;

/** Also returns null if the block is corrupt or decompresses to more than `sizeMax` bytes. */
export function decompressBlockNatively(source: Buffer, start: number, end: number, sizeMax: number): Buffer | null {
  const size = end - start;
  const library = libraryFor(size);
  if (library === null) return null;
  // The block is copied, because another thread may be writing `source` to a file while the prefix is in place.
  if (prefixed.length < PREFIX_SIZE + size) prefixed = Buffer.allocUnsafeSlow(2 * size);
  source.copy(prefixed, PREFIX_SIZE, start, end);
  const input = prefixed.subarray(0, PREFIX_SIZE + size);
  const largest = Math.min(sizeMax, size * RATIO_MAX);
  const expected = Math.min(largest, Math.ceil(size * expectedRatio));
  const block = attempt(library, input, expected) ?? (expected < largest ? attempt(library, input, largest) : null);
  const ratio = block === null ? RATIO_MAX : (block.length / size) * RATIO_MARGIN;
  expectedRatio = Math.max(ratio, expectedRatio / RATIO_MARGIN);
  return block;
}

function attempt(library: Lz4Module, input: Buffer, capacity: number): Buffer | null {
  input.writeUInt32LE(capacity, 0);
  try {
    return library.uncompressSync(input);
  } catch {
    return null;
  }
}

export function compressBlockNatively(block: Buffer): Buffer | null {
  return libraryFor(block.length)?.compressSync(block).subarray(PREFIX_SIZE) ?? null;
}

function libraryFor(blockSize: number): Lz4Module | null {
  return blockSize < BLOCK_SIZE_MIN ? null : nativeLz4.get();
}
