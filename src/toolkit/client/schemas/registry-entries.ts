/** Reads schemas from a registry. Confluent's 7.x omits `schemaType` for Avro, and has no GUIDs. */
import * as v from 'valibot';
import { quoted } from '../../../base/phrases.ts';
import { invalid, TestkitError } from '../../public/errors.ts';
import type { RegisteredSchema } from '../../public/schemas.ts';
import { suggestion } from '../checked-input.ts';
import { REGISTRY_ERRORS } from './error-codes.ts';
import { encodedSubject, hasErrorCode, nullIfAbsent, type RegistryApi } from './registry-api.ts';

export const SCHEMA_TYPES = ['AVRO', 'PROTOBUF', 'JSON'] as const;
/** The limit on an id and on a version. */
export const INT32_MAX = 2 ** 31 - 1;

const GUID = /^[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}$/i;
const LISTED_VERSIONS_MAX = 10;

/** A schema as a lookup by id or by GUID returns it. */
export interface StoredSchema extends Pick<RegisteredSchema, 'id' | 'guid' | 'type' | 'schema' | 'references'> {
  /** A subject in the schema's context, which is also the context of its references. */
  readonly subject: string;
  /** The name of a rule with which serializers encrypt what they write. */
  readonly encryptionRule?: string | undefined;
}

export const int32 = () => v.pipe(v.number(), v.integer(), v.minValue(-1), v.maxValue(INT32_MAX));

function contentFields() {
  return {
    guid: v.nullish(v.pipe(v.string(), v.regex(GUID))),
    schemaType: v.nullish(v.picklist(SCHEMA_TYPES)),
    schema: v.string(),
    references: v.nullish(v.array(v.object({ name: v.string(), subject: v.string(), version: int32() }))),
  };
}

function contentSchema() {
  const text = v.nullish(v.string());
  const rules = v.nullish(v.array(v.object({ name: text, type: text, mode: text, disabled: v.nullish(v.boolean()) })));
  const ruleSet = v.nullish(v.object({ domainRules: rules, encodingRules: rules, enableAt: text }));
  return v.object({ subject: text, id: v.nullish(int32()), ruleSet, ...contentFields() });
}

function storedOf(content: v.InferOutput<ReturnType<typeof contentSchema>>, subject: string, id: number): StoredSchema {
  const { domainRules, encodingRules, enableAt } = content.ruleSet ?? {};
  const rule = [...(domainRules ?? []), ...(encodingRules ?? [])].find(
    ({ type, mode, disabled }) => /^ENCRYPT/i.test(type ?? '') && mode !== 'READ' && disabled !== true,
  );
  const encryptionRule = rule === undefined || enableAt === 'NONE' ? undefined : (rule.name ?? '');
  return { subject: content.subject ?? subject, id, ...contentOf(content), encryptionRule };
}

function contentOf({ guid, schemaType, schema, references }: v.InferOutput<ReturnType<typeof contentSchema>>) {
  return { guid: guid ?? null, type: schemaType ?? 'AVRO', schema, references: references ?? [] };
}

/** Converts one version of a subject. */
export function entrySchema(): v.GenericSchema<unknown, RegisteredSchema> {
  return v.pipe(
    v.object({ subject: v.string(), version: int32(), id: int32(), ...contentFields() }),
    v.transform((entry) => ({ subject: entry.subject, version: entry.version, id: entry.id, ...contentOf(entry) })),
  );
}

export function subjectUrl(subject: string): string {
  return `/subjects/${encodedSubject(subject)}`;
}

export function subjectNames(api: RegistryApi): Promise<string[]> {
  return api.get('/subjects', v.array(v.string()), 'list the subjects');
}

export function versionNumbers(api: RegistryApi, subject: string): Promise<number[]> {
  return api.get(
    `${subjectUrl(subject)}/versions`,
    v.array(int32()),
    `list the versions of subject ${quoted(subject)}`,
  );
}

/** Returns a version that is not deleted, by default the latest. */
export async function subjectVersion(api: RegistryApi, subject: string, version?: number): Promise<RegisteredSchema> {
  const url = `${subjectUrl(subject)}/versions/${version ?? 'latest'}`;
  try {
    return await api.get(url, entrySchema(), `read subject ${quoted(subject)}`);
  } catch (error) {
    throw await withSuggestion(api, error, { subject, version });
  }
}

/** Returns a subject's latest version with its rules. */
export async function latestSchema(api: RegistryApi, subject: string): Promise<StoredSchema> {
  const response = v.object({ ...contentSchema().entries, id: int32() });
  try {
    const found = await api.get(`${subjectUrl(subject)}/versions/latest`, response, `read subject ${quoted(subject)}`);
    return storedOf(found, subject, found.id);
  } catch (error) {
    throw await withSuggestion(api, error, { subject });
  }
}

/** Ottla runs no rules, so it would store in clear text what a serializer encrypts. */
export function refuseEncryption({ id, encryptionRule }: StoredSchema): void {
  if (encryptionRule === undefined) return;
  throw invalid(
    `Schema ${id} has the rule ${quoted(encryptionRule)}, which encrypts data, and Ottla cannot run it. Write the record with your application's serializer.`,
  );
}

/** Returns the subjects that have or had the schema of this id. */
export async function subjectsOfId(api: RegistryApi, id: number): Promise<string[]> {
  const url = `/schemas/ids/${id}/versions?deleted=true`;
  const versions = await api
    .get(url, v.array(v.object({ subject: v.string() })), `read schema ${id}`)
    .catch(nullIfAbsent);
  return versions?.map((version) => version.subject) ?? [];
}

/** `subject` selects the context. Returns null if the registry has no such id. */
export async function schemaById(api: RegistryApi, id: number, subject: string): Promise<StoredSchema | null> {
  const get = (query: string) =>
    api.get(`/schemas/ids/${id}${query}`, contentSchema(), `read schema ${id}`).catch(nullIfUnknown);
  // Some registries find an id only under its own subjects, which need not be named after the topic.
  const found = (await get(`?subject=${encodedSubject(subject)}`)) ?? (await get(''));
  return found === null ? null : storedOf(found, subject, id);
}

/** Returns null if the registry has no such GUID. The id is -1 if the registry does not report it. */
export async function schemaByGuid(api: RegistryApi, guid: string): Promise<StoredSchema | null> {
  const [url, action] = [`/schemas/guids/${guid}`, `read schema ${guid}`];
  const found = await api.get(url, contentSchema(), action).catch(nullIfUnknown);
  if (found === null) return null;
  if (typeof found.id === 'number') return { subject: found.subject ?? '', id: found.id, ...contentOf(found) };
  const places = v.array(v.object({ context: v.nullish(v.string()), id: int32() }));
  const [place] = (await api.get(`${url}/ids`, places, action).catch(nullIfAbsent)) ?? [];
  return { subject: found.subject ?? `:${place?.context ?? '.'}:`, id: place?.id ?? -1, ...contentOf(found) };
}

/** Replaces the error for an unknown subject or version with one that names what exists. */
export async function withSuggestion(
  api: RegistryApi,
  error: unknown,
  { subject, version }: { readonly subject: string; readonly version?: number | undefined },
): Promise<unknown> {
  const { subjectNotFound, versionNotFound } = REGISTRY_ERRORS;
  if (!hasErrorCode(error, subjectNotFound, versionNotFound)) return error;
  const versions = version === undefined ? [] : await versionNumbers(api, subject).catch(() => []);
  if (versions.length > 0) {
    const listed = `${versions.length > LISTED_VERSIONS_MAX ? '…, ' : ''}${versions.slice(-LISTED_VERSIONS_MAX).join(', ')}`;
    const message = `Subject ${quoted(subject)} has no version ${version}. Its versions are ${listed}.`;
    return new TestkitError('OTTLA_NOT_FOUND', message);
  }
  const names = await subjectNames(api).catch(() => []);
  // A topic's name is the usual mistake, and it is too far from its subject for a spelling suggestion.
  const ofTopic = names.filter((name) => name === `${subject}-value`);
  const advice = ofTopic.length > 0 ? ` Did you mean ${quoted(ofTopic[0]!)}?` : suggestion(subject, names);
  return new TestkitError('OTTLA_NOT_FOUND', `There is no subject ${quoted(subject)}.${advice}`);
}

/** Throws an OTTLA_NOT_FOUND that names the nearest subject, unless this one has a version. */
export async function requireSubject(api: RegistryApi, subject: string): Promise<void> {
  try {
    await versionNumbers(api, subject);
  } catch (error) {
    throw await withSuggestion(api, error, { subject });
  }
}

/** A 404 without an error code comes from a server that is not a registry. */
function nullIfUnknown(error: unknown): null {
  if (error instanceof TestkitError && error.code === 'OTTLA_NOT_FOUND') return null;
  throw error;
}
