/** How JSON Schema classifies and compares values. */
import { shortened } from '../../../base/phrases.ts';
import { printable } from '../../../base/printable.ts';
import { type Json, JsonNumber, printExactJson } from '../../json/exact-json.ts';
import { decimalOf, isInteger } from './decimal.ts';

export const TYPES = ['null', 'boolean', 'object', 'array', 'number', 'integer', 'string'] as const;
export type TypeName = (typeof TYPES)[number];

export function typeOf(value: Json): TypeName {
  if (value === null) return 'null';
  if (value instanceof JsonNumber) return isInteger(value) ? 'integer' : 'number';
  if (value instanceof Map) return 'object';
  if (Array.isArray(value)) return 'array';
  return typeof value === 'string' ? 'string' : 'boolean';
}

/** Returns a phrase such as "a string or null". */
export function typesPhrase(types: readonly string[]): string {
  return types.map((type) => (type === 'null' ? type : `${/^[aeiou]/.test(type) ? 'an' : 'a'} ${type}`)).join(' or ');
}

export function withSortedNames(value: Json): Json {
  if (Array.isArray(value)) return value.map(withSortedNames);
  if (!(value instanceof Map)) return value;
  return new Map([...value.keys()].sort().map((name) => [name, withSortedNames(value.get(name)!)]));
}

/** Equal values have the same key, whatever the order of their names and the notation of their numbers. */
export function equalityKey(value: Json): string {
  if (value instanceof JsonNumber) {
    const { sign, digits, exponent } = decimalOf(value);
    return `${sign < 0 ? '-' : ''}${digits}e${exponent}`;
  }
  if (Array.isArray(value)) return `[${value.map(equalityKey).join()}]`;
  if (!(value instanceof Map)) return JSON.stringify(value);
  const names = [...value.keys()].sort();
  return `{${names.map((name) => `${JSON.stringify(name)}:${equalityKey(value.get(name)!)}`).join()}}`;
}

/** Returns the start of a value's text, for a message. */
export function shown(value: Json): string {
  return printable(shortened(printExactJson(value), 60));
}

/** Returns the step of a path that leads to a property, such as `.price` or `["unit price"]`. */
export function propertyStep(name: string): string {
  return /^[\p{L}_$][\p{L}\d_$-]{0,99}$/u.test(name) ? `.${name}` : `[${shown(name.slice(0, 100))}]`;
}
