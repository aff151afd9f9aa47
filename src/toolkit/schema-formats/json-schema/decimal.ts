/** Exact arithmetic on JSON numbers. A double cannot tell the bounds of a 64-bit integer from their neighbours. */
import type { JsonNumber } from '../../json/exact-json.ts';

/** The number `sign × digits × 10^exponent`. The digits neither start nor end with 0, and zero has none. */
export interface Decimal {
  readonly sign: -1 | 0 | 1;
  readonly digits: string;
  readonly exponent: number;
}

/** Keeps the sums of exponents exact. */
const EXPONENT_MAX = 1e15;

export function decimalOf({ text }: JsonNumber): Decimal {
  const [, minus, whole, fraction = '', power = '0'] = /^(-?)(\d+)(?:\.(\d+))?(?:[eE]([+-]?\d+))?$/.exec(text)!;
  const all = whole + fraction;
  const start = all.search(/[1-9]/);
  if (start < 0) return { sign: 0, digits: '', exponent: 0 };
  let end = all.length;
  while (all[end - 1] === '0') end--;
  const exponent = Math.max(-EXPONENT_MAX, Math.min(EXPONENT_MAX, Number(power))) - fraction.length + all.length - end;
  return { sign: minus === '' ? 1 : -1, digits: all.slice(start, end), exponent };
}

export function isInteger(number: JsonNumber): boolean {
  return !/[.eE]/.test(number.text) || decimalOf(number).exponent >= 0;
}

/** Returns a negative integer, zero or a positive integer. */
export function compareNumbers(first: JsonNumber, second: JsonNumber): number {
  const [a, b] = [decimalOf(first), decimalOf(second)];
  if (a.sign !== b.sign) return a.sign - b.sign;
  const [magnitudeA, magnitudeB] = [a.digits.length + a.exponent, b.digits.length + b.exponent];
  if (magnitudeA !== magnitudeB) return magnitudeA < magnitudeB ? -a.sign : a.sign;
  if (a.digits === b.digits) return 0;
  return a.digits < b.digits ? -a.sign : a.sign;
}

/** `divisor` must be positive. */
export function isMultiple(number: JsonNumber, { divisor }: { divisor: JsonNumber }): boolean {
  const [a, b] = [decimalOf(number), decimalOf(divisor)];
  if (a.sign === 0) return true;
  if (a.exponent < b.exponent) return false;
  // Only the divisor's factors 2 and 5 need powers of ten, and it has fewer than four of them for each digit.
  const shift = Math.min(a.exponent - b.exponent, 4 * b.digits.length);
  return (BigInt(a.digits) * 10n ** BigInt(shift)) % BigInt(b.digits) === 0n;
}
