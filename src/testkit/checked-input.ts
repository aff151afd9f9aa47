/** Validates an operation's input, and turns the first problem into a sentence that names the nearest valid choice. */
import * as v from 'valibot';
import { closestName } from '../base/closest-name.ts';
import { TestkitError } from './api/errors.ts';
import type { Input, OperationName } from './api/operations.ts';

type Definition = { readonly input: () => v.GenericSchema };

const QUOTED_LENGTH_MAX = 100;
const LISTED_CHOICES_MAX = 20;
const schemas = new WeakMap<Definition, v.GenericSchema>();

export function checkedInput<Name extends OperationName>(
  name: Name,
  operation: Definition,
  input: unknown,
): Input<Name> {
  return checked(name, inputSchema(operation), input) as Input<Name>;
}

/** Returns an operation's schema, which is built on first use. */
export function inputSchema(operation: Definition): v.GenericSchema {
  const schema = schemas.get(operation) ?? operation.input();
  schemas.set(operation, schema);
  return schema;
}

/** Returns the parsed value, or throws a TestkitError whose message begins with `subject`. */
export function checked<Schema extends v.GenericSchema>(
  subject: string,
  schema: Schema,
  value: unknown,
): v.InferOutput<Schema> {
  // Every issue carries its own message unless the schema has none, which the marker below shows.
  const result = v.safeParse(schema, value, { abortPipeEarly: true, message: NO_MESSAGE });
  if (result.success) return result.output;
  // A misspelled field also makes the intended field go missing, and the misspelling is the more useful report.
  const issue = result.issues.find(isUnknownField) ?? result.issues[0];
  throw new TestkitError('OTTLA_INVALID_ARGUMENT', `${subject}: ${sentenceOf(issue, schema)}`);
}

/** Quotes a user's text for an error message, with control characters escaped and a limit on its length. */
export function quoted(text: string): string {
  const shown = text.length > QUOTED_LENGTH_MAX ? `${text.slice(0, QUOTED_LENGTH_MAX)}…` : text;
  return JSON.stringify(shown).replace(/[\x7f-\x9f]/g, (c) => `\\u00${c.charCodeAt(0).toString(16)}`);
}

/** Returns a sentence, with a leading space, that suggests the nearest choice or lists a few choices. It may be empty. */
export function suggestion(given: string, choices: readonly string[]): string {
  const closest = given.length > QUOTED_LENGTH_MAX * 3 ? null : closestName(given, choices);
  if (closest !== null) return ` Did you mean ${quoted(closest)}?`;
  return choices.length === 0 || choices.length > LISTED_CHOICES_MAX
    ? ''
    : ` Choose from ${choices.map(quoted).join(', ')}.`;
}

/** An integer schema with inclusive bounds. */
export function integer(min: number, max = Number.MAX_SAFE_INTEGER): v.GenericSchema<number> {
  const range = max === Number.MAX_SAFE_INTEGER ? `of at least ${min}` : `from ${min} to ${max}`;
  const message = `must be a whole number ${range}`;
  return v.pipe(v.number(message), v.integer(message), v.minValue(min, message), v.maxValue(max, message));
}

const NO_MESSAGE = '\0';

type Issue = v.BaseIssue<unknown>;

function isUnknownField(issue: Issue): boolean {
  return issue.type === 'strict_object' && issue.expected === 'never';
}

function sentenceOf(issue: Issue, root: v.GenericSchema): string {
  const keys = (issue.path ?? []).map(({ key }) => key);
  const field = keys.length === 0 ? 'the argument' : pathOf(keys);
  if (isUnknownField(issue)) {
    const place = keys.length > 1 ? ` in ${pathOf(keys.slice(0, -1))}` : '';
    const given = String(keys.at(-1));
    return `there is no field ${quoted(given)}${place}.${suggestion(given, fieldsAt(root, keys.slice(0, -1)))}`;
  }
  if (issue.input === undefined && keys.length > 0) return `${field} is required.`;
  if (issue.message !== NO_MESSAGE) return `${field} ${issue.message}, not ${shown(issue.input)}.`;
  if (issue.type === 'picklist' && typeof issue.input === 'string') {
    const choices = (issue.expected?.match(/"[^"]*"/g) ?? []).map((choice) => choice.slice(1, -1));
    return `${field} cannot be ${quoted(issue.input)}.${suggestion(issue.input, choices)}`;
  }
  return `${field} must be ${issue.expected ?? 'valid'}, not ${shown(issue.input)}.`;
}

function pathOf(keys: readonly unknown[]): string {
  const parts = keys.map((key) => (typeof key === 'string' && /^\w{1,50}$/.test(key) ? `.${key}` : `[${shown(key)}]`));
  return parts.join('').replace(/^\./, '');
}

function shown(value: unknown): string {
  if (typeof value === 'string') return quoted(value);
  if (typeof value === 'object' && value !== null) return Array.isArray(value) ? 'an array' : 'an object';
  return typeof value === 'function' ? 'a function' : String(value);
}

interface SchemaShape {
  readonly type: string;
  readonly entries?: Readonly<Record<string, SchemaShape>>;
  readonly wrapped?: SchemaShape;
  readonly item?: SchemaShape;
}

/** Returns the field names of the object schema at a path. */
function fieldsAt(schema: SchemaShape | undefined, keys: readonly unknown[]): string[] {
  if (schema?.wrapped !== undefined) return fieldsAt(schema.wrapped, keys);
  if (keys.length === 0 || schema === undefined) return Object.keys(schema?.entries ?? {});
  return fieldsAt(schema.item ?? schema.entries?.[String(keys[0])], keys.slice(1));
}
