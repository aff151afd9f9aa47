/** Reads a record of the registry's topic, which Ottla, Confluent's registry, Karapace or Redpanda may have written. */
import { asMetadata, asRuleSet, unlessEmpty } from './data-contracts.ts';
import { asBoolean, asInteger, asString, FieldError, type Fields, optional, parseFields } from './json-fields.ts';
import { type Mode, type RegistryConfig, readConfig, readMode } from './registry-config.ts';
import { asReferences, asSchemaType, guidOf, type SchemaContent, type SchemaVersion } from './schema-content.ts';
import { contextOf, qualified } from './subject-names.ts';

export interface TopicRecord {
  readonly key: Buffer | null;
  readonly value: Buffer | null;
  readonly offset: number;
}

/** A null `value` is a tombstone. */
export type Change =
  | {
      readonly kind: 'version';
      readonly subject: string;
      readonly version: number;
      readonly value: SchemaVersion | null;
    }
  | { readonly kind: 'config'; readonly scope: string; readonly value: RegistryConfig | null }
  | { readonly kind: 'mode'; readonly scope: string; readonly value: Mode | null }
  | { readonly kind: 'context'; readonly context: string; readonly value: true | null }
  | { readonly kind: 'deleteSubject'; readonly subject: string; readonly upToVersion: number }
  | { readonly kind: 'clearSubject'; readonly scope: string }
  | { readonly kind: 'highestId'; readonly context: string; readonly id: number }
  /** A schema that cannot be read, such as one of a custom type, still uses up its id. */
  | { readonly kind: 'unreadableVersion'; readonly context: string; readonly id: number };

/** Returns null for a record that is unknown or malformed. */
export function readRecord(record: TopicRecord): Change | null {
  const key = record.key === null ? null : parseFields(record.key.toString());
  if (key === null) return null;
  // Karapace writes an empty value as a tombstone.
  const isTombstone = record.value === null || record.value.length === 0;
  const value = isTombstone ? null : parseFields(record.value.toString());
  if (!isTombstone && value === null) return null;
  // A Redpanda writer that lost a race has the wrong offset in its key. A tombstone repeats the key that it deletes.
  if (!isTombstone && typeof key['seq'] === 'number' && key['seq'] !== record.offset) return null;
  return unlessMalformed(() => changeOf(key, value));
}

function changeOf(key: Fields, value: Fields | null): Change | null {
  const subject = qualified(optional(key, 'subject', asString) ?? '');
  switch (key['keytype']) {
    case 'SCHEMA':
      return versionChange(subject, asInteger(key['version'], 'version'), value);
    case 'CONFIG':
      return { kind: 'config', scope: subject, value: value && readConfig(value, 'compatibilityLevel') };
    case 'MODE':
      return { kind: 'mode', scope: subject, value: value && readMode(value) };
    case 'CONTEXT':
      return { kind: 'context', context: asString(key['context'], 'context'), value: value && true };
    case 'DELETE_SUBJECT':
      return value && { kind: 'deleteSubject', subject, upToVersion: asInteger(value['version'], 'version') };
    case 'CLEAR_SUBJECT':
      return value && { kind: 'clearSubject', scope: subject };
    case 'NOOP': {
      const context = optional(key, 'highestIdOf', asString);
      if (context === undefined || value === null) return null;
      return { kind: 'highestId', context, id: asInteger(value['id'], 'id') };
    }
    default:
      return null;
  }
}

function versionChange(subject: string, version: number, fields: Fields | null): Change | null {
  if (subject === '' || version < 1) return null;
  if (fields === null) return { kind: 'version', subject, version, value: null };
  const id = asInteger(fields['id'], 'id');
  if (id < 0) return null;
  const value = unlessMalformed(() => {
    const content = contentOf(fields);
    const guid = optional(fields, 'guid', asString)?.toLowerCase() ?? guidOf(content);
    const textRevision = optional(fields, 'textRevision', asInteger);
    return {
      subject,
      version,
      id,
      guid,
      textRevision,
      deleted: optional(fields, 'deleted', asBoolean) ?? false,
      content,
    };
  });
  if (value === null) return { kind: 'unreadableVersion', context: contextOf(subject), id };
  return { kind: 'version', subject, version, value };
}

export function contentOf(fields: Fields): SchemaContent {
  return {
    type: optional(fields, 'schemaType', asSchemaType) ?? 'AVRO',
    schema: asString(fields['schema'], 'schema'),
    references: optional(fields, 'references', asReferences) ?? [],
    metadata: unlessEmpty(optional(fields, 'metadata', asMetadata)),
    ruleSet: unlessEmpty(optional(fields, 'ruleSet', asRuleSet)),
  };
}

function unlessMalformed<T>(read: () => T): T | null {
  try {
    return read();
  } catch (error) {
    if (error instanceof FieldError) return null;
    throw error;
  }
}
