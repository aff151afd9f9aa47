/** Adds the export of another registry to this one, with its ids. */
import type { RegistryState } from './registry-state.ts';
import { restoringRecords, type SavedSubjects, savedSubjects } from './restore-subjects.ts';
import { versionPhrase } from './rules/schema-loader.ts';
import { notPermitted } from './rules/write-checks.ts';
import { versionKey } from './store/record-keys.ts';
import { isSameContent, type SchemaVersion } from './store/schema-content.ts';
import { contextOf } from './store/subject-names.ts';
import type { RegistryRecord } from './store/write-records.ts';

/** Keeps whatever the export does not name. Throws a RegistryError if an id or a version is taken. */
export function importingRecords(state: RegistryState, exported: SavedSubjects): RegistryRecord[] {
  for (const entry of exported.versions) {
    const conflict = conflictOf(state, entry);
    if (conflict === null) continue;
    throw notPermitted(
      `${conflict} Nothing was loaded. Use a new data directory, or start without the export and delete the stored ` +
        'version with "ottla schemas delete SUBJECT VERSION --permanent".',
    );
  }
  const stored = savedSubjects(state);
  const versions = new Map([...stored.versions, ...exported.versions].map((entry) => [versionKey(entry), entry]));
  return restoringRecords(state, {
    versions: [...versions.values()],
    configs: [...stored.configs, ...exported.configs],
    modes: [...stored.modes, ...exported.modes],
    contexts: [...stored.contexts, ...exported.contexts],
    highestIds: exported.highestIds,
  });
}

export function conflictOf(state: RegistryState, entry: SchemaVersion): string | null {
  const { subject, version, id, content } = entry;
  const holder = state.versionWithId(contextOf(subject), id, subject);
  const current = state.version(subject, version);
  const claim = (): string => `The export gives the id ${id} to ${versionPhrase(entry)}`;
  if (holder !== undefined && !isSameContent(holder.content, content)) {
    return `${claim()}, but ${versionPhrase(holder)} already has that id with another schema.`;
  }
  return current && current.id !== id ? `${claim()}, but that version already has the id ${current.id}.` : null;
}
