/** Parses durations such as `8d`, `1h30m` and `500ms`. */
import { nearestName } from '../../base/closest-name.ts';
import { quoted } from '../../base/phrases.ts';
import { TestkitError } from '../public/errors.ts';

const DAY_MS = 86_400_000;
/** Ten years, which is beyond any retention that a test sets, and keeps sums of durations far below 2^53. */
export const DURATION_MAX_MS = 3650 * DAY_MS;
const TEXT_LENGTH_MAX = 100;

/** Largest first. The names serve only to suggest the symbol. */
const UNITS = [
  { symbol: 'w', ms: 7 * DAY_MS, names: 'weeks wk' },
  { symbol: 'd', ms: DAY_MS, names: 'days' },
  { symbol: 'h', ms: 3_600_000, names: 'hours hr hrs' },
  { symbol: 'm', ms: 60_000, names: 'minutes min mins' },
  { symbol: 's', ms: 1000, names: 'seconds sec secs' },
  { symbol: 'ms', ms: 1, names: 'milliseconds millis msec' },
] as const;

export interface DurationOptions {
  /** What the error messages call the value, such as `--timeout`. */
  readonly subject?: string;
  readonly maxMs?: number;
}

/**
 * Returns a duration in whole milliseconds. A number, or a string of digits, is a count of milliseconds. Throws a
 * TestkitError with the code OTTLA_INVALID_ARGUMENT.
 */
export function parseDuration(
  duration: string | number,
  { subject = 'The duration', maxMs = DURATION_MAX_MS }: DurationOptions = {},
): number {
  const shown = typeof duration === 'string' ? quoted(duration) : String(duration);
  const invalid = (problem: string) => new TestkitError('OTTLA_INVALID_ARGUMENT', `${subject} ${problem}`);
  const durationMs = typeof duration === 'number' ? duration : millisecondsOf(duration.trim(), invalid);
  if (Number.isNaN(durationMs)) {
    throw invalid(`must be a duration such as 8d, 1h30m or 500ms, or a number of milliseconds, not ${shown}.`);
  }
  if (durationMs < 0) throw invalid(`must not be negative, but is ${shown}.`);
  if (durationMs > maxMs) throw invalid(`must be at most ${formatDuration(maxMs)}, not ${shown}.`);
  return Math.round(durationMs);
}

/** Returns text such as `1h30m`, which `parseDuration` accepts unless it is negative. */
export function formatDuration(durationMs: number): string {
  if (durationMs < 0) return `-${formatDuration(-durationMs)}`;
  let text = '';
  let restMs = Math.round(durationMs);
  for (const { symbol, ms } of UNITS) {
    if (symbol === 'w' || restMs < ms) continue;
    text += `${Math.floor(restMs / ms)}${symbol}`;
    restMs %= ms;
  }
  return text === '' ? '0' : text;
}

/** Leaves out the milliseconds of a second or more, for a table. */
export function formatRoughDuration(durationMs: number): string {
  return formatDuration(durationMs < 1000 ? Math.max(0, durationMs) : durationMs - (durationMs % 1000));
}

/** Returns NaN if the text does not have the form of a duration. */
function millisecondsOf(text: string, invalid: (problem: string) => Error): number {
  if (text.length > TEXT_LENGTH_MAX) return Number.NaN;
  if (/^-?\d+$/.test(text)) return Number(text);
  if (!/^-?(\d+(\.\d+)? *[a-z]+ *)+$/i.test(text)) return Number.NaN;
  const terms = [...text.matchAll(/([\d.]+) *([a-z]+)/gi)].map(([, count, unit]) => ({ count: count!, unit: unit! }));
  let totalMs = 0;
  for (const { count, unit } of terms) {
    const ms = UNITS.find(({ symbol }) => symbol === unit)?.ms;
    if (ms === undefined) {
      const nearest = terms.map((term) => inNearestUnit(term)).join('');
      const units = 'The units are ms, s, m, h, d and w.';
      throw invalid(`has the unknown unit ${quoted(unit)}. Did you mean ${quoted(nearest)}? ${units}`);
    }
    totalMs += Number(count) * ms;
  }
  return text.startsWith('-') ? -totalMs : totalMs;
}

function inNearestUnit({ count, unit }: { count: string; unit: string }): string {
  // Months and years have no fixed length, so they are not units. Their spelling is closest to the wrong ones.
  if (/^mo(n|nths?|s)?$/i.test(unit)) return `${Math.round(Number(count) * 30)}d`;
  if (/^y(rs?|ears?)?$/i.test(unit)) return `${Math.round(Number(count) * 365)}d`;
  const spellings = UNITS.map(({ symbol, names }) => [symbol, ...names.split(' ')]);
  const nearest = nearestName(unit.toLowerCase(), spellings.flat())!;
  return `${count}${spellings.find((names) => names.includes(nearest))![0]}`;
}
