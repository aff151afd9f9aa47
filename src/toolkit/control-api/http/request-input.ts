/** Assembles an operation's input from the path, the query and the body. The operation validates it afterwards. */
import * as v from 'valibot';
import { quoted } from '../../../base/phrases.ts';
import { printable } from '../../../base/printable.ts';
import type { Steps } from '../../../base/steps.ts';
import { checkedInput, inputValidator } from '../../client/checked-input.ts';
import { HttpError } from '../../http/responses.ts';
import { isWhitespace } from '../../json/json-literals.ts';
import { assertJson, JsonLimitError, JsonSyntaxError, partsOf } from '../../json/json-reader.ts';
import { invalid } from '../../public/errors.ts';
import type { Input } from '../../public/operations.ts';
import { OPERATIONS } from '../operations.ts';
import type { RouteMatch } from './router.ts';

export const QUERY_PARAMETERS_MAX = 100;
/** The schemas build an object for every invalid value, so the limit on a body's size alone does not bound its cost. */
export const BODY_LIMITS = { depthMax: 32, valuesMax: 5000 } as const;
/** A delivery check can list 100,000 IDs. More would block the event loop, because JSON.parse cannot be paused. */
export const DELIVERY_BODY_LIMITS = { depthMax: 32, valuesMax: 101_000 } as const;

/** `search` is the part of the URL from the question mark on. */
export function queryOf(search: string): URLSearchParams {
  if (search.split('&', QUERY_PARAMETERS_MAX + 1).length > QUERY_PARAMETERS_MAX) {
    const message = `The query has more than ${QUERY_PARAMETERS_MAX} parameters, which is the limit.`;
    throw new HttpError(431, 'OTTLA_LIMIT_EXCEEDED', message);
  }
  // URLSearchParams would silently replace such bytes. A percent sign that begins no escape stands for itself.
  for (const [escapes] of search.matchAll(/(%[\da-f]{2})+/gi)) {
    try {
      decodeURIComponent(escapes);
    } catch {
      throw invalid(`${quoted(escapes)} in the query is not valid percent-encoded UTF-8. Write "%" as "%25".`);
    }
  }
  return new URLSearchParams(search);
}

export function inputOfQuery(match: RouteMatch, query: URLSearchParams): object {
  const { entries = {} } = inputValidator(OPERATIONS[match.name]) as { entries?: v.ObjectEntries };
  const fields = [...new Set(query.keys())].map((field) => {
    const schema = Object.hasOwn(entries, field) ? entries[field] : undefined;
    const texts = query.getAll(field);
    if (schema === undefined) return [field, texts[0]];
    // Digits are the id of a schema, and not a subject.
    if (/^(key|value)Schema$/.test(field) && /^\d+$/.test(texts.join())) return [field, Number(texts[0])];
    if (texts.length === 1) return [field, typed(schema, texts[0]!)];
    if (v.is(schema, texts)) return [field, texts];
    throw invalid(`The query parameter ${field} is given more than once.`);
  });
  return withPathFields(match, Object.fromEntries(fields));
}

/** Checks the options of `produce`, which come before its records. */
export function produceInputOf(match: RouteMatch, query: URLSearchParams): Input<'produce'> {
  if (query.has('records')) throw invalid('The records must be the JSON body, and not a query parameter.');
  const input: Record<string, unknown> = { ...inputOfQuery(match, query), records: [] };
  return checkedInput<'produce'>(OPERATIONS.produce, input);
}

export function assertNoQuery(query: URLSearchParams): void {
  const [field] = query.keys();
  if (field === undefined) return;
  throw invalid(`A POST request has no query parameters. Put ${quoted(field)} in the JSON body.`);
}

export function* inputOfBody(match: RouteMatch, bytes: Buffer): Steps<object> {
  if (bytes.every(isWhitespace)) return withPathFields(match, {});
  try {
    yield* assertJson(bytes, match.name === 'verifyDelivery' ? DELIVERY_BODY_LIMITS : BODY_LIMITS);
  } catch (error) {
    if (error instanceof JsonSyntaxError) throw invalid(`The body is not valid JSON: ${printable(error.message)}.`);
    if (!(error instanceof JsonLimitError)) throw error;
    throw new HttpError(413, 'OTTLA_LIMIT_EXCEEDED', `The body has ${error.message}, which is the limit.`);
  }
  const text = bytes.toString();
  const body: unknown = JSON.parse(text);
  if (typeof body !== 'object' || body === null || Array.isArray(body)) {
    throw invalid('The body must be a JSON object.');
  }
  const takesSchema = match.name === 'registerSchema' || match.name === 'checkSchema';
  return withPathFields(match, takesSchema ? withSchemaSource(body, text) : body);
}

/** A schema that is given as an object keeps its source, because JSON.parse rounds its numbers and reorders its names. */
function withSchemaSource(body: { type?: unknown; schema?: unknown }, text: string): object {
  if (typeof body.schema !== 'object' || body.schema === null || body.type === 'PROTOBUF') return body;
  const parts = partsOf(text);
  const name = parts.findLastIndex((part, index) => index % 2 === 0 && JSON.parse(part) === 'schema');
  return { ...body, schema: parts[name + 1] };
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
