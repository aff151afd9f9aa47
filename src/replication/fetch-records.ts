/**
 * The Fetch path. It reads the available records and waits if there are too few (Kafka's fetchMessages and
 * DelayedFetch).
 *
 * The response is immediate if the client does not want to wait, if `minBytes` are available, or if there is something
 * else to report, such as an error. Otherwise the request registers with each of its partitions and waits until enough
 * bytes are readable, a partition's leadership changes or `maxWaitMs` passes. All partitions are then read again. There
 * is no polling.
 *
 * Size limits (KIP-74): the first partition with data returns its first batch whole, however large. All further bytes
 * respect the partition and request limits.
 *
 * Requests with thousands of partitions, or with reads from files, are time-sliced. Each partition is then read at a
 * different moment, which Kafka's guarantees allow. A request starts to wait only after all its partitions have been
 * read. Before it waits, it checks whether any offsets advanced during the reads.
 *
 * Hot path: data in the log's tail cache is served without a promise or a copy. Results refer to the log's buffers.
 */

import type { BufferPool } from '../base/buffer-pool.ts';
import type { Timer, TimerHandle } from '../base/clock.ts';
import type { LeaderEpoch, Offset } from '../base/flavor.ts';
import type { SliceBudget } from '../base/steps.ts';
import { type Uuid, ZERO_UUID } from '../base/uuid.ts';
import { StorageError } from '../log/storage-error.ts';
import type { ErrorName } from '../wire/errors.ts';
import { buildEndTransactionBatch } from '../wire/records/control-batch.ts';
import { baseOffset, NO_TIMESTAMP } from '../wire/records/record-batch.ts';
import { buildBatch } from '../wire/records/records.ts';
import type { FetchWaiter, Partition } from './partition.ts';
import type { PartitionLookup } from './partition-lookup.ts';
import type { AbortedTransaction, LogReadResult } from './replica-log.ts';
import type { ReplicationThrottle } from './replication-throttle.ts';

/** The fetch parameters for one partition. Fetch sessions keep these objects between requests. */
export interface FetchPartition {
  readonly topic: string;
  /** The zero UUID if the request identifies the topic by name. */
  readonly topicId: Uuid;
  readonly partition: number;
  readonly fetchOffset: Offset;
  readonly partitionMaxBytes: number;
  /** -1 if the client does not know the leader epoch. */
  readonly currentLeaderEpoch: LeaderEpoch;
  /** The epoch of the last record that the fetcher has. A value of -1 skips the check for log divergence. */
  readonly lastFetchedEpoch: LeaderEpoch;
  /** The follower's log start offset, or -1 for a consumer. */
  readonly fetcherLogStartOffset: Offset;
}

export type FetchIsolation = 'log-end' | 'high-watermark' | 'transactions-committed';

export interface FetchRequest {
  /** The broker id of a follower, -1 for a consumer, or -2 for a debugging tool. */
  readonly replicaId: number;
  /** The follower's broker epoch, or -1 if the request does not include it. */
  readonly replicaEpoch: number;
  /** Whether only the leader may serve the fetch. From version 11 on, consumers may read from followers (KIP-392). */
  readonly leaderOnly: boolean;
  readonly isolation: FetchIsolation;
  readonly maxWaitMs: number;
  readonly minBytes: number;
  readonly maxBytes: number;
  readonly partitions: readonly FetchPartition[];
  /**
   * Returns the replica that a consumer should be redirected to, or null if this broker should serve the consumer. The
   * function is absent if consumers are never redirected.
   */
  readonly preferredReplica?: ((partition: Partition, fetchOffset: Offset) => number | null) | undefined;
  /** Called if the fetch has to wait. `end` ends the wait early, and the returned timer is cancelled when it ends. */
  readonly onWait?: ((end: () => void) => TimerHandle) | undefined;
  /** Whether a redirected consumer needs a transaction marker in place of an empty batch. */
  readonly needsMarker?: boolean;
  /** Present if the fetch skips idle partitions, which are appended to `partitions` when they change. */
  readonly growing?: GrowingFetch | undefined;
}

export interface GrowingFetch {
  /** It is set when the fetch begins to wait. */
  waiting: { include(partition: Partition): void; end(): void } | null;
}

/** The result for one partition. Results are in request order. */
export interface FetchResult {
  readonly request: FetchPartition;
  readonly error: ErrorName;
  /** This offset and the next two are -1 if there is an error. */
  readonly highWatermark: Offset;
  readonly lastStableOffset: Offset;
  readonly logStartOffset: Offset;
  readonly records: Buffer;
  /** Null unless the isolation level is `transactions-committed`. */
  readonly abortedTransactions: readonly AbortedTransaction[] | null;
  /** The point where the fetcher's log diverges from the leader's (KIP-595), or null if it does not. */
  readonly divergingEpoch: { readonly epoch: LeaderEpoch; readonly endOffset: Offset } | null;
  /** The replica that the consumer should fetch from (KIP-392), or `noPreferredReplica`. */
  readonly preferredReadReplica: number;
  /** The records come after those that the consumer asked for, because `emptyTopic` has deleted those. */
  readonly skipsEmptied?: true;
}

export interface FetchServices {
  readonly partitions: PartitionLookup;
  readonly timer: Timer;
  /** The time budget for requests with thousands of partitions. */
  readonly timeBudget: SliceBudget;
  /** Throttles followers that are not in the ISR. */
  readonly throttle: Pick<ReplicationThrottle, 'isOverLimit' | 'responded' | 'sent'>;
  /**
   * A pool of buffers for records that only one response uses. The code that sends the response returns the buffers to
   * the pool.
   */
  readonly readBuffers?: BufferPool | undefined;
  /** Returns false if too many fetches are already waiting. The request then returns the available data immediately. */
  mayWait(): boolean;
  waitBegan(waiter: FetchWaiter): void;
  waitEnded(waiter: FetchWaiter): void;
}

/** The number of partitions that are read between checks of the time budget. */
export const PARTITIONS_PER_BUDGET_CHECK = 256;

export const noPreferredReplica = -1;
export const noRecords: Buffer = Buffer.alloc(0);

export function failedFetch(request: FetchPartition, error: ErrorName): FetchResult {
  return {
    request,
    error,
    highWatermark: -1,
    lastStableOffset: -1,
    logStartOffset: -1,
    records: noRecords,
    abortedTransactions: null,
    divergingEpoch: null,
    preferredReadReplica: noPreferredReplica,
  };
}

export function fetchRecords(services: FetchServices, request: FetchRequest): FetchResult[] | Promise<FetchResult[]> {
  const read = new FetchRead(services, request, true);
  const pending = read.run();
  if (pending === null) return respondOrWait(services, request, read);
  return pending.then(() => respondOrWait(services, request, read));
}

function respondOrWait(
  services: FetchServices,
  request: FetchRequest,
  read: FetchRead,
): FetchResult[] | Promise<FetchResult[]> {
  if (request.maxWaitMs <= 0 || read.urgent || read.sizeInBytes >= request.minBytes || !services.mayWait()) {
    return read.takeResults();
  }
  return new WaitingFetch(services, request, read).promise;
}

/**
 * One pass over the partitions of a request. It runs synchronously until a partition's data is not in memory or the
 * time budget is spent.
 */
class FetchRead {
  readonly results: FetchResult[] = [];
  sizeInBytes = 0;
  /**
   * Whether to respond without waiting. This is true if there is something other than records to report, or if more
   * data is available than this pass could return.
   */
  urgent: boolean;
  readonly #partitions: PartitionLookup;
  readonly #throttle: FetchServices['throttle'];
  readonly #timeBudget: SliceBudget;
  readonly #buffers: BufferPool | undefined;
  readonly #request: FetchRequest;
  readonly #recordProgress: boolean;
  #index = 0;
  /**
   * True once this pass has read from a file. From then on, the time budget is checked before every partition. A file
   * read costs as much as hundreds of idle partitions, and if the page cache serves it, it may finish without yielding
   * to the event loop.
   */
  #hasReadFile = false;
  /** The partitions that returned records, in result order. */
  readonly #readPartitions: Partition[] = [];

  /**
   * If `recordProgress` is true, the pass updates the request metrics and the follower's position. It is false when a
   * request reads its partitions a second time after waiting for data.
   */
  constructor(
    { partitions, throttle, timeBudget, readBuffers }: FetchServices,
    request: FetchRequest,
    recordProgress: boolean,
  ) {
    this.#partitions = partitions;
    this.#throttle = throttle;
    this.#timeBudget = timeBudget;
    this.#buffers = readBuffers;
    this.#request = request;
    this.#recordProgress = recordProgress;
    this.urgent = request.partitions.length === 0 && request.growing === undefined;
  }

  /** Returns the results for the response. The size of their records is added to the metrics and to the throttle. */
  takeResults(): FetchResult[] {
    const byFollower = this.#request.replicaId >= 0;
    if (byFollower) this.#throttle.responded();
    let index = 0;
    for (const { records } of this.results) {
      if (records.length === 0) continue;
      const partition = this.#readPartitions[index++]!;
      partition.metrics.fetched(records.length, byFollower);
      if (byFollower) this.#throttle.sent(partition, records.length);
    }
    return this.results;
  }

  /** Returns null if all partitions were read synchronously. */
  run(): Promise<void> | null {
    const { length } = this.#request.partitions;
    while (this.#index < length) {
      const pending = this.#readNext();
      if (pending !== null) return this.#continueAfter(pending);
    }
    return null;
  }

  async #continueAfter(first: Promise<void>): Promise<void> {
    await first;
    const { length } = this.#request.partitions;
    while (this.#index < length) {
      const pending = this.#readNext();
      if (pending !== null) await pending;
    }
    // The caller will also iterate over all results, so first yield to the event loop if the time budget is spent.
    if (length >= PARTITIONS_PER_BUDGET_CHECK && this.#timeBudget.isSpent()) await this.#timeBudget.nextIteration();
  }

  #readNext(): Promise<void> | null {
    const index = this.#index++;
    const fetch = this.#request.partitions[index]!;
    const checksBudget = this.#hasReadFile || index % PARTITIONS_PER_BUDGET_CHECK === PARTITIONS_PER_BUDGET_CHECK - 1;
    return checksBudget && this.#timeBudget.isSpent() ? this.#readAfterYielding(fetch) : this.#readPartition(fetch);
  }

  async #readAfterYielding(fetch: FetchPartition): Promise<void> {
    await this.#timeBudget.nextIteration();
    await this.#readPartition(fetch);
  }

  #readPartition(fetch: FetchPartition): Promise<void> | null {
    const request = this.#request;
    const partition = this.#find(fetch);
    if (typeof partition === 'string') return this.#fail(fetch, partition);

    const { log } = partition;
    const fetchOffset = this.#redirected(fetch.fetchOffset, partition);
    const preferred = request.preferredReplica?.(partition, fetchOffset) ?? null;
    if (preferred !== null) {
      this.urgent = true;
      const result = this.#result(fetch, offsetsOf(partition), noRecords, null, null);
      this.results.push({ ...result, preferredReadReplica: preferred });
      return null;
    }

    // The fetcher has diverged if its last epoch ends earlier in this log than in its own (KIP-595).
    if (fetch.lastFetchedEpoch !== -1 && fetchOffset === fetch.fetchOffset) {
      const end = log.endOffsetForEpoch(fetch.lastFetchedEpoch);
      if (end === null || fetchOffset < log.logStartOffset) return this.#fail(fetch, 'OFFSET_OUT_OF_RANGE');
      if (end.leaderEpoch < fetch.lastFetchedEpoch || end.endOffset < fetchOffset) {
        this.urgent = true;
        const divergingEpoch = { epoch: end.leaderEpoch, endOffset: end.endOffset };
        this.results.push(this.#result(fetch, offsetsOf(partition), noRecords, null, divergingEpoch));
        return null;
      }
    }
    if (fetchOffset < log.logStartOffset || fetchOffset > log.logEndOffset) {
      return this.#fail(fetch, 'OFFSET_OUT_OF_RANGE');
    }

    // A follower's fetch offset acknowledges all earlier records, which may advance the high watermark.
    if (request.replicaId >= 0 && this.#recordProgress) {
      const { replicaId, replicaEpoch: brokerEpoch } = request;
      const follower = { replicaId, brokerEpoch, fetchOffset, logStartOffset: fetch.fetcherLogStartOffset };
      if (partition.hasStaleBrokerEpoch(follower)) return this.#fail(fetch, 'NOT_LEADER_OR_FOLLOWER');
      partition.recordFollowerFetch(follower);
    }

    return this.#readRecords(fetch, partition, fetchOffset);
  }

  /** A consumer continues after the records that a reset or `emptyTopic` has deleted. `Partition.resetOffset` says why. */
  #redirected(fetchOffset: Offset, { resetOffset, log }: Partition): Offset {
    if (this.#request.replicaId >= 0 || fetchOffset < 0) return fetchOffset;
    return Math.max(fetchOffset, resetOffset, fetchOffset < log.logStartOffset ? log.emptiedOffset : 0);
  }

  /** Returns the partition if this broker may serve it to the fetcher. */
  #find(fetch: FetchPartition): Partition | ErrorName {
    const { replicaId, leaderOnly } = this.#request;
    const partition = this.#partitions.find(fetch.topic, fetch.partition);
    if (typeof partition === 'string') return partition;
    if (this.#recordProgress) partition.metrics.fetchRequested();

    if (fetch.topicId !== ZERO_UUID && fetch.topicId !== partition.topicId) return 'INCONSISTENT_TOPIC_ID';
    const leadership = partition.checkLeadership(fetch.currentLeaderEpoch, leaderOnly);
    if (leadership !== 'NONE') return leadership;
    if (replicaId >= 0 && !partition.isFollowedBy(replicaId)) {
      // The follower may know of a reassignment that has not reached this broker yet. It retries after this error.
      return fetch.currentLeaderEpoch === -1 ? 'NOT_LEADER_OR_FOLLOWER' : 'UNKNOWN_LEADER_EPOCH';
    }
    return partition;
  }

  #readRecords(fetch: FetchPartition, partition: Partition, fetchOffset: Offset): Promise<void> | null {
    const request = this.#request;
    const offsets = offsetsOf(partition);
    const endOffset = readableEndOffset(offsets, partition, request.isolation);
    const minOneBatch = this.sizeInBytes === 0;
    // A negative `partitionMaxBytes` is rejected below, but only if there is data to return. If earlier partitions have
    // used up the request's `maxBytes`, the limit for this partition is 0.
    const maxBytes = Math.max(0, Math.min(fetch.partitionMaxBytes, request.maxBytes - this.sizeInBytes));

    const heldBack = this.#isOverLimit(partition);
    if (fetchOffset >= endOffset || (maxBytes === 0 && !minOneBatch) || heldBack) {
      // If records are available but a size limit excludes them, respond immediately. If the replication throttle
      // withholds them, let the request wait.
      if (fetchOffset < endOffset && !heldBack) this.urgent = true;
      this.#addWithoutRecords(fetch, partition, offsets, fetchOffset);
      return null;
    }
    if (fetch.partitionMaxBytes < 0 || request.maxBytes < 0) return this.#fail(fetch, 'INVALID_REQUEST');

    const read = partition.read(fetchOffset, maxBytes, { minOneBatch, endOffset, buffers: this.#buffers });
    if (read instanceof Promise) {
      this.#hasReadFile = true;
      return read.then((result) => {
        const isOvertaken = result.kind === 'failed' && this.#redirected(fetchOffset, partition) > fetchOffset;
        if (isOvertaken) return this.#readPartition(fetch) ?? undefined;
        // During the read, this log may have been truncated and refilled from another leader. A follower must not
        // append the new leader's records after the old leader's diverging records, so check the leadership again.
        const error = partition.checkLeadership(fetch.currentLeaderEpoch, request.leaderOnly);
        if (error === 'NONE') this.#add(fetch, partition, offsets, result);
        else this.#fail(fetch, error);
        return undefined;
      });
    }
    this.#add(fetch, partition, offsets, read);
    return null;
  }

  /**
   * A redirected consumer gets an empty batch at the last deleted offset, like those that compaction leaves, so that its
   * position reaches the end. The batch does not end the wait, because a client that ignores it would fetch in a busy loop.
   */
  #addWithoutRecords(
    fetch: FetchPartition,
    partition: Partition,
    offsets: PartitionOffsets,
    fetchOffset: Offset,
  ): void {
    const aborted = this.#request.isolation === 'transactions-committed' ? noAbortedTransactions : null;
    // The records that a reset has only hidden so far may come back.
    const nextOffset = Math.min(fetchOffset, offsets.logStartOffset);
    if (nextOffset <= fetch.fetchOffset) {
      this.results.push(this.#result(fetch, offsets, noRecords, aborted, null));
      return;
    }
    const place = { baseOffset: nextOffset - 1, partitionLeaderEpoch: partition.leaderEpoch, nowMs: NO_TIMESTAMP };
    const filler = this.#request.needsMarker
      ? buildEndTransactionBatch({ ...place, type: 'commit', producerId: 0, producerEpoch: 0, coordinatorEpoch: 0 })
      : buildBatch({ ...place, lastOffset: place.baseOffset, records: [] });
    this.#addRead(this.#result(fetch, offsets, filler, aborted, null), partition, nextOffset);
  }

  #addRead(result: FetchResult, partition: Partition, fetchOffset: Offset): void {
    if (result.records.length > 0) this.#readPartitions.push(partition);
    const skipsEmptied = fetchOffset > Math.max(result.request.fetchOffset, partition.resetOffset);
    this.results.push(skipsEmptied ? { ...result, skipsEmptied } : result);
  }

  /** Whether a follower's read returned nothing although the log now has records for it. */
  missed({ request, records }: FetchResult, partition: Partition): boolean {
    return (
      records.length === 0 && request.fetchOffset < partition.log.writtenEndOffset && !this.#isOverLimit(partition)
    );
  }

  #isOverLimit(partition: Partition): boolean {
    const { replicaId } = this.#request;
    return replicaId >= 0 && !partition.state.isr.includes(replicaId) && this.#throttle.isOverLimit(partition);
  }

  #add(fetch: FetchPartition, partition: Partition, offsets: PartitionOffsets, read: LogReadResult): void {
    if (read.kind === 'failed') {
      partition.metrics.fetchFailed();
      this.#fail(fetch, read.error);
      return;
    }

    const { isolation } = this.#request;
    let aborted: FetchResult['abortedTransactions'] = null;
    if (isolation === 'transactions-committed') {
      try {
        // A client that is told of an abort whose marker was lost in a hole would drop the producer's later records.
        const firstOffset = read.records.length > 0 ? baseOffset(read.records, 0) : 0;
        aborted = partition.log.abortedTransactions(Math.max(read.fetchOffset, firstOffset), read.nextOffset);
      } catch (error) {
        if (!(error instanceof StorageError)) throw error;
        partition.metrics.fetchFailed();
        this.#fail(fetch, 'KAFKA_STORAGE_ERROR');
        return;
      }
    }

    this.sizeInBytes += read.records.length;
    // The next batch is in another segment or exceeds a size limit, so waiting would not add it to the response.
    if (read.nextOffset < readableEndOffset(offsets, partition, isolation)) this.urgent = true;
    this.#addRead(this.#result(fetch, offsets, read.records, aborted, null), partition, read.fetchOffset);
  }

  #fail(fetch: FetchPartition, error: ErrorName): null {
    this.urgent = true;
    this.results.push(failedFetch(fetch, error));
    return null;
  }

  #result(
    request: FetchPartition,
    offsets: PartitionOffsets,
    records: Buffer,
    abortedTransactions: FetchResult['abortedTransactions'],
    divergingEpoch: FetchResult['divergingEpoch'],
  ): FetchResult {
    const { highWatermark, lastStableOffset, logStartOffset } = offsets;
    return {
      request,
      error: 'NONE',
      highWatermark,
      lastStableOffset,
      logStartOffset,
      records,
      abortedTransactions,
      divergingEpoch,
      preferredReadReplica: noPreferredReplica,
    };
  }
}

/**
 * A partition's offsets as they were before the partition was read. Before a request waits for data, it compares these
 * offsets with the current offsets to detect changes.
 */
interface PartitionOffsets {
  readonly highWatermark: Offset;
  readonly lastStableOffset: Offset;
  readonly logStartOffset: Offset;
}

function offsetsOf(partition: Partition): PartitionOffsets {
  return {
    highWatermark: partition.highWatermark,
    lastStableOffset: partition.lastStableOffset,
    logStartOffset: partition.log.logStartOffset,
  };
}

const noAbortedTransactions: readonly AbortedTransaction[] = [];

function readableEndOffset(offsets: PartitionOffsets, partition: Partition, isolation: FetchIsolation): Offset {
  switch (isolation) {
    case 'log-end':
      // Followers read only up to the written end offset, not the log end offset, because a follower must not get a
      // record that the leader could still lose.
      return partition.log.writtenEndOffset;
    case 'high-watermark':
      return offsets.highWatermark;
    case 'transactions-committed':
      return offsets.lastStableOffset;
  }
}

class WaitingFetch implements FetchWaiter {
  readonly fromFollower: boolean;
  readonly promise: Promise<FetchResult[]>;
  readonly #services: FetchServices;
  readonly #request: FetchRequest;
  readonly #partitions: Partition[] = [];
  readonly #timeout: TimerHandle;
  readonly #earlyEnd: TimerHandle | undefined;
  #readableBytes: number;
  /** For read_committed, the last stable offset of each partition that had an open transaction when the wait began. */
  #blockedAt: Map<Partition, Offset> | null = null;
  #resolve!: (results: FetchResult[] | Promise<FetchResult[]>) => void;
  #done = false;

  constructor(services: FetchServices, request: FetchRequest, read: FetchRead) {
    this.#services = services;
    this.#request = request;
    this.fromFollower = request.isolation === 'log-end';
    this.#readableBytes = read.sizeInBytes;
    this.promise = new Promise((resolve) => {
      this.#resolve = resolve;
    });

    services.waitBegan(this);
    this.#timeout = services.timer.schedule(request.maxWaitMs, () => this.end());
    this.#earlyEnd = request.onWait?.(() => this.end());
    if (request.growing !== undefined) request.growing.waiting = this;

    let moved = read.results.length < request.partitions.length;
    for (const result of read.results) {
      const partition = services.partitions.find(result.request.topic, result.request.partition);
      if (typeof partition === 'string') {
        moved = true;
        continue;
      }
      // The read may have spanned several event-loop iterations, during which the offsets may have advanced.
      moved ||=
        partition.highWatermark !== result.highWatermark ||
        partition.lastStableOffset !== result.lastStableOffset ||
        (this.fromFollower && read.missed(result, partition));
      if (result.lastStableOffset < result.highWatermark && request.isolation === 'transactions-committed') {
        this.#blockedAt ??= new Map();
        this.#blockedAt.set(partition, result.lastStableOffset);
      }
      this.include(partition);
    }
    if (moved) this.end();
  }

  include(partition: Partition): void {
    if (this.#done) return;
    this.#partitions.push(partition);
    partition.addFetchWaiter(this);
  }

  moreReadable(partition: Partition, bytes: number): void {
    // `bytes` omits the records that were replicated before the wait, and have only now become stable. Their size is
    // unknown without a read, so they count as enough: an early response is better than a late one.
    const blockedAt = this.#blockedAt?.get(partition);
    const isUnblocked = blockedAt !== undefined && partition.lastStableOffset > blockedAt;
    this.#readableBytes += isUnblocked ? this.#request.minBytes : bytes;
    if (this.#readableBytes < this.#request.minBytes) return;
    // Records after the start of an open transaction are replicated but not yet visible to a read_committed client.
    if (this.#request.isolation === 'transactions-committed' && !this.#anythingStable(partition)) return;
    this.end();
  }

  leadershipChanged(): void {
    this.end();
  }

  #anythingStable(partition: Partition): boolean {
    for (const fetch of this.#request.partitions) {
      const same = fetch.partition === partition.partition && fetch.topic === partition.topic;
      if (same && fetch.fetchOffset < partition.lastStableOffset) return true;
    }
    return false;
  }

  end(): void {
    if (this.#done) return;
    this.#done = true;
    this.#timeout.cancel();
    this.#earlyEnd?.cancel();
    for (const partition of this.#partitions) partition.forgetFetchWaiter(this);
    this.#services.waitEnded(this);
    const read = new FetchRead(this.#services, this.#request, false);
    const pending = read.run();
    this.#resolve(pending === null ? read.takeResults() : pending.then(() => read.takeResults()));
  }
}
