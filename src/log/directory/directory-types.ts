import type { Ages } from '../../base/ages.ts';
import type { Clock, Timer } from '../../base/clock.ts';
import type { Logger } from '../../base/logger.ts';
import type { Random } from '../../base/random.ts';
import type { Uuid } from '../../base/uuid.ts';
import type { FileSystem } from '../../io/file-system.ts';
import type { LogConfig } from '../log-config.ts';
import type { PartitionLog } from '../partition-log.ts';
import type { RecoveryThreads } from '../recovery/log-recovery.ts';
import type { SegmentWritesOptions } from '../segment/segment-writes.ts';
import type { StorageError } from '../storage-error.ts';
import type { MemoryLimit } from './memory-limit.ts';

export interface LogDirectoryOptions extends SegmentWritesOptions {
  /** One entry of `log.dirs`. The directory is created if it does not exist. */
  readonly path: string;
  readonly fileSystem: FileSystem;
  readonly clock: Clock;
  readonly timer: Timer;
  readonly random: Random;
  readonly logger: Logger;
  /** `producer.id.expiration.ms` */
  readonly producerIdExpirationMs: () => number;
  readonly ages?: Ages;
  /** `log.flush.offset.checkpoint.interval.ms`. No checkpoint is written unless an offset has changed. */
  readonly recoveryPointCheckpointIntervalMs: number;
  /** `log.flush.start.offset.checkpoint.interval.ms`. It applies only if it is below LOG_START_CHECKPOINT_DELAY_MS. */
  readonly logStartOffsetCheckpointIntervalMs?: number;
  /** How often changed logs are checked for idleness (idle-syncs.ts). Without it, idle logs are not synced. */
  readonly idleSyncIntervalMs?: number | undefined;
  /** The maximum size of the tail caches of all logs in this directory together. */
  readonly tailCacheBytesMax: number;
  /** The maximum size of one log's tail cache. */
  readonly tailCacheBytesMaxPerLog: number;
  /** The maximum number of idle files that stay open. */
  readonly openFilesMax: number;
  /** Schedules the start of queued writes; see LogEnvironment. The default is a microtask. */
  readonly endOfIteration?: (action: () => void) => void;
  /** The threads that recover logs after a crash. Without them, recovery runs on the event loop. */
  readonly recovery?: RecoveryThreads;
  /** Set only for an ephemeral broker. If it is set, the directory also frees deleted data without a delay. */
  readonly memoryLimit?: MemoryLimit | undefined;
  /** Called once if a read or write fails. All logs of this directory return KAFKA_STORAGE_ERROR from then on. */
  readonly onOffline?: (error: Error) => void;
  /**
   * Called when a log's writes are paused for lack of disk space or file descriptors. Its pending appends cannot be
   * acknowledged until the writes resume.
   */
  readonly onWritesPaused?: (log: PartitionLog) => void;
}

export interface CreateLogOptions {
  readonly topic: string;
  readonly partition: number;
  readonly topicId: Uuid;
  readonly config: LogConfig;
}

/** Identifies a log that `loadLogs` found on disk. */
export interface FoundLog {
  readonly topic: string;
  readonly partition: number;
  /** Whether this is a future log, left by an unfinished move into this directory. */
  readonly isFuture: boolean;
  /** ZERO_UUID if the folder has no valid `partition.metadata`. */
  readonly topicId: Uuid;
}

/** Lets the parts of a log directory see and report a disk failure. */
export interface DirectoryHealth {
  readonly isOffline: () => boolean;
  /** Takes the directory offline, and returns the error of its first failure. */
  readonly goOffline: (cause: unknown) => StorageError;
}

/** Returns the topic's id if this broker has the partition's only replica, and otherwise null. */
export type SoleReplicaTopicId = (topic: string, partition: number) => Uuid | null;
