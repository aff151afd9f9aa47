/** Exact conversions between decimal digits, integers and the bytes of Avro's decimal logical type. */
import { DIGITS_MAX, parseDecimal, scaledText, twosComplement } from '../decimal-numbers.ts';
import type { AvroType, Decimal, Properties } from './avro-types.ts';
import { BinaryReader } from './binary-reader.ts';
import { BinaryWriter } from './binary-writer.ts';
import { int32Of } from './java-json.ts';
import { Mismatch } from './mismatch.ts';

/** Converting digits takes more than linear time, so a decimal with a higher precision is treated as plain bytes. */
const PRECISION_MAX = 1000;
/** This many bytes hold any decimal of the highest precision. */
export const DECIMAL_BYTES_MAX = 512;

/** `size` is that of a fixed. The specification says to ignore a logical type that is invalid. */
export function decimalOf(properties: Properties, size: number | null): Decimal | null {
  if (properties.get('logicalType') !== 'decimal') return null;
  const precision = int32Of(properties.get('precision'));
  const scale = properties.has('scale') ? int32Of(properties.get('scale')) : 0;
  if (precision === null || scale === null || precision < 1 || scale < 0 || scale > precision) return null;
  if (size !== null && (size > DECIMAL_BYTES_MAX || precision > Math.floor(Math.log10(2) * (8 * size - 1))))
    return null;
  return precision > PRECISION_MAX ? null : { precision, scale };
}

/** Returns the number times 10 to the power of `scale`, or the reason why that is no integer of `precision` digits. */
export function unscaledOf(text: string, { precision, scale }: Decimal): bigint | 'syntax' | 'fraction' | 'range' {
  const parts = /^([+-]?)(\d*)(?:\.(\d*))?(?:[eE]([+-]?\d+))?$/.exec(text);
  const [, sign = '', whole = '', fraction = '', exponent = '0'] = parts ?? [];
  const digits = whole + fraction;
  if (digits === '') return 'syntax';
  const start = digits.search(/[1-9]/);
  if (start < 0) return 0n;
  let end = digits.length;
  while (digits[end - 1] === '0') end--;
  const zeros = Number(exponent) + scale + whole.length - end;
  if (zeros < 0) return 'fraction';
  if (end - start + zeros > precision) return 'range';
  return BigInt(sign + digits.slice(start, end) + '0'.repeat(zeros));
}

export function decimalText(bytes: Buffer, start: number, end: number, scale: number): string {
  const length = end - start;
  let unscaled = '0';
  if (length > 6) unscaled = String(BigInt.asIntN(8 * length, BigInt(`0x${bytes.toString('hex', start, end)}`)));
  else if (length > 0) unscaled = String(bytes.readIntBE(start, length));
  if (scale === 0) return unscaled;
  const sign = unscaled.startsWith('-') ? '-' : '';
  const digits = unscaled.slice(sign.length).padStart(scale + 1, '0');
  return `${sign}${digits.slice(0, -scale)}.${digits.slice(-scale)}`;
}

export function isBigDecimal(type: AvroType): boolean {
  return type.kind === 'bytes' && type.properties.get('logicalType') === 'big-decimal';
}

/** A big-decimal holds its unscaled value as Avro's bytes, and then its scale. Returns null if the text is no number. */
export function bigDecimalBytes(text: string): Buffer | null {
  const parsed = parseDecimal(text);
  if (parsed === null) return null;
  const [out, unscaled] = [new BinaryWriter(), twosComplement(parsed.unscaled, null)];
  out.long(unscaled.length);
  out.fixed(unscaled, unscaled.length);
  out.long(parsed.scale);
  return out.written();
}

/** Returns null if the bytes hold no big-decimal, or one that is over the limits. */
export function bigDecimalText(bytes: Buffer): string | null {
  const input = new BinaryReader(bytes);
  try {
    const start = input.skip(input.size());
    const [end, scale] = [input.position, input.int()];
    if (end > DECIMAL_BYTES_MAX || Math.abs(scale) > DIGITS_MAX) return null;
    return scaledText(BigInt(decimalText(bytes, start, end, 0)), scale);
  } catch (error) {
    if (error instanceof Mismatch) return null;
    throw error;
  }
}
