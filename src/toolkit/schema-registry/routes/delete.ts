/** The routes that delete versions, subjects and contexts. A permanent delete must follow a soft one. */
import { abbreviatedList, quoted } from '../../../base/phrases.ts';
import { REGISTRY_ERRORS } from '../../client/schemas/error-codes.ts';
import { RegistryError } from '../registry-error.ts';
import type { RegistryState } from '../registry-state.ts';
import { versionPhrase } from '../rules/schema-loader.ts';
import { requireWritable } from '../rules/write-checks.ts';
import type { SchemaVersion } from '../store/schema-content.ts';
import { qualified } from '../store/subject-names.ts';
import {
  configRecords,
  contextRecords,
  deleteSubjectRecord,
  modeRecords,
  type RegistryRecord,
  versionRecord,
  versionTombstones,
} from '../store/write-records.ts';
import { requireVersion, subjectNotFound, versionNumberOf } from './entries.ts';
import { flag, type RegistryCall, type RegistryOutcome, reply, subjectOf } from './registry-call.ts';
import { contextNamed } from './request-target.ts';

export function deleteSubject(call: RegistryCall): RegistryOutcome {
  const { state } = call;
  const subject = subjectOf(call);
  const permanent = flag(call, 'permanent');
  const all = state.versionsOf(subject);
  const live = state.liveVersionsOf(subject);
  if (all.length === 0) throw subjectNotFound(subject);
  if (permanent && live.length > 0)
    throw notSoftDeleted(REGISTRY_ERRORS.subjectNotSoftDeleted, `subject ${quoted(subject)}`);
  if (!permanent && live.length === 0)
    throw softDeleted(REGISTRY_ERRORS.subjectSoftDeleted, `subject ${quoted(subject)}`);
  requireWritable(call, subject);
  const versions = permanent ? all : live;
  for (const entry of versions) requireUnreferenced(state, entry, permanent);
  // The record replaces the subject's earlier one in compaction, so it covers the versions of that one too.
  const records = permanent ? removal(state, subject, all) : [deleteSubjectRecord(state, all.at(-1)!)];
  const numbers = versions.map(({ version }) => version);
  return reply(numbers, records);
}

export function deleteVersion(call: RegistryCall): RegistryOutcome {
  const { state } = call;
  const subject = subjectOf(call);
  const permanent = flag(call, 'permanent');
  const entry = requireVersion(call, subject, permanent || versionNumberOf(call) !== 'latest');
  if (permanent && !entry.deleted) throw notSoftDeleted(REGISTRY_ERRORS.versionNotSoftDeleted, versionPhrase(entry));
  if (!permanent && entry.deleted) throw softDeleted(REGISTRY_ERRORS.versionSoftDeleted, versionPhrase(entry));
  requireWritable(call, subject);
  requireUnreferenced(state, entry, permanent);
  const records = permanent ? removal(state, subject, [entry]) : [versionRecord(state, { ...entry, deleted: true })];
  return reply(entry.version, records);
}

export function deleteContext(call: RegistryCall): RegistryOutcome {
  const context = contextNamed(call.parameters[0]!);
  const scope = qualified('', context);
  const [remaining] = call.state.versionsIn(scope);
  if (remaining !== undefined) {
    throw new RegistryError(
      REGISTRY_ERRORS.contextNotEmpty,
      `Context ${quoted(context)} still has the subject ${quoted(remaining.subject)}. Delete its subjects permanently first.`,
    );
  }
  requireWritable(call, scope);
  return { records: contextRecords(call.state, context, false), response: { status: 204, body: '' } };
}

/** The subject's config and mode go with its last version. */
function removal(state: RegistryState, subject: string, versions: readonly SchemaVersion[]): RegistryRecord[] {
  const records = versionTombstones(state, versions);
  if (versions.length < state.versionsOf(subject).length) return records;
  return [...records, ...configRecords(state, subject, undefined), ...modeRecords(state, subject, undefined)];
}

function requireUnreferenced(state: RegistryState, entry: SchemaVersion, permanent: boolean): void {
  const referrers = state.referrersOf(entry).filter(({ deleted }) => permanent || !deleted);
  if (referrers.length === 0) return;
  throw new RegistryError(
    REGISTRY_ERRORS.stillReferenced,
    `One or more references exist to ${versionPhrase(entry)}. ` +
      `First delete ${abbreviatedList(referrers.map(versionPhrase))}${permanent ? ' permanently' : ''}.`,
  );
}

function softDeleted(errorCode: number, what: string): RegistryError {
  return new RegistryError(errorCode, `A soft delete has already hidden ${what}. Add permanent=true to remove it.`);
}

function notSoftDeleted(errorCode: number, what: string): RegistryError {
  return new RegistryError(
    errorCode,
    `A permanent delete must follow a soft one. First delete ${what} without permanent=true.`,
  );
}
