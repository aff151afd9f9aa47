/**
 * Compacts the logs of one directory one at a time, highest dirty ratio first, like Kafka's LogCleaner.
 *
 *     waiting --(log.cleaner.backoff.ms)--> checking --(a log is due)--> cleaning --> checking
 *                                                    --(none is due)---> waiting
 *
 * If a log is truncated, deleted or closed, or loses its compact policy, its compaction is aborted and the output is
 * removed. A log whose records cannot be read is marked uncleanable and skipped until its config changes.
 *
 * `cleaner-offset-checkpoint` records the offset up to which each log has been compacted. The checkpoint may lag behind
 * that offset, because compacting a range twice is harmless, but it is never ahead. The compaction itself is delegated
 * to a runner, which works in a worker thread or in small steps on the event loop.
 */

import type { Ages } from '../../base/ages.ts';
import type { Clock, Timer, TimerHandle } from '../../base/clock.ts';
import { errorMessage } from '../../base/error-text.ts';
import type { Offset } from '../../base/flavor.ts';
import type { Logger } from '../../base/logger.ts';
import { PackageLoadError } from '../../base/packages.ts';
import type { Random } from '../../base/random.ts';
import { runTimeSliced, type SliceBudget, type Steps } from '../../base/steps.ts';
import { isInternalTopic } from '../../base/topic-name.ts';
import type { FileSystem } from '../../io/file-system.ts';
import type { DirectoryCheckpoints } from '../directory/directory-checkpoints.ts';
import type { LogConfig } from '../log-config.ts';
import { CLEANED_SUFFIX, isLogFolderFile, partitionDirectoryName } from '../log-files.ts';
import type { PartitionLog } from '../partition-log.ts';
import {
  causeOf,
  HELD_TEXT,
  HeldCheckpointError,
  isDiskError,
  isHeldOpen,
  isShortage,
  isTemporary,
} from '../storage-error.ts';
import type { CleanablePart } from './cleanable-part.ts';
import type { CleanedGroup, CompactionJob, CompactionResult } from './compaction.ts';
import { HASH_KEY_SIZE } from './key-offset-map.ts';

export interface CompactionRunner {
  start(job: CompactionJob, options: RunOptions): RunningCompaction;
}

export interface RunOptions {
  /** The I/O rate limit, which applies to reads and writes combined. */
  readonly bytesPerSecond: number;
  /** Called when a group's new segment is on disk, with the old segments still in place. Never called after `abort`. */
  readonly onGroup: (group: CleanedGroup) => void;
}

export interface RunningCompaction {
  /** Resolves to null if the compaction was aborted. The runner may use the directory until this promise settles. */
  readonly done: Promise<CompactionResult | null>;
  /** Changes the I/O limit immediately, even if the compaction is currently throttled by the old limit. */
  limit(bytesPerSecond: number): void;
  abort(): void;
}

export interface CleanerSettings {
  /** `log.cleaner.backoff.ms` */
  readonly backoffMs: number;
  /** `log.cleaner.dedupe.buffer.size` */
  readonly dedupeBufferSize: number;
  /** `log.cleaner.io.buffer.load.factor` */
  readonly dedupeBufferLoadFactor: number;
  /** `log.cleaner.io.buffer.size` */
  readonly ioBufferSize: number;
  /** `log.cleaner.io.max.bytes.per.second` */
  readonly bytesPerSecond: number;
}

export interface CleanerOptions {
  /** Returns the current settings. */
  readonly settings: () => CleanerSettings;
  readonly runner: CompactionRunner;
  /** Returns the high watermark of the log's partition, or null while the partition is not being served. */
  readonly highWatermark: (log: PartitionLog) => Offset | null;
  /** The time-slicing budget for applying retention to compacted logs. */
  readonly timeBudget: SliceBudget;
}

/** The parts of a log directory that the cleaner uses. */
export interface CleanerDirectory {
  readonly path: string;
  readonly fileSystem: FileSystem;
  readonly clock: Clock;
  readonly timer: Timer;
  readonly random: Random;
  readonly logger: Logger;
  readonly ages?: Ages | undefined;
  readonly checkpoints: Pick<DirectoryCheckpoints, 'cleanerOffsets' | 'writeCleanerOffsets'>;
  logs(): Iterable<PartitionLog>;
  storageFailed(error: unknown): void;
}

interface DueLog {
  readonly log: PartitionLog;
  readonly part: CleanablePart;
}

export class LogCleaner {
  readonly #directory: CleanerDirectory;
  readonly #options: CleanerOptions;
  /** The first dirty offset of each log, by `topic-partition`. */
  readonly #checkpoints: Map<string, Offset>;
  /**
   * Uncleanable logs, with their config at the time of the failure. A config change triggers a retry, because the
   * operator may have repaired the log.
   */
  readonly #uncleanable = new WeakMap<PartitionLog, LogConfig>();
  /**
   * These logs need a package that is missing, or another program has one of their files open. They are retried after each
   * backoff, so they block no other log.
   */
  readonly #postponed = new Set<PartitionLog>();
  #timer: TimerHandle | null = null;
  #running: { readonly compaction: RunningCompaction; readonly log: PartitionLog } | null = null;
  #currentPass: Promise<void> | null = null;
  /** Whether the last write of the checkpoint was postponed. Each pass then repeats it. */
  #isCheckpointStale = false;
  #stopped = false;
  #cleanings = 0;
  #bytesFreed = 0;

  constructor(directory: CleanerDirectory, options: CleanerOptions) {
    this.#directory = directory;
    this.#options = options;
    this.#checkpoints = directory.checkpoints.cleanerOffsets;
  }

  start(): void {
    this.#wait(this.#options.settings().backoffMs);
  }

  /** The cleaner's counters since start-up, and the current number of uncleanable logs. */
  get stats(): { readonly cleanings: number; readonly bytesFreed: number; readonly uncleanable: number } {
    let uncleanable = 0;
    for (const log of this.#directory.logs()) if (this.#isUncleanable(log)) uncleanable++;
    return { cleanings: this.#cleanings, bytesFreed: this.#bytesFreed, uncleanable };
  }

  /** Applies the new I/O limit immediately and restarts the backoff. Other settings apply from the next compaction. */
  settingsChanged(): void {
    const { bytesPerSecond, backoffMs } = this.#options.settings();
    this.#running?.compaction.limit(bytesPerSecond);
    if (this.#timer === null) return;
    this.#timer.cancel();
    this.#wait(backoffMs);
  }

  /** Aborts the running compaction, waits for it to end, and prevents further compactions. */
  async stop(): Promise<void> {
    const wasRunning = !this.#stopped;
    this.abandon();
    await this.#currentPass;
    if (wasRunning && this.#isCheckpointStale) this.#writeCheckpoints();
  }

  /** Like `stop`, but does not wait for the runner to end. */
  abandon(): void {
    this.#stopped = true;
    this.#timer?.cancel();
    this.#timer = null;
    this.#running?.compaction.abort();
  }

  /** Drops the checkpoint of a deleted log. If that write fails, the creation of a log with the same name repeats it. */
  logDeleted(name: string): void {
    if (this.#checkpoints.delete(name)) this.#writeCheckpoints();
  }

  checkpointOf(name: string): Offset | null {
    return this.#checkpoints.get(name) ?? null;
  }

  /** Returns false if the checkpoint could not be written to disk. */
  setCheckpoint(name: string, offset: Offset): boolean {
    this.#checkpoints.set(name, offset);
    const written = this.#writeCheckpoints();
    if (!written) this.#checkpoints.delete(name);
    return written;
  }

  #wait(delayMs: number): void {
    if (this.#stopped) return;
    this.#timer = this.#directory.timer.schedule(delayMs, () => {
      this.#timer = null;
      this.#currentPass = this.#waitAfter(this.cleanOne());
    });
  }

  #waitAfter(pass: Promise<boolean>): Promise<void> {
    return pass.then(
      (cleaned) => {
        if (!cleaned) this.#postponed.clear();
        this.#wait(cleaned ? 0 : this.#options.settings().backoffMs);
      },
      (error: unknown) => this.#directory.storageFailed(error),
    );
  }

  /**
   * Compacts every user topic's log from its start, after the running compaction. The dirty ratio is ignored, so that
   * the result does not depend on record sizes, and so that expired tombstones leave logs that have no new records.
   */
  cleanNow(): Promise<void> {
    this.#currentPass = this.#waitAfter(this.#cleanAllAfter(this.#currentPass));
    return this.#currentPass;
  }

  async #cleanAllAfter(previous: Promise<void> | null): Promise<boolean> {
    await previous;
    this.#timer?.cancel();
    this.#timer = null;
    await runTimeSliced(this.#deleteOldSegments(), this.#options.timeBudget, () => !this.#stopped);
    for (const log of [...this.#directory.logs()]) {
      if (this.#stopped) break;
      const highWatermark = isInternalTopic(log.topicPartition.topic) ? null : this.#cleanableUntil(log);
      const part = highWatermark === null ? null : log.cleanablePart(null, highWatermark);
      if (part !== null && part.dirtyRatio > 0) await this.#clean({ log, part });
    }
    return false;
  }

  /**
   * Compacts the log with the highest dirty ratio. Returns false if the cleaner should back off, because no log is due
   * or an immediate retry would fail again. Rejects if the disk fails.
   */
  async cleanOne(): Promise<boolean> {
    const retention = runTimeSliced(this.#deleteOldSegments(), this.#options.timeBudget, () => !this.#stopped);
    if (retention instanceof Promise) await retention;
    if (this.#stopped) return false;
    if (this.#isCheckpointStale) this.#writeCheckpoints();
    const due = this.#mostDue();
    return due === null || this.#stopped ? false : this.#clean(due);
  }

  async #clean(due: DueLog): Promise<boolean> {
    const { path, random, clock, ages } = this.#directory;
    const { topic, partition } = due.log.topicPartition;
    const name = partitionDirectoryName(topic, partition);
    // Give the log an entry in the cleaner checkpoint before any segment is replaced. The entry tells recovery that the
    // log has been compacted. Without it, recovery would mistake an offset gap for lost records.
    if (!this.#checkpoints.has(name) && !this.setCheckpoint(name, due.part.firstDirtyOffset)) return false;

    const { directory } = due.log;
    // Recovery would take a leftover for a sign that the swap of a later segment was unfinished, and discard its result.
    if (!this.#removeCleaned(due.log, directory)) return this.#postponed.has(due.log);

    const startMs = clock.monotonicMs();
    let aborted = false;
    let isComplete = false;
    try {
      const settings = this.#options.settings();
      // Delete horizons are written and compared on a clock that includes every advance of the control API.
      const nowMs = clock.nowMs() + (ages?.table.totalMs ?? 0);
      const job = compactionJob(due, settings, nowMs, random.bytes(HASH_KEY_SIZE));
      const compaction = this.#options.runner.start(job, {
        bytesPerSecond: settings.bytesPerSecond,
        onGroup: (group) => {
          if (aborted) return;
          const sizeBefore = due.log.sizeInBytes;
          if (due.log.replaceSegments(group) === 'held') this.#postponed.add(due.log);
          this.#bytesFreed += sizeBefore - due.log.sizeInBytes;
        },
      });
      this.#running = { compaction, log: due.log };
      due.log.beginCleaning(() => {
        aborted = true;
        compaction.abort();
      });

      const result = await compaction.done;
      if (aborted || result === null) return this.#postponed.has(due.log);

      isComplete = true;
      this.#cleanings++;
      this.#checkpoints.set(name, result.endOffset);
      this.#writeCheckpoints();
      this.#directory.logger.info('compacted a log', {
        directory: path,
        log: name,
        ...result,
        dirtyRatio: Math.round(due.part.dirtyRatio * 100) / 100,
        durationMs: Math.round(clock.monotonicMs() - startMs),
      });
      return true;
    } catch (error) {
      return !aborted && this.#cleaningFailed(due.log, name, causeOf(error));
    } finally {
      this.#running = null;
      if (!aborted) due.log.cleaningEnded({ isComplete });
      this.#removeCleaned(due.log, directory);
    }
  }

  /**
   * Applies retention to the compacted logs. This runs between compactions, because deleting segments would abort a
   * running compaction.
   */
  *#deleteOldSegments(): Steps<void> {
    const { highWatermark } = this.#options;
    for (const log of [...this.#directory.logs()]) {
      if (!log.config.cleanupPolicy.compact || highWatermark(log) === null) continue;
      yield* log.deleteOldSegmentsInSteps(() => highWatermark(log));
      yield;
    }
  }

  #mostDue(): DueLog | null {
    let most: DueLog | null = null;
    for (const log of this.#directory.logs()) {
      const highWatermark = this.#cleanableUntil(log);
      if (highWatermark === null) continue;
      const name = partitionDirectoryName(log.topicPartition.topic, log.topicPartition.partition);
      const part = log.cleanablePart(this.#checkpoints.get(name) ?? null, highWatermark);
      if (part === null) continue;
      if (part.isCheckpointInvalid) this.#checkpoints.set(name, part.firstDirtyOffset);
      if (part.isDue && (most === null || part.dirtyRatio > most.part.dirtyRatio)) most = { log, part };
    }
    return most;
  }

  /** Returns the log's high watermark, or null if the log must not be compacted now. */
  #cleanableUntil(log: PartitionLog): Offset | null {
    if (!log.config.cleanupPolicy.compact || log.offline || this.#isUncleanable(log)) return null;
    return this.#options.highWatermark(log);
  }

  #isUncleanable(log: PartitionLog): boolean {
    return this.#uncleanable.get(log) === log.config || this.#postponed.has(log);
  }

  /**
   * Handles a failed compaction. Returns true if the log was marked uncleanable, so the cleaner can continue with the
   * next log. Returns false if the compaction should be retried later.
   */
  #cleaningFailed(log: PartitionLog, name: string, error: unknown): boolean {
    if (isShortage(error)) {
      this.#directory.logger.warn('compaction postponed: no disk space or file descriptors left', { log: name, error });
      return false;
    }
    if (this.#postponeIfHeld(log, error)) return true;
    if (isDiskError(error)) throw error;
    if (error instanceof PackageLoadError) {
      this.#postponed.add(log);
      this.#directory.logger.error('compaction failed; retrying later', { log: name, reason: error.message });
      return true;
    }
    this.#uncleanable.set(log, log.config);
    const reason = errorMessage(error);
    this.#directory.logger.error('compaction failed; skipping the log until its config changes', {
      log: name,
      reason,
    });
    return true;
  }

  #postponeIfHeld(log: PartitionLog, error: unknown): boolean {
    if (!isHeldOpen(this.#directory.fileSystem, error)) return false;
    this.#postponed.add(log);
    log.cleaningPostponed(error);
    return true;
  }

  /**
   * Removes leftover `.cleaned` files, and returns false if that must be tried again later. Does nothing if the log has
   * moved to another folder.
   */
  #removeCleaned(log: PartitionLog, directory: string): boolean {
    const { fileSystem } = this.#directory;
    if (log.directory !== directory || !fileSystem.exists(directory)) return true;
    try {
      for (const name of fileSystem.list(directory)) {
        if (name.endsWith(CLEANED_SUFFIX) && isLogFolderFile(name)) fileSystem.remove(`${directory}/${name}`);
      }
      return true;
    } catch (error) {
      if (!isShortage(error) && !this.#postponeIfHeld(log, error)) throw error;
      return false;
    }
  }

  #writeCheckpoints(): boolean {
    const { checkpoints, path, logger } = this.#directory;
    try {
      checkpoints.writeCleanerOffsets();
      this.#isCheckpointStale = false;
      return true;
    } catch (error) {
      // A checkpoint that lags is harmless, because compacting a range twice gives the same result.
      if (!isTemporary(error)) this.#directory.storageFailed(error);
      else if (error instanceof HeldCheckpointError && !this.#isCheckpointStale) {
        logger.warn(`checkpoint postponed: ${HELD_TEXT}`, { directory: path, error });
      }
      this.#isCheckpointStale = isTemporary(error);
      return false;
    }
  }
}

function compactionJob(due: DueLog, settings: CleanerSettings, nowMs: number, hashKey: Uint8Array): CompactionJob {
  const { log, part } = due;
  const { config } = log;
  const segments = log.compactionSegments(part.firstUncleanableOffset);
  return {
    directory: log.directory,
    segments,
    firstDirtyOffset: part.firstDirtyOffset,
    firstUncleanableOffset: part.firstUncleanableOffset,
    abortedTransactions: log.abortedTransactions(segments[0]?.baseOffset ?? 0, part.firstUncleanableOffset),
    producers: log.producerLastBatches(),
    segmentBytes: config.segmentBytes,
    segmentIndexBytes: config.segmentIndexBytes,
    indexIntervalBytes: config.indexIntervalBytes,
    deleteRetentionMs: config.deleteRetentionMs,
    maxDecompressedMessageBytes: config.maxDecompressedMessageBytes,
    nowMs,
    dedupeBufferSize: settings.dedupeBufferSize,
    dedupeBufferLoadFactor: settings.dedupeBufferLoadFactor,
    ioStepSize: Math.max(IO_STEP_SIZE_MIN, Math.floor(settings.ioBufferSize / 2)),
    hashKey: new Uint8Array(hashKey),
  };
}

const IO_STEP_SIZE_MIN = 16_384;
