/**
 * Checks a node's directories as Kafka does, and formats them if needed. The directories are those in `log.dirs` and
 * the metadata directory, which may also be in `log.dirs`. The caller has already locked them.
 *
 * - The metadata directory must be usable. Any other directory whose disk fails goes offline.
 * - All directories must belong to the same node and cluster, and each has a unique id. An empty directory, such as a
 *   new disk, gets a new `meta.properties`. The node counts as new only if no directory is formatted.
 */

import type { Logger } from '../base/logger.ts';
import type { Random } from '../base/random.ts';
import { randomUuid, type Uuid } from '../base/uuid.ts';
import type { FileSystem } from '../io/file-system.ts';
import { META_PROPERTIES, readMetaProperties, writeMetaProperties } from '../log/directory/directory-files.ts';
import type { LogDirectory } from '../log/directory/log-directory.ts';
import { RECOVERY_POINT_CHECKPOINT } from '../log/log-files.ts';
import { isDiskError } from '../log/storage-error.ts';
import { CLUSTER_FILE, warnOfForeignEntries } from './directory-contents.ts';
import { FormatError, type FormatOptions, formatStorage, readFormattedDirectories } from './format.ts';
import { ignoreBrokerFiles } from './ignored-files.ts';
import { METADATA_DIRECTORY } from './quorum-storage.ts';

export interface NodeDirectoriesOptions {
  /** The directories that are online. */
  readonly live: readonly LogDirectory[];
  /** The path of `metadata.log.dir`. */
  readonly metadataPath: string;
  readonly fileSystem: FileSystem;
  readonly nodeId: number;
  /** If false, an unformatted directory is an error, as in Kafka. */
  readonly format: boolean;
  /** The cluster id for formatting. Defaults to a new random id. */
  readonly clusterId: string | undefined;
  /** False if the cluster has other nodes, which must all use the same cluster id. */
  readonly isWholeCluster: boolean;
  readonly quorum: FormatOptions['quorum'];
  /** The release whose feature levels a new node is formatted with. */
  readonly releaseVersion: string | undefined;
  readonly random: Random;
  readonly nowMs: number;
  readonly logger: Logger;
}

export interface IdentifiedDirectories {
  readonly clusterId: string;
  /** The id of the metadata directory. */
  readonly directoryId: Uuid;
  readonly metadata: LogDirectory;
  /** True if this call formatted the node for the first time. */
  readonly isNew: boolean;
}

/**
 * Throws FormatError if a path is the directory of a local cluster. A single broker must not use such a directory,
 * because it would mistake the `broker-N` folders for stray logs.
 */
export function rejectClusterDirectories(fileSystem: FileSystem, paths: readonly string[]): void {
  const hasOnlyMembers = (path: string): boolean =>
    !fileSystem.exists(`${path}/${META_PROPERTIES}`) &&
    !paths.includes(`${path}/broker-1`) &&
    fileSystem.exists(`${path}/broker-1/${META_PROPERTIES}`);
  const path = paths.find((each) => fileSystem.exists(`${each}/${CLUSTER_FILE}`) || hasOnlyMembers(each));
  if (path === undefined) return;
  throw new FormatError(
    `${path} holds a cluster. Start it with --brokers (or the \`brokers\` option), or choose another directory.`,
  );
}

/** Determines the id of every online directory. Throws FormatError if the directories cannot be used. */
export function identifyDirectories(options: NodeDirectoriesOptions): IdentifiedDirectories {
  const { metadataPath, fileSystem, nodeId, random } = options;
  const live = options.live.filter((directory) => canBeRead(fileSystem, directory));
  const metadata = live.find(({ path }) => path === metadataPath);
  if (metadata === undefined) {
    throw new FormatError(
      `The directory of the metadata log, ${metadataPath}, cannot be used. Check its disk and permissions.`,
    );
  }
  const stray = live.find(
    (directory) => directory !== metadata && fileSystem.exists(`${directory.path}/${METADATA_DIRECTORY}`),
  );
  if (stray !== undefined) {
    throw new FormatError(
      `The data directory ${stray.path} contains a metadata log (${METADATA_DIRECTORY}), but the metadata directory is ` +
        `${metadataPath}. Set metadata.log.dir to the directory with the current metadata log, and move any other copy away.`,
    );
  }
  const paths = live.map(({ path }) => path);
  const found = readFormattedDirectories(fileSystem, paths, { nodeId, clusterId: options.clusterId ?? null }, random);
  const known = found.find((directory) => directory !== null);
  const foundMetadata = found[live.indexOf(metadata)] ?? null;
  if (known !== undefined && known !== null && foundMetadata === null) {
    throw new FormatError(
      `The directory of the metadata log, ${metadataPath}, is not formatted, but ${known.directory} is: the metadata log is ` +
        `missing. Set metadata.log.dir to the directory that has it, or restore ${META_PROPERTIES} if only that was lost. ` +
        `To start without any data, move ${paths.join(' and ')} away.`,
    );
  }
  if (foundMetadata === null) return { ...formatAll({ ...options, live }), metadata, isNew: true };
  for (const [index, directory] of live.entries()) {
    const formatted = found[index];
    if (formatted !== null && formatted !== undefined) directory.identify(formatted.directoryId);
    else directory.identify(addDirectory(options, directory.path, foundMetadata.clusterId));
  }
  return { clusterId: foundMetadata.clusterId, directoryId: foundMetadata.directoryId, metadata, isNew: false };
}

function canBeRead(fileSystem: FileSystem, directory: LogDirectory): boolean {
  try {
    readMetaProperties(fileSystem, directory.path);
    return true;
  } catch (error) {
    if (!isDiskError(error)) throw error;
    directory.fail(error);
    return false;
  }
}

function formatAll(options: NodeDirectoriesOptions) {
  const { live, metadataPath, fileSystem, nodeId, clusterId, quorum, random, nowMs } = options;
  if (!options.format) {
    throw new FormatError(
      `${metadataPath} is not formatted (it has no ${META_PROPERTIES}), and --no-format is set. ` +
        'Run `ottla format` first, or check that its disk is mounted.',
    );
  }
  if (!options.isWholeCluster && clusterId === undefined) {
    throw new FormatError(
      `${metadataPath} is not formatted, and this node is one of several: format each with the same cluster id first, ` +
        'with `ottla format --cluster-id <id> --config <server.properties>`, or set CLUSTER_ID.',
    );
  }
  const paths = live.map(({ path }) => path);
  for (const path of paths) warnOfForeignEntries(options, path, paths);
  for (const path of paths) ignoreBrokerFiles(fileSystem, path);
  const formatted = formatStorage({
    ...(clusterId === undefined ? {} : { clusterId }),
    fileSystem,
    nodeId,
    // Format the metadata directory first. If a crash left only other directories formatted, the next start would
    // conclude that the metadata log had been lost.
    directories: [...new Set([metadataPath, ...paths])],
    metadataDirectory: metadataPath,
    quorum,
    releaseVersion: options.releaseVersion,
    logger: options.logger,
    random,
    nowMs,
  });
  for (const directory of live) directory.identify(formatted.directoryIds.get(directory.path)!);
  return { clusterId: formatted.clusterId, directoryId: formatted.directoryIds.get(metadataPath)! };
}

function addDirectory(options: NodeDirectoriesOptions, path: string, clusterId: string): Uuid {
  const { fileSystem, nodeId, random, logger } = options;
  if (!options.format) {
    throw new FormatError(`${path} is not formatted, and --no-format is set. Is its disk mounted?`);
  }
  warnOfForeignEntries(
    options,
    path,
    options.live.map((directory) => directory.path),
  );
  ignoreBrokerFiles(fileSystem, path);
  const directoryId = randomUuid(random);
  writeMetaProperties(fileSystem, path, { version: 1, clusterId, nodeId, directoryId });
  // Warn, because if this directory replaces a used disk, partitions whose only replica was there have lost their data.
  const warning = fileSystem.exists(`${path}/${RECOVERY_POINT_CHECKPOINT}`)
    ? `replaced the missing ${META_PROPERTIES} of a log directory`
    : 'formatted an empty log directory; if its disk is not mounted, stop the broker and mount it';
  logger.warn(warning, {
    path,
    directoryId,
  });
  return directoryId;
}
