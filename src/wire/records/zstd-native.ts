/**
 * Decompresses ordinary zstd frames with a prebuilt libzstd, which needs less CPU time than the decoders in zstd.ts. The
 * package has no output limit, so it gets only frames whose block headers prove that the output is small.
 *
 * The package's results are freed only after a garbage collection and a later event-loop iteration. Code that processes
 * many batches must therefore yield to the event loop regularly.
 */
import { OptionalPackage } from '../../base/packages.ts';
import { requireFrom } from '../../base/require.ts';

const OUTPUT_SIZE_MAX = 8 * 1024 * 1024;
/** Limits the memory that waits to be freed to this multiple of the compressed data that was read since the last yield. */
const RATIO_MAX = 64;
/** The package allocates a decoder and a window of up to 128 MiB per call, which is slow for a batch of tiny frames. */
const FRAME_SIZE_MIN = 2048;

interface Decoder {
  decodeSync(frame: Buffer): Buffer;
}

export const nativeZstd = new OptionalPackage<Decoder>(
  { name: '@toondepauw/node-zstd', consequence: 'zstd batches are decompressed more slowly' },
  () => {
    // The cast restates the package's own type declarations.
    const library = requireFrom(import.meta.url)('@toondepauw/node-zstd') as { Decoder: new () => Decoder };
    return new library.Decoder();
  },
);

/**
 * `blocksSizeMax` is the most that the frame's blocks can decompress to. Returns null if the caller must use another
 * decoder, which includes the case of a corrupt frame.
 */
export function decompressFrameNatively(frame: Buffer, blocksSizeMax: number): Buffer | null {
  if (frame.length < FRAME_SIZE_MIN) return null;
  if (blocksSizeMax > Math.min(OUTPUT_SIZE_MAX, frame.length * RATIO_MAX)) return null;
  try {
    return nativeZstd.get()?.decodeSync(frame) ?? null;
  } catch {
    return null;
  }
}
