/**
 * Decompresses one large raw Snappy block in chunks, which the library cannot do. A block is its decompressed size as a
 * varint, followed by elements. The low two bits of an element's first byte give its type:
 *
 *     0 literal: length - 1 in the high 6 bits, where 60 to 63 mean that it follows in 1 to 4 bytes | bytes
 *     1 copy:    length - 4 in 3 bits, the distance's high bits in 3 bits | the distance's low byte
 *     2, 3 copy: length - 1 in the high 6 bits | distance in 2 or 4 bytes
 *
 * All integers are little-endian.
 */
import { CHUNK_SIZE, type Chunks } from './codec-types.ts';
import { RecordError } from './record-error.ts';

/** How far back a copy can reach. The reference compressor reaches back 64 KiB. */
const WINDOW_SIZE_MAX = 64 * 1024 * 1024;
const LONG_LITERAL = 60;

/** `size` is the decompressed size that the block declares. */
export function* snappyBlockChunks(block: Buffer, size: number): Chunks {
  const decoder = new BlockDecoder(block, size);
  while (decoder.written < size) yield decoder.nextChunk();
  if (decoder.hasInput) throw corrupt('the content is longer than the block declares');
}

class BlockDecoder {
  written = 0;
  readonly #block: Buffer;
  readonly #size: number;
  /** A ring of the latest output. Its size is a power of two, and so a multiple of the chunk size. */
  readonly #window: Buffer;
  #position = 0;
  /** The bytes of the current element that have not been written yet. */
  #left = 0;
  /** The distance of the current element, or 0 if it is a literal. */
  #distance = 0;

  constructor(block: Buffer, size: number) {
    this.#block = block;
    this.#size = size;
    const windowSize = 2 ** Math.ceil(Math.log2(Math.max(size, CHUNK_SIZE)));
    this.#window = Buffer.allocUnsafeSlow(Math.min(windowSize, WINDOW_SIZE_MAX));
    while (this.#integer(1) >= 0x80);
  }

  get hasInput(): boolean {
    return this.#left > 0 || this.#position < this.#block.length;
  }

  nextChunk(): Buffer {
    const block = this.#block;
    const window = this.#window;
    const mask = window.length - 1;
    const start = this.written % window.length;
    const end = start + Math.min(CHUNK_SIZE, this.#size - this.written);
    for (let to = start; to < end;) {
      if (this.#left === 0) this.#readElement();
      const length = Math.min(this.#left, end - to);
      const distance = this.#distance;
      const last = to + length;
      if (distance > 0) for (; to < last; to++) window[to] = window[(to - distance) & mask]!;
      else while (to < last) window[to++] = block[this.#position++]!;
      this.#left -= length;
      this.written += length;
    }
    return window.subarray(start, end);
  }

  #readElement(): void {
    const tag = this.#integer(1);
    const type = tag & 3;
    const high = tag >>> 2;
    if (type === 0) {
      this.#left = 1 + (high < LONG_LITERAL ? high : this.#integer(high - LONG_LITERAL + 1));
      this.#distance = 0;
      if (this.#left > this.#block.length - this.#position) throw corrupt('the block is truncated');
      return;
    }
    this.#left = type === 1 ? 4 + (high & 7) : 1 + high;
    this.#distance = type === 1 ? ((tag >>> 5) << 8) | this.#integer(1) : this.#integer(type === 2 ? 2 : 4);
    if (this.#distance === 0 || this.#distance > this.written) throw corrupt('a copy has an invalid distance');
    if (this.#distance > this.#window.length) {
      throw corrupt(`a copy reaches back more than ${WINDOW_SIZE_MAX} bytes`);
    }
  }

  #integer(size: number): number {
    const start = this.#position;
    this.#position += size;
    if (this.#position > this.#block.length) throw corrupt('the block is truncated');
    let value = 0;
    for (let i = size - 1; i >= 0; i--) value = value * 256 + this.#block[start + i]!;
    return value;
  }
}

function corrupt(reason: string): RecordError {
  return new RecordError('broken-compression', `Corrupt snappy data: ${reason}`);
}
