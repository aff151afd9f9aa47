/**
 * Only this file handles an int64 as two 32-bit halves. Everywhere else it is a `number` or a `Long` (base/long.ts).
 *
 * `readInt64` clamps values to ±(2^53-1), so a client's Long.MAX_VALUE still compares correctly with an offset or the
 * current time. `readLong` returns the exact value. Writing never rounds a value.
 */
import { type Long, toLong } from '../base/long.ts';

const TWO_32 = 4_294_967_296;
/** If the high 32 bits of an int64 are outside this range, its magnitude is at least 2^53. */
const HIGH_MAX = 0x1f_ffff;
const HIGH_MIN = -0x20_0000;

/**
 * Represents Kafka's Long.MAX_VALUE as a field default. This constant is greater than any decoded value, so an omitted
 * field can be distinguished from a field in which the peer sent 2^53-1. It is the only `number` outside the safe
 * integer range that may be encoded.
 */
export const INT64_MAX = 2 ** 63;

export function readInt64(buffer: Uint8Array, position: number): number {
  const high =
    (buffer[position]! << 24) | (buffer[position + 1]! << 16) | (buffer[position + 2]! << 8) | buffer[position + 3]!;
  if (high > HIGH_MAX) return Number.MAX_SAFE_INTEGER;
  if (high < HIGH_MIN) return Number.MIN_SAFE_INTEGER;
  const low =
    ((buffer[position + 4]! << 24) |
      (buffer[position + 5]! << 16) |
      (buffer[position + 6]! << 8) |
      buffer[position + 7]!) >>>
    0;
  return Math.max(high * TWO_32 + low, Number.MIN_SAFE_INTEGER);
}

export function readLong(buffer: Buffer, position: number): Long {
  const value = readInt64(buffer, position);
  return isSaturated(value) ? toLong(buffer.readBigInt64BE(position)) : value;
}

/** Whether `readInt64` may have clamped `value`, so that the real int64 may have a greater magnitude. */
export function isSaturated(value: number): boolean {
  return Math.abs(value) >= Number.MAX_SAFE_INTEGER;
}

/**
 * Throws RangeError for a number that is neither a safe integer nor INT64_MAX, and for a bigint of more than 64 bits.
 */
export function writeInt64(buffer: Buffer, position: number, value: Long): void {
  if (typeof value === 'bigint') {
    buffer.writeBigInt64BE(value, position);
    return;
  }
  if (value === INT64_MAX) {
    buffer.fill(0xff, position, position + 8);
    buffer[position] = 0x7f;
    return;
  }
  if (!Number.isSafeInteger(value)) throw new RangeError(`not a safe integer: ${value}`);
  const high = Math.floor(value / TWO_32);
  const low = value >>> 0;
  buffer[position] = high >>> 24;
  buffer[position + 1] = high >>> 16;
  buffer[position + 2] = high >>> 8;
  buffer[position + 3] = high;
  buffer[position + 4] = low >>> 24;
  buffer[position + 5] = low >>> 16;
  buffer[position + 6] = low >>> 8;
  buffer[position + 7] = low;
}
