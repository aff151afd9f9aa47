/**
 * Converts JavaScript values to the JSON text that a schema encodes. `connect()` and the packages for other languages do
 * not know the schema, so a value that JSON has no type for travels in a tag until the schema is known:
 *
 *     {"$ottlaBytes":"AP8="}                     bytes in base64
 *     {"$ottlaNumber":"9007199254740992"}        a number that may have been rounded, or NaN, an infinity or -0
 *     {"$ottlaDecimal":12.50}                    a number of a decimal type
 *     {"$ottlaUuid":"123e4567-…"}                a UUID
 *     {"$ottlaTime":"2025-01-31T09:30:00Z"}      a date, a time or a duration, or with its plain form, ["PT1.5S",1500]
 */
import { errorMessage } from '../../../base/error-text.ts';
import { quoted } from '../../../base/phrases.ts';
import { type Json, JsonNumber, type JsonObject } from '../../json/exact-json.ts';
import { TestkitError } from '../../public/errors.ts';
import type { SchemaType } from '../../public/schemas.ts';
import {
  isNonFinite,
  NativeBytes,
  NativeDecimal,
  NativeTime,
  NativeUuid,
  RoundedNumber,
  UUID,
} from '../../schema-formats/native-values.ts';
import { DEPTH_MAX, ValueError } from '../../schema-formats/parsed-schema.ts';

export const TAG_PREFIX = '$ottla';
const TIME_TAG = '$ottlaTime';
const BYTES_TAG = '$ottlaBytes';
const NUMBER_TAG = '$ottlaNumber';

/** `name` is the value's place for error messages, such as `records[2].value`. */
export function jsonTextOf(value: unknown, name: string, { isTagged = true } = {}): string {
  try {
    return textOf(value, [], isTagged);
  } catch (cause) {
    const problem =
      cause instanceof ValueError
        ? `${cause.path} ${cause.message}.`
        : ` cannot be written as JSON: ${errorMessage(cause)}`;
    throw new TestkitError('OTTLA_INVALID_ARGUMENT', `${name}${problem}`, { cause });
  }
}

/** Whether JSON.stringify gives the same text as `jsonTextOf`, which is much slower. */
export function isPlainJson(value: unknown, depth = 0): boolean {
  if (typeof value === 'number') return Math.abs(value) <= Number.MAX_SAFE_INTEGER && !Object.is(value, -0);
  if (typeof value !== 'object') return typeof value === 'string' || typeof value === 'boolean' || value === undefined;
  if (value === null) return true;
  const isPlain = Array.isArray(value) || Object.getPrototypeOf(value) === Object.prototype;
  return isPlain && depth < DEPTH_MAX && Object.values(value).every((item) => isPlainJson(item, depth + 1));
}

/** Replaces the tags. JSON has no bytes, so a JSON schema gets them in base64. Throws a ValueError. */
export function untagged(type: SchemaType, value: Json, path: Path = []): Json {
  if (!Array.isArray(value) && !(value instanceof Map)) return value;
  const inner = (key: string | number, item: Json): Json => {
    path.push(key);
    const result = untagged(type, item, path);
    path.pop();
    return result;
  };
  if (Array.isArray(value)) return value.map((item, index) => inner(index, item));
  const native = value.size === 1 ? nativeValue(type, value, path) : null;
  return native ?? new Map(Array.from(value, ([name, item]) => [name, inner(name, item)]));
}

function nativeValue(type: SchemaType, tagged: JsonObject, path: Path): Json {
  const [number, base64, time] = [tagged.get(NUMBER_TAG), tagged.get(BYTES_TAG), tagged.get(TIME_TAG)];
  if (typeof number === 'string') {
    if (/^-?[1-9]\d{15,19}$/.test(number)) return new RoundedNumber(number);
    if (number === '-0') return new JsonNumber(type === 'JSON' ? '0' : '-0.0');
    if (!isNonFinite(number)) return null;
    if (type === 'JSON') throw unwritable(path, number, 'JSON schema');
    return new JsonNumber(number);
  }
  if (typeof base64 === 'string') {
    if (/[^\w+/-]/.test(base64.replace(/==?$/, ''))) throw unwritable(path, `a ${BYTES_TAG} with invalid base64`);
    return type === 'JSON' ? base64 : new NativeBytes(Buffer.from(base64, 'base64'));
  }
  const [decimal, uuid] = [tagged.get('$ottlaDecimal'), tagged.get('$ottlaUuid')];
  if (decimal instanceof JsonNumber) return new NativeDecimal(decimal.text);
  if (typeof uuid === 'string') return type !== 'JSON' && UUID.test(uuid) ? new NativeUuid(uuid) : uuid;
  const [iso, plain] = Array.isArray(time) ? time : [time, time];
  if (typeof iso !== 'string' || !(typeof plain === 'string' || plain instanceof JsonNumber)) return null;
  return type === 'JSON' ? plain : new NativeTime(iso, plain);
}

type Path = (string | number)[];

function numberText(value: number, isTagged: boolean): string {
  const size = Math.abs(value);
  if (!isTagged) return Number.isFinite(value) ? String(value) : `"${value}"`;
  if (!Number.isFinite(value) || Object.is(value, -0)) return `{"${NUMBER_TAG}":"${value === 0 ? '-0' : value}"}`;
  // No integer type holds a number beyond 2^64, so such a number needs no tag.
  return size > Number.MAX_SAFE_INTEGER && size <= 2 ** 64 ? `{"${NUMBER_TAG}":"${BigInt(value)}"}` : String(value);
}

function textOf(value: unknown, path: Path, isTagged: boolean): string {
  if (value === null || value === undefined) return 'null';
  switch (typeof value) {
    case 'string':
      return JSON.stringify(value);
    case 'boolean':
    case 'bigint':
      return String(value);
    case 'number':
      return numberText(value, isTagged);
    case 'object':
      return objectText(value, path, isTagged);
    default:
      throw unwritable(path, `a ${typeof value}`);
  }
}

function objectText(given: object, path: Path, isTagged: boolean): string {
  if (path.length >= DEPTH_MAX)
    throw new ValueError('', `is circular, or has more than ${DEPTH_MAX} levels of nesting`);

  // Unlike `instanceof`, the tag also recognizes the objects of a test that Jest runs in a context of its own.
  const tag = Object.prototype.toString.call(given).slice('[object '.length, -1);
  if (tag === 'ArrayBuffer' || tag === 'SharedArrayBuffer') return bytesText(Buffer.from(given as ArrayBuffer));
  if (tag === 'Uint8Array' || tag === 'DataView') {
    const { buffer, byteOffset, byteLength } = given as ArrayBufferView;
    return bytesText(Buffer.from(buffer, byteOffset, byteLength));
  }
  if (tag === 'Date' && Number.isNaN(Number(given))) throw unwritable(path, 'an invalid Date');
  if (tag === 'Promise') throw unwritable(path, 'a Promise');
  if (/^(String|Number|Boolean|BigInt)$/.test(tag)) return textOf(given.valueOf(), path, isTagged);

  const value: unknown = 'toJSON' in given && typeof given.toJSON === 'function' ? given.toJSON() : given;
  if ((tag === 'Date' || tag.startsWith('Temporal.')) && isTagged && typeof value === 'string') {
    // The text of a ZonedDateTime has a rounded offset. A zone or a calendar follows in brackets.
    const iso = tag === 'Temporal.ZonedDateTime' ? String((given as { toInstant(): unknown }).toInstant()) : value;
    return JSON.stringify({ [TIME_TAG]: [iso.replace(/\[.*/, ''), value] });
  }
  if (typeof value !== 'object' || value === null) return textOf(value, path, isTagged);

  const inner = (key: string | number, item: unknown): string => {
    path.push(key);
    const text = textOf(item, path, isTagged);
    path.pop();
    return text;
  };

  const isMap = tag === 'Map' && value === given;
  if (!isMap && Symbol.iterator in value) {
    return `[${Array.from(value as Iterable<unknown>, (item, index) => inner(index, item)).join(',')}]`;
  }

  const entries = isMap ? [...(value as Map<unknown, unknown>)] : Object.entries(value);
  // The content of an Error, a Blob or a RegExp is not in its properties, so a record would get its defaults instead.
  if (!isMap && value === given && tag !== 'Object' && entries.length === 0)
    throw unwritable(path, `an instance of ${tag}`);
  if (isMap)
    checkKeys(
      entries.map(([key]) => key),
      path,
    );

  const members = entries.flatMap(([name, item]) =>
    item === undefined ? [] : `${JSON.stringify(String(name))}:${inner(String(name), item)}`,
  );
  return `{${members.join(',')}}`;
}

function checkKeys(keys: readonly unknown[], path: Path): void {
  if (!keys.every((key) => /^(string|number|bigint|boolean)$/.test(typeof key))) {
    throw unwritable(path, 'a Map with a key that is not a string, a number or a boolean');
  }
  if (new Set(keys.map(String)).size < keys.length)
    throw unwritable(path, 'a Map in which two keys have the same text');
}

function bytesText(bytes: Buffer): string {
  return `{"${BYTES_TAG}":"${bytes.toString('base64')}"}`;
}

function unwritable(path: Path, what: string, schema = 'schema'): ValueError {
  const parts = path.map((key) => {
    if (typeof key === 'number') return `[${key}]`;
    return /^\w{1,50}$/.test(key) ? `.${key}` : `[${quoted(key)}]`;
  });
  return new ValueError(parts.join(''), `is ${what}, which no ${schema} can encode; convert it first`);
}
