/** The routes that take a schema: they register it, look it up, or check its compatibility. */
import { quoted } from '../../../base/phrases.ts';
import { REGISTRY_ERRORS } from '../../client/schemas/error-codes.ts';
import { SchemaError } from '../../schema-formats/parsed-schema.ts';
import { RegistryError, responseOfError } from '../registry-error.ts';
import type { RegistryState } from '../registry-state.ts';
import { type Candidate, findEqual, readCandidate, resemblesFormerText } from '../rules/candidate.ts';
import { type Conflict, findConflict } from '../rules/compatibility.ts';
import { versionPhrase } from '../rules/schema-loader.ts';
import { notPermitted, requireValidSubject, requireWritable, scopePhrase } from '../rules/write-checks.ts';
import { INT_MAX } from '../store/json-fields.ts';
import { guidOf, isSameContent, type SchemaContent, type SchemaVersion } from '../store/schema-content.ts';
import { contextOf, DEFAULT_CONTEXT } from '../store/subject-names.ts';
import { contextRecords, versionRecord, versionTombstones } from '../store/write-records.ts';
import { entryOf, requireVersions, schemaNotFound, versionNotFound, versionNumberOf } from './entries.ts';
import { flag, type RegistryCall, type RegistryOutcome, reply, subjectOf } from './registry-call.ts';

export function register(call: RegistryCall): RegistryOutcome {
  const { state } = call;
  const subject = subjectOf(call);
  requireValidSubject(subject);
  const candidate = readCandidate(call, subject);
  const live = state.liveVersionsOf(subject);
  const matching = live.filter(
    ({ id, version }) => (candidate.id ?? id) === id && (candidate.version ?? version) === version,
  );
  const existing = findEqual(call, candidate, matching);
  if (existing !== undefined) return reply(entryOf(call, existing));

  requireWritable(call, subject);
  if (state.effectiveMode(subject) === 'IMPORT') return store(call, imported(state, candidate));
  if (candidate.id !== undefined) {
    throw notPermitted(`${scopePhrase(subject)} is not in import mode. Leave out "id", or set the mode to IMPORT.`);
  }
  if (candidate.flaw !== undefined) throw candidate.flaw;
  const version = nextVersion(state, subject);
  if ((candidate.version ?? version) !== version) {
    throw new SchemaError(`The next version is ${version}, not ${candidate.version}. Leave out "version".`);
  }
  const conflict = findConflict(call, candidate, live);
  if (conflict !== null) return refuse(subject, conflict);
  const { content } = candidate;
  const identity = identify(state, contextOf(subject), content);
  const textRevision = resemblesFormerText(content) ? 2 : undefined;
  const { response, records } = store(call, { subject, version, ...identity, deleted: false, content, textRevision });
  // The new version replaces soft-deleted ones of the same schema, unless another schema needs them.
  const replaced = state
    .versionsOf(subject)
    .filter((entry) => entry.deleted && entry.id === identity.id && state.referrersOf(entry).length === 0);
  const problem = candidate.parsed.warning;
  return {
    response,
    records: [...records, ...versionTombstones(state, replaced)],
    ...(problem !== undefined && { warning: { subject, problem } }),
  };
}

export function lookUp(call: RegistryCall): RegistryOutcome {
  const subject = subjectOf(call);
  const versions = requireVersions(call, subject);
  const candidate = readCandidate(call, subject);
  const found = findEqual(call, candidate, versions);
  if (found === undefined) throw schemaNotFound();
  return reply(entryOf(call, found));
}

/** Compares with the version in the path, or without one, with those that a registration would be compared with. */
export function checkCompatibility(call: RegistryCall): RegistryOutcome {
  const subject = subjectOf(call);
  let versions = call.state.liveVersionsOf(subject);
  if (call.parameters.length > 1) {
    const number = versionNumberOf(call);
    versions = number === 'latest' ? versions.slice(-1) : versions.filter(({ version }) => version === number);
    if (number !== 'latest' && versions.length === 0) throw versionNotFound(number);
  }
  const candidate = readCandidate(call, subject);
  if (candidate.flaw !== undefined && findEqual(call, candidate, versions) === undefined) throw candidate.flaw;
  const conflict = findConflict(call, candidate, versions);
  const messages = flag(call, 'verbose') ? (conflict?.messages ?? []) : undefined;
  const warning = flag(call, 'verbose') ? candidate.parsed.warning : undefined;
  return reply({ is_compatible: conflict === null, messages, warning });
}

function store(call: RegistryCall, entry: SchemaVersion): RegistryOutcome {
  const context = contextOf(entry.subject);
  const declaration = context === DEFAULT_CONTEXT ? [] : contextRecords(call.state, context, true);
  return reply(entryOf(call, entry), [...declaration, versionRecord(call.state, entry)]);
}

function refuse(subject: string, { level, problems, messages }: Conflict): RegistryOutcome {
  // Tools recognize a refusal by the first words.
  const message =
    `Schema being registered is incompatible with an earlier schema for subject ${quoted(subject)}, ` +
    `whose compatibility level is ${level}. ${messages.join('; ')}`;
  const response = responseOfError(new RegistryError(REGISTRY_ERRORS.incompatible, message));
  return { records: [], response, refusal: { subject, problems } };
}

/** An import keeps the schema as it was sent, without inherited metadata. */
function imported(state: RegistryState, candidate: Candidate): SchemaVersion {
  const { subject, id, asSent: content } = candidate;
  if (id === undefined) {
    throw notPermitted(`${scopePhrase(subject)} is in import mode. Send an "id", or set the mode to READWRITE.`);
  }
  const holder = state.versionWithId(contextOf(subject), id);
  if (holder !== undefined && !isSameContent(holder.content, content)) {
    throw notPermitted(`The id ${id} belongs to another schema, which is ${versionPhrase(holder)}. Use another id.`);
  }
  const version = candidate.version ?? nextVersion(state, subject);
  const replaced = state.version(subject, version);
  if (replaced !== undefined && replaced.id !== id) {
    throw notPermitted(
      `The id of ${versionPhrase(replaced)} is ${replaced.id}. Delete that version permanently, or use another version.`,
    );
  }
  return { subject, version, id, guid: holder?.guid ?? guidOf(content), deleted: false, content };
}

/** Returns the id that the context already has for the schema, or else a new one. */
function identify(state: RegistryState, context: string, content: SchemaContent): { id: number; guid: string } {
  const guid = guidOf(content);
  const equal = state
    .versionsWithGuid(guid)
    .find(
      ({ subject, id }) =>
        contextOf(subject) === context && isSameContent(state.versionWithId(context, id)!.content, content),
    );
  if (equal !== undefined) return { id: equal.id, guid: equal.guid };
  const highest = state.highestIds.get(context) ?? 0;
  if (highest === INT_MAX) throw notPermitted(`The ids have reached ${INT_MAX}. Use another context.`);
  return { id: highest + 1, guid };
}

function nextVersion(state: RegistryState, subject: string): number {
  const highest = state.versionsOf(subject).at(-1)?.version ?? 0;
  if (highest === INT_MAX) throw notPermitted(`The versions have reached ${INT_MAX}. Use another subject.`);
  return highest + 1;
}
