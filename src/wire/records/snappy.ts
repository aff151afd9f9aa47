import { errorMessage } from '../../base/error-text.ts';
import { loadPackage } from '../../base/packages.ts';
import { requireFrom } from '../../base/require.ts';
import { RecordError } from './record-error.ts';
import { reusedOutput, withCapacity } from './reused-memory.ts';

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

/** The result may be in reused memory. */
export function decompressSnappy(source: Buffer, maxSize: number): Buffer {
  return isStream(source, 0) ? decompressStream(source, maxSize) : decompressBlock(source, maxSize);
}

function isStream(source: Buffer, position: number): boolean {
  if (source.length - position < HEADER_SIZE) return false;
  return source.compare(MAGIC, 0, MAGIC.length, position, position + MAGIC.length) === 0;
}

function decompressStream(source: Buffer, maxSize: number): Buffer {
  let target = reusedOutput();
  let written = 0;
  let position = 0;
  // Like snappy-java, treat fewer than four remaining bytes as the end of the stream.
  while (source.length - position >= 4) {
    if (isStream(source, position)) {
      if (source.readInt32BE(position + 8) < VERSION) throw corrupt('stream version below 1');
      position += HEADER_SIZE;
      continue;
    }
    const size = source.readInt32BE(position);
    position += 4;
    if (size < 0 || size > source.length - position) throw corrupt('a chunk is truncated');
    const block = decompressBlock(source.subarray(position, position + size), maxSize - written);
    target = withCapacity(target, written + block.length, written, maxSize);
    written += block.copy(target, written);
    position += size;
  }
  return target.subarray(0, written);
}

function decompressBlock(block: Buffer, maxSize: number): Buffer {
  // The library allocates as many bytes as the block declares, so the declared size is validated first.
  const size = announcedSize(block);
  if (size < 0 || size > block.length * EXPANSION_MAX) throw corrupt('invalid uncompressed size');
  if (size > maxSize) throw new RecordError('too-large', `The decompressed records exceed ${maxSize} bytes`);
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
