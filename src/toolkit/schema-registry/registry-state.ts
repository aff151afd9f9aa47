/** The contents of the registry's topic. Only `replay` changes them, and it parses no schema. */
import type { CompatibilityLevel } from '../public/schemas.ts';
import { INT_MAX } from './store/json-fields.ts';
import { ParsedCache } from './store/parsed-cache.ts';
import { readRecord, type TopicRecord } from './store/read-record.ts';
import { contextKey, KeySpellings, scopeKey, versionKey } from './store/record-keys.ts';
import type { Mode, RegistryConfig } from './store/registry-config.ts';
import { guidOf, isSameContent, type SchemaContent, type SchemaVersion } from './store/schema-content.ts';
import {
  contextOf,
  DEFAULT_CONTEXT,
  GLOBAL_CONTEXT,
  qualified,
  scopesOf,
  splitSubject,
} from './store/subject-names.ts';
import { VersionIndex } from './store/version-index.ts';

export type EffectiveConfig = RegistryConfig & { readonly compatibilityLevel: CompatibilityLevel };

export class RegistryState {
  readonly spellings = new KeySpellings();
  readonly parsed = new ParsedCache();
  readonly #compatibility: CompatibilityLevel;
  readonly #bySubject = new VersionIndex();
  readonly #byId = new VersionIndex();
  readonly #byGuid = new VersionIndex();
  readonly #byReference = new VersionIndex();
  /** The first schema of each id that two writers gave to different schemas. */
  readonly #firstOfId = new Map<string, SchemaContent>();
  readonly #configs = new Map<string, RegistryConfig>();
  readonly #modes = new Map<string, Mode>();
  readonly #declaredContexts = new Map<string, true>();
  readonly #highestIds = new Map<string, number>();
  readonly #recordedHighestIds = new Map<string, number>();

  /** `compatibility` applies wherever no config has a level. */
  constructor({ compatibility }: { readonly compatibility: CompatibilityLevel }) {
    this.#compatibility = compatibility;
  }

  /** Skips a record that is unknown or malformed. It keeps no reference to the buffers. */
  replay(record: TopicRecord): void {
    const change = readRecord(record);
    if (change === null || record.key === null) return;

    const read = record.key;
    const update = <Value>(values: Map<string, Value>, name: string, key: string, value: Value | null) => {
      this.#noteKey(key, value === null ? null : read, values.has(name));
      if (value === null) values.delete(name);
      else values.set(name, value);
    };

    switch (change.kind) {
      case 'version': {
        const old = this.version(change.subject, change.version);
        this.#noteKey(versionKey(change), change.value && read, old !== undefined);
        if (old !== undefined) this.#remove(old);
        if (change.value !== null) this.#add(change.value);
        break;
      }
      case 'config':
        update(this.#configs, change.scope, scopeKey('CONFIG', change.scope), change.value);
        break;
      case 'mode':
        update(this.#modes, change.scope, scopeKey('MODE', change.scope), change.value);
        break;
      case 'context':
        update(this.#declaredContexts, change.context, contextKey(change.context), change.value);
        break;
      case 'deleteSubject':
        for (const entry of this.liveVersionsOf(change.subject)) {
          if (entry.version <= change.upToVersion) this.#index({ ...entry, deleted: true });
        }
        break;
      case 'clearSubject':
        for (const entry of this.versionsIn(change.scope)) if (entry.deleted) this.#remove(entry);
        break;
      case 'highestId':
        raise(this.#recordedHighestIds, change.context, change.id);
        raise(this.#highestIds, change.context, change.id);
        break;
      case 'unreadableVersion':
        raise(this.#highestIds, change.context, change.id);
        break;
      default:
        change satisfies never;
    }
  }

  /** Returns the sorted subjects, including those whose versions are all soft-deleted. */
  subjects(): string[] {
    return [...this.#bySubject.keys()].sort();
  }

  /** Like every list of versions here, it includes the soft-deleted ones and is sorted by subject and then version. */
  versionsOf(subject: string): readonly SchemaVersion[] {
    return this.#bySubject.get(subject);
  }

  liveVersionsOf(subject: string): SchemaVersion[] {
    return this.versionsOf(subject).filter(({ deleted }) => !deleted);
  }

  /** `scope` names a subject or a context. */
  versionsIn(scope: string): SchemaVersion[] {
    if (splitSubject(scope).name !== '') return [...this.versionsOf(scope)];
    const context = contextOf(scope);
    return this.subjects()
      .filter((subject) => context === GLOBAL_CONTEXT || contextOf(subject) === context)
      .flatMap((subject) => this.versionsOf(subject));
  }

  version(subject: string, version: number): SchemaVersion | undefined {
    const found = this.#bySubject.floor(subject, { subject, version });
    return found?.version === version ? found : undefined;
  }

  latestOf(subject: string): SchemaVersion | undefined {
    return this.versionsOf(subject).findLast(({ deleted }) => !deleted);
  }

  versionsWithId(context: string, id: number): readonly SchemaVersion[] {
    return this.#byId.get(numbered(context, id));
  }

  /** Returns a version that has the id, and prefers the last one in `subject`. */
  versionWithId(context: string, id: number, subject = ''): SchemaVersion | undefined {
    const key = numbered(context, id);
    const own = this.#byId.floor(key, { subject, version: INT_MAX });
    if (own !== undefined) return own;
    const versions = this.#byId.get(key);
    const first = this.#firstOfId.get(key);
    return (first && versions.find(({ content }) => isSameContent(content, first))) ?? versions[0];
  }

  versionsWithGuid(guid: string): readonly SchemaVersion[] {
    return this.#byGuid.get(guid);
  }

  referrersOf({ subject, version }: SchemaVersion): readonly SchemaVersion[] {
    return this.#byReference.get(numbered(subject, version));
  }

  /** Maps each context to the highest id that it ever had. */
  get highestIds(): ReadonlyMap<string, number> {
    return this.#highestIds;
  }

  /** Says whether a record of its own keeps the highest id, which therefore survives the deletion of its schema. */
  isHighestIdRecorded(context: string): boolean {
    return (this.#recordedHighestIds.get(context) ?? 0) >= (this.#highestIds.get(context) ?? 0);
  }

  get configs(): ReadonlyMap<string, RegistryConfig> {
    return this.#configs;
  }

  get modes(): ReadonlyMap<string, Mode> {
    return this.#modes;
  }

  /** The contexts that have a CONTEXT record. */
  get declaredContexts(): ReadonlyMap<string, true> {
    return this.#declaredContexts;
  }

  contexts(): string[] {
    const used = Array.from(this.#bySubject.keys(), contextOf);
    return [...new Set([DEFAULT_CONTEXT, ...this.#declaredContexts.keys(), ...used])].sort();
  }

  /** Takes each field from the most specific config that has it. */
  effectiveConfig(scope: string): EffectiveConfig {
    const layers = scopesOf(scope).map((name) => this.#configs.get(name));
    return Object.assign({ compatibilityLevel: this.#compatibility }, ...layers.reverse());
  }

  effectiveMode(scope: string): Mode {
    const modes = scopesOf(scope).flatMap((name) => this.#modes.get(name) ?? []);
    return modes.includes('READONLY_OVERRIDE') ? 'READONLY_OVERRIDE' : (modes[0] ?? 'READWRITE');
  }

  /** `read` is null for a tombstone. */
  #noteKey(key: string, read: Buffer | null, existed: boolean): void {
    if (read === null) this.spellings.delete(key);
    else this.spellings.add(key, read, existed);
  }

  #add(entry: SchemaVersion): void {
    const context = contextOf(entry.subject);
    const holder = this.versionWithId(context, entry.id);
    if (holder !== undefined && holder.guid !== entry.guid) {
      this.#firstOfId.set(numbered(context, entry.id), holder.content);
    }
    raise(this.#highestIds, context, entry.id);
    this.#index(entry);
  }

  #index(entry: SchemaVersion): void {
    for (const [index, key] of this.#placesOf(entry)) index.set(key, entry);
  }

  #remove(entry: SchemaVersion): void {
    // The parsed form of a referrer holds this schema, whose version number may come back with another.
    if (this.referrersOf(entry).length > 0) this.parsed.clear();
    for (const [index, key] of this.#placesOf(entry)) index.delete(key, entry);
    const idKey = numbered(contextOf(entry.subject), entry.id);
    if (this.#byId.get(idKey).length === 0) this.#firstOfId.delete(idKey);
  }

  #placesOf({ subject, id, guid, content }: SchemaVersion): [VersionIndex, string][] {
    const context = contextOf(subject);
    const places: [VersionIndex, string][] = [
      [this.#bySubject, subject],
      [this.#byId, numbered(context, id)],
      [this.#byGuid, guid],
    ];
    // Another registry may hash metadata and rules differently, and a registration searches by the GUID computed here.
    if (content.metadata !== undefined || content.ruleSet !== undefined) places.push([this.#byGuid, guidOf(content)]);
    for (const reference of content.references) {
      places.push([this.#byReference, numbered(qualified(reference.subject, context), reference.version)]);
    }
    return places;
  }
}

function numbered(name: string, number: number): string {
  return `${number} ${name}`;
}

function raise(highest: Map<string, number>, context: string, id: number): void {
  if (id > (highest.get(context) ?? 0)) highest.set(context, id);
}
