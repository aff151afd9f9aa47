/**
 * The offset checkpoints of a log directory. Recovery points and log start offsets are written some time after they
 * change, and high watermarks whenever the caller asks. A checkpoint may lag behind the logs but is never ahead of
 * them. Periodic writes are asynchronous, because an fsync can take 100 ms or more under heavy write load.
 */

import type { Clock, Timer, TimerHandle } from '../../base/clock.ts';
import type { Offset } from '../../base/flavor.ts';
import type { Logger } from '../../base/logger.ts';
import type { FileSystem, RenameMode } from '../../io/file-system.ts';
import type { LogConfig } from '../log-config.ts';
import {
  CLEANER_OFFSET_CHECKPOINT,
  LOG_START_OFFSET_CHECKPOINT,
  RECOVERY_POINT_CHECKPOINT,
  REPLICATION_OFFSET_CHECKPOINT,
} from '../log-files.ts';
import { CorruptFileError, HeldCheckpointError, isTemporary, temporaryCauseText } from '../storage-error.ts';
import { OffsetCheckpoint, readOffsetCheckpoint } from './checkpoint-file.ts';

export interface DirectoryCheckpointsOptions {
  readonly path: string;
  readonly fileSystem: FileSystem;
  readonly clock: Clock;
  readonly timer: Timer;
  readonly logger: Logger;
  /** `log.flush.offset.checkpoint.interval.ms` */
  readonly recoveryPointCheckpointIntervalMs: number;
  /** Returns the logs to checkpoint, each with its `topic-partition` name. */
  readonly logs: () => Iterable<readonly [name: string, log: CheckpointedLog]>;
  readonly onFailure: (error: unknown) => void;
}

interface CheckpointedLog {
  readonly config: Pick<LogConfig, 'remoteStorageEnable'>;
  readonly flushedEndOffset: Offset;
  readonly logStartOffset: Offset;
  readonly savedLogStartOffset: Offset;
  readonly firstSegmentBaseOffset: Offset;
  readonly isFolderUnsynced: boolean;
  logStartOffsetSaved(offset: Offset): void;
}

interface CurrentOffsets {
  readonly recoveryPoints: ReadonlyMap<string, Offset>;
  readonly logStartOffsets: ReadonlyMap<string, Offset>;
  /** The logs whose start offset is not checkpointed yet. A crash would reset these offsets to earlier values. */
  readonly unsaved: readonly (readonly [log: CheckpointedLog, logStartOffset: Offset])[];
}

/**
 * The delay before a failed checkpoint of log start offsets is retried. It is shorter than the retry delay for recovery
 * points, because DeleteRecords requests wait for this checkpoint.
 */
const LOG_START_RETRY_MS = 1000;

export class DirectoryCheckpoints {
  /** The high watermarks that were read at start-up. */
  readonly highWatermarks: ReadonlyMap<string, Offset>;
  /** The offset that each log had at least reached before this start. */
  readonly endOffsets: Map<string, Offset>;
  /** The first dirty offset of each compacted log. The cleaner changes them, and then calls `writeCleanerOffsets`. */
  readonly cleanerOffsets: Map<string, Offset>;
  readonly #options: DirectoryCheckpointsOptions;
  /** The content of `cleaner-offset-checkpoint` at start-up. */
  readonly #cleaned: ReadonlyMap<string, Offset>;
  readonly #cleanerOffsets: OffsetCheckpoint;
  readonly #recoveryPoints: OffsetCheckpoint;
  readonly #logStartOffsets: OffsetCheckpoint;
  readonly #highWatermarks: OffsetCheckpoint;
  #timer: TimerHandle | null = null;
  #dueMs = 0;
  /**
   * The last asynchronous write that was requested. Writes run one at a time, because starting a write would cancel the
   * write in flight.
   */
  #lastSave: Promise<void> = Promise.resolve();
  /**
   * The queued write that has not started yet. Further callers of `save` wait for it instead of queuing another write.
   */
  #queuedSave: Promise<void> | null = null;
  /** True if a postponement has been logged, and not all checkpoints have succeeded since. */
  #isPostponementLogged = false;
  /**
   * False until the logs are loaded. No checkpoint is written before then, because it would omit the entries of logs
   * that are not loaded yet.
   */
  #begun = false;
  #ended = false;

  constructor(options: DirectoryCheckpointsOptions) {
    this.#options = options;
    this.highWatermarks = this.#read(REPLICATION_OFFSET_CHECKPOINT);
    this.#highWatermarks = this.#checkpointOf(REPLICATION_OFFSET_CHECKPOINT, this.highWatermarks);
    const recoveryPoints = this.#read(RECOVERY_POINT_CHECKPOINT);
    this.#recoveryPoints = this.#checkpointOf(RECOVERY_POINT_CHECKPOINT, recoveryPoints);
    this.endOffsets = new Map(recoveryPoints);
    for (const [name, offset] of this.highWatermarks) {
      this.endOffsets.set(name, Math.max(offset, recoveryPoints.get(name) ?? 0));
    }
    this.#logStartOffsets = this.#checkpointOf(LOG_START_OFFSET_CHECKPOINT);
    this.#cleaned = this.#read(CLEANER_OFFSET_CHECKPOINT);
    this.#cleanerOffsets = this.#checkpointOf(CLEANER_OFFSET_CHECKPOINT, this.#cleaned);
    this.cleanerOffsets = new Map(this.#cleaned);
  }

  /** Returns 0 if the checkpoint has no entry for the log. */
  recoveryPoint(name: string): Offset {
    return this.#recoveryPoints.get(name) ?? 0;
  }

  /** Returns 0 if the checkpoint has no entry for the log. */
  logStartOffset(name: string): Offset {
    return this.#logStartOffsets.get(name) ?? 0;
  }

  /** Whether the log has ever been compacted, regardless of its topic's current cleanup policy. */
  wasCleaned(name: string): boolean {
    return this.#cleaned.has(name);
  }

  /**
   * Removes the entries for `name` before a log of that name is created, in this or another directory. Such entries
   * belong to a deleted log that had different records. Throws if a write fails.
   */
  forget(name: string): void {
    if (!this.#begun || this.#ended) return;
    if (this.#recoveryPoints.mayHave(name) || this.#logStartOffsets.mayHave(name)) this.write();
    if (!this.#highWatermarks.mayHave(name) && !this.#cleanerOffsets.mayHave(name)) return;

    // Drop the entries of all deleted logs in one write, because thousands of them may be about to be recreated.
    const present = new Map(this.#options.logs());
    const isKept = (other: string): boolean => other !== name && present.has(other);
    if (this.#highWatermarks.mayHave(name)) this.#highWatermarks.writeNow(this.#highWatermarks.latest(isKept));
    if (!this.#cleanerOffsets.mayHave(name)) return;
    // Below an inherited offset, the cleaner would drop a tombstone and keep the values that it deletes.
    for (const other of this.cleanerOffsets.keys()) if (!isKept(other)) this.cleanerOffsets.delete(other);
    this.writeCleanerOffsets();
  }

  /** Implements `LogEnvironment.lowerCleanerOffset`. */
  lowerCleanerOffset(name: string, offset: Offset, mode?: RenameMode): void {
    if ((this.cleanerOffsets.get(name) ?? 0) <= offset) return;
    this.#cleanerOffsets.writeNow(new Map(this.cleanerOffsets).set(name, offset), mode);
    this.cleanerOffsets.set(name, offset);
  }

  /** Writes `cleaner-offset-checkpoint` synchronously. Throws if that fails. */
  writeCleanerOffsets(): void {
    this.#cleanerOffsets.writeNow(new Map(this.cleanerOffsets));
  }

  /** Starts checkpointing. Called once all logs are loaded. */
  begin(): void {
    this.#begun = true;
    this.checkpoint();
  }

  get begun(): boolean {
    return this.#begun;
  }

  /** Stops checkpointing. Only `writeLast` writes after this. */
  end(): void {
    this.#ended = true;
    for (const each of [this.#recoveryPoints, this.#logStartOffsets, this.#highWatermarks]) each.cancel();
    this.#timer?.cancel();
    this.#timer = null;
  }

  /**
   * Like `forget`, but does not throw. The write is retried if disk space or file descriptors ran out, and other errors
   * go to `onFailure`.
   */
  tryToForget(name: string): void {
    try {
      this.forget(name);
    } catch (error) {
      this.#failed(error);
    }
  }

  /** Writes `replication-offset-checkpoint`. */
  writeHighWatermarks(highWatermarks: ReadonlyMap<string, Offset>): void {
    if (this.#ended) return;
    this.#highWatermarks.write(highWatermarks).catch((error: unknown) => this.#failed(error));
  }

  /**
   * Writes the recovery points and log start offsets synchronously. The write is retried if disk space or file
   * descriptors ran out, and other errors go to `onFailure`.
   */
  checkpoint(): void {
    if (this.#ended) return;
    try {
      this.write();
    } catch (error) {
      this.#failed(error);
    }
  }

  #failed(error: unknown): void {
    if (this.#ended) return;
    if (isTemporary(error)) {
      // This only delays the checkpoint, and checkpoints are allowed to lag.
      const { logger, path, recoveryPointCheckpointIntervalMs } = this.#options;
      if (!this.#isPostponementLogged)
        logger.warn(`checkpoint postponed: ${temporaryCauseText(error)}`, { directory: path, error });
      this.#isPostponementLogged = true;
      const retriesSoon = error instanceof HeldCheckpointError || this.#current().unsaved.length > 0;
      this.later(retriesSoon ? LOG_START_RETRY_MS : recoveryPointCheckpointIntervalMs);
    } else {
      this.#options.onFailure(error);
    }
  }

  /** Schedules an asynchronous checkpoint to start within `delayMs`. */
  later(delayMs: number): void {
    if (this.#ended) return;
    const dueMs = this.#options.clock.monotonicMs() + delayMs;
    if (this.#timer !== null) {
      if (this.#dueMs <= dueMs) return;
      this.#timer.cancel();
    }
    this.#dueMs = dueMs;
    this.#timer = this.#options.timer.schedule(delayMs, () => {
      this.#timer = null;
      void this.save();
    });
  }

  /**
   * Writes the current offsets of the logs. Never rejects: on a full disk it resolves, and the write is retried later.
   */
  save(): Promise<void> {
    if (this.#queuedSave !== null) return this.#queuedSave;
    this.#lastSave = this.#lastSave.then(() => {
      this.#queuedSave = null;
      return this.#writeAsync();
    });
    this.#queuedSave = this.#lastSave;
    return this.#lastSave;
  }

  /** Like `checkpoint`, but throws if a write fails. `mode` is that of `OffsetCheckpoint.writeNow`. */
  write(mode?: RenameMode): void {
    if (!this.#begun) return;
    const current = this.#current();
    this.#recoveryPoints.writeNow(current.recoveryPoints, mode);
    this.#logStartOffsets.writeNow(current.logStartOffsets, mode);
    this.#confirmLogStartOffsets(current);
  }

  /** Writes the final checkpoints after the logs have been closed. Throws if a write fails. */
  writeLast(): void {
    this.#highWatermarks.settle();
    this.write('now');
  }

  async #writeAsync(): Promise<void> {
    if (!this.#begun || this.#ended) return;
    const current = this.#current();
    const results = await Promise.allSettled([
      this.#recoveryPoints.write(current.recoveryPoints),
      this.#logStartOffsets.write(current.logStartOffsets),
      // The caller writes the high watermarks again only if they have moved.
      this.#isPostponementLogged && this.#highWatermarks.retry(),
    ]);
    this.#confirmLogStartOffsets(current);
    const failures = results.filter((result) => result.status === 'rejected');
    if (failures.length === 0) this.#isPostponementLogged = false;
    for (const { reason } of failures) this.#failed(reason);
  }

  #confirmLogStartOffsets({ logStartOffsets, unsaved }: CurrentOffsets): void {
    if (this.#logStartOffsets.holds(logStartOffsets)) {
      for (const [log, logStartOffset] of unsaved) log.logStartOffsetSaved(logStartOffset);
    } else if (unsaved.length > 0) {
      // The asynchronous write failed, or it was superseded by a synchronous write that may have failed. Retry soon.
      this.later(LOG_START_RETRY_MS);
    }
  }

  #current(): CurrentOffsets {
    const recoveryPoints = new Map<string, Offset>();
    const logStartOffsets = new Map<string, Offset>();
    const unsaved: [CheckpointedLog, Offset][] = [];
    for (const [name, log] of this.#options.logs()) {
      recoveryPoints.set(name, log.flushedEndOffset);
      const { logStartOffset } = log;
      const isUnsaved = logStartOffset > log.savedLogStartOffset;
      if (isUnsaved) unsaved.push([log, logStartOffset]);
      // A log needs no entry if it starts at its first segment's base offset, because the segment's file name stores
      // that offset. A needless entry would make a start empty a folder that was restored from an older copy.
      // However, a power loss could bring back earlier segments whose removal is not durable yet. A new start offset
      // therefore always gets an entry, and keeps it until the folder is synced.
      const awaitsFolderSync = log.isFolderUnsynced && this.#logStartOffsets.mayHave(name);
      // Without an entry, Apache Kafka would look for a tiered log's deleted records in remote storage.
      const isTiered = log.config.remoteStorageEnable === true;
      if (isUnsaved || awaitsFolderSync || isTiered || logStartOffset > log.firstSegmentBaseOffset)
        logStartOffsets.set(name, logStartOffset);
    }
    return { recoveryPoints, logStartOffsets, unsaved };
  }

  #checkpointOf(name: string, offsets: ReadonlyMap<string, Offset> = this.#read(name)): OffsetCheckpoint {
    return new OffsetCheckpoint(this.#options.fileSystem, `${this.#options.path}/${name}`, offsets);
  }

  /** A corrupt checkpoint is treated as empty, so it causes a full recovery instead of preventing start-up. */
  #read(name: string): ReadonlyMap<string, Offset> {
    try {
      return readOffsetCheckpoint(this.#options.fileSystem, `${this.#options.path}/${name}`);
    } catch (error) {
      if (!(error instanceof CorruptFileError)) throw error;
      this.#options.logger.warn('ignoring a corrupt checkpoint file', { reason: error.message });
      return new Map();
    }
  }
}
