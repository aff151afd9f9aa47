/** Node's zlib module, for the gzip and zstd codecs. */

/** A start does not pay for loading this module. */
export const zlib = (): typeof import('node:zlib') => process.getBuiltinModule('node:zlib');

/**
 * Node's engine lives until a full garbage collection, and so would its output buffer, which would then cause such
 * collections. The engine's reference to the buffer is therefore cleared.
 */
export function decompressWith(
  method: 'gunzipSync' | 'zstdDecompressSync',
  source: Buffer,
  { maxOutputLength, chunkSize }: { readonly maxOutputLength: number; readonly chunkSize: number },
): Buffer {
  const result: unknown = zlib()[method](source, { maxOutputLength, chunkSize, info: true });
  const { buffer, engine } = result as { buffer: Buffer; engine: { _outBuffer: unknown } };
  engine._outBuffer = null;
  return buffer;
}
