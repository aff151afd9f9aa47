/** Exact conversions between numbers and their text. */
import type { Scalar } from './proto-file.ts';

/** The limit on the digits of a number, and on the scale of a decimal. Conversions of a bigint are not linear. */
export const DIGITS_MAX = 1000;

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

/** The value is `unscaled` × 10^-`scale`. Returns null if the text is not a number or is over the limits. */
export function parseDecimal(text: string): { unscaled: bigint; scale: number } | null {
  const [, whole, fraction = '', exponent = '0'] = /^(-?\d+)(?:\.(\d+))?(?:[eE]([+-]?\d+))?$/.exec(text) ?? [];
  const scale = fraction.length - Number(exponent);
  if (whole === undefined || whole.length + fraction.length > DIGITS_MAX + 2 || Math.abs(scale) > DIGITS_MAX)
    return null;
  return { unscaled: BigInt(whole + fraction), scale };
}

/** A negative scale becomes an exponent, so that the text has the same digits and scale when it is parsed. */
export function decimalText(unscaled: bigint, scale: number): string {
  if (scale <= 0) return scale === 0 ? `${unscaled}` : `${unscaled}E+${-scale}`;
  const digits = `${unscaled < 0n ? -unscaled : unscaled}`.padStart(scale + 1, '0');
  return `${unscaled < 0n ? '-' : ''}${digits.slice(0, -scale)}.${digits.slice(-scale)}`;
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
