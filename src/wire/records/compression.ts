import { errorMessage } from '../../base/error-text.ts';
import { compressLz4, decompressLz4 } from './lz4.ts';
import type { CompressionType } from './record-batch.ts';
import { RecordError } from './record-error.ts';
import { owned, REUSED_SIZE } from './reused-memory.ts';
import { compressSnappy, decompressSnappy } from './snappy.ts';
import { compressZstd, decompressZstd } from './zstd.ts';

/**
 * The compression codecs of record batches. All are synchronous, so that an append is validated without an `await`.
 * Each library, including Node's zlib, is loaded on first use.
 */
const zlib = () => process.getBuiltinModule('node:zlib');

/**
 * The limit on the decompressed size of one batch. It equals the default of `socket.request.max.bytes`, which limits
 * the size of an uncompressed batch. Apache Kafka decompresses as a stream and has no such limit. docs/deviations.md
 * lists this difference.
 */
export const DECOMPRESSED_SIZE_MAX = 100 * 1024 * 1024;

const DEFAULT_ZSTD_LEVEL = 3;
/** The default size of zlib's output buffer. */
const GZIP_CHUNK_SIZE_MIN = 16 * 1024;
/** Deflate cannot compress by more than this factor. */
const GZIP_RATIO_MAX = 1032;

/** `level` has the meaning of Kafka's `compression.<codec>.level`. Null selects the codec's default. */
export function compress(type: CompressionType, level: number | null, bytes: Buffer): Buffer {
  switch (type) {
    case 'none':
      return bytes;
    case 'gzip':
      return zlib().gzipSync(bytes, level === null ? {} : { level });
    case 'snappy':
      return compressSnappy(bytes);
    case 'lz4':
      return compressLz4(bytes, level);
    case 'zstd':
      return compressZstd(bytes, level ?? DEFAULT_ZSTD_LEVEL);
    default:
      throw new RecordError('unknown-compression', `Unknown compression type ${type satisfies never}`);
  }
}

/**
 * Throws a RecordError of kind 'broken-compression' for corrupt data, or of kind 'too-large' if the result would exceed
 * `maxSize` bytes.
 */
export function decompress(type: CompressionType, bytes: Buffer, maxSize: number): Buffer {
  return owned(decompressTransiently(type, bytes, maxSize));
}

/** Like `decompress`, but saves a copy. The result is valid only until the next call of any function in this file. */
export function decompressTransiently(type: CompressionType, bytes: Buffer, maxSize: number): Buffer {
  switch (type) {
    case 'none':
      return bytes;
    case 'gzip':
      return decompressGzip(bytes, maxSize);
    case 'snappy':
      return decompressSnappy(bytes, maxSize);
    case 'lz4':
      return decompressLz4(bytes, maxSize);
    case 'zstd':
      return decompressZstd(bytes, maxSize);
    default:
      throw new RecordError('unknown-compression', `Unknown compression type ${type satisfies never}`);
  }
}

/**
 * Returns the size of zlib's output buffer, so that the result usually fits one buffer and is not concatenated. A gzip
 * member ends with its decompressed size. That size is only a hint, because it comes from the client.
 */
function gzipChunkSize(bytes: Buffer, maxSize: number): number {
  const declared = bytes.length < 4 ? 0 : bytes.readUInt32LE(bytes.length - 4);
  // zlib allocates another buffer if the output fills the first one exactly.
  return Math.max(GZIP_CHUNK_SIZE_MIN, Math.min(declared, bytes.length * GZIP_RATIO_MAX, maxSize, REUSED_SIZE) + 1);
}

function decompressGzip(bytes: Buffer, maxSize: number): Buffer {
  try {
    return zlib().gunzipSync(bytes, { maxOutputLength: maxSize, chunkSize: gzipChunkSize(bytes, maxSize) });
  } catch (error) {
    if ((error as { code?: unknown }).code === 'ERR_BUFFER_TOO_LARGE') {
      throw new RecordError('too-large', `The decompressed records exceed ${maxSize} bytes`);
    }
    throw new RecordError('broken-compression', `Corrupt gzip data: ${errorMessage(error)}`);
  }
}
