/** Encodes the types that contain no other type. Each function returns null if the value fits. */
import { closestName } from '../../../base/closest-name.ts';
import { abbreviatedList, counted, quoted, shortened } from '../../../base/phrases.ts';
import { type Json, JsonNumber } from '../../json/exact-json.ts';
import { twosComplement } from '../decimal-numbers.ts';
import {
  isNonFinite,
  LOST_DIGITS,
  losesDigitsAsDouble,
  NANOS_PER_DAY,
  NativeBytes,
  NativeTime,
  NativeUuid,
  NOT_UTF8,
  RoundedNumber,
  UUID,
} from '../native-values.ts';
import type { Decimal, EnumType, FixedType, PrimitiveType } from './avro-types.ts';
import type { BinaryWriter } from './binary-writer.ts';
import { bigDecimalBytes, DECIMAL_BYTES_MAX, decimalText, isBigDecimal, unscaledOf } from './decimals.ts';
import { expectation, Mismatch, shown, wrongShape } from './mismatch.ts';
import { isDurationType, timeFormOf, timeTypeOf, timeValueOf } from './time-types.ts';

export type ScalarType = PrimitiveType | EnumType | FixedType;

/** `isDefault` says that the value comes from the schema, where logical types have the form of their underlying type. */
export function encodeScalar(out: BinaryWriter, type: ScalarType, value: Json, isDefault: boolean): Mismatch | null {
  if (value instanceof NativeTime) return encodeTime(out, type, value);
  if (value instanceof NativeBytes && type.kind === 'string') {
    const { utf8 } = value;
    return utf8 === null ? new Mismatch(() => NOT_UTF8) : encodeScalar(out, type, utf8, isDefault);
  }
  switch (type.kind) {
    case 'null':
      return value === null ? null : wrongShape(type, value);
    case 'boolean':
      if (typeof value !== 'boolean') return wrongShape(type, value);
      out.byte(value ? 1 : 0);
      return null;
    case 'int':
    case 'long':
      return encodeInteger(out, type, value);
    case 'float':
    case 'double':
      if (!isDefault && value instanceof JsonNumber && losesDigitsAsDouble(value.text))
        return new Mismatch(() => LOST_DIGITS);
      return encodeFloating(out, type, value);
    case 'string':
      if (typeof value !== 'string') return wrongShape(type, value);
      if (!isDefault && type.properties.get('logicalType') === 'uuid' && !UUID.test(value)) {
        return new Mismatch(() => `must be a UUID such as "123e4567-e89b-12d3-a456-426614174000", not ${shown(value)}`);
      }
      return encodeString(out, value);
    case 'enum':
      return encodeSymbol(out, type, value);
    case 'bytes':
    case 'fixed': {
      const bytes = bytesOf(type, value, isDefault);
      if (bytes instanceof Mismatch) return bytes;
      if (type.kind === 'bytes') out.long(bytes.length);
      out.fixed(bytes, type.kind === 'fixed' ? type.size : bytes.length);
      return null;
    }
  }
}

function encodeTime(out: BinaryWriter, type: ScalarType, value: NativeTime): Mismatch | null {
  if (isDurationType(type)) return encodeDuration(out, value);
  const time = type.kind === 'int' || type.kind === 'long' ? timeTypeOf(type) : null;
  const mismatch = encodeScalar(out, type, time === null ? value.plain : timeFormOf(value, time), false);
  return mismatch !== null && time === null && typeof value.plain === 'string' ? wrongShape(type, value) : mismatch;
}

function encodeDuration(out: BinaryWriter, { duration, iso }: NativeTime): Mismatch | null {
  const { months = 0n, days = 0n, nanos = 0n } = duration ?? {};
  // Go and Java have no days in a duration, and the milliseconds overflow after 49 days.
  const carried = nanos / 1_000_000n < 2n ** 32n ? 0n : nanos / NANOS_PER_DAY;
  const parts = [months, days + carried, (nanos - carried * NANOS_PER_DAY) / 1_000_000n];
  if (duration === null || parts.some((part) => BigInt.asUintN(32, part) !== part)) {
    const expected = 'a duration whose months, days and milliseconds are each from 0 to 4294967295';
    return new Mismatch(() => `must be ${expected}, not ${quoted(iso)}`);
  }
  const bytes = Buffer.alloc(12);
  for (const [index, part] of parts.entries()) bytes.writeUInt32LE(Number(part), 4 * index);
  out.fixed(bytes, bytes.length);
  return null;
}

export function encodeString(out: BinaryWriter, text: string): Mismatch | null {
  if (/\p{Surrogate}/u.test(text)) return new Mismatch(() => 'has an unpaired surrogate, which UTF-8 cannot encode');
  out.string(text);
  return null;
}

function encodeInteger(out: BinaryWriter, type: PrimitiveType, value: Json): Mismatch | null {
  if (value instanceof JsonNumber && /^-?\d{1,9}$/.test(value.text)) {
    out.long(Number(value.text));
    return null;
  }
  if (typeof value !== 'string' && !(value instanceof JsonNumber)) return wrongShape(type, value);
  let integer: ReturnType<typeof unscaledOf>;
  if (value instanceof JsonNumber) integer = unscaledOf(value.text, { precision: 19, scale: 0 });
  else {
    const time = timeTypeOf(type);
    if (time === null) return wrongShape(type, value);
    integer = timeValueOf(value, time) ?? 'syntax';
  }
  if (integer === 'syntax' || integer === 'fraction') {
    return new Mismatch(() => `must be ${expectation(type)}, not ${shown(value)}`);
  }
  const bits = type.kind === 'int' ? 32 : 64;
  if (integer === 'range' || BigInt.asIntN(bits, integer) !== integer) {
    return new Mismatch(() => `must fit in a ${bits}-bit ${type.kind}, but is ${shown(value)}`);
  }
  if (value instanceof RoundedNumber) return new Mismatch(() => value.problem);
  out.long(integer);
  return null;
}

function encodeFloating(out: BinaryWriter, type: PrimitiveType, value: Json): Mismatch | null {
  let number: number;
  const text = value instanceof JsonNumber ? value.text : value;
  if (typeof text === 'string' && isNonFinite(text)) number = Number(text);
  else if (value instanceof JsonNumber) {
    number = Number(value.text);
    if (!Number.isFinite(type.kind === 'float' ? Math.fround(number) : number)) {
      return new Mismatch(() => `must fit in a ${type.kind}, but is ${shown(value)}`);
    }
  } else return wrongShape(type, value);
  if (type.kind === 'float') out.float(number);
  else out.double(number);
  return null;
}

function encodeSymbol(out: BinaryWriter, type: EnumType, value: Json): Mismatch | null {
  if (typeof value !== 'string') return wrongShape(type, value);
  const index = type.indexes.get(value);
  if (index === undefined) {
    return new Mismatch(() => {
      const symbols = shortened(abbreviatedList(type.symbols));
      return `must be ${expectation(type)} (${symbols}), not ${quoted(value)}${suggestion(value, type.symbols)}`;
    });
  }
  out.long(index);
  return null;
}

/** Returns a phrase such as `; the closest is "total"`, or nothing. */
export function suggestion(typed: string, names: readonly string[]): string {
  const meant = closestName(shortened(typed, 100), names.slice(0, 500));
  return meant === null ? '' : `; the closest is ${quoted(meant)}`;
}

/** Returns the contents of bytes or a fixed. In Avro's JSON form, each character of a string stands for one byte. */
export function bytesOf(type: PrimitiveType | FixedType, value: Json, isDefault: boolean): Buffer | Mismatch {
  const size = type.kind === 'fixed' ? type.size : null;
  if (value instanceof NativeUuid && size === value.utf8.length) return Buffer.from(value.utf8);
  if (value instanceof NativeBytes) return checkedBytes(type.decimal, value.bytes, size);
  if (type.decimal !== null && !isDefault) {
    if (typeof value !== 'string' && !(value instanceof JsonNumber)) return wrongShape(type, value);
    return decimalBytes(type.decimal, value, size);
  }
  const converted = isDefault ? null : convertedBytes(type, value);
  if (converted !== null) return converted;
  if (typeof value !== 'string') return wrongShape(type, value);
  const isUuid = size === 16 && type.properties.get('logicalType') === 'uuid';
  if (isUuid && UUID.test(value)) {
    return Buffer.from(value.replaceAll('-', ''), 'hex');
  }
  if (/[\u0100-\uffff]/.test(value)) {
    return new Mismatch(() => 'must contain only the characters U+0000 to U+00FF, each of which stands for one byte');
  }
  // Java pads or truncates a default of another size.
  if (size !== null && value.length !== size && !isDefault) {
    return new Mismatch(() => `must be ${expectation(type)}, but has ${counted(value.length, 'character')}`);
  }
  return Buffer.from(value, 'latin1');
}

/** Returns null unless the value is a number for a big-decimal, or a Go array of bytes, which JSON has as a list. */
function convertedBytes(type: PrimitiveType | FixedType, value: Json): Buffer | Mismatch | null {
  if (type.kind === 'fixed') {
    if (!Array.isArray(value) || value.length !== type.size) return null;
    const numbers = value.map((item) => (item instanceof JsonNumber ? Number(item.text) : -1));
    return numbers.every((number) => number === (number & 0xff)) ? Buffer.from(numbers) : null;
  }
  if (!isBigDecimal(type)) return null;
  if (value instanceof RoundedNumber && !value.isRound) return new Mismatch(() => value.problem);
  const text = value instanceof JsonNumber ? value.text : value;
  return typeof text === 'string' ? bigDecimalBytes(text) : null;
}

/** The bytes of a decimal are its unscaled value, which must fit the precision. */
function checkedBytes(decimal: Decimal | null, bytes: Buffer, size: number | null): Buffer | Mismatch {
  const { length } = bytes;
  if (size !== null && length !== size) return new Mismatch(() => `must have ${counted(size, 'byte')}, not ${length}`);
  if (decimal === null) return bytes;
  if (length === 0 || length > DECIMAL_BYTES_MAX) {
    return new Mismatch(() => `must be a decimal of 1 to ${DECIMAL_BYTES_MAX} bytes, not ${length}`);
  }
  const checked = decimalBytes(decimal, decimalText(bytes, 0, length, decimal.scale), size);
  return checked instanceof Mismatch ? checked : bytes;
}

function decimalBytes(decimal: Decimal, value: string | JsonNumber, size: number | null): Buffer | Mismatch {
  if (value instanceof RoundedNumber && !value.isRound) return new Mismatch(() => value.problem);
  const unscaled = unscaledOf(typeof value === 'string' ? value : value.text, decimal);
  if (typeof unscaled === 'bigint') return twosComplement(unscaled, size);
  return new Mismatch(() => {
    if (unscaled === 'syntax') return `must be a decimal such as "12.5", not ${shown(value)}`;
    const [digits, side] =
      unscaled === 'range' ? [decimal.precision - decimal.scale, 'before'] : [decimal.scale, 'after'];
    return `must have at most ${counted(digits, 'digit')} ${side} the decimal point, but is ${shown(value)}`;
  });
}
