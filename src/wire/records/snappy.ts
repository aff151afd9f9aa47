import { errorMessage } from '../../base/error-text.ts';
import { loadPackage } from '../../base/packages.ts';
import { requireFrom } from '../../base/require.ts';
import { CHUNK_INPUT_SIZE, type Chunks, type PieceCompressor } from './codec-types.ts';
import { RecordError } from './record-error.ts';
import { REUSED_SIZE, reusedOutput, withCapacity } from './reused-memory.ts';
import { snappyBlockChunks } from './snappy-block-decoder.ts';

/**
 * Reads and writes Snappy data. Kafka's clients use two framings. librdkafka, franz-go and others send one raw block.
 * Java clients send snappy-java's stream format, which Kafka itself also writes:
 *
 *     0x82 "SNAPPY" 0x00 | version int32 | lowest compatible version int32 | chunks
 *     chunk: size int32 | raw block (32 KiB of input)
 *
 * Several such streams may follow each other. All integers are big-endian.
 */
const MAGIC = Buffer.from([0x82, 0x53, 0x4e, 0x41, 0x50, 0x50, 0x59, 0x00]);
const HEADER_SIZE = 16;
const CHUNK_SIZE = 32 * 1024;
const VERSION = 1;
/** The maximum ratio of decompressed to compressed size. At best, a raw block encodes a 64-byte copy in 3 bytes. */
const EXPANSION_MAX = 22;
/** The number of chunks that `limitsParts` allows. Java clients write 256 chunks for 8 MiB. */
const CHUNKS_MAX = 2048;

interface SnappyModule {
  compressSync(input: Buffer, options: { copyOutputData: boolean }): Buffer;
  uncompressSync(input: Buffer, options: { copyOutputData: boolean; asBuffer: true }): Buffer;
}
let loaded: SnappyModule | undefined;

function snappy(): SnappyModule {
  // The package declares its result as string | Buffer, but the result is always a Buffer if `asBuffer` is set.
  loaded ??= loadPackage(
    { name: 'snappy', consequence: 'snappy batches cannot be compressed or decompressed' },
    () => requireFrom(import.meta.url)('snappy') as SnappyModule,
  );
  return loaded;
}

export function compressSnappy(source: Buffer): Buffer {
  const header = Buffer.alloc(HEADER_SIZE);
  MAGIC.copy(header);
  header.writeInt32BE(VERSION, 8);
  header.writeInt32BE(VERSION, 12);
  const parts: Buffer[] = [header];
  for (let start = 0; start < source.length; start += CHUNK_SIZE) {
    const block = snappy().compressSync(source.subarray(start, start + CHUNK_SIZE), { copyOutputData: true });
    const size = Buffer.allocUnsafe(4);
    size.writeInt32BE(block.length);
    parts.push(size, block);
  }
  return Buffer.concat(parts);
}

export function snappyPieceCompressor(): PieceCompressor {
  let isFirst = true;
  return {
    compress(piece) {
      const start = isFirst ? 0 : HEADER_SIZE;
      isFirst = false;
      return compressSnappy(piece).subarray(start);
    },
    end: () => Buffer.alloc(0),
  };
}

/** The result may be in reused memory. */
export function decompressSnappy(source: Buffer, maxSize: number, limitsParts: boolean): Buffer {
  if (!isStream(source, 0)) return decompressBlock(source, maxSize);
  let target = reusedOutput();
  let written = 0;
  let count = 0;
  for (let position = 0; hasPart(source, position);) {
    if (limitsParts && ++count > CHUNKS_MAX) {
      throw new RecordError('too-large', `The snappy data has more than ${CHUNKS_MAX} chunks`);
    }
    const block = blockAt(source, position);
    position += partSize(block);
    if (block === null) continue;
    const content = decompressBlock(block, maxSize - written);
    target = withCapacity(target, written + content.length, written, maxSize);
    written += content.copy(target, written);
  }
  return target.subarray(0, written);
}

export function* snappyChunks(source: Buffer): Chunks {
  if (!isStream(source, 0)) return yield* blockChunks(source);
  // Small blocks are combined into one chunk, so that the caller does not yield after each.
  let small: Buffer[] = [];
  let inputEnd = CHUNK_INPUT_SIZE;
  for (let position = 0; hasPart(source, position);) {
    const block = blockAt(source, position);
    position += partSize(block);
    const isSmall = block !== null && block.length < CHUNK_INPUT_SIZE;
    if (isSmall) small.push(decompressBlock(block, REUSED_SIZE));
    if (position < inputEnd) continue;
    yield Buffer.concat(small);
    small = [];
    inputEnd = position + CHUNK_INPUT_SIZE;
    if (block !== null && !isSmall) yield* blockChunks(block);
  }
  yield Buffer.concat(small);
}

function* blockChunks(block: Buffer): Chunks {
  const size = checkedSize(block);
  if (size <= REUSED_SIZE) yield decompressBlock(block, size);
  else yield* snappyBlockChunks(block, size);
}

/** Like snappy-java, this treats fewer than four remaining bytes as the end of the stream. */
function hasPart(source: Buffer, position: number): boolean {
  return source.length - position >= 4;
}

/** Returns the raw block of the chunk at `position`, or null if a stream header is there. */
function blockAt(source: Buffer, position: number): Buffer | null {
  if (isStream(source, position)) {
    if (source.readInt32BE(position + 8) < VERSION) throw corrupt('stream version below 1');
    return null;
  }
  const size = source.readInt32BE(position);
  const start = position + 4;
  if (size < 0 || size > source.length - start) throw corrupt('a chunk is truncated');
  return source.subarray(start, start + size);
}

function partSize(block: Buffer | null): number {
  return block === null ? HEADER_SIZE : 4 + block.length;
}

function isStream(source: Buffer, position: number): boolean {
  if (source.length - position < HEADER_SIZE) return false;
  return source.compare(MAGIC, 0, MAGIC.length, position, position + MAGIC.length) === 0;
}

/** The library allocates as many bytes as the block declares, so the declared size is validated first. */
function checkedSize(block: Buffer): number {
  const size = announcedSize(block);
  if (size < 0 || size > block.length * EXPANSION_MAX) throw corrupt('invalid uncompressed size');
  return size;
}

function decompressBlock(block: Buffer, maxSize: number): Buffer {
  if (checkedSize(block) > maxSize) {
    throw new RecordError('too-large', `The decompressed records exceed ${maxSize} bytes`);
  }
  const { uncompressSync } = snappy();
  try {
    return uncompressSync(block, { copyOutputData: true, asBuffer: true });
  } catch (error) {
    throw corrupt(errorMessage(error));
  }
}

/** Reads the uncompressed size, a varint at the start of a raw block. Returns -1 if the varint is invalid. */
function announcedSize(block: Buffer): number {
  let size = 0;
  for (let i = 0; i < 5 && i < block.length; i++) {
    size += (block[i]! & 0x7f) * 2 ** (7 * i);
    if (block[i]! < 0x80) return size;
  }
  return -1;
}

function corrupt(reason: string): RecordError {
  return new RecordError('broken-compression', `Corrupt snappy data: ${reason}`);
}
