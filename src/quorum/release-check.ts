/** The checks of a formatted directory's feature levels that run before anything is written to it. */
import { printable } from '../base/printable.ts';
import { KAFKA_RELEASE, version } from '../base/version.ts';
import type { FileSystem } from '../io/file-system.ts';
import { META_PROPERTIES } from '../log/directory/directory-files.ts';
import { isForeignLink, isLink } from '../log/directory/log-folders.ts';
import {
  METADATA_VERSION,
  metadataVersionLevel,
  metadataVersionName,
  supportedFeatureRanges,
  upgradeCommand,
} from '../metadata/features.ts';
import { readMetadataFrame } from '../wire/record-framing.ts';
import { FormatError } from './format.ts';
import { METADATA_DIRECTORY } from './quorum-storage.ts';
import { StoredLevels } from './stored-levels.ts';

/**
 * Throws FormatError if one of the metadata directories was written by a release that Ottla does not know. Returns the
 * highest metadata.version among them, because a node that was down during an upgrade still has the old level. Returns
 * null if none is formatted. It is the first to read a metadata log, so it also refuses a link to someone else's.
 */
export function refuseNewerRelease(fileSystem: FileSystem, directories: readonly string[]): number | null {
  let highest: number | null = null;
  for (const directory of directories) {
    if (!fileSystem.exists(`${directory}/${META_PROPERTIES}`)) continue;
    refuseForeignMetadataLog(fileSystem, directory);
    const stored = new StoredLevels(fileSystem, directory);
    const reason = newerReleaseReason(stored);
    if (reason !== null) {
      throw new FormatError(
        `${directory} holds data from a release that is newer than Apache Kafka ${KAFKA_RELEASE}: ${reason}. Ottla ${version} ` +
          'has not changed the directory. Start the release that wrote it, upgrade Ottla, or choose another directory.',
      );
    }
    const level = stored.levels.get(METADATA_VERSION);
    if (level !== undefined) highest = Math.max(highest ?? level, level);
  }
  return highest;
}

function refuseForeignMetadataLog(fileSystem: FileSystem, directory: string): void {
  const path = `${directory}/${METADATA_DIRECTORY}`;
  if (!isForeignLink(fileSystem, path, { kind: 'metadata-log' })) return;
  const ifMoved = isLink(fileSystem, `${directory}/${META_PROPERTIES}`)
    ? ' If you moved the files and made the links yourself, name the data directory with --data-dir, the option dataDir in your code, or log.dirs in a properties file.'
    : '';
  throw new FormatError(
    `${path} is a link to something other than this node's metadata log, and its target has not been changed. ` +
      `Point the link at the right folder, or choose another data directory.${ifMoved}`,
  );
}

function newerReleaseReason({ levels, unknownRecord }: StoredLevels): string | null {
  for (const [name, level] of levels) {
    const max = supportedFeatureRanges.get(name)?.max ?? 0;
    if (level <= max) continue;
    return max === 0
      ? `it uses the unknown feature ${printable(name)}`
      : `its ${name} is ${level}, and the highest supported level is ${max}`;
  }
  if (unknownRecord === null) return null;
  const frame = readMetadataFrame(unknownRecord);
  return frame === null
    ? 'its metadata has a record in an unknown format'
    : `its metadata has an unknown record, of type ${frame.apiKey} and version ${frame.version}`;
}

/**
 * Returns why `releaseVersion` does not describe the data in `path`, or null if it does or if there is no data yet. The
 * option only formats. It never upgrades, because an upgrade cannot be undone and needs every node of the cluster.
 */
export function releaseMismatch(
  path: string,
  stored: number | null,
  releaseVersion: string | undefined,
): string | null {
  const wanted = releaseVersion === undefined ? null : metadataVersionLevel(releaseVersion);
  if (stored === null || wanted === null || wanted === stored) return null;
  const advice =
    wanted > stored
      ? `To upgrade, start without it and run "${upgradeCommand(`--release-version ${metadataVersionName(wanted)}`)}".`
      : 'Leave it out, or choose a new directory.';
  return (
    `${path} already has metadata.version ${metadataVersionName(stored)}, so --release-version ${releaseVersion} ` +
    `(releaseVersion) cannot take effect: it applies only to a new directory. ${advice}`
  );
}
