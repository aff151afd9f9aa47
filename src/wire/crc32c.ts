import portable from 'crc-32/crc32c.js';
import { OptionalPackage } from '../base/packages.ts';
import { requireFrom } from '../base/require.ts';

/**
 * CRC-32C (Castagnoli), the checksum of record batches. A native library handles long inputs. The `crc-32` package,
 * which is plain JavaScript, handles short inputs, all inputs until the library is loaded, and platforms without it.
 */

/** The smallest input size for which the native library was measured to be faster. */
export const NATIVE_SIZE_MIN = 160;
/**
 * The native library is loaded once JavaScript has processed this many bytes in inputs of at least `NATIVE_SIZE_MIN`,
 * unless the CLI requests it earlier. A starting broker checksums less, so startup does not pay for loading it.
 */
const NATIVE_AFTER_BYTES = 1 << 20;

type NativeCrc = (input: Uint8Array, initial?: number) => number;

export const nativeCrc32c = new OptionalPackage(
  { name: '@node-rs/crc32', consequence: 'checksums are computed in JavaScript, which is slower' },
  // The cast restates the package's own type declaration for this function.
  () => (requireFrom(import.meta.url)('@node-rs/crc32') as { crc32c: NativeCrc }).crc32c,
);
let scriptedBytes = 0;

/** CRC-32C of `buffer[start, end)`, unsigned. */
export function crc32c(buffer: Uint8Array, start: number, end: number): number {
  if (end - start >= NATIVE_SIZE_MIN) {
    if (!nativeCrc32c.isResolved) scriptedBytes += end - start;
    const native = nativeCrc32c.isResolved || scriptedBytes >= NATIVE_AFTER_BYTES ? nativeCrc32c.get() : null;
    if (native !== null) return native(viewOf(buffer, start, end));
  }
  return scriptCrc32c(buffer, start, end);
}

/** The JavaScript implementation of `crc32c`. */
export function scriptCrc32c(buffer: Uint8Array, start: number, end: number): number {
  return portable.buf(viewOf(buffer, start, end)) >>> 0;
}

/** A plain Uint8Array view is several times cheaper to create than a Buffer view. */
function viewOf(buffer: Uint8Array, start: number, end: number): Uint8Array {
  return new Uint8Array(buffer.buffer, buffer.byteOffset + start, end - start);
}
