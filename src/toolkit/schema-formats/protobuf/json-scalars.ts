/** The ProtoJSON form of scalars and enums. */
import { abbreviatedList, quoted, shortened } from '../../../base/phrases.ts';
import { type Json, JsonNumber } from '../../json/exact-json.ts';
import {
  isNonFinite,
  LOST_DIGITS,
  losesDigitsAsDouble,
  NativeBytes,
  NativeTime,
  NOT_UTF8,
  RoundedNumber,
} from '../native-values.ts';
import { ValueError } from '../parsed-schema.ts';
import type { EnumType } from './linked-file.ts';
import { fittedInteger, floatText, type IntegerType, parseInteger, rangeOf } from './numbers.ts';
import type { Scalar } from './proto-file.ts';
import { bufferOf, type WireValue } from './wire-fields.ts';

export const NULL_VALUE = 'google.protobuf.NullValue';

/** Returns an error such as `must be a string, not 5`. */
export function mismatch(expected: string, value: Json): ValueError {
  let actual: string;
  if (typeof value === 'string') actual = quoted(value);
  else if (value instanceof JsonNumber) actual = shortened(value.text, 40);
  else if (value instanceof NativeBytes) actual = 'bytes';
  else if (value instanceof NativeTime) actual = `the time ${quoted(value.iso)}`;
  else if (value instanceof Map) actual = 'an object';
  else actual = Array.isArray(value) ? 'an array' : `${value}`;
  return new ValueError('', `must be ${expected}, not ${actual}`);
}

/** Returns JSON text. */
export function scalarJson(type: Scalar | EnumType, value: WireValue): string {
  if (typeof value === 'string') return JSON.stringify(value);
  if (typeof value === 'bigint') return `"${value}"`;
  if (typeof value === 'boolean') return `${value}`;
  if (typeof value !== 'number') return `"${bufferOf(value).toString('base64')}"`;
  if (type === 'float' || type === 'double') return Number.isFinite(value) ? floatText(type, value) : `"${value}"`;
  if (typeof type === 'string') return `${value}`;
  const name = type.names.get(value);
  if (name !== undefined) return type.fullName === NULL_VALUE && value === 0 ? 'null' : `"${name}"`;
  if (type.isClosed) throw new ValueError('', `has the number ${value}, which is not a value of ${type.fullName}`);
  return `${value}`;
}

/** Throws a ValueError. */
export function scalarOfJson(type: Scalar | EnumType, value: Json): WireValue {
  // The text of a date is also valid base64.
  if (value instanceof NativeTime && type !== 'bytes') return scalarOfJson(type, value.plain);
  if (typeof type !== 'string') return enumNumber(type, value);
  switch (type) {
    case 'bool':
      if (typeof value !== 'boolean') throw mismatch('true or false', value);
      return value;
    case 'string':
      if (value instanceof NativeBytes) {
        const { utf8 } = value;
        if (utf8 === null) throw new ValueError('', NOT_UTF8);
        return utf8;
      }
      if (typeof value !== 'string') throw mismatch('a string', value);
      if (/\p{Surrogate}/u.test(value))
        throw new ValueError('', 'has an unpaired surrogate, which UTF-8 cannot encode');
      return value;
    case 'bytes':
      if (value instanceof NativeBytes) return value.bytes;
      if (typeof value !== 'string' || !isBase64(value)) throw mismatch('bytes in base64', value);
      return Buffer.from(value, 'base64');
    case 'float':
    case 'double':
      return float(type, value);
    default:
      return integer(type, value);
  }
}

/** ProtoJSON accepts both alphabets, with or without padding. */
function isBase64(text: string): boolean {
  const digits = text.replace(/==?$/, '');
  return !/[^\w+/-]/.test(digits) && digits.length % 4 !== 1;
}

/** ProtoJSON accepts any number in quotes. */
export function numberText(value: Json): string {
  if (value instanceof JsonNumber) return value.text;
  return typeof value === 'string' ? value : '';
}

function integer(type: IntegerType, value: Json): WireValue {
  const parsed = parseInteger(numberText(value));
  if (parsed === null) throw mismatch(`an integer (${type})`, value);
  const fitted = fittedInteger(type, parsed);
  if (fitted === null) throw mismatch(`from ${rangeOf(type).join(' to ')} (${type})`, value);
  if (value instanceof RoundedNumber) throw new ValueError('', value.problem);
  return fitted;
}

function float(type: 'float' | 'double', value: Json): number {
  const text = numberText(value);
  if (isNonFinite(text)) return Number(text);
  if (losesDigitsAsDouble(text)) throw new ValueError('', LOST_DIGITS);
  if (!/^-?\d+(\.\d+)?([eE][+-]?\d+)?$/.test(text)) throw mismatch(`a number (${type})`, value);
  const number = type === 'float' ? Math.fround(Number(text)) : Number(text);
  if (!Number.isFinite(number)) throw mismatch(`in the range of a ${type}`, value);
  return number;
}

function enumNumber(type: EnumType, value: Json): WireValue {
  if (value === null && type.fullName === NULL_VALUE) return 0;
  const number =
    value instanceof JsonNumber
      ? Number(integer('int32', value))
      : typeof value === 'string'
        ? type.numbers.get(value)
        : undefined;
  if (number !== undefined && (!type.isClosed || type.names.has(number))) return number;
  throw mismatch(`a value of ${type.fullName} (${abbreviatedList([...type.numbers.keys()])})`, value);
}
