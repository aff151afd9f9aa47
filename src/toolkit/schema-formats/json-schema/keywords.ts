/** The keywords of each draft, and the form that their values must have. Other keywords are ignored. */
import { type Json, JsonNumber } from '../../json/exact-json.ts';
import { decimalOf, isInteger } from './decimal.ts';
import { TYPES } from './json-values.ts';
import { isPattern, PATTERN_LENGTH_MAX } from './schema-pattern.ts';

export type Draft = 4 | 6 | 7 | 2019 | 2020;
export const DEFAULT_DRAFT = 7;
/** Resolving a URI takes time in proportion to its base, which many references can share. */
export const URI_LENGTH_MAX = 2048;
const NUMBER_LENGTH_MAX = 1000;

/** The forms whose values hold subschemas. */
type Container = 'schema' | 'schemas' | 'schemaOrSchemas' | 'namedSchemas' | 'dependencies';
export type Form = Container | 'any' | 'array' | 'boolean' | 'string' | 'uri' | 'pattern' | 'type' | NumberForm | Names;
type NumberForm = 'number' | 'positive' | 'count';
type Names = 'names' | 'namedNames';

/** Returns the draft that a meta-schema's URI names. */
export function draftOf(uri: string): Draft | undefined {
  const match = /^https?:\/\/json-schema\.org\/draft(?:-0([467])|\/(2019)-09|\/(2020)-12)\/schema#?$/.exec(uri);
  return match === null ? undefined : (Number(match[1] ?? match[2] ?? match[3]) as Draft);
}

/** Returns undefined if the draft has no such keyword. */
export function formOf(keyword: string, draft: Draft): Form | undefined {
  const since = (first: Draft, form: Form) => (draft >= first ? form : undefined);

  switch (keyword) {
    case 'id':
      return draft === 4 ? 'uri' : undefined;
    case '$id':
    case '$ref':
      return 'uri';
    case '$recursiveRef':
      return draft === 2019 ? 'uri' : undefined;
    case '$recursiveAnchor':
      return draft === 2019 ? 'boolean' : undefined;
    case '$dynamicRef':
      return since(2020, 'uri');
    case '$dynamicAnchor':
      return since(2020, 'string');
    case '$schema':
    case '$anchor':
    case 'title':
    case 'description':
    case 'format':
      return 'string';
    case 'connect.type':
    case 'default':
      return 'any';
    case 'const':
      return since(6, 'any');
    case 'enum':
      return 'array';
    case 'type':
    case 'pattern':
      return keyword;
    case 'minimum':
    case 'maximum':
      return 'number';
    case 'exclusiveMinimum':
    case 'exclusiveMaximum':
      return draft === 4 ? 'boolean' : 'number';
    case 'multipleOf':
      return 'positive';
    case 'minLength':
    case 'maxLength':
    case 'minItems':
    case 'maxItems':
    case 'minProperties':
    case 'maxProperties':
      return 'count';
    case 'minContains':
    case 'maxContains':
      return since(2019, 'count');
    case 'uniqueItems':
      return 'boolean';
    case 'required':
      return 'names';
    case 'dependentRequired':
      return since(2019, 'namedNames');
    case 'dependencies':
      return keyword;
    case 'dependentSchemas':
      return since(2019, 'namedSchemas');
    case 'properties':
    case 'patternProperties':
    case 'definitions':
    case '$defs':
      return 'namedSchemas';
    case 'allOf':
    case 'anyOf':
    case 'oneOf':
      return 'schemas';
    case 'prefixItems':
      return since(2020, 'schemas');
    case 'items':
      return draft === 2020 ? 'schema' : 'schemaOrSchemas';
    case 'additionalItems':
      return draft === 2020 ? undefined : 'schema';
    case 'additionalProperties':
    case 'not':
      return 'schema';
    case 'contains':
    case 'propertyNames':
      return since(6, 'schema');
    case 'if':
    case 'then':
    case 'else':
      return since(7, 'schema');
    case 'unevaluatedItems':
    case 'unevaluatedProperties':
      return since(2019, 'schema');
    default:
      return undefined;
  }
}

export function isSchema(value: Json | undefined): value is boolean | Map<string, Json> {
  return typeof value === 'boolean' || value instanceof Map;
}

/** Returns null if the value has the form, and otherwise what it must be. Subschemas are checked when they are read. */
export function expectation(form: Form, value: Json): string | null {
  const unless = (isValid: boolean, expected: string) => (isValid ? null : expected);

  switch (form) {
    case 'any':
    case 'schema':
    case 'schemaOrSchemas':
      return null;
    case 'array':
      return unless(Array.isArray(value), 'an array');
    case 'schemas':
      return unless(Array.isArray(value), 'an array of schemas');
    case 'namedSchemas':
      return unless(value instanceof Map, 'an object whose values are schemas');
    case 'dependencies':
      return unless(
        value instanceof Map && [...value.values()].every((item) => isSchema(item) || isNames(item)),
        'an object whose values are schemas or arrays of property names',
      );
    case 'boolean':
      return unless(typeof value === 'boolean', 'true or false');
    case 'string':
      return unless(typeof value === 'string', 'a string');
    case 'uri':
      return unless(
        typeof value === 'string' && value.length <= URI_LENGTH_MAX,
        `a URI of at most ${URI_LENGTH_MAX} characters`,
      );
    case 'pattern':
      return unless(
        typeof value === 'string' && isPattern(value),
        `a valid regular expression of at most ${PATTERN_LENGTH_MAX} characters`,
      );
    case 'type':
      return unless(
        [value].flat().every((name) => TYPES.some((type) => type === name)),
        `one of ${TYPES.join(', ')}, or an array of these`,
      );
    case 'names':
      return unless(isNames(value), 'an array of property names');
    case 'namedNames':
      return unless(
        value instanceof Map && [...value.values()].every(isNames),
        'an object whose values are arrays of property names',
      );
    default:
      return numberExpectation(form, value);
  }
}

function numberExpectation(form: NumberForm, value: Json): string | null {
  const expected = { number: 'a number', positive: 'a number above 0', count: 'an integer of at least 0' }[form];
  if (!(value instanceof JsonNumber)) return expected;
  if (value.text.length > NUMBER_LENGTH_MAX) return `${expected}, with at most ${NUMBER_LENGTH_MAX} digits`;
  const { sign } = decimalOf(value);
  return form === 'number' || (form === 'positive' ? sign > 0 : sign >= 0 && isInteger(value)) ? null : expected;
}

function isNames(value: Json): boolean {
  return Array.isArray(value) && value.every((name) => typeof name === 'string');
}
