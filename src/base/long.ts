/**
 * An int64 that is kept exactly, for values that clients really send beyond 2^53: timestamps in nanoseconds, committed
 * offsets that hold an application's own position, and Long.MAX_VALUE in a config.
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

/** The nearest safe integer. Use it to compare with the clock, never for a value that is stored or returned. */
export function clampLong(value: Long): number {
  if (typeof value === 'number') return value;
  return value > 0n ? Number.MAX_SAFE_INTEGER : Number.MIN_SAFE_INTEGER;
}
