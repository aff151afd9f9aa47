/** Reads the primitives of Avro's binary encoding. Its methods throw a Mismatch if the bytes are damaged. */
import { isUtf8 } from 'node:buffer';
import { Mismatch } from './mismatch.ts';

export function damaged(problem: string): Mismatch {
  return new Mismatch(() => problem);
}

export class BinaryReader {
  readonly bytes: Buffer;
  position = 0;

  constructor(bytes: Buffer) {
    this.bytes = bytes;
  }

  /** Moves past `size` bytes, and returns the position of the first. */
  skip(size: number): number {
    const start = this.position;
    if (size > this.bytes.length - start) throw damaged('is cut off by the end of the payload');
    this.position = start + size;
    return start;
  }

  byte(): number {
    return this.bytes[this.skip(1)]!;
  }

  /** Reads a zigzag varint. It is a bigint only if it takes more than seven bytes. */
  long(): number | bigint {
    let byte = this.byte();
    if (byte < 0x80) return (byte >> 1) ^ -(byte & 1);
    const isNegative = (byte & 1) === 1;
    let magnitude = (byte & 0x7f) >> 1;
    for (let factor = 64; factor < 2 ** 48; factor *= 128) {
      byte = this.byte();
      magnitude += (byte & 0x7f) * factor;
      if (byte < 0x80) return isNegative ? -magnitude - 1 : magnitude;
    }
    let high = 0;
    for (let shift = 0; byte >= 0x80; shift += 7) {
      byte = this.byte();
      if (shift === 14 && byte > 1) throw damaged('has a number of more than 64 bits');
      high |= (byte & 0x7f) << shift;
    }
    const large = (BigInt(high) << 48n) + BigInt(magnitude);
    return isNegative ? -large - 1n : large;
  }

  int(): number {
    const value = Number(this.long());
    if ((value | 0) !== value) throw damaged('has a number of more than 32 bits');
    return value;
  }

  /** Reads the length of a string or of bytes. */
  size(): number {
    const size = this.int();
    if (size < 0) throw damaged(`has the negative length ${size}`);
    return size;
  }

  /** Reads the number of items in the next block of an array or a map. */
  blockCount(): number {
    const count = Number(this.long());
    // A negative count is followed by the size of the block in bytes.
    if (count < 0) this.long();
    return Math.abs(count);
  }

  /** Reads `size` bytes of text, and returns them as a JSON string. */
  quoted(size: number, encoding: 'utf8' | 'latin1'): string {
    const { bytes } = this;
    const start = this.skip(size);
    const end = start + size;
    let plainEnd = start;
    for (; plainEnd < end; plainEnd++) {
      const byte = bytes[plainEnd]!;
      if (byte < 0x20 || byte > 0x7e || byte === 0x22 || byte === 0x5c) break;
    }
    if (plainEnd === end) return `"${bytes.toString('latin1', start, end)}"`;
    const text = bytes.toString(encoding, start, end);
    if (text.includes('\ufffd') && !isUtf8(bytes.subarray(start, end))) throw damaged('is not valid UTF-8');
    return JSON.stringify(text);
  }
}
