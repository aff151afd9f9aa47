/** Reads the fields of request bodies and stored records. A null field counts as absent. */

export type Fields = Readonly<Record<string, unknown>>;

/** Ids and versions are Java's `int`. */
export const INT_MAX = 2 ** 31 - 1;

/** A field has the wrong type. A request is refused with the message, and a stored record is skipped. */
export class FieldError extends Error {
  override name = 'FieldError';

  constructor(field: string, expected: string) {
    super(`The field "${field}" must be ${expected}.`);
  }
}

export function isFields(value: unknown): value is Fields {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}

/** Returns null unless the text is a JSON object. */
export function parseFields(text: string): Fields | null {
  try {
    const value: unknown = JSON.parse(text);
    return isFields(value) ? value : null;
  } catch {
    return null;
  }
}

export function optional<T>(fields: Fields, field: string, read: (value: unknown, field: string) => T): T | undefined {
  const value = fields[field];
  return value === undefined || value === null ? undefined : read(value, field);
}

export function asFields(value: unknown, field: string): Fields {
  if (!isFields(value)) throw new FieldError(field, 'an object');
  return value;
}

export function asList(value: unknown, field: string): readonly unknown[] {
  if (!Array.isArray(value)) throw new FieldError(field, 'an array');
  return value;
}

/** Takes numbers and booleans too, as Confluent's registry does. */
export function asString(value: unknown, field: string): string {
  if (typeof value === 'number' || typeof value === 'boolean') return String(value);
  if (typeof value !== 'string') throw new FieldError(field, 'a string');
  return value;
}

export function asInteger(value: unknown, field: string): number {
  const number = typeof value === 'string' && /^-?\d{1,10}$/.test(value) ? Number(value) : value;
  if (typeof number !== 'number' || !Number.isInteger(number) || Math.abs(number) > INT_MAX) {
    throw new FieldError(field, 'a 32-bit integer');
  }
  return number;
}

export function asBoolean(value: unknown, field: string): boolean {
  const word = typeof value === 'string' ? value.toLowerCase() : value;
  if (word === true || word === 'true') return true;
  if (word === false || word === 'false') return false;
  throw new FieldError(field, 'true or false');
}

/** Returns a reader for one of some upper-case words, which ignores case. */
export function asOneOf<Word extends string>(words: readonly Word[]): (value: unknown, field: string) => Word {
  return (value, field) => {
    const word = words.find((known) => typeof value === 'string' && known === value.toUpperCase());
    if (word === undefined) throw new FieldError(field, `one of ${words.join(', ')}`);
    return word;
  };
}

/** Drops the undefined fields, so that spreading the result overwrites nothing with them. */
export function definedFields<T extends object>(fields: T): { [Name in keyof T]?: Exclude<T[Name], undefined> } {
  const defined = Object.entries(fields).filter(([, value]) => value !== undefined);
  return Object.fromEntries(defined) as { [Name in keyof T]?: Exclude<T[Name], undefined> };
}
