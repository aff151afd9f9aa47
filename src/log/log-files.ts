/** The names of the files and folders in a log directory. They match Kafka's exactly. */
import type { Offset } from '../base/flavor.ts';

export const LOG_SUFFIX = '.log';
export const INDEX_SUFFIX = '.index';
export const TIME_INDEX_SUFFIX = '.timeindex';
export const TRANSACTION_INDEX_SUFFIX = '.txnindex';
export const PRODUCER_SNAPSHOT_SUFFIX = '.snapshot';
/** Marks a file for deletion. Such files are removed at start-up. */
export const DELETED_SUFFIX = '.deleted';
/** Unfinished compaction output, which is removed at start-up. */
export const CLEANED_SUFFIX = '.cleaned';
/** Finished compaction output, which is renamed into place at start-up. */
export const SWAP_SUFFIX = '.swap';

export const LEADER_EPOCH_CHECKPOINT = 'leader-epoch-checkpoint';
export const PARTITION_METADATA = 'partition.metadata';
export const RECOVERY_POINT_CHECKPOINT = 'recovery-point-offset-checkpoint';
export const REPLICATION_OFFSET_CHECKPOINT = 'replication-offset-checkpoint';
export const LOG_START_OFFSET_CHECKPOINT = 'log-start-offset-checkpoint';
export const CLEANER_OFFSET_CHECKPOINT = 'cleaner-offset-checkpoint';
export const CLEAN_SHUTDOWN_MARKER = '.kafka_cleanshutdown';
export const LOCK_FILE = '.lock';
/**
 * Ottla's own folder for truncated records (saved-records.ts). Apache Kafka refuses to start unless every folder is named
 * like a log. It recovers a stray log, and may delete its segments, but it ignores subfolders.
 */
export const SAVED_RECORDS_FOLDER = 'saved-records-0.00000000000000000000000000000000-stray';

/** The four files that belong to one segment. */
export const SEGMENT_SUFFIXES = [LOG_SUFFIX, INDEX_SUFFIX, TIME_INDEX_SUFFIX, TRANSACTION_INDEX_SUFFIX] as const;

/** Pads the offset to twenty digits, so that the file names sort in offset order. */
export function segmentFileName(baseOffset: Offset, suffix: string): string {
  return String(baseOffset).padStart(20, '0') + suffix;
}

/** The location of a segment's files. Paths are built on demand, so that thousands of idle logs store none. */
export class SegmentPlace {
  /** The log's folder. This path changes when the folder is renamed. */
  directory: string;
  readonly baseOffset: Offset;
  /** Appended to each file name: `.cleaned` while compaction writes the segment, and empty for a live segment. */
  readonly #ending: string;

  constructor(directory: string, baseOffset: Offset, ending = '') {
    this.directory = directory;
    this.baseOffset = baseOffset;
    this.#ending = ending;
  }

  path(suffix: string): string {
    return `${this.directory}/${segmentFileName(this.baseOffset, suffix)}${this.#ending}`;
  }
}

/** The offset in a name such as `00000000000000000042.index`, `….log.deleted` or `….snapshot`; null for other names. */
export function offsetOfFileName(name: string): Offset | null {
  const match = /^(\d{20})\./.exec(name);
  return match === null ? null : Number(match[1]);
}

/** Whether `name` is exactly `<20 digits><suffix>`. This excludes the raft log's `<offset>-<epoch>.checkpoint` files. */
export function isSegmentFile(name: string, suffix: string): boolean {
  return name.endsWith(suffix) && /^\d{20}$/.test(name.slice(0, -suffix.length));
}

const LOG_FOLDER_FILES = [
  /^\d{20}\.(log|index|timeindex|txnindex|snapshot)(\.(cleaned|swap|tmp)|(\.\d+)?\.deleted)*$/,
  /^(leader-epoch-checkpoint|partition\.metadata|quorum-state|remote_log_snapshot)(\.tmp)?$/,
  /^leader-epoch-checkpoint\.deleted$/,
  // Snapshots of the metadata log. Apache Kafka appends random digits to the epoch of an unfinished one.
  /^\d{20}-\d{10,}\.checkpoint(\.part|\.deleted)?$/,
];

/** The same files, as patterns of a `.gitignore`. */
export const LOG_FOLDER_PATTERNS: readonly string[] = [
  ...[...SEGMENT_SUFFIXES, PRODUCER_SNAPSHOT_SUFFIX, '-*.checkpoint'].map((end) => `0${'?'.repeat(19)}${end}*`),
  ...[LEADER_EPOCH_CHECKPOINT, PARTITION_METADATA, 'quorum-state', 'remote_log_snapshot'].map((name) => `${name}*`),
];

/** Whether Ottla or Apache Kafka writes a file of this name into a log's folder. No other file there may be touched. */
export function isLogFolderFile(name: string): boolean {
  return LOG_FOLDER_FILES.some((pattern) => pattern.test(name));
}

/** Whether a folder with these file names holds a log, rather than just being named like a partition. */
export function holdsLog(names: readonly string[]): boolean {
  return names.some((name) => name === PARTITION_METADATA || isSegmentFile(name, LOG_SUFFIX));
}

export function partitionDirectoryName(topic: string, partition: number): string {
  return `${topic}-${partition}`;
}

const RENAMED_DIRECTORY_MAX = 255;

/**
 * Returns `topic-partition.<32 hex digits>-<suffix>`. As in Kafka, the topic is shortened so that the name fits any
 * file system. This is harmless, because the hex digits identify the folder.
 */
export function renamedDirectoryName(
  topic: string,
  partition: number,
  uniqueHex: string,
  suffix: 'delete' | 'stray' | 'future',
): string {
  const tail = `-${partition}.${uniqueHex}-${suffix}`;
  return topic.slice(0, Math.max(0, RENAMED_DIRECTORY_MAX - tail.length)) + tail;
}

export type DirectoryName =
  | { readonly kind: 'partition' | 'delete' | 'stray' | 'future'; readonly topic: string; readonly partition: number }
  | { readonly kind: 'other' };

/** Parses a folder name. Topic names may contain dots, dashes and digits, so the last dash ends the topic. */
export function parseDirectoryName(name: string): DirectoryName {
  const renamed = /^(\S+)-(\d+)\.([0-9a-f]{32})-(delete|stray|future)$/.exec(name);
  if (renamed) {
    return {
      kind: renamed[4] as 'delete' | 'stray' | 'future', // the regular expression allows only these
      topic: renamed[1]!,
      partition: Number(renamed[2]),
    };
  }
  const plain = /^(\S+)-(\d+)$/.exec(name);
  if (plain) return { kind: 'partition', topic: plain[1]!, partition: Number(plain[2]) };
  return { kind: 'other' };
}
