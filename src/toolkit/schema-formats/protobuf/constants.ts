/** Converts between the constants of a .proto file, in defaults and options, and the values of fields. */
import type { EnumType } from './linked-file.ts';
import { fittedInteger, floatText } from './numbers.ts';
import { type OptionValue, type Scalar, word } from './proto-file.ts';
import { integerLiteral } from './tokens.ts';
import { bufferOf, type WireValue } from './wire-fields.ts';

/** Returns null if the constant does not fit the type. */
export function valueOfConstant(type: Scalar | EnumType, constant: OptionValue): WireValue | null {
  if (type === 'bytes') return constant.kind === 'string' ? constant.bytes : null;
  if (type === 'string') return constant.kind === 'string' ? constant.bytes.toString() : null;
  if (constant.kind !== 'word') return null;
  const { text } = constant;
  if (type === 'bool') return /^(true|True|t|1)$/.test(text) || (/^(false|False|f|0)$/.test(text) ? false : null);
  const integer = integerLiteral(text);
  if (type === 'float' || type === 'double') {
    const value = integer === null || integer === 0n ? floatLiteral(text) : Number(integer);
    return value !== null && type === 'float' ? Math.fround(value) : value;
  }
  if (integer === null) return typeof type === 'string' ? null : (type.numbers.get(text) ?? null);
  return fittedInteger(typeof type === 'string' ? type : 'int32', integer);
}

function floatLiteral(text: string): number | null {
  if (/^-?nan$/i.test(text)) return Number.NaN;
  if (/^-?inf(inity)?$/i.test(text)) return text.startsWith('-') ? -Infinity : Infinity;
  return /^-?[\d.]/.test(text) ? Number.parseFloat(text) : null;
}

export function constantOfValue(type: Scalar | EnumType, value: WireValue): OptionValue {
  if (typeof value === 'string') return { kind: 'string', bytes: Buffer.from(value) };
  if (value instanceof Uint8Array) return { kind: 'string', bytes: bufferOf(value) };
  if (typeof type !== 'string') return word(type.names.get(Number(value)) ?? `${value}`);
  if (type !== 'float' && type !== 'double') return word(`${value}`);
  return word(floatText(type, Number(value)).replace('Infinity', 'inf').replace('NaN', 'nan'));
}
