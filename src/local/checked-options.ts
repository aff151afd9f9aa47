// Validates options at run time. JavaScript callers have no type checks, and a misspelled option would be ignored.
import { inspect } from 'node:util';
import { blame } from '../base/blame.ts';
import { StartError } from '../node/public-errors.ts';

export type OptionType = 'string' | 'number' | 'string or number' | 'boolean' | 'object' | 'function';

export function invalidOption(message: string, ...keys: string[]): StartError {
  return blame(new StartError(message, { code: 'OTTLA_INVALID_OPTION' }), ...keys);
}

/** Describes a value by its type alone, as in "an object". */
export function typeName(value: unknown): string {
  if (value === null || value === undefined) return String(value);
  if (typeof value === 'object') return Array.isArray(value) ? 'an array' : 'an object';
  return `a ${typeof value}`;
}

/** Formats a value for an error message. An object is never shown, because it may hold a key or a password. */
function shown(value: unknown): string {
  if (typeof value === 'object' || typeof value === 'function') return typeName(value);
  return typeof value === 'string' ? JSON.stringify(value) : inspect(value);
}

/** Throws StartError if `options` has a key that is not in `types`, or a defined value of the wrong type. */
export function checkOptions(subject: string, options: unknown, types: Readonly<Record<string, OptionType>>): void {
  if (typeof options !== 'object' || options === null) {
    throw invalidOption(`${subject} takes an object, not ${shown(options)}`);
  }
  for (const [name, value] of Object.entries(options)) {
    const type = Object.hasOwn(types, name) ? types[name] : undefined;
    if (type === undefined) {
      throw invalidOption(`${subject} has no option '${name}'. Its options are ${Object.keys(types).join(', ')}`);
    }
    if (value !== undefined && (value === null || !type.split(' or ').includes(typeof value))) {
      // If `users` or `config` is mistakenly given as a string, the error message does not quote the string, because it
      // is likely to contain a password.
      const given = type === 'object' && typeof value === 'string' ? 'a string' : shown(value);
      throw invalidOption(`'${name}' must be of type ${type}, not ${given}`);
    }
  }
}
