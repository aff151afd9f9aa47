/**
 * An int64 that is represented exactly. It is used where clients send values beyond 2^53 in practice: timestamps in
 * nanoseconds, committed offsets in which an application stores a position of its own, and Long.MAX_VALUE in a config.
 *
 * A Long is a `number` if it is a safe integer and a `bigint` otherwise. Each value therefore has one representation,
 * so `===`, `<` and `>` are exact, and ordinary values never allocate a BigInt. Arithmetic wraps around as Java's does.
 */
export type Long = number | bigint;

export const LONG_MAX = 2n ** 63n - 1n;

/** Wraps `value` to 64 bits. Returns a `number` if the result is a safe integer, and otherwise a `bigint`. */
export function toLong(value: bigint): Long {
  const wrapped = BigInt.asIntN(64, value);
  const rounded = Number(wrapped);
  return Number.isSafeInteger(rounded) ? rounded : wrapped;
}

export function addLongs(a: Long, b: Long): Long {
  if (typeof a === 'number' && typeof b === 'number') {
    const sum = a + b;
    if (Math.abs(sum) <= Number.MAX_SAFE_INTEGER) return sum;
  }
  return toLong(BigInt(a) + BigInt(b));
}

export function subtractLongs(a: Long, b: Long): Long {
  if (typeof a === 'number' && typeof b === 'number') {
    const difference = a - b;
    if (Math.abs(difference) <= Number.MAX_SAFE_INTEGER) return difference;
  }
  return toLong(BigInt(a) - BigInt(b));
}

/**
 * Returns the safe integer nearest to `value`. Use the result only for comparisons with the clock. It may be inexact,
 * so never store it or return it to a client.
 */
export function clampLong(value: Long): number {
  if (typeof value === 'number') return value;
  return value > 0n ? Number.MAX_SAFE_INTEGER : Number.MIN_SAFE_INTEGER;
}
