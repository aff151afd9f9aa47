/**
 * The compression codecs of record batches. All are synchronous, so that an ordinary append is validated without an
 * `await`. A large batch is handled in chunks and pieces, between which the caller yields. Each library, including
 * Node's zlib, is loaded on first use.
 */
import { CHUNK_SIZE, type Chunks, type DecompressionRules, type PieceCompressor } from './codec-types.ts';
import { compressGzip, decompressGzip, gzipChunks, gzipPieceCompressor } from './gzip.ts';
import { compressLz4, decompressLz4, lz4Chunks, lz4PieceCompressor } from './lz4.ts';
import type { CompressionType } from './record-batch.ts';
import { RecordError } from './record-error.ts';
import { owned } from './reused-memory.ts';
import { compressSnappy, decompressSnappy, snappyChunks, snappyPieceCompressor } from './snappy.ts';
import { compressZstd, decompressZstd, zstdPieceCompressor } from './zstd.ts';
import { zstdChunks } from './zstd-stream.ts';

const DEFAULT_ZSTD_LEVEL = 3;
const DEFAULT_GZIP_LEVEL = 6;
const KIB = 1024;

/** `level` has the meaning of Kafka's `compression.<codec>.level`. Null selects the codec's default. Only gzip and zstd have levels. */
export function compress(type: CompressionType, level: number | null, bytes: Buffer): Buffer {
  switch (type) {
    case 'none':
      return bytes;
    case 'gzip':
      return compressGzip(bytes, level);
    case 'snappy':
      return compressSnappy(bytes);
    case 'lz4':
      return compressLz4(bytes);
    case 'zstd':
      return compressZstd(bytes, level ?? DEFAULT_ZSTD_LEVEL);
    default:
      throw unknown(type);
  }
}

/** Returns the most bytes that can be compressed in one call without blocking the event loop for long. */
export function pieceSize(type: CompressionType, level: number | null): number {
  switch (type) {
    case 'none':
      return 8192 * KIB;
    case 'gzip':
      return (level ?? DEFAULT_GZIP_LEVEL) <= DEFAULT_GZIP_LEVEL ? 256 * KIB : 32 * KIB;
    case 'snappy':
    case 'lz4':
      return 2048 * KIB;
    case 'zstd':
      // Each piece becomes a frame, so the codec lowers its level for a large piece instead.
      return 8192 * KIB;
    default:
      throw unknown(type);
  }
}

/** `compress` must be called at least once before `end`, and no piece may be empty. */
export function pieceCompressor(type: CompressionType, level: number | null): PieceCompressor {
  switch (type) {
    case 'none':
      return { compress: (piece) => Buffer.from(piece), end: () => Buffer.alloc(0) };
    case 'gzip':
      return gzipPieceCompressor(level);
    case 'snappy':
      return snappyPieceCompressor();
    case 'lz4':
      return lz4PieceCompressor();
    case 'zstd':
      return zstdPieceCompressor(level ?? DEFAULT_ZSTD_LEVEL);
    default:
      throw unknown(type);
  }
}

/**
 * Throws a RecordError of kind 'broken-compression' for corrupt data, or of kind 'too-large' if the result would exceed
 * `maxSize` bytes.
 */
export function decompress(type: CompressionType, bytes: Buffer, maxSize: number, rules?: DecompressionRules): Buffer {
  return owned(decompressTransiently(type, bytes, maxSize, rules));
}

/** Like `decompress`, but saves a copy. The result is valid only until anything else is compressed or decompressed. */
export function decompressTransiently(
  type: CompressionType,
  bytes: Buffer,
  maxSize: number,
  rules?: DecompressionRules,
): Buffer {
  switch (type) {
    case 'none':
      return bytes;
    case 'gzip':
      return decompressGzip(bytes, maxSize, rules?.limitsParts === true);
    case 'snappy':
      return decompressSnappy(bytes, maxSize, rules?.limitsParts === true);
    case 'lz4':
      return decompressLz4(bytes, maxSize, rules);
    case 'zstd':
      return decompressZstd(bytes, maxSize, rules?.limitsParts === true);
    default:
      throw unknown(type);
  }
}

/** Decompresses data of any size in bounded memory. */
export function decompressedChunks(type: CompressionType, bytes: Buffer, isStrict = false): Chunks {
  switch (type) {
    case 'none':
      return plainChunks(bytes);
    case 'gzip':
      return gzipChunks(bytes);
    case 'snappy':
      return snappyChunks(bytes);
    case 'lz4':
      return lz4Chunks(bytes, isStrict);
    case 'zstd':
      return zstdChunks(bytes);
    default:
      throw unknown(type);
  }
}

function* plainChunks(bytes: Buffer): Chunks {
  for (let start = 0; start < bytes.length; start += CHUNK_SIZE) yield bytes.subarray(start, start + CHUNK_SIZE);
}

function unknown(type: never): RecordError {
  return new RecordError('unknown-compression', `Unknown compression type ${type}`);
}
