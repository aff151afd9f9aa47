/** Exact conversions between numbers and their text. */
import { parseDecimal } from '../decimal-numbers.ts';
import type { Scalar } from './proto-file.ts';

export type IntegerType = Exclude<Scalar, 'double' | 'float' | 'bool' | 'string' | 'bytes'>;

export function rangeOf(type: IntegerType): readonly [min: bigint, max: bigint] {
  const isUnsigned = type.startsWith('u') || type.startsWith('f');
  if (type.endsWith('32')) return isUnsigned ? [0n, 0xffff_ffffn] : [-0x8000_0000n, 0x7fff_ffffn];
  return isUnsigned ? [0n, 0xffff_ffff_ffff_ffffn] : [-0x8000_0000_0000_0000n, 0x7fff_ffff_ffff_ffffn];
}

/** Returns the value as the library's writer takes it, or null if it is out of range. */
export function fittedInteger(type: IntegerType, value: bigint): number | bigint | null {
  const [min, max] = rangeOf(type);
  if (value < min || value > max) return null;
  return type.endsWith('32') ? Number(value) : value;
}

/** Also accepts forms such as `1e3` and `5.0`. */
export function parseInteger(text: string): bigint | null {
  if (/^-?\d{1,20}$/.test(text)) return BigInt(text);
  const decimal = parseDecimal(text);
  if (decimal === null) return null;
  const { unscaled, scale } = decimal;
  const factor = 10n ** BigInt(Math.abs(scale));
  if (scale <= 0) return unscaled * factor;
  return unscaled % factor === 0n ? unscaled / factor : null;
}

/** Returns a short text that is read back as the same value. */
export function floatText(type: 'float' | 'double', value: number): string {
  if (Object.is(value, -0)) return '-0';
  for (let digits = 6; type === 'float' && digits <= 9; digits++) {
    const rounded = Number(value.toPrecision(digits));
    if (Math.fround(rounded) === Math.fround(value)) return `${rounded}`;
  }
  return `${value}`;
}
