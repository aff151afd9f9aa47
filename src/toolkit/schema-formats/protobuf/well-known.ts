/** The messages that have a JSON form of their own: Protobuf's well-known types, and Confluent's decimal. */
import { type Json, JsonNumber, type JsonObject } from '../../json/exact-json.ts';
import { DIGITS_MAX, parseDecimal, scaledText, twosComplement } from '../decimal-numbers.ts';
import { isObject, NativeBytes, NativeTime, RoundedNumber } from '../native-values.ts';
import { ValueError } from '../parsed-schema.ts';
import { mismatch, numberText } from './json-scalars.ts';
import { type MessageType, mapOf, typeNameOf } from './linked-file.ts';
import { defaultJsonName } from './proto-file.ts';
import { bufferOf, type WireValue } from './wire-fields.ts';

/**
 * A `wrapper` is written as its only field, and a `value` as the member of its oneof. The other forms but `any` are strings.
 * A message that has no such string, such as a timestamp after the year 9999, is written as an ordinary object.
 */
export type JsonForm = 'any' | 'value' | 'wrapper' | StringForm;
export type StringForm = 'timestamp' | 'duration' | 'mask' | 'decimal';

/** The form of each type, and the types of its fields from number 1. */
const FORMS: Readonly<Record<string, readonly [JsonForm, string]>> = {
  'google.protobuf.Any': ['any', 'string bytes'],
  'google.protobuf.Timestamp': ['timestamp', 'int64 int32'],
  'google.protobuf.Duration': ['duration', 'int64 int32'],
  'google.protobuf.FieldMask': ['mask', 'string[]'],
  'google.protobuf.Value': ['value', 'NullValue double string bool Struct ListValue'],
  'google.protobuf.Struct': ['wrapper', 'map'],
  'google.protobuf.ListValue': ['wrapper', 'Value[]'],
  'google.protobuf.DoubleValue': ['wrapper', 'double'],
  'google.protobuf.FloatValue': ['wrapper', 'float'],
  'google.protobuf.Int64Value': ['wrapper', 'int64'],
  'google.protobuf.UInt64Value': ['wrapper', 'uint64'],
  'google.protobuf.Int32Value': ['wrapper', 'int32'],
  'google.protobuf.UInt32Value': ['wrapper', 'uint32'],
  'google.protobuf.BoolValue': ['wrapper', 'bool'],
  'google.protobuf.StringValue': ['wrapper', 'string'],
  'google.protobuf.BytesValue': ['wrapper', 'bytes'],
  'confluent.type.Decimal': ['decimal', 'bytes uint32 int32'],
};

/** The years 1 to 9999. */
const TIMESTAMP_SECONDS = { min: -62_135_596_800, max: 253_402_300_799 };
const DURATION_SECONDS_MAX = 315_576_000_000;
/** An integer of this many bytes has fewer than DIGITS_MAX digits. */
const DECIMAL_BYTES_MAX = 415;

const knownForms = new WeakMap<MessageType, JsonForm | null>();

/** Returns null for an ordinary message, which includes one that has a well-known name but other fields. */
export function jsonFormOf(type: MessageType): JsonForm | null {
  let form = knownForms.get(type);
  if (form === undefined) {
    const known = Object.hasOwn(FORMS, type.fullName) ? FORMS[type.fullName] : undefined;
    form = known !== undefined && known[1] === signatureOf(type) ? known[0] : null;
    knownForms.set(type, form);
  }
  return form;
}

function signatureOf({ fields }: MessageType): string {
  return Array.from({ length: fields.size }, (_, index) => {
    const field = fields.get(index + 1);
    if (field === undefined) return '';
    return mapOf(field) === null
      ? typeNameOf(field.type).replace('google.protobuf.', '') + (field.isRepeated ? '[]' : '')
      : 'map';
  }).join(' ');
}

/** `valuesOf` returns the occurrences of a field. Returns null if the message has no string form. */
export function stringOfMessage(form: StringForm, valuesOf: (number: number) => readonly WireValue[]): string | null {
  const numberOf = (number: number) => Number(valuesOf(number).at(-1) ?? 0);
  if (form === 'mask') {
    const paths = valuesOf(1) as readonly string[];
    return paths.every((path) => /^[a-z\d._]+$/.test(path) && !/_(?![a-z])/.test(path))
      ? paths.map(defaultJsonName).join(',')
      : null;
  }
  if (form === 'decimal') {
    const bytes = bufferOf((valuesOf(1).at(-1) as Uint8Array | undefined) ?? new Uint8Array(0));
    if (bytes.length > DECIMAL_BYTES_MAX || Math.abs(numberOf(3)) > DIGITS_MAX) return null;
    return scaledText(BigInt.asIntN(bytes.length * 8, BigInt(`0x0${bytes.toString('hex')}`)), numberOf(3));
  }
  const [seconds, nanos] = [numberOf(1), numberOf(2)];
  if (Math.abs(nanos) >= 1e9) return null;
  const fraction = nanos === 0 ? '' : `.${`${Math.abs(nanos)}`.padStart(9, '0').replace(/(000)+$/, '')}`;
  if (form === 'duration') {
    if (Math.abs(seconds) > DURATION_SECONDS_MAX || seconds * nanos < 0) return null;
    return `${seconds < 0 || nanos < 0 ? '-' : ''}${Math.abs(seconds)}${fraction}s`;
  }
  if (nanos < 0 || seconds < TIMESTAMP_SECONDS.min || seconds > TIMESTAMP_SECONDS.max) return null;
  return `${new Date(seconds * 1000).toISOString().slice(0, 19)}${fraction}Z`;
}

/** Returns the fields of a message that is given in its special form. Throws a ValueError. */
export function objectOfForm(form: Exclude<JsonForm, 'any'>, type: MessageType, value: Json): JsonObject {
  const object = (values: readonly Json[], first = 1): JsonObject =>
    new Map(values.map((item, index) => [type.fields.get(first + index)!.key, item]));
  if (form === 'wrapper') return object([value]);
  if (form === 'value') return object([value], kindNumber(value));
  if (isObject(value)) return value;
  return object({ timestamp, duration, mask, decimal }[form](value));
}

function kindNumber(value: Json): number {
  if (value === null) return 1;
  if (value instanceof NativeTime) return kindNumber(value.plain);
  if (value instanceof JsonNumber) return 2;
  if (typeof value === 'string' || value instanceof NativeBytes) return 3;
  if (typeof value === 'boolean') return 4;
  return value instanceof Map ? 5 : 6;
}

function timestamp(given: Json): Json[] {
  const value = given instanceof NativeTime ? given.iso : given;
  const pattern = /^(\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d)(?:\.(\d{1,9}))?(Z|[+-]\d\d:\d\d)$/;
  const [, time, fraction = '', zone] = pattern.exec(numberText(value).toUpperCase()) ?? [];
  const seconds = Date.parse(`${time}${zone}`) / 1000;
  // Date.parse accepts days such as February 30.
  if (
    !(seconds >= TIMESTAMP_SECONDS.min && seconds <= TIMESTAMP_SECONDS.max) ||
    !new Date(`${time}Z`).toISOString().startsWith(time!)
  ) {
    throw mismatch('a time such as "2024-01-31T12:00:00Z"', value);
  }
  return [`${seconds}`, fraction.padEnd(9, '0')];
}

function duration(value: Json): Json[] {
  const nanos = value instanceof NativeTime ? value.totalNanos : null;
  const text = nanos === null ? numberText(value) : `${scaledText(nanos, 9)}s`;
  const [, sign, seconds, fraction = ''] = /^(-?)(\d{1,12})(?:\.(\d{1,9}))?s$/.exec(text) ?? [];
  if (!(Number(seconds) <= DURATION_SECONDS_MAX)) throw mismatch('a duration such as "1.5s"', value);
  return [`${sign}${seconds}`, `${sign}${fraction.padEnd(9, '0')}`];
}

function mask(value: Json): Json[] {
  if (typeof value !== 'string') throw mismatch('field paths such as "user.displayName,photo"', value);
  return [value === '' ? [] : value.replace(/[A-Z]/g, (letter) => `_${letter.toLowerCase()}`).split(',')];
}

/** The unscaled value is in two's complement with the fewest bytes, as Java's BigInteger writes it. */
function decimal(value: Json): Json[] {
  if (value instanceof RoundedNumber && !value.isRound) throw new ValueError('', value.problem);
  const parsed = parseDecimal(numberText(value));
  if (parsed === null) throw mismatch(`a decimal such as "12.50", with at most ${DIGITS_MAX} digits`, value);
  const { unscaled, scale } = parsed;
  const bytes = twosComplement(unscaled, null);
  return [bytes.toString('base64'), `${`${unscaled}`.replace('-', '').length}`, `${scale}`];
}
