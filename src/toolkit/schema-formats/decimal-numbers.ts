/** Avro and Confluent's Protobuf type store the digits of a decimal in the same form. */

/** The limit on the digits of a number, and on the scale of a decimal. Conversions of a bigint are not linear. */
export const DIGITS_MAX = 1000;

/** The value is `unscaled` × 10^-`scale`. Returns null if the text is not a number or is over the limits. */
export function parseDecimal(text: string): { unscaled: bigint; scale: number } | null {
  const [, whole, fraction = '', exponent = '0'] = /^(-?\d+)(?:\.(\d+))?(?:[eE]([+-]?\d+))?$/.exec(text) ?? [];
  const scale = fraction.length - Number(exponent);
  if (whole === undefined || whole.length + fraction.length > DIGITS_MAX + 2 || Math.abs(scale) > DIGITS_MAX)
    return null;
  return { unscaled: BigInt(whole + fraction), scale };
}

/** A negative scale becomes an exponent, so that the text has the same digits and scale when it is parsed. */
export function scaledText(unscaled: bigint, scale: number): string {
  if (scale <= 0) return scale === 0 ? `${unscaled}` : `${unscaled}E+${-scale}`;
  const digits = `${unscaled < 0n ? -unscaled : unscaled}`.padStart(scale + 1, '0');
  return `${unscaled < 0n ? '-' : ''}${digits.slice(0, -scale)}.${digits.slice(-scale)}`;
}

/** Returns the big-endian two's complement in `size` bytes, or else in as few as possible. */
export function twosComplement(value: bigint, size: number | null): Buffer {
  const length = size ?? ((value < 0n ? ~value : value).toString(2).length >> 3) + 1;
  const hex = BigInt.asUintN(8 * length, value).toString(16);
  return Buffer.from(hex.padStart(2 * length, '0'), 'hex');
}
