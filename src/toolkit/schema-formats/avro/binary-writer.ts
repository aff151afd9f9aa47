/** Writes the primitives of Avro's binary encoding. */
import { DECODED_LENGTH_MAX, ValueError } from '../parsed-schema.ts';

export class BinaryWriter {
  /** The number of bytes written. Setting it to an earlier value takes back what was written since. */
  length = 0;
  #buffer = Buffer.allocUnsafe(128);

  /** Writes a zigzag varint. A number must be smaller than 2^52 in magnitude. */
  long(value: number | bigint): void {
    this.#reserve(10);
    const buffer = this.#buffer;
    if (typeof value === 'bigint') {
      let rest = (value << 1n) ^ (value >> 63n);
      for (; rest > 0x7fn; rest >>= 7n) buffer[this.length++] = Number(rest & 0x7fn) | 0x80;
      buffer[this.length++] = Number(rest);
      return;
    }
    let rest = value < 0 ? -2 * value - 1 : 2 * value;
    for (; rest > 0x7f; rest = Math.floor(rest / 128)) buffer[this.length++] = (rest % 128) | 0x80;
    buffer[this.length++] = rest;
  }

  byte(value: number): void {
    this.#reserve(1);
    this.#buffer[this.length++] = value;
  }

  float(value: number): void {
    this.#reserve(4);
    this.length = this.#buffer.writeFloatLE(value, this.length);
  }

  double(value: number): void {
    this.#reserve(8);
    this.length = this.#buffer.writeDoubleLE(value, this.length);
  }

  string(text: string): void {
    const size = Buffer.byteLength(text);
    this.long(size);
    this.#reserve(size);
    this.length += this.#buffer.write(text, this.length);
  }

  /** Writes `size` bytes without a length. The bytes are truncated, or padded with zeros. */
  fixed(bytes: Buffer, size: number): void {
    this.#reserve(size);
    const copied = bytes.copy(this.#buffer, this.length, 0, size);
    if (copied < size) this.#buffer.fill(0, this.length + copied, this.length + size);
    this.length += size;
  }

  written(): Buffer {
    return this.#buffer.subarray(0, this.length);
  }

  #reserve(size: number): void {
    const needed = this.length + size;
    if (needed <= this.#buffer.length) return;
    if (needed > DECODED_LENGTH_MAX) throw new ValueError('', `takes more than ${DECODED_LENGTH_MAX} bytes to encode`);
    const larger = Buffer.allocUnsafe(Math.min(2 * needed, DECODED_LENGTH_MAX));
    this.#buffer.copy(larger, 0, 0, this.length);
    this.#buffer = larger;
  }
}
