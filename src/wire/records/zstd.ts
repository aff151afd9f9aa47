import { errorMessage } from '../../base/error-text.ts';
import type { PieceCompressor } from './codec-types.ts';
import { RecordError } from './record-error.ts';
import { owned, REUSED_SIZE } from './reused-memory.ts';
import { decompressWith, zlib } from './zlib.ts';
import { decompressFrameNatively } from './zstd-native.ts';

/**
 * The zstd codec. Before a frame is decompressed, its block headers are read to compute an upper bound on its
 * decompressed size. If that bound is small, zstd-native.ts decompresses the frame. Everything else uses Node's built-in
 * zstd, which can limit its output.
 *
 *     frame: magic 0xFD2FB528 | descriptor | [window] | [dictionary id] | [content size] | blocks | [checksum 4]
 *     block: 3 bytes LE: last (1 bit), type (2), size (21) | bytes; type: 0 raw, 1 one byte repeated, 2 compressed
 *     skippable frame: magic 0x184D2A50 to 5F | size | bytes
 *
 * Several frames may follow each other (RFC 8878).
 */
const FRAME_MAGIC = 0xfd2fb528;
const SKIPPABLE_MAGIC = 0x184d2a50;
const BLOCK_SIZE_MAX = 128 * 1024;
const SINGLE_SEGMENT = 0x20;
const WINDOW_POSITION = 5;
/** The descriptor of the largest window that libzstd's streaming decoder accepts, 128 MiB. */
const WINDOW_DESCRIPTOR_MAX = 17 << 3;
/** The smallest output buffer that Node's zlib module accepts. */
const CHUNK_SIZE_MIN = 64;
/** Limits the output buffer to this multiple of the frame size, because a tiny frame can have a huge upper bound. */
const CHUNK_RATIO_MAX = 64;
/** The limits of `limitsParts`. Clients write one frame, with 64 blocks for 8 MiB unless they split their blocks. */
const FRAMES_MAX = 8;
const BLOCKS_MAX = 1024;

export function compressZstd(source: Buffer, level: number): Buffer {
  const { zstdCompressSync, constants } = zlib();
  const params = { [constants.ZSTD_c_compressionLevel]: Math.min(level, levelMax(source.length)) };
  return zstdCompressSync(source, { params });
}

/** A frame is compressed in one call, which would block the event loop for seconds at a high level. */
function levelMax(size: number): number {
  if (size <= BLOCK_SIZE_MAX) return Number.POSITIVE_INFINITY;
  if (size <= 1024 * 1024) return 9;
  return size <= 4 * 1024 * 1024 ? 3 : 1;
}

/** Writes one frame per piece, because Node's synchronous API cannot continue a frame in a later call. */
export function zstdPieceCompressor(level: number): PieceCompressor {
  return { compress: (piece) => compressZstd(piece, level), end: () => Buffer.alloc(0) };
}

/** The result may be in reused memory. */
export function decompressZstd(source: Buffer, maxSize: number, limitsParts: boolean): Buffer {
  const parts: Buffer[] = [];
  let written = 0;
  let blocksLeft = limitsParts ? BLOCKS_MAX : Number.POSITIVE_INFINITY;
  for (let position = 0, count = 1; position < source.length; count++) {
    if (limitsParts && count > FRAMES_MAX) throw tooManyParts();
    const frame = readFrame(source, position, blocksLeft);
    blocksLeft -= frame.blockCount;
    if (!frame.skippable) {
      if (frame.sizeMin > maxSize - written) throw tooLarge(maxSize);
      // Allow one byte more than the maximum, so that oversized output can be distinguished from output of exactly the
      // maximum size.
      const limit = Math.min(frame.sizeMax, maxSize - written + 1);
      const bytes = source.subarray(position, frame.end);
      const part = decompressFrameNatively(bytes, frame.blocksSizeMax) ?? decompressFrame(bytes, frame, limit, maxSize);
      // libzstd's streaming decoder skips this check if the last block is empty.
      if (part.length < frame.sizeMin) throw corrupt('the content is shorter than the frame header declares');
      written += part.length;
      if (written > maxSize) throw tooLarge(maxSize);
      parts.push(frame.end < source.length ? owned(part) : part);
    }
    position = frame.end;
  }
  return parts.length === 1 ? parts[0]! : Buffer.concat(parts, written);
}

function decompressFrame(bytes: Buffer, frame: Frame, limit: number, maxSize: number): Buffer {
  // Node rejects a limit of zero.
  const maxOutputLength = Math.max(1, limit);
  // With a buffer of this size, the output usually needs no concatenation.
  const chunkSize = Math.max(CHUNK_SIZE_MIN, Math.min(limit + 1, bytes.length * CHUNK_RATIO_MAX, REUSED_SIZE));
  try {
    return decompressWith('zstdDecompressSync', withSmallWindow(bytes, frame.blocksSizeMax), {
      maxOutputLength,
      chunkSize,
    });
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ERR_BUFFER_TOO_LARGE')
      throw frame.sizeMax > limit ? tooLarge(maxSize) : corrupt('the content is longer than the frame header declares');
    throw corrupt(errorMessage(error));
  }
}

interface Frame {
  readonly skippable: boolean;
  /** Position after the frame. */
  readonly end: number;
  /** The lower and upper bounds of the decompressed size. */
  readonly sizeMin: number;
  readonly sizeMax: number;
  /** An upper bound that does not trust the declared content size. */
  readonly blocksSizeMax: number;
  readonly blockCount: number;
}

function readFrame(source: Buffer, start: number, blocksMax: number): Frame {
  const magic = integer(source, start, 4);
  if (magic >>> 4 === SKIPPABLE_MAGIC >>> 4) {
    const end = start + 8 + integer(source, start + 4, 4);
    if (end > source.length) throw corrupt('the stream is truncated');
    return { skippable: true, end, sizeMin: 0, sizeMax: 0, blocksSizeMax: 0, blockCount: 0 };
  }
  if (magic !== FRAME_MAGIC) throw corrupt('not a zstd frame');

  const descriptor = integer(source, start + 4, 1);
  const singleSegment = (descriptor & SINGLE_SEGMENT) !== 0;
  const dictionaryIdSize = [0, 1, 2, 4][descriptor & 3]!;
  const contentSizeSize = [singleSegment ? 1 : 0, 2, 4, 8][descriptor >>> 6]!;
  let position = start + 5 + (singleSegment ? 0 : 1) + dictionaryIdSize;
  let contentSize = -1;
  if (contentSizeSize > 0) {
    contentSize = integer(source, position, contentSizeSize) + (contentSizeSize === 2 ? 256 : 0);
    position += contentSizeSize;
  }

  let sizeMin = 0;
  let sizeMax = 0;
  let blockCount = 0;
  for (let last = false; !last;) {
    if (++blockCount > blocksMax) throw tooManyParts();
    const header = integer(source, position, 3);
    position += 3;
    last = (header & 1) !== 0;
    const type = (header >>> 1) & 3;
    const size = header >>> 3;
    if (type === 3 || size > BLOCK_SIZE_MAX) throw corrupt('a block header is invalid');
    position += type === 1 ? 1 : size;
    if (type !== 2) sizeMin += size;
    sizeMax += type === 2 ? BLOCK_SIZE_MAX : size;
  }

  if ((descriptor & 4) !== 0) position += 4;
  if (position > source.length) throw corrupt('the stream is truncated');
  if (contentSize > sizeMax) throw corrupt('the content is shorter than the frame header declares');

  return contentSize >= 0
    ? {
        skippable: false,
        end: position,
        sizeMin: contentSize,
        sizeMax: contentSize,
        blocksSizeMax: sizeMax,
        blockCount,
      }
    : { skippable: false, end: position, sizeMin, sizeMax, blocksSizeMax: sizeMax, blockCount };
}

/**
 * Reads a little-endian integer. Values beyond 2^53 are rounded, which is harmless because such a size exceeds every
 * limit either way.
 */
function integer(source: Buffer, position: number, size: number): number {
  if (position + size > source.length) throw corrupt('the stream is truncated');
  let value = 0;
  for (let i = size - 1; i >= 0; i--) value = value * 256 + source[position + i]!;
  return value;
}

/**
 * Returns the frame, or a copy that declares a smaller window which still holds all of its content. Node's decoder
 * allocates the declared window and reports it to V8, so every tiny frame with a huge window would trigger a full
 * garbage collection.
 */
export function withSmallWindow(frame: Buffer, blocksSizeMax: number): Buffer {
  // A single-segment frame has no window descriptor.
  if ((frame[WINDOW_POSITION - 1]! & SINGLE_SEGMENT) !== 0) return frame;
  // The descriptor's high five bits hold the window's binary logarithm minus 10. The window also limits the block size.
  const needed = (Math.ceil(Math.log2(Math.max(blocksSizeMax, BLOCK_SIZE_MAX))) - 10) << 3;
  const declared = frame[WINDOW_POSITION]!;
  if (declared <= needed || declared > WINDOW_DESCRIPTOR_MAX) return frame;
  const copy = Buffer.from(frame);
  copy[WINDOW_POSITION] = needed;
  return copy;
}

function corrupt(reason: string): RecordError {
  return new RecordError('broken-compression', `Corrupt zstd data: ${reason}`);
}

function tooManyParts(): RecordError {
  return new RecordError('too-large', `The zstd data has more than ${FRAMES_MAX} frames or ${BLOCKS_MAX} blocks`);
}

function tooLarge(maxSize: number): RecordError {
  return new RecordError('too-large', `The decompressed records exceed ${maxSize} bytes`);
}
