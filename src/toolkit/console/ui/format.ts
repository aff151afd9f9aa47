/** Formats numbers and times. An unknown value is shown as a dash. */
import { formatRoughDuration } from '../../client/duration.ts';

const UNKNOWN = '–';
const integers = new Intl.NumberFormat('en');
const compact = new Intl.NumberFormat('en', { notation: 'compact', maximumFractionDigits: 1 });
const BYTE_UNITS = ['B', 'KiB', 'MiB', 'GiB', 'TiB'];

type Maybe = number | null | undefined;

export function formatCount(value: Maybe): string {
  return value === null || value === undefined ? UNKNOWN : integers.format(value);
}

export function formatCompact(value: Maybe): string {
  return value === null || value === undefined ? UNKNOWN : compact.format(value);
}

export function formatBytes(bytes: Maybe): string {
  if (bytes === null || bytes === undefined) return UNKNOWN;
  const unit = Math.min(BYTE_UNITS.length - 1, Math.floor(Math.log2(Math.max(1, bytes)) / 10));
  const value = bytes / 1024 ** unit;
  return `${unit === 0 || value >= 100 ? Math.round(value) : value.toFixed(1)} ${BYTE_UNITS[unit]}`;
}

export function formatDuration(durationMs: Maybe): string {
  return durationMs === null || durationMs === undefined ? UNKNOWN : formatRoughDuration(durationMs);
}

export function plural(count: number, noun: string): string {
  return `${formatCount(count)} ${noun}${count === 1 ? '' : 's'}`;
}

/** Shows the local time, with the date unless it is today. */
export function formatTime(timeMs: number, { milliseconds = false } = {}): string {
  const time = new Date(timeMs);
  if (Number.isNaN(time.getTime())) return String(timeMs);
  const two = (value: number): string => String(value).padStart(2, '0');
  const clock = [time.getHours(), time.getMinutes(), time.getSeconds()].map(two).join(':');
  const date = `${time.getFullYear()}-${two(time.getMonth() + 1)}-${two(time.getDate())} `;
  const fraction = milliseconds ? `.${String(time.getMilliseconds()).padStart(3, '0')}` : '';
  return `${time.toDateString() === new Date().toDateString() ? '' : date}${clock}${fraction}`;
}
