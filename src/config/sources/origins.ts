/**
 * Records whether the user named the source of each setting, or Ottla only found it. What Ottla finds may have come with
 * a clone, so providers/outside-values.ts restricts it.
 */
import { DEFAULT_DATA_DIRECTORY, DEFAULT_PORT } from './developer-profile.ts';
import type { Environment } from './environment.ts';
import type { GivenSettings } from './given-settings.ts';

/** What a start found. A supervisor sends it to its brokers, so it must be serializable. */
export interface FoundSources {
  /** The path of the project file, if it was found. */
  readonly file: string | null;
  /** The names of the flags and overrides whose values no user chose. */
  readonly names: ReadonlySet<string>;
  readonly isEphemeral: boolean;
  /**
   * The dynamic configs that clients have set since the start. They are not stored, because a clone
   * could forge such a record.
   */
  readonly requested: Set<string>;
}

export interface SourcedSetting {
  readonly name: string;
  /** The value before its references are resolved. */
  readonly text: string;
  readonly origin: 'named' | 'found-file' | 'found-directory';
  /** The name as the user typed it, if that differs. */
  readonly typed?: string;
  /** The text is one path, in which commas and references have no meaning. */
  readonly isPath?: boolean | undefined;
}

/** Returns the real path if `path` leaves the project's folder, and otherwise null. */
export type PathOutside = (path: string) => string | null;

/** Everything that decides whether a found source would send an outside value away. */
export interface SettingSources {
  readonly settings: readonly SourcedSetting[];
  /** The variables from which the broker takes settings. */
  readonly environment: Environment;
  /** The addresses that count as the node's own, in the format of `listeners`. */
  readonly listeners: string;
  readonly pathOutside: PathOutside;
}

export interface FoundDirectory {
  readonly path: string;
  /** The setting that has the path. */
  readonly setting: string;
  readonly isDefault: boolean;
}

export interface Origins extends SettingSources {
  readonly found: FoundSources;
  readonly hasPropertiesFile: boolean;
  readonly directories: readonly FoundDirectory[];
  /** The directory of the metadata log, if it was found. The dynamic configs count as it does. */
  readonly metadataDirectory: FoundDirectory | null;
}

/** Call this before the references in `given` are resolved. */
export function withOrigins(given: GivenSettings, { names }: FoundSources): SourcedSetting[] {
  return [...given].map(([name, { text, typed, source, isPath }]) => {
    const isFound = names.has(name) && (source === 'flag' || source === 'override');
    return { name, text: text.trim(), typed, isPath, origin: isFound ? 'found-file' : 'named' };
  });
}

/** `effective` are the settings with their defaults. */
export function originsOf(
  sources: Pick<Origins, 'found' | 'settings' | 'environment' | 'pathOutside' | 'hasPropertiesFile'>,
  effective: ReadonlyMap<string, string>,
): Origins {
  const { settings, found } = sources;
  const written = settings.find(({ name }) => name === 'listeners')?.text ?? `:${DEFAULT_PORT}`;
  const listeners = `${written},${effective.get('listeners') ?? ''}`;
  return { ...sources, listeners, ...foundDirectories(settings, effective, found) };
}

function foundDirectories(
  given: readonly SourcedSetting[],
  effective: ReadonlyMap<string, string>,
  { isEphemeral }: FoundSources,
): Pick<Origins, 'directories' | 'metadataDirectory'> {
  const pathsOf = (setting: string): FoundDirectory[] => {
    const text = effective.get(setting) ?? '';
    const { origin, isPath } = given.find(({ name }) => name === setting) ?? {};
    const isDefault = origin === undefined && text === DEFAULT_DATA_DIRECTORY;
    if (isEphemeral || !(isDefault || origin === 'found-file')) return [];
    const paths = setting === 'metadata.log.dir' || isPath ? [text] : text.split(',');
    return paths.filter((path) => path.trim()).map((path) => ({ path: path.trim(), setting, isDefault }));
  };
  const logs = pathsOf(effective.has('log.dirs') ? 'log.dirs' : 'log.dir');
  const metadata = effective.get('metadata.log.dir')?.trim() ? pathsOf('metadata.log.dir') : null;
  return { directories: [...logs, ...(metadata ?? [])], metadataDirectory: (metadata ?? logs)[0] ?? null };
}
