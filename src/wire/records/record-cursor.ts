import { type Long, toLong } from '../../base/long.ts';
import { RecordError } from './record-error.ts';

/** More headers than this do not fit into a record. */
const HEADER_COUNT_MAX = 2 ** 30 - 1;

/**
 * Iterates over the decompressed records of one batch without allocating an object per record: `next` stores the
 * current record's properties in the cursor's fields. Every length is checked against the available bytes before it is
 * used.
 *
 *     length varint | attributes int8 | timestamp delta varlong | offset delta varint
 *     | key length varint (negative: null) | key | value length varint (negative: null) | value
 *     | header count varint | per header: key length varint | key | value length varint (negative: null) | value
 *
 * A varint takes at most 5 bytes and a varlong at most 10. Both use zigzag encoding. Source: KIP-98.
 */
export class RecordCursor {
  timestampDelta: Long = 0;
  offsetDelta = 0;
  /** The position at which the record starts, including its length prefix. */
  start = 0;
  /** The position of the key length. The bytes from here to `end` can be copied unchanged into another batch. */
  keyLengthPosition = 0;
  keyPosition = 0;
  /** Negative if the key is null. */
  keySize = -1;
  valuePosition = 0;
  /** Negative if the value is null. */
  valueSize = -1;
  headerCount = 0;
  headersPosition = 0;
  end: number;

  readonly #buffer: Buffer;
  readonly #limit: number;
  /** The position of the next varint to read. */
  #at = 0;
  readonly #headerCountMax: number;

  constructor(buffer: Buffer, position: number, limit: number, headerCountMax = HEADER_COUNT_MAX) {
    this.#headerCountMax = headerCountMax;
    this.#buffer = buffer;
    this.end = position;
    this.#limit = limit;
  }

  /** Whether unread bytes remain. This must be false after the last record. */
  get hasRemaining(): boolean {
    return this.end < this.#limit;
  }

  /** Goes to the next record. Throws RecordError. */
  next(): void {
    const buffer = this.#buffer;
    this.start = this.end;
    this.#at = this.end;
    const size = this.#varint(this.#limit);
    const end = this.#at + size;
    // A record has at least 6 bytes: one each for the attributes, timestamp delta, offset delta, key length, value
    // length and header count.
    if (size < 6 || end > this.#limit)
      throw invalidRecord(`its size is ${size}, with ${this.#limit - this.#at} bytes left`);
    this.end = end;
    this.#at++;
    const first = buffer[this.#at]!;
    if (first < 0x80) {
      this.timestampDelta = (first >>> 1) ^ -(first & 1);
      this.#at++;
    } else {
      this.timestampDelta = this.#varlong(end);
    }
    this.offsetDelta = this.#varint(end);

    this.keyLengthPosition = this.#at;
    this.keySize = this.#varint(end);
    this.keyPosition = this.#at;
    if (this.keySize > 0) this.#skip(this.keySize, end);
    this.valueSize = this.#varint(end);
    this.valuePosition = this.#at;
    if (this.valueSize > 0) this.#skip(this.valueSize, end);

    const headerCount = this.#varint(end);
    // A header takes two bytes at least.
    if (headerCount < 0 || headerCount > end - this.#at)
      throw invalidRecord(`the header count ${headerCount} is out of range`);
    if (headerCount > this.#headerCountMax) {
      throw new RecordError(
        'too-large',
        `A record has ${headerCount} headers, but at most ${this.#headerCountMax} can be read`,
      );
    }
    this.headerCount = headerCount;
    this.headersPosition = this.#at;
    for (let i = 0; i < headerCount; i++) {
      const keySize = this.#varint(end);
      if (keySize < 0) throw invalidRecord('a header has a null key');
      this.#skip(keySize, end);
      const valueSize = this.#varint(end);
      if (valueSize > 0) this.#skip(valueSize, end);
    }
    if (this.#at !== end) throw invalidRecord(`${end - this.#at} trailing bytes after the headers`);
  }

  /**
   * Reads the fields of the next record up to `keyLengthPosition`, for a record that may extend beyond the limit. Sets
   * `end` to where the record would end. Throws RecordError.
   */
  nextHead(): void {
    this.start = this.end;
    this.#at = this.end;
    const size = this.#varint(this.#limit);
    this.end = this.#at++ + size;
    this.timestampDelta = this.#varlong(this.#limit);
    this.offsetDelta = this.#varint(this.#limit);
    this.keyLengthPosition = this.#at;
  }

  get key(): Buffer | null {
    return this.keySize < 0 ? null : this.#buffer.subarray(this.keyPosition, this.keyPosition + this.keySize);
  }

  get value(): Buffer | null {
    return this.valueSize < 0 ? null : this.#buffer.subarray(this.valuePosition, this.valuePosition + this.valueSize);
  }

  /** Returns the size of the current record without its length prefix. */
  bodySize(): number {
    this.#at = this.start;
    return this.#varint(this.end);
  }

  /** Returns the headers of the current record. Their values are views, not copies. */
  headers(): { key: string; value: Buffer | null }[] {
    const headers: { key: string; value: Buffer | null }[] = [];
    this.#at = this.headersPosition;
    for (let i = 0; i < this.headerCount; i++) {
      const keySize = this.#varint(this.end);
      const key = this.#buffer.toString('utf8', this.#at, this.#at + keySize);
      this.#at += keySize;
      const valueSize = this.#varint(this.end);
      const value = valueSize < 0 ? null : this.#buffer.subarray(this.#at, this.#at + valueSize);
      if (valueSize > 0) this.#at += valueSize;
      headers.push({ key, value });
    }
    return headers;
  }

  #skip(size: number, end: number): void {
    this.#at += size;
    if (this.#at > end) throw invalidRecord('a field is longer than its record');
  }

  #varint(end: number): number {
    const buffer = this.#buffer;
    let at = this.#at;
    if (at >= end) throw invalidRecord('the record is truncated');
    let byte = buffer[at++]!;
    if (byte < 0x80) {
      this.#at = at;
      return (byte >>> 1) ^ -(byte & 1);
    }
    let value = byte & 0x7f;
    for (let shift = 7; shift < 35; shift += 7) {
      if (at >= end) throw invalidRecord('the record is truncated');
      byte = buffer[at++]!;
      value |= (byte & 0x7f) << shift;
      if (byte < 0x80) {
        this.#at = at;
        return (value >>> 1) ^ -(value & 1);
      }
    }
    throw invalidRecord('a varint is longer than 5 bytes');
  }

  #varlong(end: number): Long {
    const buffer = this.#buffer;
    let at = this.#at;
    let value = 0;
    let scale = 1;
    for (let count = 1; count <= 7; count++) {
      if (at >= end) throw invalidRecord('the record is truncated');
      const byte = buffer[at++]!;
      value += (byte & 0x7f) * scale;
      if (byte < 0x80) {
        this.#at = at;
        return value % 2 === 0 ? value / 2 : -(value + 1) / 2;
      }
      scale *= 128;
    }
    return this.#longVarlong(end);
  }

  /** Reads a varlong of 8 to 10 bytes, which may exceed the precision of a double. */
  #longVarlong(end: number): Long {
    let value = 0n;
    for (let count = 0n; count < 10n; count++) {
      if (this.#at >= end) throw invalidRecord('the record is truncated');
      const byte = this.#buffer[this.#at++]!;
      value |= BigInt(byte & 0x7f) << (7n * count);
      if (byte < 0x80) {
        const bits = BigInt.asUintN(64, value);
        return toLong(bits & 1n ? -(bits >> 1n) - 1n : bits >> 1n);
      }
    }
    throw invalidRecord('a varlong is longer than 10 bytes');
  }
}

export function invalidRecord(reason: string): RecordError {
  return new RecordError('invalid-record', `Invalid record: ${reason}`);
}
