import type { Clock, Timer } from '../base/clock.ts';
import type { Offset } from '../base/flavor.ts';
import type { Logger } from '../base/logger.ts';
import type { Random } from '../base/random.ts';
import type { TopicPartition } from '../base/topic-partition.ts';
import type { FileSystem } from '../io/file-system.ts';
import type { PendingRemovals } from './directory/pending-removals.ts';
import type { TailBudget } from './log-tail.ts';
import type { OpenFiles } from './segment/open-files.ts';
import type { SegmentWrites } from './segment/segment-writes.ts';
import type { StorageError } from './storage-error.ts';

/** The resources that the logs of one directory share, and the callbacks through which they notify the directory. */
export interface LogEnvironment {
  readonly fileSystem: FileSystem;
  readonly clock: Clock;
  readonly timer: Timer;
  readonly random: Random;
  readonly logger: Logger;
  readonly files: OpenFiles;
  readonly pendingRemovals: PendingRemovals;
  readonly tailBudget: TailBudget;
  readonly tailCacheBytesMaxPerLog: number;
  readonly writes: SegmentWrites;
  /**
   * Runs `action` after the I/O callbacks of this event-loop iteration, so that all their appends to a file are
   * coalesced into one write.
   */
  endOfIteration(action: () => void): void;
  readonly producerIdExpirationMs: () => number;
  /** The disk failed. The directory goes offline and stops all its logs, the caller included. */
  storageFailed(error: StorageError): void;
  /**
   * Reserves disk space before records are written. Throws ENOSPC if only the space for the broker's own files is left.
   */
  reserveSpace(bytes: number, log: TopicPartition): void;
  /** Reports that the log's writes are paused for lack of disk space or file descriptors, or (with null) resumed. */
  writesPaused(log: TopicPartition, error: StorageError | null): void;
  /** Makes the folders of new logs durable, with one sync for all folders created since the last call. */
  syncFolders(): void;
  /** Reports that a recovery point has advanced. Its checkpoint lags until the next write, which is safe. */
  checkpointOutdated(): void;
  /** Reports that records were deleted. A crash would restore them until the log start offset is checkpointed. */
  logStartOffsetAdvanced(log: TopicPartition): void;
  /** Checkpoints the log start offsets. Never rejects: on a full disk, the write is retried later. */
  saveLogStartOffsets(): Promise<void>;
  /** Reports that the log was truncated or reset to `logEndOffset`, so its cleaner checkpoint must not exceed that. */
  logTruncated(log: string, logEndOffset: Offset): void;
  /**
   * Writes the checkpoints synchronously. A lowered recovery point must be on disk before the log is truncated.
   * Otherwise recovery after a crash would skip the records that are appended after the truncation.
   */
  checkpointNow(): void;
}
