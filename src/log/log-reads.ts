/**
 * Reads one log, from the tail cache if the reader keeps up (log-tail.ts) and otherwise from the files (log-reader.ts).
 * A file read restarts if the log is truncated or segments are deleted while it is in flight.
 */

import { errorMessage } from '../base/error-text.ts';
import type { Offset } from '../base/flavor.ts';
import type { Long } from '../base/long.ts';
import { PackageLoadError } from '../base/packages.ts';
import { runToCompletion, type SliceBudget, type Steps } from '../base/steps.ts';
import { runLargeBatch } from '../wire/records/large-batch-queue.ts';
import { nextOffset } from '../wire/records/record-batch.ts';
import { RecordStream } from '../wire/records/record-stream.ts';
import { findInBatch } from './log-reader.ts';
import type { LogState } from './log-state.ts';
import type { FailedRead, LogReadResult, ReadOptions, TimestampOffset } from './log-types.ts';
import type { EarlierBatches } from './producers/earlier-batches.ts';
import { RetrySearch } from './producers/retry-search.ts';
import type { AbortedTransaction } from './segment/transaction-index.ts';
import { CorruptFileError, isDiskError, isShortage, StorageError } from './storage-error.ts';

const EMPTY = Buffer.alloc(0);

export class LogReads {
  readonly #log: LogState;
  #retrySearch: RetrySearch | null = null;

  constructor(log: LogState) {
    this.#log = log;
  }

  /** Implements `PartitionLog.read`. */
  read(fetchOffset: Offset, maxBytes: number, options: ReadOptions): LogReadResult | Promise<LogReadResult> {
    const log = this.#log;
    const { tail } = log;
    const failure = this.#checkReadable(fetchOffset);
    if (failure !== null) return failure;

    const endOffset = Math.min(options.endOffset, log.logEndOffset);
    if (fetchOffset >= endOffset || (maxBytes <= 0 && !options.minOneBatch)) {
      return { kind: 'records', records: EMPTY, fetchOffset, nextOffset: fetchOffset };
    }

    if (fetchOffset < tail.startOffset) return this.#readFiles(fetchOffset, maxBytes, { ...options, endOffset });
    const result = { nextOffset: fetchOffset };
    const records = tail.read(fetchOffset, maxBytes, { ...options, endOffset }, result);
    return { kind: 'records', records, fetchOffset, nextOffset: result.nextOffset };
  }

  #checkReadable(fetchOffset: Offset): FailedRead | null {
    const log = this.#log;
    const { name } = log;
    if (log.offline) {
      return { kind: 'failed', error: 'KAFKA_STORAGE_ERROR', message: `The log directory of ${name} is offline.` };
    }
    if (fetchOffset >= log.logStartOffset && fetchOffset <= log.logEndOffset) return null;
    return {
      kind: 'failed',
      error: 'OFFSET_OUT_OF_RANGE',
      message:
        `Offset ${fetchOffset} is out of range for ${name}, whose log starts at ${log.logStartOffset} and ends at ` +
        `${log.logEndOffset}. Fetch from an offset in that range.`,
    };
  }

  async #readFiles(fetchOffset: Offset, maxBytes: number, options: ReadOptions): Promise<LogReadResult> {
    const log = this.#log;
    const { segments } = log;
    const { pending } = log.environment.files;
    for (;;) {
      if (pending.isFull) await pending.turn();
      const failure = this.#checkReadable(fetchOffset);
      if (failure !== null) return failure;

      const truncationsBefore = log.truncations;
      try {
        const found = await segments.read(fetchOffset, maxBytes, options, log.config.indexIntervalBytes);
        if (truncationsBefore !== log.truncations) continue;
        if (found !== null) {
          return { kind: 'records', records: found.records, fetchOffset, nextOffset: found.nextOffset };
        }
        return { kind: 'records', records: EMPTY, fetchOffset, nextOffset: fetchOffset };
      } catch (error) {
        // The error is not a disk failure if the log was closed, deleted or truncated during the read.
        if (log.offline) return this.#checkReadable(fetchOffset)!;
        if (truncationsBefore !== log.truncations) continue;
        const message = this.#failed(error, { fetchOffset });
        // Clients retry a storage error for ever, but report corrupt data to the application.
        return {
          kind: 'failed',
          error: error instanceof CorruptFileError ? 'CORRUPT_MESSAGE' : 'KAFKA_STORAGE_ERROR',
          message,
        };
      }
    }
  }

  /**
   * Like `PartitionLog.offsetForTimestamp`, but searches only written records at or after `startOffset()`. A search that
   * reaches a large batch starts again in time slices, so it holds no batch while it waits for its turn.
   */
  async offsetForTimestamp(
    timestampMs: Long,
    startOffset: () => Offset,
    timeBudget: SliceBudget | undefined,
  ): Promise<TimestampOffset | null> {
    const log = this.#log;
    const search = (readsLarge: boolean) => this.#findRecord(timestampMs, startOffset, readsLarge);
    let found = this.#search(() => runToCompletion(search(timeBudget === undefined)));
    if (found === 'large' && timeBudget !== undefined) {
      found = await runLargeBatch(search(true), timeBudget, () => !log.offline).catch((error: unknown) =>
        this.#searchFailed(error),
      );
    }
    return this.#search(() => (found === 'large' ? null : found));
  }

  /** The search restarts if the log changes during a pause in a way that affects its result. */
  *#findRecord(
    timestampMs: Long,
    startOffset: () => Offset,
    readsLarge: boolean,
  ): Steps<TimestampOffset | null | 'large'> {
    const log = this.#log;
    for (let from = startOffset(); ;) {
      const search = { timestampMs, startOffset: from };
      const stored = log.segments.findBatch(search);
      if (stored === null) return null;
      const records = new RecordStream(stored, { recordSizeMax: log.config.maxDecompressedMessageBytes });
      if (records.isLarge && !readsLarge) return 'large';
      const { truncations } = log;
      const found = yield* findInBatch(stored, records, search);
      if (truncations !== log.truncations) from = startOffset();
      else if (found !== null && found.offset >= startOffset()) return found;
      else from = Math.max(startOffset(), found === null ? nextOffset(stored, 0) : found.offset);
    }
  }

  /** Implements `PartitionLog.searchForRetry`. */
  async searchForRetry(earlier: EarlierBatches): Promise<FailedRead | null> {
    const log = this.#log;
    const truncationsBefore = log.truncations;
    try {
      this.#retrySearch ??= new RetrySearch(log);
      await this.#retrySearch.advance(earlier);
      return null;
    } catch (error) {
      if (log.offline || truncationsBefore !== log.truncations) return null;
      const message = this.#failed(error, {});
      // Corrupt data has ended the search, so a retry of the batch would not help.
      return error instanceof CorruptFileError ? null : { kind: 'failed', error: 'KAFKA_STORAGE_ERROR', message };
    }
  }

  /** Returns the largest timestamp of all appended records, or -1 if none has a timestamp. */
  maxTimestampMs(): Long {
    return this.#search(() => this.#log.segments.maxTimestampMs);
  }

  /** Implements `PartitionLog.abortedTransactions`. */
  abortedTransactions(fetchOffset: Offset, endOffset: Offset): AbortedTransaction[] {
    return this.#search(() => this.#log.segments.abortedTransactions(fetchOffset, endOffset));
  }

  #search<Found>(find: () => Found): Found {
    const log = this.#log;
    if (log.offline) throw log.writer.failure ?? new StorageError(`${log.name} is closed`);
    try {
      return find();
    } catch (error) {
      return this.#searchFailed(error);
    }
  }

  #searchFailed(error: unknown): never {
    if (error instanceof PackageLoadError) throw error;
    throw new StorageError(this.#failed(error, {}), { cause: error });
  }

  /** Logs a failed read, reports a disk error to the log, and returns the error's message. */
  #failed(error: unknown, details: object): string {
    const log = this.#log;
    if (isDiskError(error) || isShortage(error)) log.diskFailed(error);
    const reason = errorMessage(error);
    log.environment.logger.error('could not read from a log', { log: log.name, ...details, reason });
    return reason;
  }
}
