/** The operations that change subjects, and the check that precedes a registration. */

import * as v from 'valibot';
import { quoted } from '../../../base/phrases.ts';
import { decodeText } from '../../../base/text-file.ts';
import { TestkitError } from '../../public/errors.ts';
import type { Input } from '../../public/operations.ts';
import type { NewSchema, RegisteredSchema, SchemaCheck } from '../../public/schemas.ts';
import { nullIfFailed } from '../batches.ts';
import { REGISTRY_ERRORS } from './error-codes.ts';
import { jsonTextOf } from './javascript-values.ts';
import {
  encodedSubject,
  hasErrorCode,
  nullIfAbsent,
  RegistryApi,
  RegistryRefusal,
  type RegistrySession,
  registryText,
} from './registry-api.ts';
import { entrySchema, int32, subjectUrl, withSuggestion } from './registry-entries.ts';

export async function registerSchema(
  session: RegistrySession,
  input: Input<'registerSchema'>,
): Promise<RegisteredSchema> {
  const api = new RegistryApi(session);
  const action = `register the schema under subject ${quoted(input.subject)}`;
  const post = { method: 'POST', body: bodyOf(input), action } as const;
  const url = `${subjectUrl(input.subject)}/versions${input.normalize === true ? '?normalize=true' : ''}`;
  const result = await api.call({ ...post, url, response: v.union([entrySchema(), v.object({ id: int32() })]) });
  // Confluent's 7.x responds with the id alone.
  return 'version' in result ? result : api.call({ ...post, url: lookupUrl(input), response: entrySchema() });
}

export async function checkSchema(session: RegistrySession, input: Input<'checkSchema'>): Promise<SchemaCheck> {
  const api = new RegistryApi(session);
  const action = `check the schema against subject ${quoted(input.subject)}`;
  const post = { method: 'POST', body: bodyOf(input), action } as const;
  const response = v.object({
    is_compatible: v.boolean(),
    messages: v.nullish(v.array(v.string())),
    warning: v.nullish(v.string()),
  });
  const query = input.normalize === true ? '?verbose=true&normalize=true' : '?verbose=true';
  const check = (version: string) => {
    const url = `/compatibility${subjectUrl(input.subject)}/versions${version}${query}`;
    return api.call({ ...post, url, response });
  };
  const verdict = await check('')
    // Only the route without a version applies a transitive level, but not every registry has it.
    .catch((error) => (isMissingRoute(error) ? check('/latest') : Promise.reject(error)))
    .catch((error) => {
      if (hasErrorCode(error, REGISTRY_ERRORS.subjectNotFound, REGISTRY_ERRORS.versionNotFound)) return null;
      throw error;
    });
  const warnings = verdict?.warning ? [registryText(verdict.warning)] : [];
  if (verdict === null || verdict.is_compatible) return { compatible: true, messages: warnings };
  // A registration of an existing version succeeds without a comparison.
  const existing = await api.call({ ...post, url: lookupUrl(input), response: entrySchema() }).catch(nullIfAbsent);
  if (existing !== null) return { compatible: true, messages: warnings };
  return { compatible: false, messages: (verdict.messages ?? []).map(registryText) };
}

/** Returns the version of the subject that has this schema, or null. */
export function findSchema(session: RegistrySession, input: Input<'checkSchema'>): Promise<RegisteredSchema | null> {
  const action = `look up the schema in subject ${quoted(input.subject)}`;
  return new RegistryApi(session)
    .call({ method: 'POST', url: lookupUrl(input), body: bodyOf(input), action, response: entrySchema() })
    .catch(nullIfAbsent);
}

export async function deleteSubject(
  session: RegistrySession,
  { subject, version, permanent = false }: Input<'deleteSubject'>,
): Promise<null> {
  const api = new RegistryApi(session);
  const url = `${subjectUrl(subject)}${version === undefined ? '' : `/versions/${version}`}`;
  const action = `delete ${version === undefined ? '' : `version ${version} of `}subject ${quoted(subject)}`;
  const remove = (query: string) =>
    api.call({ method: 'DELETE', url: `${url}${query}`, response: v.unknown(), action });
  if (permanent) await assertNoDeletedReferrer(api, { subject, version }, action);
  let hasHidden = false;
  try {
    if (permanent) hasHidden = (await remove('').catch(nullIfAbsent)) !== null;
    await remove(permanent ? '?permanent=true' : '');
    return null;
  } catch (error) {
    if (hasHidden && error instanceof TestkitError) {
      const outcome = 'It is now soft-deleted, because a registry requires that first.';
      throw new TestkitError(error.code, `${error.message} ${outcome}`, { cause: error });
    }
    if (hasErrorCode(error, REGISTRY_ERRORS.subjectSoftDeleted, REGISTRY_ERRORS.versionSoftDeleted)) {
      const advice = 'Delete it permanently to remove its schemas too.';
      throw new TestkitError('OTTLA_NOT_FOUND', `Could not ${action}, because it is already deleted. ${advice}`);
    }
    throw await withSuggestion(api, error, { subject, version });
  }
}

/** Such a referrer permits the soft deletion that must come first, and then blocks the permanent one. */
async function assertNoDeletedReferrer(
  api: RegistryApi,
  { subject, version }: { subject: string; version: number | undefined },
  action: string,
): Promise<void> {
  const numbersAt = async (path: string): Promise<number[]> => {
    const url = `${subjectUrl(subject)}/versions${path}`;
    // A registry that refuses the lookup decides at the deletion.
    return (await api.call({ method: 'GET', url, response: v.array(int32()), action }).catch(nullIfFailed)) ?? [];
  };
  for (const each of version === undefined ? await numbersAt('?deleted=true') : [version]) {
    const ids = await numbersAt(`/${each}/referencedby?deleted=true`);
    // The registry itself refuses the soft deletion because of a referrer that is not deleted.
    if (ids.length === 0 || (await numbersAt(`/${each}/referencedby`)).length > 0) continue;
    const message = `Could not ${action}, because the soft-deleted schema with id ${ids[0]} refers to it. Nothing was changed. First delete that schema's versions permanently.`;
    throw new TestkitError('OTTLA_REQUEST_FAILED', message);
  }
}

export async function setCompatibility(
  session: RegistrySession,
  { subject, level }: Input<'setCompatibility'>,
): Promise<null> {
  const api = new RegistryApi(session);
  const action = `set the compatibility level of subject ${quoted(subject)}`;
  const call = { url: `/config/${encodedSubject(subject)}`, response: v.unknown(), action };
  if (level !== null) await api.call({ ...call, method: 'PUT', body: JSON.stringify({ compatibility: level }) });
  else {
    await api.call({ ...call, method: 'DELETE' }).catch((error) => {
      // The subject had no level of its own.
      if (!(error instanceof RegistryRefusal && error.code === 'OTTLA_NOT_FOUND')) throw error;
    });
  }
  return null;
}

/** Recognizes the refusal of a schema with an undefined type, import or $ref. */
export function lacksReference(error: TestkitError): boolean {
  return error instanceof RegistryRefusal && error.flaw?.lacksReference === true;
}

/** Returns the text of a schema that may be given as an object, without the byte order mark of its file. */
export function schemaTextOf({ type, schema }: NewSchema): string {
  const text = ArrayBuffer.isView(schema)
    ? decodeText(Buffer.from(schema.buffer, schema.byteOffset, schema.byteLength))
    : schema;
  if (typeof text === 'string') return text.replace(/^\ufeff/, '');
  if (type !== 'PROTOBUF') return jsonTextOf(schema, 'schema', { isTagged: false });
  throw new TestkitError(
    'OTTLA_INVALID_ARGUMENT',
    'A Protobuf schema must be the text of a .proto file, not an object.',
  );
}

function bodyOf(input: NewSchema): string {
  const { type = 'AVRO', references = [] } = input;
  // The oldest registries know only Avro, and refuse the other fields.
  return JSON.stringify({
    schema: schemaTextOf(input),
    ...(type === 'AVRO' ? {} : { schemaType: type }),
    ...(references.length === 0 ? {} : { references }),
  });
}

function lookupUrl(input: Input<'registerSchema'>): string {
  return `${subjectUrl(input.subject)}${input.normalize === true ? '?normalize=true' : ''}`;
}

function isMissingRoute(error: unknown): boolean {
  if (!(error instanceof RegistryRefusal)) return false;
  return error.status === 405 || (error.status === 404 && (error.errorCode ?? 404) === 404);
}
