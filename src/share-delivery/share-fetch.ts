/**
 * The long poll of one ShareFetch request. It passes over its partitions whenever one of them wakes it, until it has
 * acquired records or its wait is over. Nothing is acquired before `minBytes` are available, so no lock runs down while
 * the request waits.
 */
import type { Offset } from '../base/flavor.ts';
import { noRecords, PARTITIONS_PER_BUDGET_CHECK } from '../replication/fetch-records.ts';
import type { ErrorName } from '../wire/errors.ts';
import { acquireRecords } from './acquire-records.ts';
import type { AcquiredRange, AcquireOptions } from './acquisition.ts';
import type { FetchWait } from './fetch-wait.ts';
import type { ShareDependencies } from './share-dependencies.ts';
import type { SharePartition } from './share-partition.ts';
import type { SessionPartition, ShareSession } from './share-sessions.ts';

export interface ShareFetchRequest extends AcquireOptions {
  readonly session: ShareSession;
  /** The partitions of the session that exist and that the client may read. */
  readonly partitions: readonly SessionPartition[];
  readonly maxWaitMs: number;
  readonly minBytes: number;
  readonly maxBytes: number;
}

export interface ShareFetchResult {
  readonly partition: SessionPartition;
  readonly error: ErrorName;
  readonly records: Buffer;
  readonly ranges: readonly AcquiredRange[];
  /** The partition that holds the locks of `ranges`. The locks are void once it has closed. */
  readonly source?: Pick<SharePartition, 'isClosed'>;
}

export function emptyResult(partition: SessionPartition, error: ErrorName): ShareFetchResult {
  return { partition, error, records: noRecords, ranges: [] };
}

export interface ShareSource {
  open(partition: SessionPartition): SharePartition | ErrorName;
  /** While this is true, a fetch neither opens partitions nor acquires records. */
  isPaused(): boolean;
}

interface Target {
  readonly partition: SessionPartition;
  share: SharePartition | null;
  error: ErrorName;
  /** The records that have been counted towards `minBytes`. */
  measured: { readonly fetchOffset: Offset; nextOffset: Offset; bytes: number } | null;
}

export class ShareFetch {
  readonly #dependencies: ShareDependencies;
  readonly #request: ShareFetchRequest;
  readonly #wait: FetchWait;
  readonly #source: ShareSource;
  readonly #targets: Target[];

  constructor(dependencies: ShareDependencies, request: ShareFetchRequest, wait: FetchWait, source: ShareSource) {
    this.#dependencies = dependencies;
    this.#request = request;
    this.#wait = wait;
    this.#source = source;
    this.#targets = request.partitions.map((partition) => ({ partition, share: null, error: 'NONE', measured: null }));
  }

  /** As in Kafka, a partition has no result if it is still loading or if its in-flight limit is reached. */
  async run(): Promise<ShareFetchResult[]> {
    const { timeBudget } = this.#dependencies;
    const { waits } = this.#request.session;
    waits.add(this.#wait);
    try {
      while (this.#isWanted()) {
        if (this.#source.isPaused()) {
          if (this.#wait.isOver) break;
          await this.#wait.next();
          continue;
        }
        let index = 0;
        for (const target of this.#targets) {
          if (++index % PARTITIONS_PER_BUDGET_CHECK === 0 && timeBudget.isSpent()) await timeBudget.nextIteration();
          this.#attach(target);
        }
        const isLast = this.#wait.isOver || this.#mustReportErrors();
        if (isLast || this.#request.minBytes <= 1 || (await this.#hasMinBytes())) {
          const results = await this.#acquire();
          if (isLast || this.#mustReportErrors() || results.some(({ ranges }) => ranges.length > 0)) return results;
          const isLoaded = results.length === this.#targets.length;
          if (this.#request.minBytes <= 0 && isLoaded) return results;
        }
        await this.#wait.next();
      }
      return [];
    } finally {
      waits.delete(this.#wait);
      for (const { share } of this.#targets) share?.waiters.delete(this.#wait);
    }
  }

  readonly #isWanted = (): boolean => {
    const { isOpen, connection } = this.#request.session;
    return isOpen && connection.hasClientLeft !== true;
  };

  /** Finds the target's share partition, or its successor if it has been dropped. */
  #attach(target: Target): void {
    if (target.error !== 'NONE' || target.share?.isClosed === false) return;
    const failure = target.share?.loadFailure ?? null;
    if (failure !== null) {
      // The Java client throws COORDINATOR_NOT_AVAILABLE to the application, so the next fetch just loads again.
      if (failure.error !== 'COORDINATOR_NOT_AVAILABLE') target.error = failure.error;
      return;
    }
    const share = this.#source.open(target.partition);
    if (typeof share === 'string') {
      target.error = share;
      return;
    }
    if (target.share === null) share.log.metrics.fetchRequested();
    share.touch();
    share.waiters.add(this.#wait);
    target.share = share;
  }

  /** A client should learn of a new leader at once. Other errors, and repeats, wait so that the client does not spin. */
  #mustReportErrors(): boolean {
    return this.#targets.some(({ error, partition }) => error === 'NOT_LEADER_OR_FOLLOWER' && !partition.wasRedirected);
  }

  async #acquire(): Promise<ShareFetchResult[]> {
    const { timeBudget } = this.#dependencies;
    const { session, mode, batchSize } = this.#request;
    let { maxRecords, maxBytes } = this.#request;
    const results: ShareFetchResult[] = [];
    for (const target of this.#targets) {
      const { partition, share } = target;
      const fetchOffset = target.error === 'NONE' ? (share?.nextFetchOffset() ?? null) : null;
      if (share === null || fetchOffset === null) {
        if (target.error !== 'NONE') results.push(emptyResult(partition, target.error));
        continue;
      }
      if (maxRecords <= 0 || maxBytes <= 0 || fetchOffset >= share.readableEndOffset) {
        results.push(emptyResult(partition, 'NONE'));
        continue;
      }

      const acquired = await acquireRecords(this.#dependencies, share, {
        memberId: session.memberId,
        mode,
        batchSize,
        maxRecords,
        maxBytes,
        minOneBatch: maxBytes === this.#request.maxBytes,
        isWanted: () => this.#isWanted() && !this.#source.isPaused(),
      });
      if (typeof acquired === 'string') {
        share.log.metrics.fetchFailed();
        target.error = acquired;
        results.push(emptyResult(partition, acquired));
        continue;
      }

      const { records, ranges, count } = acquired;
      maxRecords -= count;
      maxBytes -= records.length;
      share.log.metrics.fetched(records.length, false);
      results.push({ partition, error: 'NONE', records, ranges, source: share });
      if (maxRecords > 0 && this.#targets.length > 1 && timeBudget.isSpent()) await timeBudget.nextIteration();
    }

    return results;
  }

  /** Measures the readable bytes without acquiring them. Each call reads only what has been appended since the last. */
  async #hasMinBytes(): Promise<boolean> {
    const { readBuffers: buffers } = this.#dependencies;
    let missingBytes = this.#request.minBytes;
    for (const target of this.#targets) {
      const { share } = target;
      const fetchOffset = share?.nextFetchOffset() ?? null;
      if (share === null || fetchOffset === null) continue;
      if (target.measured?.fetchOffset !== fetchOffset) {
        target.measured = { fetchOffset, nextOffset: fetchOffset, bytes: 0 };
      }
      const { measured } = target;
      const endOffset = share.readableEndOffset;
      if (measured.nextOffset < endOffset) {
        const read = await share.log.read(measured.nextOffset, missingBytes, { minOneBatch: true, endOffset, buffers });
        if (read.kind === 'failed') return true;
        measured.bytes += read.records.length;
        measured.nextOffset = read.nextOffset;
        buffers?.give(read.records);
        // The next batch exceeds the missing bytes or is in another segment.
        if (read.nextOffset < endOffset) return true;
      }
      missingBytes -= measured.bytes;
      if (missingBytes <= 0) return true;
    }
    return false;
  }
}
