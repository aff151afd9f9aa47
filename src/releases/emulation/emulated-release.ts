/** Parses the release to emulate. Every start uses this module, so it must not import the releases' tables. */
import { ConfigError } from '../../config/config-key.ts';
import { allReleases, isBefore, isRelease, type Release } from './tables/releases.ts';

export const EMULATE_RELEASE = 'ottla.emulate.release';

/** Returns null if the release cannot be emulated. A patch number is ignored, so that an image's tag can be used. */
export function parseRelease(text: string): Release | null {
  const release = /^(\d+\.\d+)(?:\.\d+)?$/.exec(text.trim())?.[1];
  return release !== undefined && isRelease(release) ? release : null;
}

/** Completes "It must be …" for a text that `parseRelease` has refused. */
export function expectedRelease(text: string): string {
  const releases = allReleases();
  const choices = `an Apache Kafka release from ${releases[0]} to ${releases.at(-1)}, such as 3.9 or 3.9.1`;
  const [, major, minor] = /^([678])\.(\d)(?:\.\d+)?$/.exec(text) ?? [];
  const platform = `${major}.${minor}`;
  // Since version 7.0, Confluent Platform's major version is that of its Kafka release plus four.
  const contained = platform === '6.2' ? '2.8' : `${Number(major) - 4}.${minor}`;
  if (!isRelease(contained) || platform === '6.8') return choices;
  return `${choices} (for Confluent Platform ${platform}, use ${contained})`;
}

/** Returns null if the node emulates no release. Throws ConfigError if the setting is invalid. */
export function emulatedRelease(config: { readonly settings: ReadonlyMap<string, string> }): Release | null {
  const text = config.settings.get(EMULATE_RELEASE) ?? '';
  if (text === '') return null;
  const release = parseRelease(text);
  if (release !== null) return release;
  throw new ConfigError(`${EMULATE_RELEASE} is ${JSON.stringify(text)}, but must be ${expectedRelease(text)}.`);
}

export function emulatesBefore(config: Parameters<typeof emulatedRelease>[0], other: Release): boolean {
  const release = emulatedRelease(config);
  return release !== null && isBefore(release, other);
}
