import { compressBlock, compressBlockThoroughly } from './lz4-block.ts';
import { decompressBlock } from './lz4-block-decoder.ts';
import { compressBlockNatively } from './lz4-native.ts';
import { decompressBlockInWasm } from './lz4-wasm.ts';
import { RecordError } from './record-error.ts';
import { reusedOutput, withCapacity } from './reused-memory.ts';
import { xxHash32 } from './xx-hash32.ts';

/**
 * Reads and writes LZ4 frames as Kafka does, with independent blocks and no dictionary. A library handles only the
 * blocks, because no library's frame reader enforces an output limit or accepts the same input as Kafka.
 *
 *     magic 0x184D2204 LE | FLG | BD | [content size 8] | header checksum | blocks | end mark 0 | [content checksum 4]
 *     block: size LE, highest bit set where stored uncompressed | bytes | [block checksum 4]
 *
 * Like Kafka, the reader ignores the content checksum and any bytes after the first frame.
 */
const MAGIC = 0x184d2204;
const INCOMPRESSIBLE = 0x8000_0000;
/** The block size id of written frames. It selects 64 KiB blocks, as Kafka does. A producer may use up to 4 MiB. */
const BLOCK_SIZE_ID = 4;
const BLOCK_SIZE = 1 << 16;
/** The FLG byte of written frames, which selects format version 1 and independent blocks. */
const FLG = 0x60;
const HEADER_SIZE = 7;
/**
 * The default compression level. Kafka uses LZ4's fast compressor at this level, and LZ4's high-compression mode at
 * every other level (KIP-390).
 */
const DEFAULT_LEVEL = 9;
/**
 * The maximum number of earlier positions that the compressor tries when it searches for a match. Trying more barely
 * improves the compression, and blocks the event loop for longer.
 */
const SEARCH_DEPTH_MAX = 256;

/** The result may be in reused memory. */
export function decompressLz4(source: Buffer, maxSize: number): Buffer {
  if (source.length < HEADER_SIZE) throw corrupt('the frame header is truncated');
  if (source.readUInt32LE(0) !== MAGIC) throw corrupt('not an LZ4 frame');
  const flags = source[4]!;
  const descriptor = source[5]!;
  // Apache Kafka also rejects linked blocks, a dictionary, reserved bits and other versions.
  if (flags >>> 6 !== 1 || (flags & 0x20) === 0 || (flags & 0x03) !== 0)
    throw corrupt(`unsupported frame flags ${flags}`);
  const blockSizeId = descriptor >>> 4;
  if ((descriptor & 0x8f) !== 0 || blockSizeId < 4) throw corrupt(`unsupported block descriptor ${descriptor}`);
  const blockSizeMax = 1 << (2 * blockSizeId + 8);
  const blockChecksum = (flags & 0x10) !== 0;
  const headerEnd = 6 + ((flags & 0x08) !== 0 ? 8 : 0);
  if (source.length <= headerEnd) throw corrupt('the frame header is truncated');
  if (source[headerEnd] !== ((xxHash32(source, 4, headerEnd) >>> 8) & 0xff)) throw corrupt('wrong header checksum');

  let position = headerEnd + 1;
  let target = reusedOutput();
  let written = 0;
  for (;;) {
    if (position + 4 > source.length) throw corrupt('the stream is truncated');
    const word = source.readUInt32LE(position);
    position += 4;
    if (word === 0) break;
    const stored = word >= INCOMPRESSIBLE;
    const size = stored ? word - INCOMPRESSIBLE : word;
    if (size > blockSizeMax) throw corrupt(`block of ${size} bytes, the frame allows ${blockSizeMax}`);
    const end = position + size;
    const next = end + (blockChecksum ? 4 : 0);
    // Every block is followed by another block or by the end mark.
    if (next + 4 > source.length) throw corrupt('the stream is truncated');
    if (blockChecksum && xxHash32(source, position, end) !== source.readUInt32LE(end)) {
      throw corrupt('wrong block checksum');
    }
    // A block of n bytes decompresses to at most 255 * n bytes.
    const needed = stored ? size : Math.min(blockSizeMax, size * 255);
    target = withCapacity(target, written + needed, written, maxSize);
    if (stored) {
      if (written + size > maxSize) throw tooLarge(maxSize);
      written += source.copy(target, written, position, end);
    } else {
      const limit = Math.min(maxSize, target.length, written + blockSizeMax);
      const block = decompressBlockInWasm(source, position, end, limit - written);
      // The only block of a frame needs no copy.
      if (block !== null && written === 0 && source.readUInt32LE(next) === 0) return block;
      // The JavaScript decoder has the last word on a block that the library rejects. It also accepts a block with fewer
      // than five literals after its last match, which a stored batch may contain.
      const after =
        block === null
          ? decompressBlock(source, position, end, target, written, limit)
          : written + block.copy(target, written);
      if (after === -1) throw corrupt('a block cannot be decoded');
      if (after === -2) throw limit === maxSize ? tooLarge(maxSize) : corrupt('a block is too long');
      written = after;
    }
    position = next;
  }
  return target.subarray(0, written);
}

/** `level` is Kafka's `compression.lz4.level`, from 1 to 17. Null selects the default. */
export function compressLz4(source: Buffer, level: number | null = null): Buffer {
  const depth = level === null || level === DEFAULT_LEVEL ? 0 : Math.min(SEARCH_DEPTH_MAX, 2 ** (level - 1));
  const blocks = Math.ceil(source.length / BLOCK_SIZE);
  // This size is always enough, because a block that compression does not shrink is stored uncompressed.
  const target = Buffer.allocUnsafe(HEADER_SIZE + blocks * 4 + source.length + 4);
  target.writeUInt32LE(MAGIC, 0);
  target[4] = FLG;
  target[5] = BLOCK_SIZE_ID << 4;
  target[6] = (xxHash32(target, 4, 6) >>> 8) & 0xff;
  let position = HEADER_SIZE;
  for (let start = 0; start < source.length; start += BLOCK_SIZE) {
    const end = Math.min(source.length, start + BLOCK_SIZE);
    const limit = position + 4 + (end - start) - 1;
    const block = depth === 0 ? compressBlockNatively(source.subarray(start, end)) : null;
    let size = 0;
    if (depth > 0) size = compressBlockThoroughly({ source, start, end, target, position: position + 4, limit, depth });
    else if (block === null) size = compressBlock(source, start, end, target, position + 4, limit);
    else if (block.length < end - start) size = block.copy(target, position + 4);
    if (size === 0) {
      target.writeUInt32LE(INCOMPRESSIBLE + (end - start), position);
      source.copy(target, position + 4, start, end);
      position += 4 + (end - start);
    } else {
      target.writeUInt32LE(size, position);
      position += 4 + size;
    }
  }
  target.writeUInt32LE(0, position);
  return target.subarray(0, position + 4);
}

function corrupt(reason: string): RecordError {
  return new RecordError('broken-compression', `Corrupt lz4 data: ${reason}`);
}

function tooLarge(maxSize: number): RecordError {
  return new RecordError('too-large', `The decompressed records exceed ${maxSize} bytes`);
}
