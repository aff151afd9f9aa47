/**
 * The features that this release supports, and what each metadata.version allows. The values match Apache Kafka 4.4.0.
 *
 * The metadata.version limits only which records may be written. The records of every level can always be read.
 */
import type { SupportedVersions } from './metadata-image.ts';

export const METADATA_VERSION = 'metadata.version';
export const KRAFT_VERSION = 'kraft.version';
export const SHARE_VERSION = 'share.version';
export const ELIGIBLE_LEADER_REPLICAS_VERSION = 'eligible.leader.replicas.version';

/** The feature ranges that brokers and controllers of this release register. */
export const supportedFeatures: Readonly<Record<string, SupportedVersions>> = {
  'eligible.leader.replicas.version': { min: 0, max: 1 },
  'group.version': { min: 0, max: 1 },
  'kraft.version': { min: 0, max: 1 },
  'metadata.version': { min: 7, max: 33 },
  'share.version': { min: 0, max: 2 },
  'streams.version': { min: 0, max: 1 },
  'transaction.version': { min: 0, max: 2 },
};

/** `supportedFeatures` as a map, for the ApiVersions response. */
export const supportedFeatureRanges: ReadonlyMap<string, SupportedVersions> = new Map(
  Object.entries(supportedFeatures),
);

/** The names of the metadata.version levels in ascending order. Index 0 is level 7, which is 3.3-IV3. */
export const metadataVersionNames = [
  ...['3.3-IV3', '3.4-IV0', '3.5-IV0', '3.5-IV1', '3.5-IV2', '3.6-IV0', '3.6-IV1', '3.6-IV2', '3.7-IV0', '3.7-IV1'],
  ...['3.7-IV2', '3.7-IV3', '3.7-IV4', '3.8-IV0', '3.9-IV0', '4.0-IV0', '4.0-IV1', '4.0-IV2', '4.0-IV3', '4.1-IV0'],
  ...['4.1-IV1', '4.2-IV0', '4.2-IV1', '4.3-IV0', '4.4-IV0', '4.4-IV1', '4.4-IV2'],
] as const;

const FIRST_LEVEL = 7;
/** The level assumed for a log without a metadata.version record: 3.3-IV3. */
export const METADATA_VERSION_MIN = FIRST_LEVEL;
export const LATEST_METADATA_VERSION = FIRST_LEVEL + metadataVersionNames.length - 1;
/**
 * The level at which a directory on disk is formatted unless the user names a release: 4.3-IV0. Apache Kafka 4.3 can
 * take over such a directory or join its cluster.
 */
export const DEFAULT_METADATA_VERSION = 30;

/**
 * Parses a name such as '4.3-IV0', or '4.3' or '4.3.1' for the last level of that release. Returns null for an unknown
 * name.
 */
export function metadataVersionLevel(given: string): number | null {
  const text = given.replace(/^(\d+\.\d+)\.\d+$/, '$1');
  for (let i = metadataVersionNames.length - 1; i >= 0; i--) {
    const name = metadataVersionNames[i]!;
    if (name === text || name.startsWith(`${text}-IV`)) return FIRST_LEVEL + i;
  }
  return null;
}

export function metadataVersionName(level: number): string {
  return metadataVersionNames[level - FIRST_LEVEL] ?? String(level);
}

/** Returns the release that a level belongs to, such as '4.3' for 4.3-IV0. */
export function releaseOf(metadataVersion: number): string {
  return metadataVersionName(metadataVersion).replace(/-IV\d+$/, '');
}

/** The values that a release version may have, for error messages. */
export function releaseChoices(): string {
  return `a release from ${releaseOf(METADATA_VERSION_MIN)} to ${releaseOf(LATEST_METADATA_VERSION)}, or a metadata.version such as ${metadataVersionName(LATEST_METADATA_VERSION)}`;
}

/**
 * The feature levels that are enabled by default when storage is formatted. Each row applies from its `metadataVersion`
 * on, and a later row replaces an earlier row of the same feature.
 */
const bootstrapLevels: readonly { readonly name: string; readonly level: number; readonly metadataVersion: number }[] =
  [
    { name: 'eligible.leader.replicas.version', level: 1, metadataVersion: 26 },
    { name: 'group.version', level: 1, metadataVersion: 22 },
    { name: 'kraft.version', level: 1, metadataVersion: 21 },
    { name: 'share.version', level: 1, metadataVersion: 28 },
    { name: 'share.version', level: 2, metadataVersion: 31 },
    { name: 'streams.version', level: 1, metadataVersion: 29 },
    { name: 'transaction.version', level: 2, metadataVersion: 24 },
  ];

/**
 * Returns the nonzero feature levels that are finalised when storage is formatted with `metadataVersion`. The result
 * excludes metadata.version itself.
 */
export function bootstrapFeatureLevels(metadataVersion: number): ReadonlyMap<string, number> {
  return new Map(
    bootstrapLevels.filter((row) => row.metadataVersion <= metadataVersion).map(({ name, level }) => [name, level]),
  );
}

/**
 * Returns the message for a request that needs a higher feature level than the cluster has. The message says how to
 * raise the level of a running cluster, and how to get it in a new one.
 *
 * @param subject What needs the level, as the singular subject of a sentence: 'A CIDR range as the host of an ACL'.
 */
export function needsFeatureLevel(subject: string, name: string, level: number): string {
  const since = bootstrapLevels.find((row) => row.name === name && row.level >= level)?.metadataVersion;
  const release = releaseOf(name === METADATA_VERSION ? level : (since ?? LATEST_METADATA_VERSION));
  const needed = name === METADATA_VERSION ? `${level} (${metadataVersionName(level)})` : level;
  return (
    `${subject} needs ${name} ${needed} or higher. Run "${upgradeCommand(`--feature ${name}=${level}`)}", or start ` +
    `with a new data directory and --release-version ${release} (releaseVersion: '${release}').`
  );
}

/** Returns the command line that raises the feature levels of a running cluster. */
export function upgradeCommand(levels: string): string {
  return `kafka-features.sh --bootstrap-server HOST:PORT upgrade ${levels}`;
}

export function hasShareGroups(features: ReadonlyMap<string, number>): boolean {
  return (features.get(SHARE_VERSION) ?? 0) >= 1;
}

/** The first share.version that supports dead-letter queues (KIP-1191). */
export const DEAD_LETTER_QUEUES_SHARE_VERSION = 2;

/** The first metadata.version that supports SCRAM credentials. */
export const SCRAM_METADATA_VERSION = 11;

/** The first metadata.version that supports `cordoned.log.dirs` (KIP-1066). */
export const CORDONED_LOG_DIRS_METADATA_VERSION = 30;

/** The first metadata.version that supports CIDR ranges as the hosts of ACLs. */
export const CIDR_ACLS_METADATA_VERSION = 32;

/** The first metadata.version that has UnregisterControllerRecord. */
export const CONTROLLER_UNREGISTRATION_METADATA_VERSION = 33;

/** The capabilities that depend on the metadata.version. */
export const allows = {
  scramCredentials: (metadataVersion: number): boolean => metadataVersion >= SCRAM_METADATA_VERSION,
  metadataTransactions: (metadataVersion: number): boolean => metadataVersion >= 13,
  delegationTokens: (metadataVersion: number): boolean => metadataVersion >= 14,
  controllerRegistration: (metadataVersion: number): boolean => metadataVersion >= 15,
  directoryAssignment: (metadataVersion: number): boolean => metadataVersion >= 17,
  eligibleLeaderReplicas: (metadataVersion: number): boolean => metadataVersion >= 23,
  cordonedLogDirs: (metadataVersion: number): boolean => metadataVersion >= CORDONED_LOG_DIRS_METADATA_VERSION,
  cidrAcls: (metadataVersion: number): boolean => metadataVersion >= CIDR_ACLS_METADATA_VERSION,
  controllerUnregistration: (metadataVersion: number): boolean =>
    metadataVersion >= CONTROLLER_UNREGISTRATION_METADATA_VERSION,
  /**
   * Whether shrinking the ISR must bump the leader epoch. Only levels from before the fix for KAFKA-15021 need the
   * bump. At later levels a bump would be harmless, but the controller must not write one.
   */
  leaderEpochBumpOnIsrShrink: (metadataVersion: number): boolean => metadataVersion < 12,
} as const;

/** The levels that introduced records or fields which a lower level cannot represent. */
const levelsWithNewRecords: readonly number[] = [7, 8, 11, 13, 14, 15, 17, 23, 30, 32, 33];

/** Whether a metadata.version downgrade would lose information. */
export function losesMetadata(from: number, to: number): boolean {
  return levelsWithNewRecords.some((level) => level > to && level <= from);
}

/** Feature levels that require a minimum level of another feature. */
export const featureDependencies: readonly {
  readonly name: string;
  readonly level: number;
  readonly needs: { readonly name: string; readonly level: number };
}[] = [{ name: ELIGIBLE_LEADER_REPLICAS_VERSION, level: 1, needs: { name: METADATA_VERSION, level: 23 } }];

export function registerBrokerRecordVersion(metadataVersion: number): number {
  if (metadataVersion >= 30) return 4;
  if (metadataVersion >= 17) return 3;
  return metadataVersion >= 8 ? 2 : 1;
}

/** Returns the record version to write for both PartitionRecord and PartitionChangeRecord. */
export function partitionRecordVersion(metadataVersion: number): number {
  if (metadataVersion >= 23) return 2;
  return metadataVersion >= 17 ? 1 : 0;
}
