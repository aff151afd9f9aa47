/** Reads `--to-datetime` and `--by-duration`. */
import { resetDurationMs } from '../../../config/reset-duration.ts';
import { ToolError } from '../tool-error.ts';
import type { ToolOptions } from '../tool-options.ts';

const ISO_TIME = /^(\d{4}-\d\d-\d\dT[\d:.]+)(?:Z|([+-]\d\d):?(\d\d)?)?$/;
/** Java's SimpleDateFormat reads any number of digits in each field, and ignores what follows the zone. */
const JAVA_TIME = /^(\d+)-(\d+)-(\d+)T(\d+):(\d+):(\d+)\.(\d+)(?:$|Z|([+-])([01]\d|2[0-3])(?::([0-5]\d))?)/;

/** The result is never negative, because ListOffsets gives such timestamps other meanings. */
export function resetTimestamp(options: ToolOptions, nowMs: number): number | undefined {
  const [duration, time] = [options.get('by-duration'), options.get('to-datetime')];
  let timestamp: number;
  if (duration !== undefined) timestamp = nowMs - durationMsOf(duration);
  else if (time !== undefined) timestamp = timestampOf(time, options);
  else return undefined;
  if (timestamp < 0) options.tolerate('a time before 1970', 'Use --to-earliest.');
  return Math.max(0, timestamp);
}

function durationMsOf(text: string): number {
  const durationMs = resetDurationMs(`by_duration:${text}`);
  if (durationMs === null) throw new ToolError(`--by-duration takes a duration such as P1DT2H30M, not "${text}".`);
  return durationMs;
}

function timestampOf(text: string, options: ToolOptions): number {
  const [, local, hours = '+00', minutes = '00'] = ISO_TIME.exec(text) ?? [];
  const iso = local === undefined ? Number.NaN : Date.parse(`${local}${hours}:${minutes}`);
  const java = javaTimestampOf(text);
  if (Number.isNaN(iso)) {
    if (java !== null) return java;
    throw new ToolError(`--to-datetime takes a time such as 2025-01-31T12:00:00.000, not "${text}".`);
  }

  const remedy = `Write ${new Date(iso).toISOString()}.`;
  if (java === null) options.tolerate(`--to-datetime ${text} as an unparseable date`, remedy);
  else if (java !== iso)
    options.onWarning(`Kafka's own tool reads --to-datetime ${text} as ${new Date(java).toISOString()}. ${remedy}`);
  return iso;
}

/** The digits after the point count milliseconds, so `.5` is 5 ms. The minutes of a zone need their colon. */
function javaTimestampOf(text: string): number | null {
  const match = JAVA_TIME.exec(text);
  if (match === null) return null;
  const fields = match.slice(1, 8).map(Number);
  const [year, month, ...rest] = fields;
  const date = new Date(Date.UTC(year!, month! - 1, ...rest));
  const normalized = date.toJSON()?.match(/\d+/g)?.map(Number);
  if (normalized?.join() !== fields.join()) return null;
  const [sign, hours = 0, minutes = 0] = match.slice(8);
  return date.getTime() - (sign === '-' ? -1 : 1) * (Number(hours) * 60 + Number(minutes)) * 60_000;
}
