import type { Long } from '../base/long.ts';
import { type Uuid, ZERO_UUID } from '../base/uuid.ts';
import { writeInt64 } from './int64.ts';
import { WireError } from './wire-error.ts';

const FIRST_CHUNK_SIZE = 256;
const MAX_CHUNK_SIZE = 65_536;
/**
 * Byte arrays of at least this size are appended by reference. Smaller arrays are copied, which is cheaper than passing
 * an additional chunk to `writev`.
 */
const REFERENCE_SIZE = 2048;
/** Below this length, a loop over a string is cheaper than a call into Node.js. */
const SHORT_TEXT_LENGTH = 24;
export const MAX_STRING_BYTES = 32_767;

/**
 * Caches the last UUID that was written, because most responses contain just one topic id, and usually the same id as
 * the previous response.
 */
const lastUuid = { text: ZERO_UUID as string, bytes: new Uint8Array(16) };

/**
 * Writes Kafka's primitive types into a growing list of chunks that can be sent with one `writev`. Large byte arrays
 * are appended by reference, so their owner must not change them until the chunks have been sent.
 */
export class Writer {
  #chunk: Buffer;
  #position = 0;
  #chunkStart = 0;
  readonly #chunks: Buffer[] = [];
  #size = 0;

  constructor(sizeHint = FIRST_CHUNK_SIZE) {
    this.#chunk = Buffer.allocUnsafe(sizeHint);
  }

  /** Bytes written so far. */
  get size(): number {
    return this.#size + this.#position - this.#chunkStart;
  }

  /** Returns the written chunks in order. Nothing may be written afterwards. */
  chunks(): Buffer[] {
    this.#closeChunk();
    return this.#chunks;
  }

  /** Returns the written bytes as one buffer, copying them if there are several chunks. */
  toBuffer(): Buffer {
    const chunks = this.chunks();
    return chunks.length === 1 ? chunks[0]! : Buffer.concat(chunks, this.#size);
  }

  #closeChunk(): void {
    if (this.#position === this.#chunkStart) return;
    this.#chunks.push(this.#chunk.subarray(this.#chunkStart, this.#position));
    this.#size += this.#position - this.#chunkStart;
    this.#chunkStart = this.#position;
  }

  /** Reserves `size` contiguous bytes and returns their position in the current chunk. */
  #take(size: number): number {
    const position = this.#position;
    if (position + size <= this.#chunk.length) {
      this.#position = position + size;
      return position;
    }
    this.#closeChunk();
    this.#chunk = Buffer.allocUnsafe(Math.max(size, Math.min(this.#chunk.length * 2, MAX_CHUNK_SIZE)));
    this.#chunkStart = 0;
    this.#position = size;
    return 0;
  }

  bool(value: boolean): void {
    const p = this.#take(1);
    this.#chunk[p] = value ? 1 : 0;
  }

  int8(value: number): void {
    const p = this.#take(1);
    this.#chunk[p] = value;
  }

  int16(value: number): void {
    const p = this.#take(2);
    this.#chunk[p] = value >> 8;
    this.#chunk[p + 1] = value;
  }

  uint16(value: number): void {
    this.int16(value);
  }

  int32(value: number): void {
    const p = this.#take(4);
    const b = this.#chunk;
    b[p] = value >> 24;
    b[p + 1] = value >> 16;
    b[p + 2] = value >> 8;
    b[p + 3] = value;
  }

  uint32(value: number): void {
    this.int32(value | 0);
  }

  int64(value: Long): void {
    const p = this.#take(8);
    writeInt64(this.#chunk, p, value);
  }

  float64(value: number): void {
    const p = this.#take(8);
    this.#chunk.writeDoubleBE(value, p);
  }

  uuid(value: Uuid): void {
    const p = this.#take(16);
    const chunk = this.#chunk;
    if (value !== lastUuid.text) {
      if (value.length !== 22 || chunk.write(value, p, 16, 'base64url') !== 16) {
        throw new WireError(`not a UUID: ${value}`);
      }
      chunk.copy(lastUuid.bytes, 0, p, p + 16);
      lastUuid.text = value;
      return;
    }
    for (let i = 0; i < 16; i++) chunk[p + i] = lastUuid.bytes[i]!;
  }

  uvarint(value: number): void {
    let rest = value >>> 0;
    while (rest >= 0x80) {
      this.int8((rest & 0x7f) | 0x80);
      rest >>>= 7;
    }
    this.int8(rest);
  }

  string(value: string): void {
    const length = checkedByteLength(value);
    this.int16(length);
    this.#text(value, length);
  }

  nullableString(value: string | null): void {
    if (value === null) this.int16(-1);
    else this.string(value);
  }

  compactString(value: string): void {
    const length = checkedByteLength(value);
    this.uvarint(length + 1);
    this.#text(value, length);
  }

  compactNullableString(value: string | null): void {
    if (value === null) this.int8(0);
    else this.compactString(value);
  }

  #text(value: string, byteLength: number): void {
    const p = this.#take(byteLength);
    if (byteLength === value.length && byteLength < SHORT_TEXT_LENGTH) {
      for (let i = 0; i < byteLength; i++) this.#chunk[p + i] = value.charCodeAt(i);
    } else {
      this.#chunk.write(value, p, byteLength, 'utf8');
    }
  }

  /** Writes the bytes without a length prefix. */
  raw(value: Uint8Array): void {
    if (value.length >= REFERENCE_SIZE) {
      this.#closeChunk();
      this.#chunks.push(asBuffer(value));
      this.#size += value.length;
      return;
    }
    const p = this.#take(value.length);
    this.#chunk.set(value, p);
  }

  bytes(value: Uint8Array): void {
    this.int32(value.length);
    this.raw(value);
  }

  nullableBytes(value: Uint8Array | null): void {
    if (value === null) this.int32(-1);
    else this.bytes(value);
  }

  compactBytes(value: Uint8Array): void {
    this.uvarint(value.length + 1);
    this.raw(value);
  }

  compactNullableBytes(value: Uint8Array | null): void {
    if (value === null) this.int8(0);
    else this.compactBytes(value);
  }

  /** Appends everything that was written to `other`. */
  append(other: Writer): void {
    for (const chunk of other.chunks()) this.raw(chunk);
  }
}

function checkedByteLength(value: string): number {
  if (value.length < SHORT_TEXT_LENGTH) {
    let bits = 0;
    for (let i = 0; i < value.length; i++) bits |= value.charCodeAt(i);
    if (bits < 0x80) return value.length;
  }
  const length = Buffer.byteLength(value, 'utf8');
  if (length > MAX_STRING_BYTES)
    throw new WireError(`string of ${length} bytes exceeds the limit of ${MAX_STRING_BYTES}`);
  return length;
}

function asBuffer(value: Uint8Array): Buffer {
  return Buffer.isBuffer(value) ? value : Buffer.from(value.buffer, value.byteOffset, value.byteLength);
}
