/** The releases of Apache Kafka that Ottla can emulate. Importing this module does not load their tables. */

/** The patch from which each release's table is generated, oldest first. */
export const LAST_PATCHES = {
  '2.8': '2.8.2',
  '3.0': '3.0.2',
  '3.1': '3.1.2',
  '3.2': '3.2.3',
  '3.3': '3.3.2',
  '3.4': '3.4.1',
  '3.5': '3.5.2',
  '3.6': '3.6.2',
  '3.7': '3.7.2',
  '3.8': '3.8.1',
  '3.9': '3.9.2',
  '4.0': '4.0.2',
  '4.1': '4.1.2',
  '4.2': '4.2.2',
  '4.3': '4.3.2',
  '4.4': '4.4.0',
} as const;

export type Release = keyof typeof LAST_PATCHES;

/** Returns the releases, oldest first. */
export function allReleases(): Release[] {
  return Object.keys(LAST_PATCHES) as Release[];
}

export function isRelease(text: string): text is Release {
  return Object.hasOwn(LAST_PATCHES, text);
}

export function isBefore(release: Release, other: Release): boolean {
  const releases = allReleases();
  return releases.indexOf(release) < releases.indexOf(other);
}

/** KRaft became ready for production in 3.3. */
export function usesZooKeeper(release: Release): boolean {
  return isBefore(release, '3.3');
}
