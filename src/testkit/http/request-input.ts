/** Assembles an operation's input from the path, the query and the body. The operation validates it afterwards. */
import * as v from 'valibot';
import { errorMessage } from '../../base/error-text.ts';
import { TestkitError } from '../api/errors.ts';
import { inputSchema, quoted } from '../checked-input.ts';
import { OPERATIONS } from '../operations.ts';
import type { RouteMatch } from './router.ts';

export function inputOfQuery(match: RouteMatch, query: URLSearchParams): object {
  const { entries = {} } = inputSchema(OPERATIONS[match.name]) as { entries?: v.ObjectEntries };
  const fields = [...new Set(query.keys())].map((field) => {
    const schema = Object.hasOwn(entries, field) ? entries[field] : undefined;
    const texts = query.getAll(field);
    if (schema === undefined) return [field, texts[0]];
    if (texts.length === 1) return [field, typed(schema, texts[0]!)];
    if (v.is(schema, texts)) return [field, texts];
    throw invalid(`The query parameter ${field} is given more than once.`);
  });
  return withPathFields(match, Object.fromEntries(fields));
}

export function assertNoQuery(query: URLSearchParams): void {
  const [field] = query.keys();
  if (field === undefined) return;
  throw invalid(`A POST request has no query parameters. Put ${quoted(field)} in the JSON body.`);
}

export function inputOfBody(match: RouteMatch, text: string): object {
  let body: unknown;
  try {
    body = text.trim() === '' ? {} : JSON.parse(text);
  } catch (error) {
    throw invalid(`The body is not valid JSON: ${errorMessage(error)}.`);
  }
  if (typeof body !== 'object' || body === null || Array.isArray(body)) {
    throw invalid('The body must be a JSON object.');
  }
  return withPathFields(match, body);
}

/** A parameter stays text if its field accepts that text. Otherwise it becomes the number or boolean that it spells. */
function typed(schema: v.GenericSchema, text: string): unknown {
  if (v.safeParse(schema, text).success) return text;
  if (/^-?\d+(\.\d+)?$/.test(text)) return Number(text);
  return /^(true|false)$/i.test(text) ? text.toLowerCase() === 'true' : text;
}

function withPathFields({ fields }: RouteMatch, others: object): object {
  const repeated = Object.keys(fields).find((field) => Object.hasOwn(others, field));
  if (repeated !== undefined) throw invalid(`${repeated} is part of the path, and cannot be given again.`);
  // The schemas do not report a field that every object inherits, such as __proto__.
  const inherited = Object.keys(others).find((field) => field in Object.prototype);
  if (inherited !== undefined) throw invalid(`There is no field ${quoted(inherited)}.`);
  return { ...others, ...fields };
}

function invalid(problem: string): TestkitError {
  return new TestkitError('OTTLA_INVALID_ARGUMENT', problem);
}
