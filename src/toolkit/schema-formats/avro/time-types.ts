/** Converts between ISO 8601 text and the numbers of Avro's logical types for dates and times. */
import { type Json, JsonNumber } from '../../json/exact-json.ts';
import { NANOS_PER_DAY, type NativeTime } from '../native-values.ts';
import type { AvroType, PrimitiveType } from './avro-types.ts';

export interface TimeType {
  readonly form: 'date' | 'time' | 'timestamp' | 'local-timestamp';
  /** The decimal places of a second that the type keeps. Further places are dropped, as Avro's libraries do. */
  readonly places: number;
}

export const TIME_EXAMPLES = {
  date: 'a date such as "2025-01-31" or "2025-01-31T00:00:00Z"',
  time: 'a time such as "09:30:00"',
  timestamp: 'a timestamp with an offset, such as "2025-01-31T09:30:00Z"',
  'local-timestamp': 'a timestamp without an offset, such as "2025-01-31T09:30:00"',
} as const;

export function timeTypeOf({ kind, properties }: PrimitiveType): TimeType | null {
  const name = properties.get('logicalType');
  if (typeof name !== 'string') return null;
  if (kind === 'int' && name === 'date') return { form: 'date', places: 0 };
  if (kind === 'int' && name === 'time-millis') return { form: 'time', places: 3 };
  if (kind !== 'long') return null;
  if (name === 'time-micros') return { form: 'time', places: 6 };
  const [, local, unit] = /^(local-)?timestamp-(millis|micros|nanos)$/.exec(name) ?? [];
  if (unit === undefined) return null;
  return { form: local ? 'local-timestamp' : 'timestamp', places: unit === 'millis' ? 3 : unit === 'micros' ? 6 : 9 };
}

export function isDurationType(type: AvroType): boolean {
  return type.kind === 'fixed' && type.size === 12 && type.properties.get('logicalType') === 'duration';
}

/** Returns the text or the number that a language's value has for this type. */
export function timeFormOf({ iso, plain, totalNanos }: NativeTime, { form, places }: TimeType): Json {
  // Go has no type for a time of day, so a duration since midnight stands for one.
  if (form === 'time' && totalNanos !== null && totalNanos >= 0n && totalNanos < NANOS_PER_DAY)
    return new JsonNumber(String(totalNanos / 10n ** BigInt(9 - places)));
  const isEpochMs = plain instanceof JsonNumber && iso.endsWith('Z');
  return isEpochMs && places === 3 && form !== 'time' ? plain : iso;
}

/** Returns null unless the text has the type's form and names a real date and time. */
export function timeValueOf(text: string, { form, places }: TimeType): bigint | null {
  if (form === 'time') return unitsOfDay(text, places);
  // JavaScript has no type for a date alone, so a Date at midnight UTC stands for one.
  if (form === 'date') return daysOf(/^(.{10})(?:T00:00:00(?:\.0+)?Z)?$/.exec(text)?.[1] ?? '');
  const [, date = '', time = '', offset] = /^(.{10})[Tt ]([\d:.]+)([Zz]|[+-]\d\d(?::?\d\d)?)?$/.exec(text) ?? [];
  if ((offset === undefined) !== (form === 'local-timestamp')) return null;
  const [days, units, offsetSeconds] = [daysOf(date), unitsOfDay(time, places), secondsOfOffset(offset ?? 'Z')];
  if (days === null || units === null || offsetSeconds === null) return null;
  return (days * 86_400n - offsetSeconds) * 10n ** BigInt(places) + units;
}

/** Returns null for a time outside the day, or a date outside the years 0 to 9999. */
export function timeTextOf(value: bigint, { form, places }: TimeType): string | null {
  const unit = 10n ** BigInt(places);
  const fraction = ((value % unit) + unit) % unit;
  const seconds = Number((value - fraction) / unit) * (form === 'date' ? 86_400 : 1);
  const [, date, whole] = /^(\d{4}-\d\d-\d\d)T(.{8})/.exec(new Date(seconds * 1000).toJSON() ?? '') ?? [];
  if (date === undefined || form === 'date') return date ?? null;
  const time = fraction === 0n ? whole! : `${whole}.${String(fraction).padStart(places, '0')}`;
  if (form === 'time') return date === '1970-01-01' ? time : null;
  return `${date}T${time}${form === 'timestamp' ? 'Z' : ''}`;
}

function daysOf(text: string): bigint | null {
  if (!/^\d{4}-\d\d-\d\d$/.test(text)) return null;
  const date = new Date(`${text}T00:00:00Z`);
  // Date turns February 30 into a day in March.
  return date.getUTCDate() === Number(text.slice(8)) ? BigInt(date.getTime() / 86_400_000) : null;
}

function unitsOfDay(text: string, places: number): bigint | null {
  const parts = /^([01]\d|2[0-3]):([0-5]\d)(?::([0-5]\d)(?:\.(\d{1,9}))?)?$/.exec(text);
  if (parts === null) return null;
  const [, hours, minutes, seconds = '0', fraction = ''] = parts;
  const whole = Number(hours) * 3600 + Number(minutes) * 60 + Number(seconds);
  return BigInt(`${whole}${fraction.slice(0, places).padEnd(places, '0')}`);
}

function secondsOfOffset(offset: string): bigint | null {
  if (offset.length === 1) return 0n;
  const seconds = unitsOfDay(`${offset.slice(1, 3)}:${offset.length > 3 ? offset.slice(-2) : '00'}`, 0);
  return seconds !== null && offset.startsWith('-') ? -seconds : seconds;
}
