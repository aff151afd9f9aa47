import {
  CHUNK_INPUT_SIZE,
  CHUNK_SIZE,
  type Chunks,
  type DecompressionRules,
  type PieceCompressor,
} from './codec-types.ts';
import { compressBlock } from './lz4-block.ts';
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
const END_MARK_SIZE = 4;
/** The number of blocks that `limitsParts` allows. Java clients write 128 blocks for 8 MiB. */
const BLOCKS_MAX = 2048;

/** Iterates over the blocks of a frame. Throws RecordError. */
class FrameReader {
  readonly blockSizeMax: number;
  readonly #source: Buffer;
  readonly #isStrict: boolean;
  readonly #blockSizeId: number;
  readonly #hasBlockChecksums: boolean;
  /** The bounds of the current block's bytes, and the position of the next block. */
  #start = 0;
  #end = 0;
  #next: number;
  #isStored = false;

  constructor(source: Buffer, isStrict: boolean) {
    if (source.length < HEADER_SIZE) throw corrupt('the frame header is truncated');
    if (source.readUInt32LE(0) !== MAGIC) throw corrupt('not an LZ4 frame');
    const flags = source[4]!;
    const descriptor = source[5]!;
    // Apache Kafka also rejects linked blocks, a dictionary, reserved bits and other versions.
    if (flags >>> 6 !== 1 || (flags & 0x20) === 0 || (flags & 0x03) !== 0)
      throw corrupt(`unsupported frame flags ${flags}`);
    this.#blockSizeId = descriptor >>> 4;
    if ((descriptor & 0x8f) !== 0 || this.#blockSizeId < 4) throw corrupt(`unsupported block descriptor ${descriptor}`);
    const headerEnd = 6 + ((flags & 0x08) !== 0 ? 8 : 0);
    if (source.length <= headerEnd) throw corrupt('the frame header is truncated');
    if (source[headerEnd] !== ((xxHash32(source, 4, headerEnd) >>> 8) & 0xff)) throw corrupt('wrong header checksum');
    this.blockSizeMax = 1 << (2 * this.#blockSizeId + 8);
    this.#source = source;
    this.#isStrict = isStrict;
    this.#hasBlockChecksums = (flags & 0x10) !== 0;
    this.#next = headerEnd + 1;
    if (this.#next + END_MARK_SIZE > source.length) throw corrupt('the stream is truncated');
  }

  /** The position after the current block. */
  get position(): number {
    return this.#next;
  }

  get hasNext(): boolean {
    return this.#source.readUInt32LE(this.#next) !== 0;
  }

  /** The most that the current block can decompress to. A compressed block expands by a factor of 255 at most. */
  get contentSizeMax(): number {
    const size = this.#end - this.#start;
    return this.#isStored ? size : Math.min(this.blockSizeMax, size * 255);
  }

  next(): void {
    const source = this.#source;
    const word = source.readUInt32LE(this.#next);
    this.#isStored = word >= INCOMPRESSIBLE;
    const size = this.#isStored ? word - INCOMPRESSIBLE : word;
    if (size > this.blockSizeMax) throw corrupt(`block of ${size} bytes, the frame allows ${this.blockSizeMax}`);
    this.#start = this.#next + 4;
    this.#end = this.#start + size;
    this.#next = this.#end + (this.#hasBlockChecksums ? 4 : 0);
    // Every block is followed by another block or by the end mark.
    if (this.#next + END_MARK_SIZE > source.length) throw corrupt('the stream is truncated');
    if (this.#hasBlockChecksums && xxHash32(source, this.#start, this.#end) !== source.readUInt32LE(this.#end)) {
      throw corrupt('wrong block checksum');
    }
  }

  /** Returns the content of the current block in reused memory, or null if the caller must use `decodeInto`. */
  decodeInWasm(sizeMax: number): Buffer | null {
    if (this.#isStored) return null;
    return decompressBlockInWasm(this.#source, this.#start, this.#end, sizeMax, this.#blockSizeId);
  }

  /**
   * Writes the content of the current block at `position`, and returns the next position, which is `maxSize` at most.
   * This decoder has the last word on a block that the library rejects.
   */
  decodeInto(target: Buffer, position: number, maxSize: number): number {
    if (this.#isStored) {
      if (position + this.contentSizeMax > maxSize) throw tooLarge(maxSize);
      return position + this.#source.copy(target, position, this.#start, this.#end);
    }
    const limit = Math.min(maxSize, target.length, position + this.blockSizeMax);
    const strictSize = this.#isStrict ? this.blockSizeMax : null;
    const after = decompressBlock(this.#source, this.#start, this.#end, target, position, limit, strictSize);
    if (after === -1) throw corrupt('a block cannot be decoded');
    if (after === -2) throw limit === maxSize ? tooLarge(maxSize) : corrupt('a block is too long');
    return after;
  }
}

/** The result may be in reused memory. */
export function decompressLz4(source: Buffer, maxSize: number, rules: DecompressionRules | undefined): Buffer {
  const frame = new FrameReader(source, rules?.isStrict === true);
  let target = reusedOutput();
  let written = 0;
  for (let count = 1; frame.hasNext; count++) {
    if (count > BLOCKS_MAX && rules?.limitsParts === true) {
      throw new RecordError('too-large', `The lz4 data has more than ${BLOCKS_MAX} blocks`);
    }
    frame.next();
    const block = frame.decodeInWasm(Math.min(maxSize - written, frame.blockSizeMax));
    // The only block of a frame needs no copy.
    if (block !== null && written === 0 && !frame.hasNext) return block;
    target = withCapacity(target, written + frame.contentSizeMax, written, maxSize);
    written = block === null ? frame.decodeInto(target, written, maxSize) : written + block.copy(target, written);
  }
  return target.subarray(0, written);
}

export function* lz4Chunks(source: Buffer, isStrict: boolean): Chunks {
  const frame = new FrameReader(source, isStrict);
  const target = Buffer.allocUnsafeSlow(CHUNK_SIZE + frame.blockSizeMax);
  while (frame.hasNext) {
    const inputEnd = frame.position + CHUNK_INPUT_SIZE;
    let written = 0;
    while (frame.hasNext && written < CHUNK_SIZE && frame.position < inputEnd) {
      frame.next();
      const block = frame.decodeInWasm(frame.blockSizeMax);
      written =
        block === null
          ? frame.decodeInto(target, written, Number.POSITIVE_INFINITY)
          : written + block.copy(target, written);
    }
    yield target.subarray(0, written);
  }
}

export function lz4PieceCompressor(): PieceCompressor {
  let isFirst = true;
  return {
    compress(piece) {
      const start = isFirst ? 0 : HEADER_SIZE;
      isFirst = false;
      // The copy releases the frame's buffer, which is as large as the piece.
      return Buffer.from(compressLz4(piece).subarray(start, -END_MARK_SIZE));
    },
    end: () => Buffer.alloc(END_MARK_SIZE),
  };
}

/** There is no level, because `lz4-napi` has only LZ4's fast mode, which Kafka uses at its default level. */
export function compressLz4(source: Buffer): Buffer {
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
    const block = compressBlockNatively(source.subarray(start, end));
    let size = 0;
    if (block === null) size = compressBlock(source, start, end, target, position + 4, limit);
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
