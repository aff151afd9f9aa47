/**
 * The mutable state of a log. It is changed by partition-log.ts (appends, closing), segment-changes.ts (rolls,
 * deletions), truncation.ts and log-cleaning.ts, and read by log-reads.ts.
 */
import { assert } from '../base/assert.ts';
import { errorMessage } from '../base/error-text.ts';
import type { Offset } from '../base/flavor.ts';
import type { TopicPartition } from '../base/topic-partition.ts';
import type { Uuid } from '../base/uuid.ts';
import type { LeaderEpochCache } from './leader-epoch-cache.ts';
import type { LogConfig } from './log-config.ts';
import type { LogEnvironment } from './log-environment.ts';
import { PARTITION_METADATA } from './log-files.ts';
import { LogTail } from './log-tail.ts';
import { LogWriter } from './log-writer.ts';
import type { ProducerState } from './producers/producer-state.ts';
import type { Hole } from './recovery/holes.ts';
import type { LoadedLog } from './recovery/log-loader.ts';
import { LogSegments } from './segment/log-segments.ts';
import { HELD_TEXT, isTemporary, temporaryCauseText } from './storage-error.ts';

export interface PartitionLogOptions {
  readonly topicPartition: TopicPartition;
  readonly topicId: Uuid;
  readonly directory: string;
  readonly config: LogConfig;
  readonly environment: LogEnvironment;
  readonly loaded: LoadedLog;
}

type HeldWork = 'deletion of a segment' | 'compaction';

export class LogState {
  readonly topicPartition: TopicPartition;
  readonly topicId: Uuid;
  readonly environment: LogEnvironment;
  readonly leaderEpochs: LeaderEpochCache;
  readonly producerState: ProducerState;
  readonly writer: LogWriter;
  readonly tail: LogTail;
  readonly segments: LogSegments;
  directory: string;
  config: LogConfig;
  logStartOffset: Offset;
  /** The log start offset that survives a crash; at most `logStartOffset`. */
  savedLogStartOffset: Offset;
  /** The offset of the next record. It includes records that are appended but not yet written to the file. */
  logEndOffset: Offset;
  /** The total size of all segments. */
  sizeInBytes: number;
  /** Incremented whenever data is removed from the log. A file read restarts if this changes while it is in flight. */
  truncations = 0;
  /** The pending holes, in offset order. */
  holes: readonly Hole[];
  closed = false;
  /** Whether a temporary failure has been logged since the last successful append. */
  isPostponementLogged = false;
  lastDiskFailure: unknown;
  /** The kinds of work that are waiting for another program to close a file. Each has been logged. */
  heldWork: Set<HeldWork> | null = null;
  /**
   * The number of moves to another directory that are in progress for this log. The log is not compacted during a move.
   */
  cleaningPauses = 0;
  /** Aborts the running compaction and discards its remaining output. Null if none is running. */
  onAbortCleaning: (() => void) | null = null;
  /** Called before retention or a deletion advances the log start offset. */
  onStartAdvancing: (() => void) | null = null;
  /** Whether `partition.metadata` is synced, or the writer will include it in its next sync. */
  isTopicIdCovered: boolean;
  /** The offset of the producer snapshot that was taken while the log was idle, or -1. The next snapshot replaces it. */
  idleSnapshotOffset: Offset = -1;

  constructor({ topicPartition, topicId, directory, config, environment, loaded }: PartitionLogOptions) {
    this.topicPartition = topicPartition;
    this.topicId = topicId;
    this.environment = environment;
    this.leaderEpochs = loaded.leaderEpochs;
    this.producerState = loaded.producerState;
    this.segments = new LogSegments(environment, loaded.segments);
    this.directory = directory;
    this.config = config;
    this.holes = loaded.holes;
    this.logStartOffset = loaded.logStartOffset;
    this.savedLogStartOffset = loaded.logStartOffset;
    this.logEndOffset = loaded.logEndOffset;
    this.sizeInBytes = this.segments.sizeInBytes;
    this.isTopicIdCovered = this.sizeInBytes > 0;
    this.tail = new LogTail(environment.tailBudget, environment.tailCacheBytesMaxPerLog, loaded.logEndOffset);
    this.writer = new LogWriter({
      topicPartition,
      environment,
      tail: this.tail,
      flushPolicy: config,
      writtenEndOffset: loaded.logEndOffset,
      flushedEndOffset: loaded.recoveryPoint,
    });
    for (const segment of loaded.unsyncedSegments) this.writer.addUnsyncedSegment(segment);
    for (const path of loaded.unsyncedPaths) this.writer.addUnsyncedPath(path);
  }

  /** `topic-partition` */
  get name(): string {
    return `${this.topicPartition.topic}-${this.topicPartition.partition}`;
  }

  /**
   * Called after a file was created, so that the next sync includes the log's folder and `partition.metadata`, which
   * holds the topic id. `partition.metadata` is not synced while the log is empty. It must be durable once there are
   * records, because the records could not be matched to a topic without it. It never changes, so one sync is enough.
   */
  fileCreated(): void {
    if (!this.isTopicIdCovered) this.writer.addUnsyncedPath(`${this.directory}/${PARTITION_METADATA}`);
    this.isTopicIdCovered = true;
    this.writer.addUnsyncedPath(this.directory);
  }

  /** Returns the age that the control API has added to the record at `offset` (base/ages.ts). */
  addedAgeMs(offset: Offset): number {
    return this.environment.ages?.ofRecord(this.topicId, this.topicPartition.partition, offset) ?? 0;
  }

  /** Returns when the first records of a segment were loaded from a seed or a snapshot, or -Infinity if they were not. */
  loadedAtMs({ baseOffset }: { readonly baseOffset: Offset }): number {
    const loaded = this.environment.ages?.boundaries.find('loaded', this.topicId, this.topicPartition.partition);
    const isLoaded = loaded !== undefined && Math.max(baseOffset, this.logStartOffset) < loaded.endOffset;
    return isLoaded ? loaded.atMs : Number.NEGATIVE_INFINITY;
  }

  /** Whether the log is closed or deleted, or its disk has failed. */
  get offline(): boolean {
    return this.closed || this.writer.failure !== null;
  }

  /** Returns the first offset of the oldest transaction undecided at `highWatermark`, or `highWatermark` if none is. */
  lastStableOffset(highWatermark: Offset): Offset {
    const first = this.producerState.firstUnstableOffset(highWatermark);
    return first === null ? highWatermark : Math.min(highWatermark, Math.max(first, this.logStartOffset));
  }

  /** Returns false if `offset` is not above the log start offset. The new offset is checkpointed shortly afterwards. */
  advanceLogStartOffset(offset: Offset): boolean {
    assert(offset <= this.logEndOffset, `log start offset ${offset} beyond log end offset ${this.logEndOffset}`);
    if (offset <= this.logStartOffset) return false;
    this.onStartAdvancing?.();
    this.logStartOffset = offset;
    this.leaderEpochs.truncateFromStart(offset);
    this.environment.logStartOffsetAdvanced(this.topicPartition);
    return true;
  }

  abortCleaning(): void {
    const abort = this.onAbortCleaning;
    this.onAbortCleaning = null;
    abort?.();
  }

  /** Warns once, until the work is removed from `heldWork`. */
  postponed(work: HeldWork, error: unknown): void {
    if (this.heldWork?.has(work) === true) return;
    this.heldWork ??= new Set();
    this.heldWork.add(work);
    this.environment.logger.warn(`${work} postponed: ${HELD_TEXT}`, { log: this.name, reason: errorMessage(error) });
  }

  /**
   * Handles a disk error. A shortage or a held checkpoint is temporary, and fails only the current operation.
   * Any other error takes the log directory offline.
   */
  diskFailed(error: unknown): void {
    this.lastDiskFailure = error;
    if (!isTemporary(error)) this.writer.fail(error);
    else if (!this.isPostponementLogged) {
      this.isPostponementLogged = true;
      this.environment.logger.warn(`a log operation failed: ${temporaryCauseText(error)}`, {
        log: this.name,
        error: errorMessage(error),
      });
    }
  }
}
