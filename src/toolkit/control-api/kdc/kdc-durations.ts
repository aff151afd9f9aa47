/** The limits of the KDC's durations, and their parsers for the CLI and the console. */

import { formatDuration, parseDuration } from '../../client/duration.ts';
import { invalid } from '../../public/errors.ts';

export const KDC_DURATION_MAX_MS = 365 * 86_400_000;
/** The times in a ticket are whole seconds. */
export const TICKET_LIFETIME_MIN_MS = 1000;

/** The parsers throw a TestkitError whose message begins with `subject`. */
export function parseTicketLifetime(text: string, subject: string): number {
  const lifetimeMs = parseLifetime(text, subject);
  if (lifetimeMs >= TICKET_LIFETIME_MIN_MS) return lifetimeMs;
  throw invalid(`${subject} must be at least ${formatDuration(TICKET_LIFETIME_MIN_MS)}.`);
}

/** A bare number is refused, because it means seconds in krb5.conf and milliseconds elsewhere in Ottla. */
export function parseLifetime(text: string, subject: string): number {
  if (/^\d+$/.test(text.trim()) && Number(text) !== 0) throw invalid(`${subject} needs a unit, as in 30s, 10m or 1d.`);
  return parseDuration(text, { subject, maxMs: KDC_DURATION_MAX_MS });
}

export function parseClockOffset(text: string, subject: string): number {
  const sizeMs = parseLifetime(text.trim().replace(/^[+-]/, ''), subject);
  return text.trim().startsWith('-') ? -sizeMs : sizeMs;
}
