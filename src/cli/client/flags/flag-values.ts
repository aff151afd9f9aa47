/** Parses the values of the client commands' flags. Each function throws the parser's InvalidArgumentError. */
import { InvalidArgumentError } from 'commander';
import { errorMessage } from '../../../base/error-text.ts';
import { systemClock } from '../../../base/system.ts';
import { type Endpoint, parseEndpoint } from '../../../config/listeners.ts';
import { suggestion } from '../../../toolkit/client/checked-input.ts';
import { parseDuration } from '../../../toolkit/client/duration.ts';
import { parseDate } from './time-flags.ts';

export const INT32_MAX = 2 ** 31 - 1;

export function wholeNumber(min: number, max = Number.MAX_SAFE_INTEGER): (text: string) => number {
  return (text) => {
    if (/^\d+$/.test(text) && Number(text) >= min && Number(text) <= max) return Number(text);
    const range = max === Number.MAX_SAFE_INTEGER ? `of at least ${min}` : `from ${min} to ${max}`;
    throw new InvalidArgumentError(`It must be a whole number ${range}.`);
  };
}

export function oneOf<Choice extends string>(choices: readonly Choice[]): (text: string) => Choice {
  return (text) => {
    if (choices.includes(text as Choice)) return text as Choice;
    throw new InvalidArgumentError(suggestion(text, choices).trim());
  };
}

/** Parses a comma-separated list of `host:port`. A listener prefix such as `PLAINTEXT://` is ignored, as in Kafka. */
export function addresses(text: string): Endpoint[] {
  return text.split(',').map((entry) => {
    const address = parseEndpoint(entry.trim().replace(/^\w+:\/\/(.*?)\/?$/, '$1'));
    if (address === null) throw new InvalidArgumentError('It must be of the form host:port, such as localhost:9092.');
    return address;
  });
}

/** Adapts a parser whose error messages begin with `subject`. */
export function flagValue(parse: (text: string, subject: string) => number): (text: string) => number {
  return (text) => {
    try {
      return parse(text, 'It');
    } catch (error) {
      throw new InvalidArgumentError(errorMessage(error));
    }
  };
}

/** A plain number is a count of milliseconds. */
export const durationMs = flagValue((text, subject) => parseDuration(text, { subject }));

/** A plain number is a count of seconds, as for `ottla stop --timeout`. */
export function timeoutMs(text: string): number {
  const timeout = /^\d.*[a-z]$/i.test(text) ? durationMs(text) : Number(text) * 1000;
  if (!(timeout > 0)) throw new InvalidArgumentError('It must be a number of seconds, or a duration such as 500ms.');
  return timeout;
}

/** Parses an ISO 8601 date or time, milliseconds since the epoch, or a duration that means "this long ago". */
export function timeMs(text: string): number {
  // A short number is refused, because it is more likely a duration without its unit than a time in 1970.
  if (/^(0|\d{12,15})$/.test(text)) return Number(text);
  const dateMs = parseDate(text);
  if (dateMs >= 0) return dateMs;
  if (/^[\d.]+ *[a-z]/i.test(text)) return Math.max(0, systemClock.nowMs() - durationMs(text.replace(/ ago$/, '')));
  throw new InvalidArgumentError(
    'It must be a time such as 2026-01-31T12:00:00Z, milliseconds since the epoch, or an age such as 10m.',
  );
}

export function collectPair(text: string, pairs: readonly [string, string][] = []): [string, string][] {
  const equals = text.indexOf('=');
  if (equals <= 0) throw new InvalidArgumentError('It must be of the form name=value.');
  return [...pairs, [text.slice(0, equals), text.slice(equals + 1)]];
}

/** Returns the fields that have a value, because an operation's input has no place for `undefined`. */
export function given<Fields extends object>(
  fields: Fields,
): { [Name in keyof Fields]?: Exclude<Fields[Name], undefined> } {
  return Object.fromEntries(Object.entries(fields).filter(([, value]) => value !== undefined)) as never;
}

export function subjectOrId(text: string): string | number {
  if (text === '') throw new InvalidArgumentError('It must be the name of a subject, or the ID of a schema.');
  return /^\d+$/.test(text) ? wholeNumber(1, INT32_MAX)(text) : text;
}
