import type { Ages } from '../base/ages.ts';
import type { Clock, Timer } from '../base/clock.ts';
import type { Offset } from '../base/flavor.ts';
import type { Logger } from '../base/logger.ts';
import type { Random } from '../base/random.ts';
import type { TopicPartition } from '../base/topic-partition.ts';
import type { FileSystem, RenameMode } from '../io/file-system.ts';
import type { FolderSyncs } from './directory/folder-syncs.ts';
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
  readonly folderSyncs: FolderSyncs;
  readonly tailBudget: TailBudget;
  readonly tailCacheBytesMaxPerLog: number;
  readonly writes: SegmentWrites;
  /**
   * Runs `action` after the I/O callbacks of this event-loop iteration, so that their small appends to a file are
   * coalesced into one write.
   */
  endOfIteration(action: () => void): void;
  readonly producerIdExpirationMs: () => number;
  readonly ages?: Ages | undefined;
  /** Reports a disk failure. The directory goes offline and stops all its logs, including the calling log. */
  storageFailed(error: StorageError): void;
  /**
   * Reserves disk space before records are written. Throws ENOSPC if only the space for the broker's own files is left.
   */
  reserveSpace(bytes: number, log: TopicPartition): void;
  /** Reports that the log's writes are paused for lack of disk space or file descriptors. Null means they resumed. */
  writesPaused(log: TopicPartition, error: StorageError | null): void;
  /** Makes the folders of new logs durable, with one sync for all folders created since the last call. */
  syncFolders(): void;
  /** Reports that a segment has changed, so that the log is synced once it is idle. */
  logChanged(log: TopicPartition): void;
  /** Reports that a recovery point has advanced. The checkpoint is updated later, which is safe because it may lag. */
  checkpointOutdated(): void;
  /** Reports that records were deleted. Until the log start offset is checkpointed, a crash would bring them back. */
  logStartOffsetAdvanced(log: TopicPartition): void;
  /** Checkpoints the log start offsets. Never rejects: on a full disk, the write is retried later. */
  saveLogStartOffsets(): Promise<void>;
  /** Durably marks the records from `offset` on as not compacted, so that new ones can replace them. May throw. */
  lowerCleanerOffset(log: string, offset: Offset, mode?: RenameMode): void;
  /**
   * Writes the checkpoints synchronously. A lowered recovery point must be on disk before the log is truncated.
   * Otherwise recovery after a crash would skip the records that are appended after the truncation.
   */
  checkpointNow(mode?: RenameMode): void;
}
