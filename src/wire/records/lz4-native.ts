/**
 * Compresses LZ4 blocks with the `lz4-napi` package.
 *
 * The package's results are freed only after a garbage collection and a later event-loop iteration. Code that compresses
 * many batches must therefore yield to the event loop regularly.
 */
import { OptionalPackage } from '../../base/packages.ts';
import { requireFrom } from '../../base/require.ts';

/** The package's block format starts with the decompressed size, as a little-endian uint32. */
const PREFIX_SIZE = 4;
/** For a smaller block, the call into the library takes longer than the JavaScript code. */
const BLOCK_SIZE_MIN = 512;

interface Lz4Module {
  compressSync(input: Buffer): Buffer;
}

export const nativeLz4 = new OptionalPackage(
  { name: 'lz4-napi', consequence: 'lz4 batches are compressed in JavaScript, which is slower' },
  // The cast restates the package's own type declarations.
  () => requireFrom(import.meta.url)('lz4-napi') as Lz4Module,
);

/** Returns null if the caller must use the JavaScript compressor. */
export function compressBlockNatively(block: Buffer): Buffer | null {
  if (block.length < BLOCK_SIZE_MIN) return null;
  return nativeLz4.get()?.compressSync(block).subarray(PREFIX_SIZE) ?? null;
}
