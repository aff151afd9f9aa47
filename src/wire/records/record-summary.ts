/**
 * Checks the structure of ordinary records about twice as fast as RecordCursor, which documents the format. It keeps
 * its position in a local variable and exposes no single record. It never rejects anything: whatever is unusual or
 * malformed is left to RecordCursor, which also reports the error.
 */

export interface RecordSummary {
  readonly timestampDeltaMin: number;
  readonly timestampDeltaMax: number;
  readonly hasNullKey: boolean;
}

/** The result of `varintAt` for a varint that is truncated or longer than three bytes. */
const UNUSUAL = 0;

/**
 * Returns a summary if `bytes` consists of exactly `count` well-formed records from `start` on, their offset deltas
 * count up from 0, and no varint has more than three bytes. Otherwise returns null. `count` must be positive.
 */
export function summarizeRecords(bytes: Buffer, start: number, count: number): RecordSummary | null {
  let timestampDeltaMin = 1 << 20;
  let timestampDeltaMax = -timestampDeltaMin;
  let hasNullKey = false;
  let at = start;
  // The position only increases, so a field that overruns its record is detected at the end of that record.
  for (let i = 0; i < count; i++) {
    const size = varintAt(bytes, at);
    const end = at + sizeOf(size) + valueIn(size);
    // The size is followed by one byte of attributes.
    at += sizeOf(size) + 1;
    const timestampDelta = varintAt(bytes, at);
    at += sizeOf(timestampDelta);
    const offsetDelta = varintAt(bytes, at);
    at += sizeOf(offsetDelta);
    const keySize = varintAt(bytes, at);
    at += fieldSize(keySize);
    const valueSize = varintAt(bytes, at);
    at += fieldSize(valueSize);
    // An unusual varint does not advance the position, so all later ones of the record are unusual too.
    if (size === UNUSUAL || valueSize === UNUSUAL) return null;
    // The zigzag encoding of a non-negative number is twice that number.
    if (offsetDelta >> 2 !== i << 1) return null;
    at = bytes[at] === 0 ? at + 1 : afterHeaders(bytes, at);
    if (at === -1 || at !== end) return null;
    timestampDeltaMin = Math.min(timestampDeltaMin, valueIn(timestampDelta));
    timestampDeltaMax = Math.max(timestampDeltaMax, valueIn(timestampDelta));
    hasNullKey ||= valueIn(keySize) < 0;
  }
  return at === bytes.length ? { timestampDeltaMin, timestampDeltaMax, hasNullKey } : null;
}

/** Returns the position after the headers whose count is at `start`, or -1 if they are unusual. */
function afterHeaders(bytes: Buffer, start: number): number {
  const count = varintAt(bytes, start);
  if (count === UNUSUAL || valueIn(count) < 0) return -1;
  let at = start + sizeOf(count);
  for (let left = valueIn(count); left > 0; left--) {
    const keySize = varintAt(bytes, at);
    at += fieldSize(keySize);
    const valueSize = varintAt(bytes, at);
    if (valueSize === UNUSUAL || valueIn(keySize) < 0) return -1;
    at += fieldSize(valueSize);
  }
  return at;
}

/** Returns the varint's zigzag-encoded value in the high bits, and its size in bytes in the low two bits. */
function varintAt(bytes: Buffer, at: number): number {
  // Past the end, the elements are undefined and every comparison is false.
  const first = bytes[at]!;
  if (first < 0x80) return (first << 2) | 1;
  const second = bytes[at + 1]!;
  if (second < 0x80) return (second << 9) | ((first & 0x7f) << 2) | 2;
  return threeByteVarintAt(bytes, at);
}

/** This rare case is separate, so that `varintAt` is small enough to be inlined. */
function threeByteVarintAt(bytes: Buffer, at: number): number {
  const third = bytes[at + 2]!;
  return third < 0x80 ? (third << 16) | ((bytes[at + 1]! & 0x7f) << 9) | ((bytes[at]! & 0x7f) << 2) | 3 : UNUSUAL;
}

function sizeOf(varint: number): number {
  return varint & 3;
}

function valueIn(varint: number): number {
  return (varint >> 3) ^ -((varint >> 2) & 1);
}

/** The size of a length varint and of the bytes that it announces. A negative length announces none. */
function fieldSize(varint: number): number {
  return (varint & 3) + (varint & 4 ? 0 : varint >> 3);
}
