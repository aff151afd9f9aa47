/** Interprets the text of the "Go to" box, and the same text in the URL. */
export type Jump = { readonly offset: number } | { readonly timestamp: number };

const TIME = /^(?:(\d{4})-(\d\d)-(\d\d))?[T ]?(?:(\d\d?):(\d\d)(?::(\d\d)(?:\.(\d{1,3})\d*)?)?)? ?(Z|[+-]\d\d:\d\d)?$/i;
/** Milliseconds since the epoch have this many digits from 2001 to 2286, and hardly any offset is that large. */
const EPOCH_DIGITS = 13;

export const JUMP_HELP =
  'Enter an offset, or a time such as 14:05 or 2026-03-01 14:05:30. A time is local unless it ends in Z or +01:00.';

export interface JumpOptions {
  /** Whether "14:05" means the start or the end of that minute, and a date the start or the end of that day. */
  readonly edge?: 'start' | 'end';
  readonly now?: Date;
}

/** Returns null unless the text is an offset or a time. A time without a zone is local, and one without a date is today. */
export function parseJump(text: string, { edge = 'end', now = new Date() }: JumpOptions = {}): Jump | null {
  const trimmed = text.trim();
  if (/^(\d+|\d{1,3}(,\d{3})+)$/.test(trimmed)) {
    const value = Number(trimmed.replaceAll(',', ''));
    if (!Number.isSafeInteger(value)) return null;
    return trimmed.length === EPOCH_DIGITS && !trimmed.includes(',') ? { timestamp: value } : { offset: value };
  }
  const omitted =
    edge === 'end' ? { hour: '23', sixtieth: '59', fraction: '999' } : { hour: '00', sixtieth: '00', fraction: '000' };
  const [
    ,
    year,
    month,
    day,
    hour,
    minute = omitted.sixtieth,
    second = omitted.sixtieth,
    fraction = omitted.fraction,
    zone = '',
  ] = TIME.exec(trimmed) ?? [];
  if (year === undefined && hour === undefined) return null;
  const two = (value: string | number): string => String(value).padStart(2, '0');
  const date = `${year ?? now.getFullYear()}-${two(month ?? now.getMonth() + 1)}-${two(day ?? now.getDate())}`;
  // Date.parse would move February 30 into March.
  if (new Date(date).getUTCDate() !== Number(date.slice(-2))) return null;
  const clock = `${two(hour ?? omitted.hour)}:${minute}:${second}.${fraction.padEnd(3, '0')}`;
  const timestamp = Date.parse(`${date}T${clock}${zone.toUpperCase()}`);
  // It would also move a time that the clocks skip into the next hour.
  if (zone === '' && hour !== undefined && new Date(timestamp).getHours() !== Number(hour) % 24) return null;
  return timestamp >= 0 ? { timestamp } : null;
}

/** Returns text for a URL, which means the same on every day and in every time zone. */
export function jumpText(jump: Jump): string {
  return 'offset' in jump ? String(jump.offset) : new Date(jump.timestamp).toISOString();
}
