/** Parses the `by_duration:` form of `share.auto.offset.reset`, whose duration has the syntax of Java's `Duration`. */

const PREFIX = 'by_duration:';
/** ISO 8601 without years, months and weeks. The whole duration and each of its parts may have a sign. */
const DURATION =
  /^([+-]?)P(?=.)(?:([+-]?\d+)D)?(?:T(?=.)(?:([+-]?\d+)H)?(?:([+-]?\d+)M)?(?:([+-]?\d+(?:[.,]\d{0,9})?)S)?)?$/i;
const SECONDS_MAX = 2 ** 63;

/** Returns null unless the text is `by_duration:` followed by a duration that is not negative. */
export function resetDurationMs(text: string): number | null {
  const match = text.startsWith(PREFIX) ? DURATION.exec(text.slice(PREFIX.length)) : null;
  if (match === null) return null;
  const [days = 0, hours = 0, minutes = 0, seconds = 0] = match
    .slice(2)
    .map((part) => Number(part?.replace(',', '.') ?? 0));
  const totalSeconds = (((days * 24 + hours) * 60 + minutes) * 60 + seconds) * (match[1] === '-' ? -1 : 1);
  if (!(totalSeconds >= 0 && totalSeconds < SECONDS_MAX)) return null;
  return Math.min(Math.round(Math.abs(totalSeconds) * 1000), Number.MAX_SAFE_INTEGER);
}
