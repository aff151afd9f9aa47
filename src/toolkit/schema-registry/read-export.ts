/** Checks the JSON that `ottla schemas export` writes. The schemas are not parsed, because a registry accepted them. */
import { quoted } from '../../base/phrases.ts';
import { invalid } from '../public/errors.ts';
import { conflictOf } from './import-subjects.ts';
import { NoMd5Error, RegistryError } from './registry-error.ts';
import { RegistryState } from './registry-state.ts';
import { type SavedSubjects, savedSubjects } from './restore-subjects.ts';
import { resemblesFormerText } from './rules/candidate.ts';
import { referencedVersion, versionPhrase } from './rules/schema-loader.ts';
import { requireValidSubject } from './rules/write-checks.ts';
import {
  asBoolean,
  asFields,
  asInteger,
  asList,
  asString,
  FieldError,
  type Fields,
  isFields,
  optional,
} from './store/json-fields.ts';
import { contentOf } from './store/read-record.ts';
import { readConfig, readMode } from './store/registry-config.ts';
import { guidOf, type SchemaVersion } from './store/schema-content.ts';
import { DEFAULT_CONTEXT, qualified } from './store/subject-names.ts';
import { versionRecord } from './store/write-records.ts';

export interface ExportedSubjects {
  readonly saved: SavedSubjects;
  /** The latest version of each subject that is not soft-deleted. */
  readonly latest: readonly SchemaVersion[];
}

/** Throws a TestkitError or NoMd5Error. */
export function readExport(root: unknown): ExportedSubjects {
  if (!isFields(root) || root['ottlaSchemaExport'] === undefined) {
    throw invalid('It was not written by "ottla schemas export".');
  }
  if (root['ottlaSchemaExport'] !== 1) throw invalid('It has the format of another release of Ottla.');
  const state = new RegistryState({ compatibility: 'NONE' });
  const versions = items(root, 'versions', versionOf);
  for (const entry of versions) {
    const conflict = conflictOf(state, entry);
    if (conflict !== null) throw invalid(conflict);
    state.replay({ ...versionRecord(state, entry), offset: -1 });
  }
  // A registry may permanently delete a version that only soft-deleted ones refer to.
  for (const entry of versions.filter(({ deleted }) => !deleted)) {
    const missing = entry.content.references.find((each) => !referencedVersion(state, entry.subject, each));
    if (missing) throw invalid(`It lacks ${versionPhrase(missing)}, which ${versionPhrase(entry)} refers to.`);
  }
  const scopeOf = (fields: Fields): string => qualified(optional(fields, 'subject', asString) ?? '');
  return {
    saved: {
      ...savedSubjects(state),
      configs: items(root, 'configs', (each) => [scopeOf(each), readConfig(each, 'compatibilityLevel')] as const),
      modes: items(root, 'modes', (each) => [scopeOf(each), readMode(each)] as const),
      contexts: state.contexts().filter((context) => context !== DEFAULT_CONTEXT),
    },
    latest: state.subjects().flatMap((subject) => state.latestOf(subject) ?? []),
  };
}

function items<Item>(root: Fields, list: string, read: (fields: Fields) => Item): Item[] {
  let place = '';
  try {
    return asList(root[list], list).map((item, index) => {
      const subject = isFields(item) && item['subject'];
      place = `${list}[${index}]${typeof subject === 'string' ? `, subject ${quoted(subject)}` : ''}: `;
      return read(asFields(item, `${list}[]`));
    });
  } catch (error) {
    if (error instanceof NoMd5Error) throw error;
    throw error instanceof FieldError || error instanceof RegistryError ? invalid(place + error.message) : error;
  }
}

function versionOf(fields: Fields): SchemaVersion {
  const subject = qualified(asString(fields['subject'], 'subject'));
  requireValidSubject(subject);
  const version = asInteger(fields['version'], 'version');
  if (version < 1) throw new FieldError('version', 'at least 1');
  const id = asInteger(fields['id'], 'id');
  if (id < 0) throw new FieldError('id', 'at least 0');
  const content = contentOf(fields);
  return {
    subject,
    version,
    id,
    guid: optional(fields, 'guid', asString) ?? guidOf(content),
    deleted: optional(fields, 'deleted', asBoolean) ?? false,
    textRevision: resemblesFormerText(content) ? 2 : undefined,
    content,
  };
}
