/**
 * Kafka's `UnifiedLog`: one replica's records on disk.
 *
 *     logStartOffset <= ... <= flushedEndOffset <= writtenEndOffset <= logEndOffset
 *                              (fsynced)           (in the file)       (appended, in memory)
 *
 * An append is processed synchronously and in call order: validation, producer state, offsets, epochs and indexes. Only
 * the write happens later (log-writer.ts). Readers that keep up are served from the tail cache (log-tail.ts), and
 * others by one file read (log-reader.ts). log-loader.ts opens and recovers the log.
 *
 * A file system error takes the whole log directory offline. Appends and reads then return KAFKA_STORAGE_ERROR.
 */

import { assert } from '../base/assert.ts';
import type { LeaderEpoch, Offset, ProducerEpoch } from '../base/flavor.ts';
import { clampLong, type Long } from '../base/long.ts';
import { runToCompletion, type SliceBudget, type Steps } from '../base/steps.ts';
import { CLUSTER_METADATA_TOPIC } from '../base/topic-name.ts';
import type { TopicPartition } from '../base/topic-partition.ts';
import type { Uuid } from '../base/uuid.ts';
import type { ErrorName } from '../wire/errors.ts';
import * as batch from '../wire/records/record-batch.ts';
import type { CleanablePart } from './cleaner/cleanable-part.ts';
import type { CleanedGroup, CompactionSegment, ProducerLastBatch } from './cleaner/compaction.ts';
import { cleanablePart, compactionSegments, replaceSegments } from './cleaner/log-cleaning.ts';
import type { EpochEntry } from './directory/checkpoint-file.ts';
import type { LogConfig } from './log-config.ts';
import { LEADER_EPOCH_CHECKPOINT } from './log-files.ts';
import { LogReads } from './log-reads.ts';
import { LogState, type PartitionLogOptions } from './log-state.ts';
import type {
  AcknowledgedBounds,
  ActiveProducer,
  AppendAsLeaderOptions,
  AppendResult,
  EpochEndOffset,
  FailedAppend,
  FailedRead,
  InactiveSegment,
  LogReadResult,
  ReadOptions,
  TimestampOffset,
  TransactionGuard,
  VerifiedProducer,
} from './log-types.ts';
import {
  type AppendOrigin,
  type InvalidBatch,
  reassignOffsets,
  startValidation,
  type ValidationOptions,
  type ValidationResult,
  type ValidBatch,
  validateAndAssignOffsets,
} from './log-validator.ts';
import { checkReadyBatches } from './ready-batches.ts';
import { acceptHole } from './recovery/holes.ts';
import {
  isSnapshotDispensable,
  roll,
  rollIfAged,
  rollIfNeeded,
  type SnapshotOptions,
  takeProducerSnapshot,
} from './segment/segment-changes.ts';
import { deleteOldSegments, deleteSegmentsBefore } from './segment/segment-deletion.ts';
import type { AbortedTransaction } from './segment/transaction-index.ts';
import { isFailedSync, type StorageError } from './storage-error.ts';
import { saveRecordsFrom, truncateFullyAndStartAt, truncateTo } from './truncation.ts';

export type * from './log-types.ts';
export type { AbortedTransaction, AppendOrigin };

const DONE: Promise<void> = Promise.resolve();

export class PartitionLog {
  readonly topicPartition: TopicPartition;
  readonly topicId: Uuid;
  readonly #state: LogState;
  /** Created on the first read, so that idle logs do not allocate it. */
  #reads: LogReads | null = null;
  #validationOptions: ValidationOptions | null = null;
  /**
   * The log end offset for which the files of a clean shutdown were last written. It is null if loading had to recover
   * or change the folder.
   */
  #cleanEndOffset: Offset | null;
  /** The value of `LogState.truncations` when those files were written. */
  #cleanTruncations = 0;

  constructor(options: PartitionLogOptions) {
    const { loaded } = options;
    this.topicPartition = options.topicPartition;
    this.topicId = options.topicId;
    this.#state = new LogState(options);
    const isClean = loaded.unsyncedSegments.length === 0 && loaded.unsyncedPaths.length === 0;
    this.#cleanEndOffset = isClean ? loaded.logEndOffset : null;
  }

  /** The log's folder. This path changes when the folder is renamed, for example to mark the log for deletion. */
  get directory(): string {
    return this.#state.directory;
  }

  get config(): LogConfig {
    return this.#state.config;
  }

  updateConfig(config: LogConfig): void {
    if (!config.cleanupPolicy.compact) this.#state.abortCleaning();
    this.#state.config = config;
    this.#validationOptions = null;
    this.#state.writer.flushPolicy = config;
  }

  get logStartOffset(): Offset {
    return this.#state.logStartOffset;
  }

  /** The offset up to which the control API's `emptyTopic` has deleted records. It is noted before they are deleted. */
  get emptiedOffset(): Offset {
    const emptied = this.#state.environment.ages?.boundaries.find(
      'emptied',
      this.topicId,
      this.topicPartition.partition,
    );
    return Math.min(emptied?.endOffset ?? 0, this.logStartOffset);
  }

  /** The offset of the next record. It includes records that are appended but not yet written to the file. */
  get logEndOffset(): Offset {
    return this.#state.logEndOffset;
  }

  /** The exclusive end of the records that have reached the file system and so survive `kill -9`. */
  get writtenEndOffset(): Offset {
    return this.#state.writer.writtenEndOffset;
  }

  /**
   * Whether appends are piling up in memory. If so, callers that normally do not await an append's `written` promise
   * should await it, to apply backpressure.
   */
  get isLagging(): boolean {
    return this.#state.writer.isLagging;
  }

  /** Whether an append's `written` promise waits for no sync, no free space and no simulated slow disk. */
  get writesBriefly(): boolean {
    return this.#state.writer.writesBriefly;
  }

  /** The exclusive end of the synced records, which is the recovery point. */
  get flushedEndOffset(): Offset {
    return this.#state.writer.flushedEndOffset;
  }

  /** The total size of all segments. */
  get sizeInBytes(): number {
    return this.#state.sizeInBytes;
  }

  /** Whether the log is closed or deleted, or its disk has failed. */
  get offline(): boolean {
    return this.#state.offline;
  }

  /** The cause of the last KAFKA_STORAGE_ERROR, which a result does not carry. */
  get diskFailure(): unknown {
    return this.#state.writer.failure ?? this.#state.lastDiskFailure;
  }

  /** The latest epoch in the leader epoch cache, or -1 if the cache is empty. */
  get latestEpoch(): LeaderEpoch {
    return this.#state.leaderEpochs.latestEpoch;
  }

  /**
   * The base offset of the first segment, which is at most `logStartOffset`. The records between these two offsets are
   * still in the file, but they count as deleted.
   */
  get firstSegmentBaseOffset(): Offset {
    return this.#state.segments.firstBaseOffset;
  }

  get segmentCount(): number {
    return this.#state.segments.count;
  }

  // ---- appending

  /**
   * Validates a client's batch before `appendAsLeader`, which takes the result. Returns steps if the batch is large. The
   * log may change while they run, because offsets and producer state are only considered by the append.
   */
  validate(records: Buffer, leaderEpoch: LeaderEpoch, nowMs: number): ValidationResult | Steps<ValidationResult> {
    return startValidation(records, this.#state.logEndOffset, nowMs, this.#validation(leaderEpoch, 'client'));
  }

  /**
   * Call this before `appendAsLeader` with a client's batch, whose header must be complete. Returns null if the batch
   * can be checked now. Otherwise it may be the retry of a batch that a snapshot omitted (producers/retry-search.ts),
   * and the caller must await the promise and call again. The promise yields the failure of a read, and never rejects.
   */
  searchForRetry(records: Buffer): Promise<FailedRead | null> | null {
    const entry = this.#state.producerState.producer(batch.producerId(records, 0));
    const earlier = entry?.unfinishedSearch(batch.producerEpoch(records, 0), batch.lastSequence(records, 0)) ?? null;
    return earlier === null || this.offline ? null : this.#reader().searchForRetry(earlier);
  }

  /**
   * Appends one batch. If the origin is `raft-leader`, it instead appends any number of batches that already have their
   * offsets and epoch. `records` is patched in place, and the caller must not change it afterwards.
   */
  appendAsLeader(records: Buffer, options: AppendAsLeaderOptions): AppendResult {
    if (this.offline) return this.#storageError();
    if (this.#state.writer.pauseCause !== null) return this.#writesPausedError(this.#state.writer.pauseCause);
    if (options.origin === 'raft-leader') return this.#appendReady(records, options.leaderEpoch, 'raft-leader');

    const nowMs = options.nowMs ?? this.#state.environment.clock.nowMs();
    const { logEndOffset } = this.#state;
    let { validated } = options;
    if (validated?.kind === 'valid') validated = reassignOffsets(validated, logEndOffset, options.leaderEpoch);
    validated ??= validateAndAssignOffsets(
      records,
      logEndOffset,
      nowMs,
      this.#validation(options.leaderEpoch, options.origin),
    );
    if (validated.kind === 'invalid') return this.#invalidBatch(validated);

    const bytes = validated.records;
    if (bytes.length > this.#state.config.segmentBytes) return this.#largerThanSegment(validated);

    const isIdempotent = validated.producerId >= 0;
    const refusalOrDuplicate = isIdempotent ? this.#checkProducerState(bytes, options) : null;
    if (refusalOrDuplicate !== null) return refusalOrDuplicate;

    let written: Promise<void>;
    try {
      rollIfNeeded(
        this.#state,
        bytes.length,
        validated.maxTimestampMs,
        validated.baseOffset,
        validated.lastOffset,
        nowMs,
      );
      this.#assignEpoch(options.leaderEpoch, validated.baseOffset);
      written = this.#appendToActiveSegment(bytes, validated.lastOffset + 1);
    } catch (error) {
      this.#state.diskFailed(error);
      return this.#storageError();
    }

    return {
      kind: 'appended',
      firstOffset: validated.baseOffset,
      lastOffset: validated.lastOffset,
      logAppendTimeMs: validated.logAppendTimeMs,
      logStartOffset: this.#state.logStartOffset,
      maxTimestampMs: validated.maxTimestampMs,
      recordCount: validated.recordCount,
      sizeInBytes: bytes.length,
      recompressed: validated.recompressed,
      written,
    };
  }

  #invalidBatch({ error, message, recordErrors, rewrittenSize, reason }: InvalidBatch): AppendResult {
    const failed = this.#failed(error, message, recordErrors);
    if (error === 'INVALID_RECORD' && message === null) return { ...failed, reason };
    return rewrittenSize === undefined ? failed : { ...failed, rewrittenSize };
  }

  #largerThanSegment({ records: bytes, recompressed }: ValidBatch): AppendResult {
    const failed = this.#failed(
      'RECORD_LIST_TOO_LARGE',
      `A batch of ${bytes.length} bytes does not fit into a segment of ${this.#state.name}, which holds ` +
        `${this.#state.config.segmentBytes} bytes. Send smaller batches, or raise segment.bytes.`,
    );
    return recompressed ? { ...failed, rewrittenSize: bytes.length } : failed;
  }

  /**
   * Checks the batch against its producer's state (KIP-98), and returns null if it may be appended. A retry of a recent
   * batch gets the offsets of the original, which makes the producer idempotent.
   */
  #checkProducerState(bytes: Buffer, options: AppendAsLeaderOptions): AppendResult | null {
    const check = this.#state.producerState.check(bytes, 0, options);
    if (check.kind === 'refused') return this.#failed(check.error, check.message);
    if (check.kind === 'duplicate') {
      const { lastOffset, offsetDelta, timestampMs } = check.batch;
      return {
        kind: 'duplicate',
        firstOffset: lastOffset - offsetDelta,
        lastOffset,
        logAppendTimeMs: timestampMs,
        logStartOffset: this.#state.logStartOffset,
        maxTimestampMs: timestampMs,
        written: lastOffset < this.#state.writer.writtenEndOffset ? DONE : this.#state.writer.drained(),
      };
    }
    if (check.kind === 'earlierDuplicate') {
      return { ...this.#failed('DUPLICATE_SEQUENCE_NUMBER', null), duplicateBelow: check.endOffset };
    }
    return null;
  }

  /**
   * Appends batches that already carry their offsets and epochs, for replication and the raft log. They must not
   * overlap the log, but may have gaps from compaction. The append stops at the first batch whose epoch is above
   * `leaderEpoch` (KIP-595), and ignores an incomplete last batch. If nothing is appended, lastOffset < firstOffset.
   */
  appendAsFollower(records: Buffer, leaderEpoch: LeaderEpoch): AppendResult {
    if (this.offline) return this.#storageError();
    // While writes are paused, only the metadata log accepts appends, because the quorum waits for a write however long
    // it takes.
    if (this.#state.writer.pauseCause !== null && this.topicPartition.topic !== CLUSTER_METADATA_TOPIC) {
      return this.#writesPausedError(this.#state.writer.pauseCause);
    }
    return this.#appendReady(records, leaderEpoch, 'replication');
  }

  #appendReady(records: Buffer, leaderEpoch: LeaderEpoch, origin: 'raft-leader' | 'replication'): AppendResult {
    const ready = checkReadyBatches(records, this.#state.logEndOffset, leaderEpoch, origin);
    if (ready.kind === 'bad') {
      return this.#failed(ready.error, `Append to ${this.#state.name} was refused: ${ready.message}.`);
    }

    const { bytes, firstOffset, nextOffset, recordCount, maxTimestampMs } = ready;
    let written = DONE;
    if (bytes.length > 0) {
      const nowMs = this.#state.environment.clock.nowMs();
      try {
        rollIfNeeded(this.#state, bytes.length, maxTimestampMs, firstOffset, nextOffset - 1, nowMs);
        for (let at = 0; at < bytes.length; at += batch.sizeInBytes(bytes, at)) {
          this.#assignEpoch(batch.partitionLeaderEpoch(bytes, at), batch.baseOffset(bytes, at));
        }
        written = this.#appendToActiveSegment(bytes, nextOffset);
      } catch (error) {
        this.#state.diskFailed(error);
        return this.#storageError();
      }
    }

    return {
      kind: 'appended',
      firstOffset,
      lastOffset: nextOffset - 1,
      logAppendTimeMs: -1,
      logStartOffset: this.#state.logStartOffset,
      maxTimestampMs,
      recordCount,
      sizeInBytes: bytes.length,
      recompressed: false,
      written,
    };
  }

  /** Adds validated batches to the tail cache, the indexes, the producer state and the writer's queue. */
  #appendToActiveSegment(bytes: Buffer, nextOffset: Offset): Promise<void> {
    const segment = this.#state.segments.active;
    if (!segment.hasFile) {
      segment.makeFile();
      this.#state.fileCreated();
    }
    segment.loadIndexes();

    const position = segment.size;
    const block = this.#state.tail.append(segment.baseOffset, position, bytes, this.#state.logEndOffset, nextOffset);
    for (let at = 0; at < bytes.length; at += batch.sizeInBytes(bytes, at)) {
      segment.enter(bytes, at, this.#state.config.indexIntervalBytes);
      const aborted = this.#state.producerState.update(bytes, at);
      if (aborted !== null) segment.transactionIndex.append(aborted);
    }

    this.#state.isPostponementLogged = false;
    this.#state.logEndOffset = nextOffset;
    this.#state.sizeInBytes += bytes.length;
    return this.#state.writer.append(segment, position, block, bytes.length, nextOffset);
  }

  #validation(leaderEpoch: LeaderEpoch, origin: AppendOrigin): ValidationOptions {
    let options = this.#validationOptions;
    if (options !== null && options.partitionLeaderEpoch === leaderEpoch && options.origin === origin) return options;
    const config = this.#state.config;
    options = {
      topic: this.topicPartition.topic,
      partition: this.topicPartition.partition,
      compactedTopic: config.cleanupPolicy.compact,
      compressionType: config.compressionType,
      compressionLevels: config.compressionLevels,
      timestampType: config.messageTimestampType,
      timestampBeforeMaxMs: config.messageTimestampBeforeMaxMs,
      timestampAfterMaxMs: config.messageTimestampAfterMaxMs,
      maxMessageBytes: config.maxMessageBytes,
      maxDecompressedMessageBytes: config.maxDecompressedMessageBytes,
      partitionLeaderEpoch: leaderEpoch,
      origin,
    };
    this.#validationOptions = options;
    return options;
  }

  /**
   * Adds the leader epoch of a batch to the epoch cache. The cache may already have a later epoch. That happens if
   * stale metadata made this replica act as the leader of that later epoch, in which it wrote no records. The entry for
   * the later epoch must be dropped, or the log would report the wrong epoch to followers.
   */
  #assignEpoch(leaderEpoch: LeaderEpoch, startOffset: Offset): void {
    if (leaderEpoch !== this.#state.leaderEpochs.latestEpoch) this.#state.leaderEpochs.assign(leaderEpoch, startOffset);
    else if (!this.#state.leaderEpochs.writeBegun()) return;
    if (!this.#state.leaderEpochs.syncsOnAssign) {
      this.#state.writer.addUnsyncedPath(`${this.#state.directory}/${LEADER_EPOCH_CHECKPOINT}`);
    }
    this.#state.writer.addUnsyncedPath(this.#state.directory);
  }

  // ---- segments

  /** Returns all segments, oldest first. Reading `modifiedMs` accesses the file. */
  segmentTimes(): { readonly baseOffset: Offset; readonly modifiedMs: number }[] {
    const { segments } = this.#state;
    return [...segments.closedFrom(segments.firstBaseOffset), segments.active];
  }

  /** Returns the inactive segments, oldest first. Retention chooses from these. */
  deletableSegments(): InactiveSegment[] {
    return this.#state.segments.inactive();
  }

  /** Closes the active segment and starts a new one at logEndOffset. Does nothing if the active segment is empty. */
  roll(): void {
    roll(this.#state);
  }

  /**
   * Called when the records that exist now are about to be aged (base/ages.ts). Retention deletes whole segments, so
   * the aged records must not share a segment with later ones. A log that is only compacted keeps its active segment,
   * because a roll would expose it to the cleaner before `segment.ms` has passed.
   */
  prepareAging(): void {
    if (this.config.cleanupPolicy.delete) roll(this.#state);
  }

  /** Rolls if the active segment is older than `segment.ms`, without waiting for the next append. */
  rollIfAged(): void {
    rollIfAged(this.#state);
  }

  /**
   * Deletes the inactive segments that end at or before `offset`, together with the producer snapshots below the new
   * first segment, and advances the log start offset to that segment. Returns the number of deleted segments.
   */
  deleteSegmentsBefore(offset: Offset): number {
    return deleteSegmentsBefore(this.#state, offset);
  }

  /**
   * Deletes the segments that exceed the current retention settings. If all of them do, the log is rolled first.
   * Returns the number of deleted segments.
   */
  deleteOldSegments(highWatermark: Offset): number {
    return runToCompletion(this.deleteOldSegmentsInSteps(() => highWatermark));
  }

  /**
   * Like `deleteOldSegments`, but deletes one segment per step. `highWatermark` returns null while the log is not being
   * served.
   */
  deleteOldSegmentsInSteps(highWatermark: () => Offset | null): Steps<number> {
    return deleteOldSegments(this.#state, highWatermark);
  }

  // ---- compaction

  get isCleaning(): boolean {
    return this.#state.onAbortCleaning !== null;
  }

  /** Returns the range that can be compacted. `checkpointOffset` is where the last compaction ended, or null. */
  cleanablePart(checkpointOffset: Offset | null, highWatermark: Offset): CleanablePart | null {
    return cleanablePart(this.#state, checkpointOffset, highWatermark);
  }

  /** Describes the segments below `firstUncleanableOffset` for a compaction job. */
  compactionSegments(firstUncleanableOffset: Offset): CompactionSegment[] {
    return compactionSegments(this.#state, firstUncleanableOffset);
  }

  /** Locates the last batch of each active producer. Compaction keeps these batches to preserve the producer state. */
  producerLastBatches(): ProducerLastBatch[] {
    const found: ProducerLastBatch[] = [];
    for (const { producerId, producerEpoch, lastDataOffset } of this.#state.producerState.producers()) {
      found.push({ producerId, producerEpoch, lastDataOffset });
    }
    return found;
  }

  /**
   * Registers a compaction. `abort` is called if the log is truncated, deleted or closed, or loses its compact policy.
   */
  beginCleaning(abort: () => void): void {
    assert(this.#state.onAbortCleaning === null, 'only one compaction may run on a log at a time');
    this.#state.onAbortCleaning = abort;
  }

  /** Aborts a running compaction. No new one starts until each call has been matched by `resumeCleaning`. */
  pauseCleaning(): void {
    this.#state.cleaningPauses++;
    this.#state.abortCleaning();
  }

  resumeCleaning(): void {
    this.#state.cleaningPauses--;
  }

  cleaningEnded({ isComplete = false } = {}): void {
    if (isComplete) this.#state.heldWork?.delete('compaction');
    this.#state.onAbortCleaning = null;
  }

  /**
   * Replaces a group of inactive segments with their compacted segment. The compaction must not have been aborted.
   * Returns `held` if another program's open file has aborted it.
   */
  replaceSegments(group: CleanedGroup): 'held' | undefined {
    return replaceSegments(this.#state, group);
  }

  /** Reports that another program's open file keeps a compaction from starting or finishing. */
  cleaningPostponed(error: unknown): void {
    this.#state.postponed('compaction', error);
  }

  // ---- reading

  /**
   * Reads whole batches up to `maxBytes`. A read from the tail cache returns synchronously; any other returns a promise
   * that never rejects. The read fails if `fetchOffset` is outside [logStartOffset, logEndOffset].
   */
  read(fetchOffset: Offset, maxBytes: number, options: ReadOptions): LogReadResult | Promise<LogReadResult> {
    return this.#reader().read(fetchOffset, maxBytes, options);
  }

  /**
   * Returns the first record whose timestamp is at least `timestampMs`, or null if there is none. Rejects with
   * StorageError. A caller that searches many logs at once passes its time-slicing budget.
   */
  async offsetForTimestamp(timestampMs: Long, timeBudget?: SliceBudget): Promise<TimestampOffset | null> {
    return this.#search(timeBudget, () =>
      this.#reader().offsetForTimestamp(timestampMs, () => this.logStartOffset, timeBudget),
    );
  }

  /**
   * Returns the first record that has the largest timestamp, or null if there is none. Errors and `timeBudget` are
   * handled as in `offsetForTimestamp`.
   */
  async maxTimestampOffset(timeBudget?: SliceBudget): Promise<TimestampOffset | null> {
    // Read the largest timestamp before `#search` waits for pending writes. A value read after the wait could belong to
    // a record that is not in the file yet, and the search would not find that record.
    const timestampMs = this.#reader().maxTimestampMs();
    return this.#search(timeBudget, () =>
      timestampMs < 0 ? null : this.#reader().offsetForTimestamp(timestampMs, () => 0, timeBudget),
    );
  }

  /**
   * Runs `find` once pending writes are in the file. The time budget is checked after that wait, immediately before the
   * search. If it were checked earlier, many searches would pass the check before any of them had used the budget.
   */
  async #search(
    timeBudget: SliceBudget | undefined,
    find: () => Promise<TimestampOffset | null> | null,
  ): Promise<TimestampOffset | null> {
    await this.#state.writer.settled();
    if (timeBudget?.isSpent()) await timeBudget.nextIteration();
    return find();
  }

  #reader(): LogReads {
    this.#reads ??= new LogReads(this.#state);
    return this.#reads;
  }

  // ---- epochs

  /** Returns the end offset of an epoch (KIP-101, KIP-279), or null if no epoch at or above it is known. */
  endOffsetForEpoch(leaderEpoch: LeaderEpoch): EpochEndOffset | null {
    return this.#state.leaderEpochs.endOffsetFor(leaderEpoch, this.#state.logEndOffset);
  }

  /** The epoch of the record at `offset`; -1 when not known. */
  epochForOffset(offset: Offset): LeaderEpoch {
    return this.#state.leaderEpochs.epochForOffset(offset);
  }

  /** Where each leader epoch begins, oldest first. */
  get leaderEpochs(): readonly EpochEntry[] {
    return this.#state.leaderEpochs.entries();
  }

  /** Called by a new leader, so that its epoch has a start offset even before its first record. */
  assignEpochStartOffset(leaderEpoch: LeaderEpoch, startOffset: Offset): void {
    if (this.offline) return;
    try {
      if (leaderEpoch > this.latestEpoch) this.#state.leaderEpochs.begin(leaderEpoch, startOffset);
    } catch (error) {
      this.#state.diskFailed(error); // The epoch is then assigned by its first append.
    }
  }

  // ---- producers and transactions

  /**
   * Returns the first offset of the oldest unstable transaction, capped at `highWatermark`. A transaction is unstable
   * until its marker is below `highWatermark`. The high watermark must not decrease between calls.
   */
  lastStableOffset(highWatermark: Offset): Offset {
    return this.#state.lastStableOffset(highWatermark);
  }

  /**
   * Returns the aborted transactions that overlap [fetchOffset, endOffset), sorted by first offset. Throws
   * StorageError.
   */
  abortedTransactions(fetchOffset: Offset, endOffset: Offset): AbortedTransaction[] {
    return this.#reader().abortedTransactions(fetchOffset, endOffset);
  }

  /** Whether the producer has an open transaction with exactly this epoch, as KIP-890 verification requires. */
  hasOngoingTransaction(producerId: number, producerEpoch: ProducerEpoch): boolean {
    const entry = this.#state.producerState.producer(producerId);
    return entry !== undefined && entry.producerEpoch === producerEpoch && entry.currentTransactionFirstOffset >= 0;
  }

  /**
   * Called before asking the coordinator whether a batch belongs to an open transaction. The caller passes the returned
   * guard to the append. Returns null if the transaction is already open in this log, and so already verified.
   */
  startTransactionVerification(producer: VerifiedProducer): TransactionGuard | null {
    return this.#state.producerState.startVerification(producer, this.#state.environment.clock.nowMs());
  }

  /** Removes the producers that have been idle for `producer.id.expiration.ms`. */
  removeExpiredProducers(): void {
    const { producerState, environment } = this.#state;
    producerState.removeExpired(environment.clock.nowMs(), ({ lastTimestampMs, lastDataOffset }) => {
      // The timestamp covers a marker after the last batch. The offset covers a new batch with an old timestamp.
      const ageMs = environment.ages?.ofTime(clampLong(lastTimestampMs)) ?? 0;
      return lastDataOffset < this.logStartOffset ? ageMs : Math.min(ageMs, this.#state.addedAgeMs(lastDataOffset));
    });
  }

  activeProducers(): ActiveProducer[] {
    const found: ActiveProducer[] = [];
    for (const entry of this.#state.producerState.producers()) {
      found.push({
        producerId: entry.producerId,
        producerEpoch: entry.producerEpoch,
        lastSequence: entry.lastSequence,
        lastTimestampMs: entry.lastTimestampMs,
        coordinatorEpoch: entry.coordinatorEpoch,
        currentTransactionStartOffset: entry.currentTransactionFirstOffset,
      });
    }
    return found;
  }

  // ---- holes

  /** Where the first pending hole begins (recovery/holes.ts), or null. It is at least `logStartOffset`. */
  get holeOffset(): Offset | null {
    const { holes } = this.#state;
    return holes.length === 0 ? null : Math.max(holes[0]!.startOffset, this.logStartOffset);
  }

  /** Makes the pending holes a permanent part of the log. A new leader calls this before it serves anything. */
  acceptHoles(): void {
    const state = this.#state;
    for (const hole of state.holes) {
      state.environment.logger.warn('the leader has lost the records of a segment; serving the records after them', {
        log: state.name,
        firstLostOffset: hole.startOffset,
        nextOffset: hole.endOffset,
      });
      try {
        if (!this.offline) acceptHole(state, hole);
      } catch (error) {
        if (isFailedSync(error)) state.writer.fail(error);
        else state.diskFailed(error);
      }
    }
    state.holes = [];
  }

  /** Removes the first pending hole and everything after it, under the conditions of `truncateTo`. */
  async truncateAtHole(): Promise<void> {
    const offset = this.holeOffset;
    if (offset === null) return;
    await (offset > this.logStartOffset ? this.truncateTo(offset) : this.truncateFullyAndStartAt(offset));
  }

  // ---- truncation

  /**
   * Removes all records from `offset` on, including the whole batch that contains `offset`. If `offset` is the log end
   * offset, this only drops a leader epoch that starts there and has no records. Such an epoch would otherwise conflict
   * with the leader's epochs forever. The caller must not append until the truncation completes. Rejects with
   * StorageError.
   */
  truncateTo(offset: Offset): Promise<void> {
    return truncateTo(this.#state, offset);
  }

  /**
   * Durably copies the batches from `offset` on that may have been acknowledged, and warns if there are any. The caller
   * must not append meanwhile. Rejects with StorageError, which satisfies `isPostponed` if the disk is full.
   */
  saveRecordsFrom(offset: Offset, bounds: AcknowledgedBounds): Promise<void> {
    return saveRecordsFrom(this.#state, offset, bounds);
  }

  /** Empties the log, and sets its start and end offsets to `offset`. Rejects with StorageError. */
  truncateFullyAndStartAt(offset: Offset): Promise<void> {
    return truncateFullyAndStartAt(this.#state, offset);
  }

  /**
   * Advances the log start offset, at most to logEndOffset. This happens for DeleteRecords, after a raft snapshot, and
   * when a follower adopts the leader's start offset. Returns false if `offset` is not above the current start offset.
   * The new offset is checkpointed shortly afterwards.
   */
  advanceLogStartOffset(offset: Offset): boolean {
    return this.#state.advanceLogStartOffset(offset);
  }

  /** Sets the one listener that is called before the log start offset advances, which retention does on its own. */
  onStartAdvancing(listener: () => void): void {
    this.#state.onStartAdvancing = listener;
  }

  /** The log start offset that survives a crash; at most `logStartOffset`. */
  get savedLogStartOffset(): Offset {
    return this.#state.savedLogStartOffset;
  }

  /** Whether a power loss could undo a change to the folder's entries, such as the removal of a segment. */
  get isFolderUnsynced(): boolean {
    return this.#state.writer.awaitsSync(this.#state.directory);
  }

  /** Called by the log directory when its checkpoint durably holds `offset`. */
  logStartOffsetSaved(offset: Offset): void {
    this.#state.savedLogStartOffset = Math.min(offset, this.logStartOffset);
  }

  /** Checkpoints the log start offset now. Never rejects: `savedLogStartOffset` shows whether it succeeded. */
  saveLogStartOffset(): Promise<void> {
    return this.#state.environment.saveLogStartOffsets();
  }

  // ---- flushing and closing

  /**
   * Resolves when everything appended so far is in the file and, if the flush policy requires it, synced. Rejects with
   * StorageError.
   */
  written(): Promise<void> {
    return this.#state.writer.drained();
  }

  /** Resolves when everything appended so far is in the file, or when writes are paused. */
  settled(): Promise<void> {
    return this.#state.writer.settled();
  }

  /** Deletes the records, even those whose writes are paused. The offsets and the producer state are kept. */
  discardRecords(): void {
    this.roll();
    if (this.#state.segments.active.size === 0) this.#state.writer.skipPausedWrites();
    this.deleteSegmentsBefore(this.logEndOffset);
  }

  /** If writes are paused, retries them without waiting for the next periodic attempt. */
  retryPausedWrites(): void {
    if (this.#state.writer.pauseCause !== null) this.#state.writer.retryPausedWrites();
  }

  /** Resolves when everything appended so far is synced. Rejects with StorageError. */
  async flush(): Promise<void> {
    await this.#state.writer.drained();
    await this.#state.writer.sync();
  }

  /**
   * Writes and syncs what `close` would, so that `close` has nothing to do unless the log changes again. The log stays
   * in use meanwhile. Never rejects: if disk space or file descriptors have run out, the work is left to `close`.
   */
  async syncWhileIdle(): Promise<void> {
    const { segments, writer } = this.#state;
    const isWriting = this.writtenEndOffset < this.logEndOffset;
    if (this.offline || isWriting || !segments.active.hasFile || this.#hasNothingToPersist()) return;
    try {
      const hasAddedEntry = segments.active.becomeInactive();
      this.#writeCleanFiles({ needsSync: true, isIdle: true });
      // The segment is still active, so its time index must grow as if it had never had a final entry.
      if (hasAddedEntry) segments.active.timeIndex.withdrawLast();
    } catch (error) {
      if (isFailedSync(error)) writer.fail(error);
      else this.#state.diskFailed(error);
      return;
    }
    this.#cleanEndOffset = this.logEndOffset;
    this.#cleanTruncations = this.#state.truncations;
    await writer.sync({ isBackground: true }).catch(() => {}); // The writer has already reported the error.
  }

  /**
   * Syncs everything, including indexes and producer state, so the next start skips recovery. Rejects with
   * StorageError. Apache Kafka trusts these files too. A segment or an index is synced only if it has changed, but the
   * folder of a changed log always is, because the producer snapshot is a new file.
   */
  async close(): Promise<void> {
    if (this.#state.closed) return;
    this.#state.abortCleaning();
    if (this.#state.writer.failure !== null) {
      this.#state.closed = true;
      this.#state.segments.closeFiles();
      return;
    }
    // Wait for the write in flight, because it may still find the disk full.
    await this.#state.writer.settled();
    if (this.#state.writer.pauseCause !== null) {
      this.#state.writer.retryPausedWrites();
      await this.#state.writer.settled();
      // If the disk is still full, drop the queued appends, which were never acknowledged. The next start runs
      // recovery.
      if (this.#state.writer.pauseCause !== null) this.#state.writer.fail(this.#state.writer.pauseCause);
    }
    await this.#state.writer.drained();
    if (this.#hasNothingToPersist()) {
      this.#state.closed = true;
      this.#state.writer.cancelFlushTimer();
      this.#state.segments.closeFiles();
      this.#state.tail.clear();
      return;
    }
    try {
      this.#state.segments.active.becomeInactive();
      this.#writeCleanFiles({ needsSync: !isSnapshotDispensable(this.#state) });
    } catch (error) {
      this.#state.writer.fail(error);
    }
    await this.#state.writer.sync();
    this.#state.closed = true;
    this.#state.writer.cancelFlushTimer();
    this.#state.segments.closeFiles();
    this.#state.tail.clear();
  }

  /** Writes the files that a start trusts after a clean shutdown, and adds them to the writer's next sync. */
  #writeCleanFiles(snapshot: SnapshotOptions): void {
    const { segments, writer } = this.#state;
    // Sync the directory too. If a power loss removed a new transaction index, the next start would not notice,
    // because it treats a missing transaction index as empty.
    writer.addUnsyncedPath(this.#state.directory);
    for (const segment of segments.all()) {
      for (const path of segment.persistIndexes()) writer.addUnsyncedPath(path);
    }
    this.#state.leaderEpochs.persist();
    takeProducerSnapshot(this.#state, snapshot);
  }

  /** Whether closing has nothing to write or sync, because everything is on disk or the log never had a record. */
  #hasNothingToPersist(): boolean {
    if (this.#state.leaderEpochs.isDirty) return false;
    // A log without records needs no sync. If a power loss removes its folder, the next start creates it again.
    if (!this.#state.segments.active.hasFile) return true;
    return (
      this.#cleanEndOffset === this.#state.logEndOffset &&
      this.#cleanTruncations === this.#state.truncations &&
      this.#state.writer.isSynced &&
      this.#state.producerState.mapEndOffset <= this.#state.producerState.snapshotOffset &&
      !this.#state.segments.all().some((segment) => segment.hasUnwrittenIndexes)
    );
  }

  /** Rejects all waiting callers. Called by the log directory when it fails or the log is deleted. */
  stop(error: StorageError): void {
    this.#state.abortCleaning();
    this.#state.writer.stop(error);
    this.#state.segments.closeFiles();
    this.#state.tail.written(this.#state.logEndOffset);
    this.#state.tail.clear();
  }

  /** Closes the files before the folder is renamed, which Windows requires. No I/O may be in flight. */
  closeFiles(): void {
    this.#state.segments.closeFiles();
  }

  /** Called by the log directory after it has renamed the folder. */
  moveTo(directory: string): void {
    this.#state.writer.moved(this.#state.directory, directory);
    this.#state.directory = directory;
    this.#state.segments.moveTo(directory);
    this.#state.leaderEpochs.moveTo(`${directory}/${LEADER_EPOCH_CHECKPOINT}`);
  }

  /** Called by the log directory for a new log, so that the first sync includes the folder and its first files. */
  created(): void {
    this.#state.isTopicIdCovered = false;
    this.#state.fileCreated();
    this.#state.writer.folderCreated();
  }

  #writesPausedError(reason: StorageError): FailedAppend {
    return this.#failed(
      'KAFKA_STORAGE_ERROR',
      `${this.#state.name} is temporarily not accepting appends: ${reason.message}`,
    );
  }

  #storageError(): FailedAppend {
    return this.#failed('KAFKA_STORAGE_ERROR', `The log directory of ${this.#state.name} is offline.`);
  }

  #failed(error: ErrorName, message: string | null, recordErrors: FailedAppend['recordErrors'] = []): FailedAppend {
    return { kind: 'failed', error, message, recordErrors, logStartOffset: this.#state.logStartOffset };
  }
}
