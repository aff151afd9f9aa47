/** Builds the records that Ottla appends to the registry's topic, in Confluent's format. */
import type { RegistryState } from '../registry-state.ts';
import { contextKey, highestIdKey, scopeKey, versionKey } from './record-keys.ts';
import type { Mode, RegistryConfig } from './registry-config.ts';
import { contentFields, guidOf, type SchemaVersion } from './schema-content.ts';
import { contextOf } from './subject-names.ts';

export interface RegistryRecord {
  readonly key: Buffer;
  readonly value: Buffer | null;
}

export function versionRecord(state: RegistryState, entry: SchemaVersion): RegistryRecord {
  const { subject, version, id, content, deleted, textRevision } = entry;
  // Only a GUID that another registry computed differently has to be stored.
  const guid = entry.guid === guidOf(content) ? undefined : entry.guid;
  return record(state, versionKey(entry), {
    subject,
    version,
    id,
    guid,
    ...contentFields(content),
    deleted,
    textRevision,
  });
}

/** Deletes versions permanently. The highest id is saved first, because compaction will erase their records. */
export function versionTombstones(state: RegistryState, versions: readonly SchemaVersion[]): RegistryRecord[] {
  const contexts = [...new Set(versions.map(({ subject }) => contextOf(subject)))];
  return [
    ...contexts
      .filter((context) => !state.isHighestIdRecorded(context))
      .map((context) => highestIdRecord(context, state.highestIds.get(context) ?? 0)),
    ...versions.flatMap((entry) => tombstones(state, versionKey(entry))),
  ];
}

export function highestIdRecord(context: string, id: number): RegistryRecord {
  return { key: Buffer.from(highestIdKey(context)), value: Buffer.from(JSON.stringify({ id })) };
}

/** Soft-deletes the versions of a subject up to this one. */
export function deleteSubjectRecord(state: RegistryState, { subject, version }: SchemaVersion): RegistryRecord {
  return record(state, scopeKey('DELETE_SUBJECT', subject), { subject, version });
}

/** An undefined config deletes the stored one, if there is one. The same holds for modes. */
export function configRecords(
  state: RegistryState,
  scope: string,
  config: RegistryConfig | undefined,
): RegistryRecord[] {
  const key = scopeKey('CONFIG', scope);
  if (config === undefined) return state.configs.has(scope) ? tombstones(state, key) : [];
  return [record(state, key, { subject: scope || undefined, ...config })];
}

export function modeRecords(state: RegistryState, scope: string, mode: Mode | undefined): RegistryRecord[] {
  const key = scopeKey('MODE', scope);
  if (mode === undefined) return state.modes.has(scope) ? tombstones(state, key) : [];
  return [record(state, key, { subject: scope || undefined, mode })];
}

/** Returns no record if the context is already as it should be. */
export function contextRecords(state: RegistryState, context: string, exists: boolean): RegistryRecord[] {
  if (state.declaredContexts.has(context) === exists) return [];
  const key = contextKey(context);
  return exists ? [record(state, key, { tenant: 'default', context })] : tombstones(state, key);
}

function record(state: RegistryState, key: string, value: object): RegistryRecord {
  return { key: state.spellings.forUpdate(key), value: Buffer.from(JSON.stringify(value)) };
}

function tombstones(state: RegistryState, key: string): RegistryRecord[] {
  return state.spellings.all(key).map((spelling) => ({ key: spelling, value: null }));
}
