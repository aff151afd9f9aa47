/** The functions of the filter language, and their costs. A method's receiver is its first operand. */
import { parseDecodedJson } from '../../public/decoded-json.ts';
import { CHARACTERS_PER_STEP } from './cost-meter.ts';
import {
  type Duration,
  NANOS,
  parseDuration,
  parseTimestamp,
  TIME_PARTS,
  type Timestamp,
  timestampOfSeconds,
  wallClock,
} from './times.ts';
import { checkedInt, fail, keysOf, numberOf, TypeName, typeOf, Uint } from './values.ts';

type Implementation = (...operands: never[]) => unknown;
/** A key lists the types of the operands. "|" separates alternatives, and "any" fits all operands. */
type Overloads = Readonly<Record<string, Implementation>>;

const same = (value: unknown): unknown => value;
const DURATION_UNITS: Readonly<Record<string, bigint>> = {
  getHours: NANOS.h,
  getMinutes: NANOS.m,
  getSeconds: NANOS.s,
  getMilliseconds: NANOS.ms,
};

/** The first operand of these is binary. It is the stored data, whatever that resembles. */
export const BINARY_FUNCTIONS: Readonly<Record<string, Overloads>> = {
  bytes: { bytes: same },
  int32: { any: (data: unknown) => BigInt(sized(data, 4).readInt32BE()) },
  int64: { any: (data: unknown) => sized(data, 8).readBigInt64BE() },
  hex: { bytes: (data: Buffer) => data.toString('hex') },
  base64: { bytes: (data: Buffer) => data.toString('base64') },
  json: { bytes: (data: Buffer) => parseDecodedJson(data.toString()) },
  at: { 'bytes,int': (data: Buffer, index: bigint) => BigInt(data[position(index, 0, data.length - 1)]!) },
};

const FUNCTIONS: Readonly<Record<string, Overloads>> = {
  ...BINARY_FUNCTIONS,
  ...Object.fromEntries(Object.keys(TIME_PARTS).map((name) => [name, timePart(name)])),
  '!': { bool: (value: boolean) => !value },
  '-': { int: (value: bigint) => checkedInt(-value), double: (value: number) => -value },
  dyn: { any: same },
  type: { any: (value: unknown) => new TypeName(typeOf(value)) },
  bool: { bool: same, string: parseBool },
  int: {
    'int|uint|double|string': (value: unknown) => checkedInt(integerOf(value)),
    Timestamp: (time: Timestamp) => time.floor(NANOS.s),
  },
  uint: { 'int|uint|double|string': (value: unknown) => new Uint(integerOf(value)) },
  double: { 'int|uint|double': (value: unknown) => Number(numberOf(value)), string: parseDouble },
  string: {
    'string|bool|int|uint|bytes|Timestamp|Duration': String,
    double: (value: number) =>
      String(value)
        .replace(/^Infinity/, '+Inf')
        .replace('Infinity', 'Inf'),
  },
  timestamp: {
    Timestamp: same,
    'string|string,string': parseTimestamp,
    'int|double': (seconds: number | bigint) => timestampOfSeconds(Number(seconds)),
  },
  duration: { Duration: same, string: parseDuration },
  size: {
    string: codePointCount,
    'bytes|list': (items: ArrayLike<unknown>) => BigInt(items.length),
    map: (map: unknown) => BigInt(keysOf(map).length),
  },
  contains: { 'string,string': (text: string, part: string) => text.includes(part) },
  startsWith: { 'string,string': (text: string, part: string) => text.startsWith(part) },
  endsWith: { 'string,string': (text: string, part: string) => text.endsWith(part) },
  lowerAscii: { string: (text: string) => text.toLowerCase() },
  upperAscii: { string: (text: string) => text.toUpperCase() },
  trim: { string: (text: string) => text.trim() },
  indexOf: textSearch('indexOf'),
  lastIndexOf: textSearch('lastIndexOf'),
  substring: {
    'string,int|string,int,int': (text: string, start: bigint, end = BigInt(text.length)) =>
      text.slice(position(start, 0, text.length), position(end, Number(start), text.length)),
  },
  split: { 'string,string|string,string,int': split },
  join: {
    'list|list,string': (items: unknown[], separator = '') =>
      items.every((item) => typeof item === 'string') ? items.join(separator) : fail('join() needs a list of texts'),
  },
};

/** Returns the implementations by the types of their operands. */
export function overloadsOf(name: string): Map<string, Implementation> {
  return new Map(
    Object.entries(FUNCTIONS[name] ?? {}).flatMap(([key, run]) => key.split('|').map((types) => [types, run] as const)),
  );
}

/** V8 finds a text in linear time only up to this length. */
const LINEAR_SEARCH_LENGTH_MAX = 250;
const TIME_ZONE_STEPS = 2000;

/** Returns the steps beyond a scan of the operands, for the lengths of the first two. */
export function extraSteps(name: string, first: number, second: number): number {
  const product = (first * second) / CHARACTERS_PER_STEP;
  const search = second > LINEAR_SEARCH_LENGTH_MAX ? product : 0;
  switch (name) {
    case 'contains':
    case 'indexOf':
      return search;
    case 'split':
      return first / 2 + search;
    case 'lastIndexOf':
    case 'join':
      return product;
    case 'json':
      return first;
    case 'duration':
      return 10 + 2 * first;
    case 'timestamp':
      return second > 0 ? TIME_ZONE_STEPS : 10;
    default:
      return second > 0 && name in TIME_PARTS ? TIME_ZONE_STEPS : 0;
  }
}

function timePart(name: string): Overloads {
  const unit = DURATION_UNITS[name];
  return {
    'Timestamp|Timestamp,string': (time: Timestamp, zone?: string) => BigInt(TIME_PARTS[name]!(wallClock(time, zone))),
    ...(unit !== undefined && { Duration: ({ value }: Duration) => value / unit }),
  };
}

function textSearch(method: 'indexOf' | 'lastIndexOf'): Overloads {
  return {
    'string,string': (text: string, part: string) => BigInt(text[method](part)),
    'string,string,int': (text: string, part: string, from: bigint) =>
      BigInt(text[method](part, position(from, 0, text.length))),
  };
}

function sized(data: unknown, size: number): Buffer {
  return Buffer.isBuffer(data) && data.length === size ? data : fail(`int${8 * size}() needs exactly ${size} bytes`);
}

function position(index: bigint, min: number, max: number): number {
  return index >= min && index <= max ? Number(index) : fail('an index is out of range');
}

function integerOf(value: unknown): bigint {
  if (typeof value === 'number')
    return Number.isFinite(value) ? BigInt(Math.trunc(value)) : fail(`${value} is not an integer`);
  const text = String(value);
  return /^[+-]?\d{1,100}$/.test(text)
    ? BigInt(text)
    : fail('a text is not an integer; use double() for decimals, and int32() or int64() for binary data');
}

function parseDouble(text: string): number {
  const number = Number(text.replace(/^([+-]?)inf(inity)?$/i, '$1Infinity'));
  const isValid = Number.isNaN(number) ? /^nan$/i.test(text) : text !== '' && text === text.trim();
  return isValid ? number : fail('double() got a text that is not a number');
}

function parseBool(text: string): boolean {
  if (/^(0|f|false|False|FALSE)$/.test(text)) return false;
  return /^(1|t|true|True|TRUE)$/.test(text) || fail('bool() got a text that is not true or false');
}

function codePointCount(text: string): bigint {
  let count = 0;
  for (let index = 0; index < text.length; count++) index += text.codePointAt(index)! > 0xffff ? 2 : 1;
  return BigInt(count);
}

function split(text: string, separator: string, limit = -1n): string[] {
  const parts = limit === 0n ? [] : text.split(separator);
  if (limit > 0n && parts.length > limit) parts.push(parts.splice(Number(limit) - 1).join(separator));
  return parts;
}
