/** CEL's timestamps and durations, which count nanoseconds. */
import { fail, Scalar } from './values.ts';

export const NANOS = {
  ns: 1n,
  us: 1000n,
  ms: 1_000_000n,
  s: 1_000_000_000n,
  m: 60_000_000_000n,
  h: 3_600_000_000_000n,
};
const DAY_MS = 86_400_000;
const YEAR_1 = -62_135_596_800n * NANOS.s;
const YEAR_10000 = 253_402_300_800n * NANOS.s;
const DURATION_MAX = 315_576_000_000n * NANOS.s;
const ZONES_MAX = 100;
/** RFC 3339, and the variants of it that Java, Python and SQL databases write. */
const DATE_TIME =
  /^(\d{4}-\d\d-\d\d)(?:[T ](\d\d:\d\d)(?::([0-5]\d|60)(?:[.,](\d+))?)?(?: ?(Z|[+-]\d\d(?::?\d\d)?)(?:\[[\w/+:-]+\])?)?)?$/i;
/**
 * Matches a text such as an HTTP date, which `Date.parse` reads the same in every time zone. It ignores a zone in
 * parentheses or before the first number, and would then use the local one.
 */
const NAMES_OFFSET = /^[^(\d]*\d[^(]*((?<![a-z])(GMT|UTC)(?![a-z])|:\d\d [+-]\d\d:?\d\d\b)/i;
const OTHER_TEXT_LENGTH_MAX = 100;

export class Timestamp extends Scalar<bigint> {
  readonly type = 'Timestamp';

  /** Returns the whole units since the epoch, rounded down. */
  floor(unit: bigint): bigint {
    return this.value / unit - (this.value % unit < 0n ? 1n : 0n);
  }

  get date(): Date {
    return new Date(Number(this.floor(NANOS.ms)));
  }

  override toString(): string {
    return `${this.date.toISOString().slice(0, -5)}${fractionText(this.value - this.floor(NANOS.s) * NANOS.s)}Z`;
  }
}

export class Duration extends Scalar<bigint> {
  readonly type = 'Duration';

  constructor(nanos: bigint) {
    super(nanos >= -DURATION_MAX && nanos <= DURATION_MAX ? nanos : fail('a duration exceeds 10,000 years'));
  }

  override field(name: unknown): bigint | undefined {
    if (name === 'nanos') return this.value % NANOS.s;
    return name === 'seconds' ? this.value / NANOS.s : undefined;
  }

  override toString(): string {
    const length = this.value < 0n ? -this.value : this.value;
    return `${this.value < 0n ? '-' : ''}${length / NANOS.s}${fractionText(length % NANOS.s)}s`;
  }
}

function fractionText(nanos: bigint): string {
  return `.${String(nanos).padStart(9, '0')}`.replace(/\.?0*$/, '');
}

export function checkedTimestamp(nanos: bigint): Timestamp {
  return nanos >= YEAR_1 && nanos < YEAR_10000 ? new Timestamp(nanos) : fail('a time is outside the years 1 to 9999');
}

export function timestampOfSeconds(seconds: number): Timestamp {
  if (!(Math.abs(seconds) < YEAR_10000 / NANOS.s)) fail('timestamp() needs seconds, so divide milliseconds by 1000');
  // A double holds today's times only to the microsecond.
  return checkedTimestamp(BigInt(seconds.toFixed(6).replace('.', '')) * NANOS.us);
}

/** The zone applies only to a text that has no offset. */
export function parseTimestamp(text: string, zone?: string): Timestamp {
  const [, day, minute = '00:00', second = '0', fraction = '', offset = zone] = DATE_TIME.exec(text) ?? [];
  const wallMs = Date.parse(`${day}T${minute}Z`) + 1000 * Number(second);
  if (day !== undefined && (Number.isNaN(wallMs) || !new Date(day).toISOString().startsWith(day))) {
    fail('timestamp() got a date or time that does not exist');
  }
  if (day !== undefined && offset !== undefined) {
    const ms = wallMs - offsetMs(offset, wallMs - offsetMs(offset, wallMs));
    return checkedTimestamp(BigInt(ms) * NANOS.ms + BigInt(fraction.slice(0, 9).padEnd(9, '0')));
  }
  const ms = text.length <= OTHER_TEXT_LENGTH_MAX && NAMES_OFFSET.test(text) ? Date.parse(text) : Number.NaN;
  if (!Number.isNaN(ms)) return checkedTimestamp(BigInt(ms) * NANOS.ms);
  if (day !== undefined) fail('a time has no offset, so name its zone, as in timestamp(value.at, "UTC")');
  return fail('timestamp() needs an RFC 3339 text, such as "2026-01-31T12:00:00Z"');
}

export function parseDuration(text: string): Duration {
  const unsigned = text.replace(/^[+-]/, '').replace(/[µμ]/g, 'u');
  let nanos = 0n;
  const part = /(?=\.?\d)(\d{0,30})(?:\.(\d{0,30}))?([num]?s|m|h)/gy;
  const rest = unsigned.replace(part, (_all, whole: string, fraction = '', unit: keyof typeof NANOS) => {
    nanos += (BigInt(whole + fraction) * NANOS[unit]) / 10n ** BigInt(fraction.length);
    return '';
  });
  if (unsigned === '' || (rest !== '' && unsigned !== '0')) {
    fail('duration() needs a text such as "1h30m", with the units h, m, s, ms, us and ns');
  }
  return new Duration(text.startsWith('-') ? -nanos : nanos);
}

/** Each function takes a result of `wallClock`. */
export const TIME_PARTS: Readonly<Record<string, (date: Date) => number>> = {
  getFullYear: (date) => date.getUTCFullYear(),
  getMonth: (date) => date.getUTCMonth(),
  getDate: (date) => date.getUTCDate(),
  getDayOfMonth: (date) => date.getUTCDate() - 1,
  getDayOfWeek: (date) => date.getUTCDay(),
  getDayOfYear: (date) => (date.getTime() - new Date(date).setUTCMonth(0, 1)) / DAY_MS,
  getHours: (date) => date.getUTCHours(),
  getMinutes: (date) => date.getUTCMinutes(),
  getSeconds: (date) => date.getUTCSeconds(),
  getMilliseconds: (date) => date.getUTCMilliseconds(),
};

/** Returns a date whose UTC fields show the time in the zone. */
export function wallClock({ date }: Timestamp, zone = 'Z'): Date {
  return new Date(date.getTime() + offsetMs(zone, date.getTime()));
}

function offsetMs(zone: string, atMs: number): number {
  if (/^(Z|UTC)$/i.test(zone)) return 0;
  const [, sign, hours = 0, minutes = 0, seconds = 0] =
    /^([+-]?)([01]\d|2[0-3])(?::?([0-5]\d))?$/.exec(zone) ??
    /GMT(.)(\d\d):(\d\d)(?::(\d\d))?/.exec(zoneFormat(zone).format(atMs)) ??
    [];
  return (sign === '-' ? -1000 : 1000) * (3600 * Number(hours) + 60 * Number(minutes) + Number(seconds));
}

const zoneFormats = new Map<string, Intl.DateTimeFormat>();

function zoneFormat(timeZone: string): Intl.DateTimeFormat {
  if (zoneFormats.size > ZONES_MAX) zoneFormats.clear();
  try {
    return zoneFormats.getOrInsertComputed(
      timeZone,
      () => new Intl.DateTimeFormat('en-US', { timeZone, timeZoneName: 'longOffset' }),
    );
  } catch {
    return fail('a time zone must be a name such as "Europe/Oslo" or an offset such as "+02:00"');
  }
}
