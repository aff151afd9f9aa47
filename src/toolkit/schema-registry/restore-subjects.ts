/** Returns the registry to an earlier state by appending records, so that a registry that follows the topic sees it. */
import type { RegistryRequest } from '../client/schemas/registry-transport.ts';
import type { RegistryState } from './registry-state.ts';
import type { Mode, RegistryConfig } from './store/registry-config.ts';
import { isSameContent, type SchemaVersion } from './store/schema-content.ts';
import {
  configRecords,
  contextRecords,
  highestIdRecord,
  modeRecords,
  type RegistryRecord,
  versionRecord,
  versionTombstones,
} from './store/write-records.ts';

/** It is plain data, which can pass between brokers. */
export interface SavedSubjects {
  readonly versions: readonly SchemaVersion[];
  readonly configs: readonly (readonly [scope: string, config: RegistryConfig])[];
  readonly modes: readonly (readonly [scope: string, mode: Mode])[];
  readonly contexts: readonly string[];
  readonly highestIds: readonly (readonly [context: string, id: number])[];
}

/** It takes the path of any other change to the leader. No HTTP client can send it, because `saved` is not the body. */
export interface RestoreRequest extends RegistryRequest {
  readonly saved: SavedSubjects;
  /** Adds to the stored subjects instead of replacing them. */
  readonly isImport?: boolean;
}

export function restoreRequest(state: RegistryState): RestoreRequest {
  return { method: 'PUT', url: '/subjects', saved: savedSubjects(state) };
}

export function savedSubjects(state: RegistryState): SavedSubjects {
  const versions = state.subjects().flatMap((subject) => state.versionsOf(subject));
  return {
    // Karapace parses a schema as it reads it, so a reference must come before its referrer, which has a higher id.
    versions: versions.sort((one, other) => one.id - other.id),
    configs: [...state.configs],
    modes: [...state.modes],
    contexts: [...state.declaredContexts.keys()],
    highestIds: [...state.highestIds],
  };
}

/** Returns no record if nothing has changed. It ignores the modes, and never lowers the highest id. */
export function restoringRecords(state: RegistryState, saved: SavedSubjects): RegistryRecord[] {
  const kept = new Set<SchemaVersion>();
  const written = saved.versions.filter((wanted) => {
    const current = state.version(wanted.subject, wanted.version);
    if (current?.id !== wanted.id || !isSameContent(current.content, wanted.content)) return true;
    kept.add(current);
    return current.deleted !== wanted.deleted;
  });
  const removed = state
    .subjects()
    .flatMap((subject) => state.versionsOf(subject))
    .filter((current) => !kept.has(current))
    .sort((one, other) => other.id - one.id);
  const contexts = new Set(saved.contexts);
  return [
    ...versionTombstones(state, removed),
    ...saved.highestIds
      .filter(([context, id]) => id > (state.highestIds.get(context) ?? 0))
      .map(([context, id]) => highestIdRecord(context, id)),
    ...[...new Set([...state.declaredContexts.keys(), ...contexts])].flatMap((context) =>
      contextRecords(state, context, contexts.has(context)),
    ),
    ...written.map((entry) => versionRecord(state, entry)),
    ...changes(state.configs, saved.configs).flatMap(([scope, config]) => configRecords(state, scope, config)),
    ...changes(state.modes, saved.modes).flatMap(([scope, mode]) => modeRecords(state, scope, mode)),
  ];
}

function changes<Value>(
  current: ReadonlyMap<string, Value>,
  saved: readonly (readonly [string, Value])[],
): (readonly [string, Value | undefined])[] {
  const wanted = new Map(saved);
  return [...new Set([...current.keys(), ...wanted.keys()])]
    .filter((scope) => JSON.stringify(current.get(scope)) !== JSON.stringify(wanted.get(scope)))
    .map((scope) => [scope, wanted.get(scope)]);
}
