/** Finds the version that a path names, and gives it the form of a response. */
import { quoted } from '../../../base/phrases.ts';
import { REGISTRY_ERRORS } from '../../client/schemas/error-codes.ts';
import { RegistryError } from '../registry-error.ts';
import { INT_MAX } from '../store/json-fields.ts';
import { contentFields, type SchemaVersion } from '../store/schema-content.ts';
import { flag, parameter, type RegistryCall } from './registry-call.ts';

export function entryOf(call: RegistryCall, entry: SchemaVersion): object {
  const { subject, version, id, guid, content } = entry;
  return { subject, version, id, guid, ...contentFields(content), schema: textOf(call, entry) };
}

/** Applies `format`. A format that the schema's type does not have is ignored. */
export function textOf(call: RegistryCall, entry: SchemaVersion): string {
  const { type, schema, references } = entry.content;
  const format = parameter(call, 'format')?.toLowerCase();
  const applies =
    (format === 'resolved' && type === 'AVRO' && references.length > 0) ||
    (format === 'serialized' && type === 'PROTOBUF');
  return applies ? call.loader.load(entry).parsed.text(format) : schema;
}

/** Drops the soft-deleted versions, unless the request has `deleted`. */
export function visible(call: RegistryCall, versions: readonly SchemaVersion[]): readonly SchemaVersion[] {
  return flag(call, 'deleted') ? versions : versions.filter(({ deleted }) => !deleted);
}

/** Returns the visible versions of a subject, which must have some. */
export function requireVersions(call: RegistryCall, subject: string): readonly SchemaVersion[] {
  const versions = visible(call, call.state.versionsOf(subject));
  if (versions.length === 0) throw subjectNotFound(subject);
  return versions;
}

/** Reads the version in the path. */
export function versionNumberOf({ parameters }: RegistryCall): number | 'latest' {
  const text = parameters[1]!.trim();
  if (text === '-1' || text.toLowerCase() === 'latest') return 'latest';
  if (/^\d{1,10}$/.test(text) && Number(text) >= 1 && Number(text) <= INT_MAX) return Number(text);
  throw new RegistryError(
    REGISTRY_ERRORS.invalidVersion,
    `The version ${quoted(text)} is invalid. Use a number from 1 to ${INT_MAX}, or "latest".`,
  );
}

export function requireVersion(call: RegistryCall, subject: string, includesDeleted: boolean): SchemaVersion {
  const number = versionNumberOf(call);
  const isVisible = ({ deleted }: SchemaVersion) => includesDeleted || !deleted;
  const latest = call.state.versionsOf(subject).findLast(isVisible);
  if (latest === undefined) throw subjectNotFound(subject);
  if (number === 'latest') return latest;
  const found = call.state.version(subject, number);
  if (found === undefined || !isVisible(found)) throw versionNotFound(number);
  return found;
}

// Some tools match the text of these three messages, so they are worded as Confluent's registry words them.

export function subjectNotFound(subject: string): RegistryError {
  return new RegistryError(REGISTRY_ERRORS.subjectNotFound, `Subject '${quoted(subject).slice(1, -1)}' not found.`);
}

export function versionNotFound(version: number): RegistryError {
  return new RegistryError(REGISTRY_ERRORS.versionNotFound, `Version ${version} not found.`);
}

export function schemaNotFound(id?: string): RegistryError {
  const name = id === undefined ? '' : ` ${quoted(id).slice(1, -1)}`;
  return new RegistryError(REGISTRY_ERRORS.schemaNotFound, `Schema${name} not found`);
}
