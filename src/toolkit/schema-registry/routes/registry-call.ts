/** What the handler of a route gets and returns, and the readers of its parameters. */
import { quoted } from '../../../base/phrases.ts';
import { REGISTRY_ERRORS } from '../../client/schemas/error-codes.ts';
import type { RegistryResponse } from '../../client/schemas/registry-transport.ts';
import type { Incompatibility } from '../../schema-formats/parsed-schema.ts';
import { RegistryError } from '../registry-error.ts';
import type { RegistryState } from '../registry-state.ts';
import type { SchemaLoader } from '../rules/schema-loader.ts';
import { FieldError, type Fields, parseFields } from '../store/json-fields.ts';
import { contextOf, namesContext, qualified } from '../store/subject-names.ts';
import type { RegistryRecord } from '../store/write-records.ts';

/** The limit on the characters of a body, which leaves room for the escapes in the longest schema. */
const BODY_LENGTH_MAX = 4 * 1024 * 1024;

export interface RegistryCall {
  readonly state: RegistryState;
  readonly loader: SchemaLoader;
  /** The context of the path's prefix. */
  readonly context: string;
  /** The segments that the route's `*` matched. */
  readonly parameters: readonly string[];
  readonly query: URLSearchParams;
  readonly body: string | undefined;
  readonly clusterId: string | undefined;
  readonly writeRefusal: string | null;
}

export interface RegistryOutcome {
  /** The host appends and replays these before it sends the response. */
  readonly records: RegistryRecord[];
  readonly response: RegistryResponse;
  /** Present if a new version has a problem that does not prevent its registration. */
  readonly warning?: { readonly subject: string; readonly problem: string };
  /** Present if a registration was refused as incompatible. */
  readonly refusal?: { readonly subject: string; readonly problems: Incompatibility[] };
}

export function reply(value: unknown, records: RegistryRecord[] = []): RegistryOutcome {
  return { records, response: { status: 200, body: JSON.stringify(value) } };
}

export function replyText(body: string): RegistryOutcome {
  return { records: [], response: { status: 200, body } };
}

/** An empty parameter counts as absent. */
export function parameter({ query }: RegistryCall, name: string): string | undefined {
  return query.get(name) || undefined;
}

export function flag(call: RegistryCall, name: string): boolean {
  return parameter(call, name)?.toLowerCase() === 'true';
}

/** Applies `offset` and `limit`. A negative limit means all items. */
export function page<Item>(call: RegistryCall, items: readonly Item[]): Item[] {
  const integer = (name: string, absent: number) => {
    const text = parameter(call, name);
    if (text === undefined) return absent;
    if (/^-?\d{1,15}$/.test(text)) return Number(text);
    throw new RegistryError(
      REGISTRY_ERRORS.badRequest,
      `The parameter "${name}" must be an integer, not ${quoted(text)}.`,
    );
  };
  const offset = Math.max(0, integer('offset', 0));
  const limit = integer('limit', -1);
  return items.slice(offset, limit < 0 ? undefined : offset + limit);
}

/** Returns the subject or the context in the path of a config or a mode. */
export function scopeOf({ parameters, context }: RegistryCall): string {
  return qualified(parameters[0] ?? '', context);
}

/** Returns the subject in the path, or the one that it is an alias of. */
export function subjectOf(call: RegistryCall): string {
  return withoutAlias(call.state, scopeOf(call));
}

/** Follows one alias only, so aliases cannot form a loop. */
export function withoutAlias(state: RegistryState, subject: string): string {
  const alias = state.configs.get(subject)?.alias;
  return alias && !namesContext(subject) ? qualified(alias, contextOf(subject)) : subject;
}

export function bodyOf({ body = '' }: RegistryCall): Fields {
  if (body.length > BODY_LENGTH_MAX) {
    throw new RegistryError(REGISTRY_ERRORS.tooLarge, `The body is longer than ${BODY_LENGTH_MAX} characters.`);
  }
  const fields = parseFields(body);
  if (fields === null) throw new RegistryError(REGISTRY_ERRORS.badRequest, 'The body must be a JSON object.');
  return fields;
}

/** Reports a field of the wrong type with the given code. */
export function readFields<T>(errorCode: number, read: () => T): T {
  try {
    return read();
  } catch (error) {
    throw error instanceof FieldError ? new RegistryError(errorCode, error.message) : error;
  }
}
