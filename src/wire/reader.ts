import type { Long } from '../base/long.ts';
import { type Uuid, ZERO_UUID } from '../base/uuid.ts';
import { readInt64, readLong } from './int64.ts';
import { WireError } from './wire-error.ts';

/**
 * Size limits for decoding, far above what any real Kafka message needs. docs/reference/limits.md lists them, because
 * Apache Kafka has none of them.
 */
export const MAX_COLLECTION_ELEMENTS = 1_000_000;
export const MAX_TAGGED_FIELDS = 10_000;
const MAX_STRING_BYTES = 0x7fff;

/**
 * V8 hashes a longer string by its length alone, so a set of such strings takes quadratic time to build. Their number in
 * a request is therefore limited.
 */
const HASHED_LENGTH_MAX = 16_383;
export const LONG_STRINGS_MAX = 250;
/** An element counts once more for every so many characters of the longest id that it belongs to. */
const ID_LENGTH_PER_WEIGHT = 256;

/** The largest integer that V8 stores without allocating. No frame has this many elements. */
const UNLIMITED = 2 ** 30 - 1;

/** The message has more elements than `limitElements` allows. */
export class ElementLimitError extends WireError {
  override name = 'ElementLimitError';
}

/**
 * Caches the last UUID that was read, so that repeated UUIDs share one string. This saves memory when, for example, a
 * million committed offsets with the same topic id are loaded.
 */
let lastUuid = { a: 0, b: 0, c: 0, d: 0, text: ZERO_UUID };

/** Requests repeat their client id and topic names. Comparing a short one is cheaper than decoding and hashing it again. */
const recentTexts: string[] = new Array<string>(256).fill('');
const RECENT_TEXT_BYTES_MAX = 32;

function shortText(buffer: Buffer, start: number, length: number): string {
  if (length === 0) return '';
  const slot = (length * 31 + buffer[start]! * 7 + buffer[start + length - 1]!) & 0xff;
  const recent = recentTexts[slot]!;
  let isSame = recent.length === length;
  for (let i = length - 1; isSame && i >= 0; i--) {
    const byte = buffer[start + i]!;
    // Only in ASCII is a byte also a character.
    isSame = byte < 0x80 && byte === recent.charCodeAt(i);
  }
  if (!isSame) recentTexts[slot] = buffer.toString('utf8', start, start + length);
  return recentTexts[slot]!;
}

/**
 * Reads Kafka's primitive types sequentially from one buffer. Every length and count is checked against `end` before
 * anything is allocated. The returned buffers are views, not copies.
 */
export class Reader {
  readonly buffer: Buffer;
  position: number;
  readonly end: number;
  #elementsMax = UNLIMITED;
  #elementCount = 0;
  #longStringCount = 0;
  /** What an element counts towards the limit. A decoder restores it at the end of each struct. */
  weight = 1;

  constructor(buffer: Buffer, position = 0, end = buffer.length) {
    this.buffer = buffer;
    this.position = position;
    this.end = end;
  }

  get remaining(): number {
    return this.end - this.position;
  }

  /** Limits the array elements and tagged fields that this reader reads in total. */
  limitElements(elementsMax: number): this {
    this.#elementsMax = elementsMax;
    return this;
  }

  /** A handler may copy an id into a key or a record for each element below it, so a long id makes them weigh more. */
  weighId(id: string | null): void {
    if (id === null || id.length <= ID_LENGTH_PER_WEIGHT || this.#elementsMax === UNLIMITED) return;
    this.weight = Math.max(this.weight, Math.ceil(id.length / ID_LENGTH_PER_WEIGHT));
  }

  /** Advances by `size` bytes and returns the previous position. */
  #take(size: number): number {
    const position = this.position;
    if (position + size > this.end) throw new WireError(`truncated: need ${size} bytes, ${this.end - position} left`);
    this.position = position + size;
    return position;
  }

  bool(): boolean {
    return this.buffer[this.#take(1)]! !== 0;
  }

  int8(): number {
    return (this.buffer[this.#take(1)]! << 24) >> 24;
  }

  int16(): number {
    const p = this.#take(2);
    return ((this.buffer[p]! << 24) >> 16) | this.buffer[p + 1]!;
  }

  uint16(): number {
    const p = this.#take(2);
    return (this.buffer[p]! << 8) | this.buffer[p + 1]!;
  }

  int32(): number {
    const p = this.#take(4);
    const b = this.buffer;
    return (b[p]! << 24) | (b[p + 1]! << 16) | (b[p + 2]! << 8) | b[p + 3]!;
  }

  uint32(): number {
    return this.int32() >>> 0;
  }

  int64(): number {
    return readInt64(this.buffer, this.#take(8));
  }

  exactInt64(): Long {
    return readLong(this.buffer, this.#take(8));
  }

  float64(): number {
    return this.buffer.readDoubleBE(this.#take(8));
  }

  uuid(): Uuid {
    const p = this.#take(16);
    const { buffer } = this;
    const [a, b] = [buffer.readInt32LE(p), buffer.readInt32LE(p + 4)];
    const [c, d] = [buffer.readInt32LE(p + 8), buffer.readInt32LE(p + 12)];
    if (a !== lastUuid.a || b !== lastUuid.b || c !== lastUuid.c || d !== lastUuid.d) {
      lastUuid = { a, b, c, d, text: buffer.toString('base64url', p, p + 16) };
    }
    return lastUuid.text;
  }

  /** Unsigned varint of at most 32 bits. */
  uvarint(): number {
    let value = 0;
    for (let shift = 0; shift < 35; shift += 7) {
      const byte = this.buffer[this.#take(1)]!;
      value |= (byte & 0x7f) << shift;
      if (byte < 0x80) return value >>> 0;
    }
    throw new WireError('varint is longer than 5 bytes');
  }

  #text(length: number): string {
    if (length <= RECENT_TEXT_BYTES_MAX) return shortText(this.buffer, this.#take(length), length);
    if (length > MAX_STRING_BYTES) {
      throw new WireError(`string of ${length} bytes is too long: the limit is ${MAX_STRING_BYTES}`);
    }
    if (length > HASHED_LENGTH_MAX && this.#elementsMax !== UNLIMITED && ++this.#longStringCount > LONG_STRINGS_MAX) {
      throw new ElementLimitError(`the limit is ${LONG_STRINGS_MAX} strings of more than ${HASHED_LENGTH_MAX} bytes`);
    }
    const p = this.#take(length);
    const text = this.buffer.toString('utf8', p, p + length);
    // Each invalid byte becomes a character of three bytes, so the text might not fit in a response or a record.
    if (length > MAX_STRING_BYTES / 3 && Buffer.byteLength(text) > MAX_STRING_BYTES) {
      throw new WireError(`a string that is not valid UTF-8 exceeds the limit of ${MAX_STRING_BYTES} bytes`);
    }
    return text;
  }

  string(): string {
    const length = this.int16();
    if (length < 0) throw new WireError('non-nullable string is null');
    return this.#text(length);
  }

  nullableString(): string | null {
    const length = this.int16();
    return length < 0 ? null : this.#text(length);
  }

  compactString(): string {
    const lengthPlusOne = this.uvarint();
    if (lengthPlusOne === 0) throw new WireError('non-nullable string is null');
    return this.#text(lengthPlusOne - 1);
  }

  compactNullableString(): string | null {
    const lengthPlusOne = this.uvarint();
    if (lengthPlusOne === 0) return null;
    return this.#text(lengthPlusOne - 1);
  }

  /** The next `length` bytes, as a view. */
  view(length: number): Buffer {
    const p = this.#take(length);
    return this.buffer.subarray(p, p + length);
  }

  bytes(): Buffer {
    const length = this.int32();
    if (length < 0) throw new WireError('non-nullable bytes field is null');
    return this.view(length);
  }

  nullableBytes(): Buffer | null {
    const length = this.int32();
    return length < 0 ? null : this.view(length);
  }

  compactBytes(): Buffer {
    const lengthPlusOne = this.uvarint();
    if (lengthPlusOne === 0) throw new WireError('non-nullable bytes field is null');
    return this.view(lengthPlusOne - 1);
  }

  compactNullableBytes(): Buffer | null {
    const lengthPlusOne = this.uvarint();
    return lengthPlusOne === 0 ? null : this.view(lengthPlusOne - 1);
  }

  /**
   * Reads an array's element count; -1 means null. Each element takes at least one byte, so a count above the remaining
   * bytes is rejected. `perElement` values count as one element towards the limit.
   */
  arrayCount(perElement = 1): number {
    const count = this.int32();
    return count < 0 ? -1 : this.#checkCount(count, perElement);
  }

  compactArrayCount(perElement = 1): number {
    const countPlusOne = this.uvarint();
    return countPlusOne === 0 ? -1 : this.#checkCount(countPlusOne - 1, perElement);
  }

  #checkCount(count: number, perElement: number): number {
    if (count > this.end - this.position)
      throw new WireError(`${count} elements cannot fit in ${this.remaining} bytes`);
    this.#countElements(perElement === 1 ? count : Math.ceil(count / perElement));
    if (count > MAX_COLLECTION_ELEMENTS) {
      throw new ElementLimitError(`${count} elements exceed the limit of ${MAX_COLLECTION_ELEMENTS} for an array`);
    }
    return count;
  }

  #countElements(count: number): void {
    this.#elementCount += count * this.weight;
    if (this.#elementCount <= this.#elementsMax) return;
    const weighing = this.weight === 1 ? '' : `, and each counts ${this.weight} times because it has a very long id`;
    throw new ElementLimitError(`the arrays exceed the limit of ${this.#elementsMax} elements in total${weighing}`);
  }

  taggedFieldCount(): number {
    const count = this.uvarint();
    if (count === 0) return 0;
    if (count > MAX_TAGGED_FIELDS) {
      throw new ElementLimitError(`${count} tagged fields exceed the limit of ${MAX_TAGGED_FIELDS} for a struct`);
    }
    this.#countElements(count);
    return count;
  }
}
