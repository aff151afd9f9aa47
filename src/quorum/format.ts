/**
 * Formats storage directories as `kafka-storage.sh format` does, and checks directories that were formatted before.
 *
 *     meta.properties           the node and cluster ids; written last, because it marks the directory as formatted
 *     bootstrap.checkpoint      the records that the first controller writes into the empty metadata log
 *     __cluster_metadata-0/00000000000000000000-0000000000.checkpoint
 *                               the initial voters of a dynamic quorum (KIP-853)
 */
import type { Logger } from '../base/logger.ts';
import type { Random } from '../base/random.ts';
import { randomUuid, type Uuid } from '../base/uuid.ts';
import { writeSynced } from '../io/atomic-write.ts';
import type { FileSystem } from '../io/file-system.ts';
import { makeDirectoryDurable } from '../io/make-directory.ts';
import { type MetaProperties, readMetaProperties, writeMetaProperties } from '../log/directory/directory-files.ts';
import {
  bootstrapFeatureLevels,
  DEFAULT_METADATA_VERSION,
  featureDependencies,
  KRAFT_VERSION,
  LATEST_METADATA_VERSION,
  METADATA_VERSION,
  METADATA_VERSION_MIN,
  metadataVersionLevel,
  metadataVersionName,
  metadataVersionNames,
  SCRAM_METADATA_VERSION,
  supportedFeatures,
} from '../metadata/features.ts';
import { buildSnapshotFile, readSnapshotFile } from '../raft/snapshot-file.ts';
import { SUPPORTED_KRAFT_VERSIONS, type Voter, type VoterEndpoint, VoterSet } from '../raft/voter-set.ts';
import { encodeMetadataRecord } from '../wire/record-framing.ts';
import { featureLevelRecord } from '../wire/schema/feature-level-record.ts';
import {
  type UserScramCredentialRecord,
  userScramCredentialRecord,
} from '../wire/schema/user-scram-credential-record.ts';
import { removeForeignLink } from './linked-folders.ts';
import { METADATA_DIRECTORY, snapshotFileName } from './quorum-storage.ts';

export const BOOTSTRAP_CHECKPOINT = 'bootstrap.checkpoint';

/** A formatting problem that the user can fix. The message is a complete sentence. */
export class FormatError extends Error {
  override name = 'FormatError';
}

export interface FormatOptions {
  readonly fileSystem: FileSystem;
  readonly nodeId: number;
  /** `log.dirs`, in order. */
  readonly directories: readonly string[];
  /** The directory that holds the metadata log. It must be one of `directories`, and defaults to the first. */
  readonly metadataDirectory?: string;
  /** Defaults to a new random id. */
  readonly clusterId?: string;
  /**
   * - `standalone`: this node is the only initial voter of a dynamic quorum.
   * - `initialControllers`: the given voters, with their directory ids, form the initial quorum.
   * - `joining`: this node is a broker, or a controller that is not a voter yet.
   * - `static`: the voters are listed in `controller.quorum.voters`.
   */
  readonly quorum:
    | { readonly kind: 'standalone'; readonly endpoints: readonly VoterEndpoint[] }
    | { readonly kind: 'initialControllers'; readonly voters: readonly Voter[] }
    | { readonly kind: 'joining' }
    | { readonly kind: 'static' };
  /** The release version, for example '4.3-IV0' or '4.3'. Defaults to DEFAULT_METADATA_VERSION. */
  readonly releaseVersion?: string | undefined;
  /** Feature levels that override the defaults of the release. */
  readonly features?: ReadonlyMap<string, number>;
  readonly scramCredentials?: readonly UserScramCredentialRecord[];
  /** If true, directories that are already formatted are skipped. Otherwise they are an error. */
  readonly ignoreFormatted?: boolean;
  /** Called with a progress line for each directory, in the format that `kafka-storage.sh` prints. */
  readonly onFormatting?: (line: string) => void;
  readonly logger?: Logger;
  readonly random: Random;
  readonly nowMs: number;
}

export interface Formatted {
  readonly clusterId: string;
  /** The id of each directory, keyed by path. Directories that were already formatted are included. */
  readonly directoryIds: ReadonlyMap<string, Uuid>;
}

export function formatStorage(options: FormatOptions): Formatted {
  const { fileSystem, nodeId, directories, random } = options;
  const levels = featureLevels(options);
  const present = new Map<string, MetaProperties>();
  for (const directory of directories) {
    const properties = fileSystem.exists(directory) ? readMetaProperties(fileSystem, directory) : null;
    if (properties === null) continue;
    if (options.ignoreFormatted !== true) {
      // Container launch scripts look for the words "already formatted".
      throw new FormatError(`${directory} is already formatted. Pass --ignore-formatted to skip it.`);
    }
    checkMetaProperties(properties, { directory, nodeId, clusterId: options.clusterId ?? null });
    present.set(directory, properties);
  }
  const clusterId = options.clusterId ?? [...present.values()][0]?.clusterId ?? randomUuid(random);
  const directoryIds = new Map<string, Uuid>();
  for (const directory of directories) {
    const known = present.get(directory);
    const directoryId = known?.directoryId ?? ownDirectoryId(options, directory) ?? randomUuid(random);
    directoryIds.set(directory, directoryId);
    if (known === undefined) formatDirectory(options, { directory, directoryId, clusterId, levels });
  }
  return { clusterId, directoryIds };
}

/** Returns the directory id that `--initial-controllers` specifies for this node's metadata directory, if any. */
function ownDirectoryId({ quorum, nodeId, ...options }: FormatOptions, directory: string): Uuid | null {
  if (quorum.kind !== 'initialControllers' || !isMetadataDirectory(options, directory)) return null;
  return quorum.voters.find(({ voterId }) => voterId === nodeId)?.directoryId ?? null;
}

function isMetadataDirectory(
  { directories, metadataDirectory = directories[0] }: Pick<FormatOptions, 'directories' | 'metadataDirectory'>,
  directory: string,
): boolean {
  return directory === metadataDirectory;
}

/** Whether formatting writes the initial voters into the metadata directory. */
function hasVoters(
  quorum: FormatOptions['quorum'],
): quorum is Exclude<FormatOptions['quorum'], { kind: 'joining' | 'static' }> {
  return quorum.kind === 'standalone' || quorum.kind === 'initialControllers';
}

function directoryDescription(options: FormatOptions, directory: string): string {
  const { quorum, nodeId } = options;
  if (!isMetadataDirectory(options, directory)) return 'data directory';
  if (!hasVoters(quorum)) return 'metadata directory';
  const isVoter = quorum.kind === 'standalone' || quorum.voters.some(({ voterId }) => voterId === nodeId);
  return isVoter ? 'dynamic metadata voter directory' : 'dynamic metadata directory';
}

/**
 * Formats one directory. A crash may leave any file except `meta.properties` incomplete, which is harmless because the
 * next attempt overwrites those files.
 */
function formatDirectory(
  options: FormatOptions,
  target: {
    readonly directory: string;
    readonly directoryId: Uuid;
    readonly clusterId: string;
    readonly levels: ReadonlyMap<string, number>;
  },
): void {
  const { fileSystem, nodeId, quorum, nowMs, scramCredentials = [] } = options;
  const { directory, directoryId, clusterId, levels } = target;
  makeDirectoryDurable(fileSystem, directory);
  writeSynced(fileSystem, `${directory}/${BOOTSTRAP_CHECKPOINT}`, newBootstrapFile(levels, scramCredentials, nowMs));
  const release = metadataVersionName(levels.get(METADATA_VERSION) ?? DEFAULT_METADATA_VERSION);
  options.onFormatting?.(
    `Formatting ${directoryDescription(options, directory)} ${directory} with metadata.version ${release}.`,
  );
  const metadataDirectory = `${directory}/${METADATA_DIRECTORY}`;
  if (isMetadataDirectory(options, directory)) removeForeignLink(options, metadataDirectory, { kind: 'metadata-log' });
  if (isMetadataDirectory(options, directory) && hasVoters(quorum)) {
    fileSystem.makeDirectory(metadataDirectory);
    const voters = new VoterSet(
      quorum.kind === 'initialControllers'
        ? quorum.voters
        : [{ voterId: nodeId, directoryId, endpoints: quorum.endpoints, kraftVersions: SUPPORTED_KRAFT_VERSIONS }],
    );
    const snapshot = buildSnapshotFile({
      epoch: 0,
      nowMs,
      lastContainedLogTimestampMs: nowMs,
      quorum: { kraftVersion: 1, voters },
      records: [],
    });
    writeSynced(fileSystem, `${metadataDirectory}/${snapshotFileName({ endOffset: 0, epoch: 0 })}`, snapshot);
    fileSystem.syncDirectory(metadataDirectory);
  }
  writeMetaProperties(fileSystem, directory, { version: 1, clusterId, nodeId, directoryId });
}

/** Returns the feature levels above 0, with metadata.version first, as Kafka writes them. */
function featureLevels(options: FormatOptions): ReadonlyMap<string, number> {
  const { features = new Map<string, number>(), quorum, scramCredentials = [] } = options;
  const metadataVersion = metadataVersionOf(options);
  if (scramCredentials.length > 0 && metadataVersion < SCRAM_METADATA_VERSION) {
    const least = metadataVersionName(SCRAM_METADATA_VERSION);
    throw new FormatError(`--add-scram needs a --release-version of ${least} or later.`);
  }
  const levels = new Map<string, number>([[METADATA_VERSION, metadataVersion]]);
  for (const [name, level] of bootstrapFeatureLevels(metadataVersion))
    if (name !== KRAFT_VERSION) levels.set(name, level);
  checkKraftVersion(features.get(KRAFT_VERSION), quorum.kind !== 'static');
  for (const [name, level] of features) {
    const range = supportedFeatures[name];
    if (range === undefined) {
      const known = Object.keys(supportedFeatures).filter((feature) => feature !== METADATA_VERSION);
      throw new FormatError(`--feature ${name} is unknown. Choose from: ${known.sort().join(', ')}`);
    }
    if (name === METADATA_VERSION) continue;
    if (level < range.min || level > range.max) {
      throw new FormatError(
        `--feature ${name}=${level} is out of range. Use a level from ${range.min} to ${range.max}.`,
      );
    }
    if (name === KRAFT_VERSION) continue;
    if (level === 0) levels.delete(name);
    else levels.set(name, level);
  }
  for (const { name, level, needs } of featureDependencies) {
    if ((levels.get(name) ?? 0) < level || (levels.get(needs.name) ?? 0) >= needs.level) continue;
    throw new FormatError(
      `${name}=${level} requires ${needs.name} level ${needs.level} or higher. Raise that level, or lower this one.`,
    );
  }
  return levels;
}

function metadataVersionOf({ releaseVersion, features }: FormatOptions): number {
  const level = features?.get(METADATA_VERSION);
  if (level === undefined) {
    if (releaseVersion === undefined) return DEFAULT_METADATA_VERSION;
    const known = metadataVersionLevel(releaseVersion);
    if (known !== null) return known;
    throw new FormatError(
      `--release-version '${releaseVersion}' is unknown. Choose from: ${metadataVersionNames.join(', ')}`,
    );
  }
  if (releaseVersion !== undefined) {
    throw new FormatError('Both --release-version and --feature set metadata.version. Pass only one of them.');
  }
  if (level >= METADATA_VERSION_MIN && level <= LATEST_METADATA_VERSION) return level;
  const valid = `Use a level from ${METADATA_VERSION_MIN} to ${LATEST_METADATA_VERSION}.`;
  throw new FormatError(`--feature metadata.version=${level} is out of range. ${valid}`);
}

/** Checks that an explicitly given kraft.version matches the kind of quorum, which is static or dynamic. */
function checkKraftVersion(level: number | undefined, isDynamic: boolean): void {
  if (level === undefined || level > 0 === isDynamic) return;
  throw new FormatError(
    isDynamic
      ? `kraft.version=${level} means a static quorum, but this node is being formatted for a dynamic one. ` +
          'Leave out --feature kraft.version.'
      : `kraft.version=${level} needs a dynamic quorum. Remove controller.quorum.voters from the config, and pass ` +
          '--standalone, --initial-controllers or --no-initial-controllers.',
  );
}

function newBootstrapFile(
  levels: ReadonlyMap<string, number>,
  scramCredentials: readonly UserScramCredentialRecord[],
  nowMs: number,
): Buffer {
  const credentials = scramCredentials.map((value) => encodeMetadataRecord(userScramCredentialRecord, 0, value));
  const records = [...featureLevelRecords(levels), ...credentials];
  return buildSnapshotFile({ epoch: 0, nowMs, lastContainedLogTimestampMs: 0, quorum: {}, records });
}

function featureLevelRecords(levels: ReadonlyMap<string, number>): Buffer[] {
  return [...levels].map(([name, featureLevel]) => encodeMetadataRecord(featureLevelRecord, 0, { name, featureLevel }));
}

/**
 * Returns the records that the first controller writes to the empty metadata log. Apache Kafka 4.4 stores them in the
 * snapshot at offset 0, while earlier releases and Ottla use `bootstrap.checkpoint`. If there are none, returns records
 * that set the default feature levels.
 */
export function readBootstrapRecords(fileSystem: FileSystem, directory: string): readonly Buffer[] {
  const records = firstSnapshotRecords(fileSystem, directory);
  if (records.length > 0) return records;
  const path = `${directory}/${BOOTSTRAP_CHECKPOINT}`;
  if (fileSystem.exists(path)) return bootstrapFileRecords(path, fileSystem.readFile(path));
  const levels = new Map<string, number>([[METADATA_VERSION, DEFAULT_METADATA_VERSION]]);
  for (const [name, level] of bootstrapFeatureLevels(DEFAULT_METADATA_VERSION)) {
    if (name !== KRAFT_VERSION) levels.set(name, level);
  }
  return featureLevelRecords(levels);
}

function bootstrapFileRecords(path: string, data: Buffer): readonly Buffer[] {
  try {
    return readSnapshotFile(data).records;
  } catch (cause) {
    throw new FormatError(`${path} is corrupt. Restore it from a backup, or delete it if the cluster has run before.`, {
      cause,
    });
  }
}

function firstSnapshotRecords(fileSystem: FileSystem, directory: string): readonly Buffer[] {
  const path = `${directory}/${METADATA_DIRECTORY}/${snapshotFileName({ endOffset: 0, epoch: 0 })}`;
  if (!fileSystem.exists(path)) return [];
  const data = fileSystem.readFile(path);
  try {
    return readSnapshotFile(data).records;
  } catch {
    // The quorum skips a damaged snapshot too, and logs a warning.
    return [];
  }
}

export interface FormattedDirectory {
  readonly directory: string;
  readonly clusterId: string;
  readonly directoryId: Uuid;
}

export interface ExpectedNode {
  readonly nodeId: number;
  /** If null, any cluster id is accepted as long as all directories agree. */
  readonly clusterId?: string | null;
}

/**
 * Reads `meta.properties` of each directory, and returns null for an unformatted one. Throws FormatError if a directory
 * belongs to another node or cluster, or if two have the same directory id.
 */
export function readFormattedDirectories(
  fileSystem: FileSystem,
  directories: readonly string[],
  expected: ExpectedNode,
  random: Random,
): (FormattedDirectory | null)[] {
  let clusterId = expected.clusterId ?? null;
  const seen = new Map<Uuid, string>();
  return directories.map((directory) => {
    const properties = fileSystem.exists(directory) ? readMetaProperties(fileSystem, directory) : null;
    if (properties === null) return null;
    checkMetaProperties(properties, { directory, nodeId: expected.nodeId, clusterId });
    clusterId = properties.clusterId;
    let { directoryId } = properties;
    if (directoryId === null) {
      // A directory that was formatted before KIP-858 is given a permanent id here.
      directoryId = randomUuid(random);
      writeMetaProperties(fileSystem, directory, { ...properties, directoryId });
    }
    const twin = seen.get(directoryId);
    if (twin !== undefined) {
      throw new FormatError(`The directories ${twin} and ${directory} have the same directory.id ${directoryId}.`);
    }
    seen.set(directoryId, directory);
    return { directory, clusterId, directoryId };
  });
}

function checkMetaProperties(
  properties: MetaProperties,
  expected: { readonly directory: string; readonly nodeId: number; readonly clusterId: string | null },
): void {
  const { directory, nodeId, clusterId } = expected;
  if (properties.nodeId !== nodeId) {
    throw new FormatError(
      `The directory ${directory} belongs to node ${properties.nodeId}, but node.id is ${nodeId}. If the data was moved, ` +
        'correct node.id (or broker.id); for a new node, choose an empty directory with --data-dir or log.dirs.',
    );
  }
  if (clusterId !== null && properties.clusterId !== clusterId) {
    throw new FormatError(
      `The directory ${directory} belongs to cluster ${properties.clusterId}, but cluster ${clusterId} is expected. If the data was ` +
        'moved, correct the cluster id; for a new node, use an empty directory.',
    );
  }
}
