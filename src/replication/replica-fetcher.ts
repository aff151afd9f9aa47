/**
 * Replicates partitions from one leader, with one Fetch request in flight for all of them (Kafka's
 * ReplicaFetcherThread). Each partition moves through these states:
 *
 *   fetching --diverging epoch--> truncate (KIP-595) --> fetching
 *            --offset out of range--> list the leader's offsets, then truncate or reset the log --> fetching
 *            --the leader responds, and the log has a hole--> truncate there --> fetching
 *            --any other error--> back off for `backoffMs` --> fetching
 *
 * A response is applied to a partition only if its leader epoch and log end offset are unchanged since the request.
 * A partition that the leader's session already has at its current position is idle, and costs nothing until it changes.
 */
import type { Clock, Timer, TimerHandle } from '../base/clock.ts';
import { errorMessage } from '../base/error-text.ts';
import type { BrokerEpoch, LeaderEpoch, Offset } from '../base/flavor.ts';
import type { Logger } from '../base/logger.ts';
import { RETRY_WARNING_MS, RetryWatch } from '../base/retry-watch.ts';
import type { SliceBudget } from '../base/steps.ts';
import type { Appended } from '../log/log-types.ts';
import { isPostponed } from '../log/storage-error.ts';
import { type ErrorName, errorName } from '../wire/errors.ts';
import type { NodeClient } from '../wire/node-client.ts';
import { baseOffset } from '../wire/records/record-batch.ts';
import { type FetchResponse, fetchRequest, fetchResponse } from '../wire/schema/fetch.ts';
import { listOffsetsRequest, listOffsetsResponse } from '../wire/schema/list-offsets.ts';
import type { InputOf } from '../wire/schema.ts';
import { type FollowedPosition, FollowerSession, followedKey } from './follower-session.ts';
import type { Partition } from './partition.ts';
import { earliestTimestamp, latestTimestamp } from './partition-offsets.ts';
import type { ReplicaLog } from './replica-log.ts';
import type { ReplicationThrottle } from './replication-throttle.ts';

export interface FetcherSettings {
  /** `replica.fetch.wait.max.ms` */
  readonly waitMaxMs: number;
  /** `replica.fetch.min.bytes` */
  readonly minBytes: number;
  /** `replica.fetch.response.max.bytes` */
  readonly responseBytesMax: number;
  /** `replica.fetch.max.bytes` */
  readonly partitionBytesMax: number;
  /** `replica.fetch.backoff.ms` */
  readonly backoffMs: number;
}

export interface ReplicaFetcherOptions {
  readonly brokerId: number;
  readonly brokerEpoch: () => BrokerEpoch;
  readonly leaderId: number;
  /** The connection to the leader, which is closed when the fetcher is closed. */
  readonly client: NodeClient;
  readonly settings: FetcherSettings;
  readonly throttle: Pick<ReplicationThrottle, 'isOverLimit' | 'copied'>;
  /** Whether records that may have been acknowledged are saved before a truncation. False for ephemeral brokers. */
  readonly savesRecords: boolean;
  readonly clock: Clock;
  readonly timer: Timer;
  readonly timeBudget: SliceBudget;
  readonly logger: Logger;
  readonly storageFailed: (error: unknown) => void;
}

interface Followed {
  readonly partition: Partition;
  readonly leaderEpoch: LeaderEpoch;
  readonly key: string;
  /** Makes the next fetch examine the partition. */
  readonly activate: () => void;
  /** The monotonic time before which the partition is not fetched. 0 means no delay. */
  notBeforeMs: number;
  /** The latest backoff after an error of `LEADER_IS_BEHIND`. Backing off gives a new leader time to learn of its election. */
  epochBackoffMs: number;
  /** The monotonic time since which every response for the partition has failed, or null if the last one did not. */
  failingSinceMs: number | null;
  /** Set once OFFSET_MOVED_TO_TIERED_STORAGE has been logged. */
  isBehindLocalLog?: true;
  /**
   * The position that was last sent to the leader for this partition. The leader's session stores the position, and the
   * fetch in flight reads from it. The value is null if the partition is not in the session.
   */
  requested: FollowedPosition | null;
  /**
   * The last log start offset for which this fetcher requested a checkpoint. The fetcher does not repeat the request,
   * because the log itself retries a failed checkpoint.
   */
  savingLogStartOffset: Offset;
}

/** The changes that the next fetch makes to the session: partitions to add, update or remove. */
interface Changes {
  readonly positions: readonly FollowedPosition[];
  readonly forgotten: readonly FollowedPosition[];
  /** The fetch waits no longer than until the next change that is already known. */
  readonly waitMaxMs: number;
}

type ResponsePartition = FetchResponse['responses'][number]['partitions'][number];

/** The oldest Fetch version that the fetcher uses. It is the first with topic ids, and it reports diverging epochs. */
const FETCH_VERSION_MIN = 13;
const FIRST_VERSION_WITH_REPLICA_STATE = 15;
/**
 * The maximum number of partitions that one fetch adds to the session. Adding thousands would block the event loop of
 * both brokers for tens of milliseconds.
 */
const ADDED_PER_FETCH_MAX = 500;
/** How long a throttled fetcher waits before it checks the throttle again. */
const THROTTLED_MS = 100;
/**
 * The initial backoff when this follower learns of a leader's election before the elected broker does. The backoff
 * doubles on each retry.
 */
const EPOCH_BACKOFF_MS = 10;
/** The errors of a leader that has not yet learned of its election, or of the partition. */
const LEADER_IS_BEHIND: ReadonlySet<ErrorName> = new Set<ErrorName>([
  'UNKNOWN_LEADER_EPOCH',
  'UNKNOWN_TOPIC_ID',
  'UNKNOWN_TOPIC_OR_PARTITION',
  'INCONSISTENT_TOPIC_ID',
]);
/**
 * The maximum time that a fetch waits for data while a log start offset is being checkpointed. A DeleteRecords request
 * on the leader cannot complete until the next fetch reports the new offset, so the current fetch must return soon.
 */
const SAVING_WAIT_MAX_MS = 10;

export class ReplicaFetcher {
  readonly #options: ReplicaFetcherOptions;
  readonly #session = new FollowerSession();
  readonly #followed = new Map<string, Followed>();
  /** The followed partitions that are not idle. */
  readonly #active = new Set<Followed>();
  /** The partitions that the next request must remove from the leader's session. */
  readonly #left = new Map<string, FollowedPosition>();
  readonly #retries = new RetryWatch();
  /** The monotonic time since which every request has failed as a whole, or null if the last one did not. */
  #failingSinceMs: number | null = null;
  #savesInFlight = 0;
  /** Whether the fetch in flight may be waiting on the leader. */
  #isParked = false;
  #running = false;
  #closed = false;
  #wakeTimer: TimerHandle | null = null;
  #wake: (() => void) | null = null;

  constructor(options: ReplicaFetcherOptions) {
    this.#options = options;
  }

  get leaderId(): number {
    return this.#options.leaderId;
  }

  get size(): number {
    return this.#followed.size;
  }

  follow(partition: Partition): void {
    const key = followedKey(partition);
    const known = this.#followed.get(key);
    if (known?.partition === partition && known.leaderEpoch === partition.leaderEpoch) return;
    if (known !== undefined) this.#remove(known);

    const followed: Followed = {
      partition,
      key,
      activate: () => {
        if (this.#followed.get(key) === followed) this.#active.add(followed);
      },
      leaderEpoch: partition.leaderEpoch,
      notBeforeMs: 0,
      epochBackoffMs: 0,
      failingSinceMs: null,
      requested: null,
      savingLogStartOffset: -1,
    };
    this.#followed.set(key, followed);
    this.#active.add(followed);

    this.#endParkedFetch();
    this.#wakeUp();
    if (!this.#running) this.#start();
  }

  unfollow(partition: Partition): void {
    const known = this.#followed.get(followedKey(partition));
    if (known?.partition === partition) this.#remove(known);
  }

  /** Scans for idle partitions that have changed without notice. The simulation asserts that there are none. */
  missedChanges(): Partition[] {
    const nowMs = this.#options.clock.monotonicMs();
    return [...this.#followed.values()]
      .filter((followed) => !this.#active.has(followed) && !(this.#isReady(followed, nowMs) && this.#isIdle(followed)))
      .map(({ partition }) => partition);
  }

  /**
   * The protocol cannot cancel a fetch, but an Ottla leader ends a follower's wait when another request arrives behind
   * it. Apache Kafka just responds to both in order. If this request fails, so does the fetch.
   */
  #endParkedFetch(): void {
    if (!this.#isParked) return;
    this.#isParked = false;
    this.#options.client.ping?.();
  }

  #remove(followed: Followed): void {
    this.#leave(followed);
    this.#followed.delete(followed.key);
    this.#active.delete(followed);
    followed.partition.unwatch(followed.activate);
  }

  #leave(followed: Followed): void {
    if (followed.requested !== null) this.#left.set(followed.key, followed.requested);
    followed.requested = null;
  }

  close(): void {
    this.#closed = true;
    this.#followed.clear();
    this.#active.clear();
    this.#options.client.close();
    this.#wakeUp();
  }

  #start(): void {
    this.#running = true;
    // The loop handles all expected errors, so a rejection means a broken invariant.
    this.#run().then(
      () => {
        this.#running = false;
      },
      (error: unknown) => {
        this.#running = false;
        this.#options.logger.error('replica fetcher stopped on an unexpected error', {
          leaderId: this.#options.leaderId,
          error,
        });
        throw error;
      },
    );
  }

  async #run(): Promise<void> {
    // Wait for a microtask, so that the first request includes the other partitions that are being added right now.
    await Promise.resolve();
    while (!this.#closed && this.#followed.size > 0) {
      const changes = this.#changes();
      if (changes === null) await this.#sleep(Math.min(THROTTLED_MS, this.#untilNextRetryMs()));
      else if (!(await this.#fetch(changes))) await this.#sleep(this.#options.settings.backoffMs);
    }
  }

  /** Computes the changes for the next fetch, or returns null if no partition is ready. */
  #changes(): Changes | null {
    const nowMs = this.#options.clock.monotonicMs();
    const { isFull, isKept } = this.#session;
    if (isFull) for (const followed of this.#followed.values()) this.#active.add(followed);

    const positions: FollowedPosition[] = [];
    let isAnyReady = this.#active.size < this.#followed.size;
    let newLeft = isKept ? ADDED_PER_FETCH_MAX : Number.POSITIVE_INFINITY;
    let hasMore = false;
    for (const followed of this.#active) {
      if (!this.#isReady(followed, nowMs)) {
        this.#leave(followed);
        continue;
      }
      isAnyReady = true;
      this.#saveLogStartOffset(followed);
      if (isFull) followed.requested = null;
      if (followed.requested === null) {
        hasMore = newLeft === 0;
        if (hasMore) continue;
        newLeft--;
      } else if (isAt(followed.partition, followed.requested)) {
        if (this.#isIdle(followed)) this.#skipUntilChanged(followed);
        continue;
      }
      followed.requested = positionOf(followed.partition, followed.leaderEpoch);
      positions.push(followed.requested);
      this.#left.delete(followed.key);
    }
    if (!isAnyReady) return null;

    const forgotten = isFull ? [] : [...this.#left.values()];
    this.#left.clear();
    return { positions, forgotten, waitMaxMs: hasMore ? 0 : this.#waitMaxMs(nowMs) };
  }

  #waitMaxMs(nowMs: number): number {
    const waitMaxMs = Math.min(this.#options.settings.waitMaxMs, Math.ceil(this.#untilNextRetryMs(nowMs)));
    return this.#savesInFlight > 0 ? Math.min(waitMaxMs, SAVING_WAIT_MAX_MS) : waitMaxMs;
  }

  /** A replica outside the ISR is never idle, because the throttle can make it unready at any time. */
  #isIdle({ partition, requested }: Followed): boolean {
    if (requested === null || !isAt(partition, requested)) return false;
    return this.#isInSync(partition) && partition.log.savedLogStartOffset === partition.log.logStartOffset;
  }

  #skipUntilChanged(followed: Followed): void {
    this.#active.delete(followed);
    followed.partition.watchOnce(followed.activate);
  }

  /**
   * Checkpoints the log start offset if it has changed. Replication continues during the checkpoint, so a slow fsync
   * does not delay producers.
   */
  #saveLogStartOffset(followed: Followed): void {
    const { logStartOffset, savedLogStartOffset } = followed.partition.log;
    if (savedLogStartOffset === logStartOffset || followed.savingLogStartOffset === logStartOffset) return;
    followed.savingLogStartOffset = logStartOffset;
    this.#savesInFlight++;
    void followed.partition.saveLogStartOffset().then(() => this.#savesInFlight--);
  }

  #isReady(followed: Followed, nowMs: number): boolean {
    const { partition } = followed;
    if (followed.notBeforeMs > nowMs || !isCurrent(followed) || partition.busy !== null) return false;
    return isWritten(partition) && (this.#isInSync(partition) || !this.#options.throttle.isOverLimit(partition));
  }

  #isInSync(partition: Partition): boolean {
    return partition.state.isr.includes(this.#options.brokerId);
  }

  #untilNextRetryMs(nowMs: number = this.#options.clock.monotonicMs()): number {
    let nextMs = Number.POSITIVE_INFINITY;
    for (const { notBeforeMs } of this.#active) {
      if (notBeforeMs > nowMs) nextMs = Math.min(nextMs, notBeforeMs - nowMs);
    }
    return nextMs;
  }

  #sleep(delayMs: number): Promise<void> {
    return new Promise((resolve) => {
      this.#wake = resolve;
      this.#wakeTimer = this.#options.timer.schedule(delayMs, () => this.#wakeUp());
    });
  }

  #wakeUp(): void {
    this.#wakeTimer?.cancel();
    this.#wakeTimer = null;
    this.#wake?.();
    this.#wake = null;
  }

  /** Sends one fetch and applies its response. Returns false if the fetcher should back off. */
  async #fetch(changes: Changes): Promise<boolean> {
    let response: FetchResponse;
    this.#isParked = changes.waitMaxMs > 0;
    try {
      const { body } = await this.#options.client.send(
        { request: fetchRequest, response: fetchResponse },
        {
          versions: { min: FETCH_VERSION_MIN, max: 18 },
          body: (apiVersion) => this.#request(changes, apiVersion),
        },
      );
      response = body;
    } catch (error) {
      this.#session.failed();
      if (!this.#closed) this.#requestFailed(errorMessage(error));
      return false;
    } finally {
      this.#isParked = false;
    }

    if (this.#closed) return true;
    const error = errorName(response.errorCode);
    if (error !== 'NONE') {
      const sessionLost = error === 'FETCH_SESSION_ID_NOT_FOUND' || error === 'INVALID_FETCH_SESSION_EPOCH';
      if (sessionLost || error === 'FETCH_SESSION_TOPIC_ID_ERROR') this.#session.unknown();
      else this.#session.failed();
      this.#requestFailed(error);
      return sessionLost;
    }
    this.#failingSinceMs = null;
    this.#session.responded(response.sessionId);
    await this.#applyResponse(response);
    return true;
  }

  #requestFailed(error: string): void {
    const { leaderId, clock, logger } = this.#options;
    logger.debug('fetch request to the leader failed; retrying', { leaderId, error });

    const nowMs = clock.monotonicMs();
    this.#failingSinceMs ??= nowMs;
    if (!this.#retries.shouldWarn('request', { sinceMs: this.#failingSinceMs, nowMs })) return;
    logger.warn(`fetches from a leader have failed for ${RETRY_WARNING_MS / 1000} s; still retrying`, {
      leaderId,
      error,
    });
  }

  #request({ positions, forgotten, waitMaxMs }: Changes, apiVersion: number): InputOf<typeof fetchRequest> {
    const { brokerId, brokerEpoch, settings } = this.#options;
    return {
      ...(apiVersion >= FIRST_VERSION_WITH_REPLICA_STATE
        ? { replicaState: { replicaId: brokerId, replicaEpoch: brokerEpoch() } }
        : { replicaId: brokerId }),
      maxWaitMs: waitMaxMs,
      minBytes: settings.minBytes,
      maxBytes: settings.responseBytesMax,
      sessionId: this.#session.sessionId,
      sessionEpoch: this.#session.sessionEpoch,
      topics: byTopic(positions).map(([topicId, partitions]) => ({
        topicId,
        partitions: partitions.map((position) => ({
          partition: position.partition,
          currentLeaderEpoch: position.currentLeaderEpoch,
          fetchOffset: position.fetchOffset,
          lastFetchedEpoch: position.lastFetchedEpoch,
          logStartOffset: position.logStartOffset,
          partitionMaxBytes: settings.partitionBytesMax,
        })),
      })),
      forgottenTopicsData: byTopic(forgotten).map(([topicId, partitions]) => ({
        topicId,
        partitions: partitions.map(({ partition }) => partition),
      })),
    };
  }

  async #applyResponse(response: FetchResponse): Promise<void> {
    const { timeBudget } = this.#options;
    const pending: Promise<void>[] = [];
    let taken = 0;
    for (const { topicId, partitions } of response.responses) {
      for (const data of partitions) {
        // Check the time budget for each partition. Any append may be slow, because the first records of a leader epoch
        // cause file writes.
        if (taken++ > 0 && timeBudget.isSpent()) await timeBudget.nextIteration();
        const followed = this.#followed.get(followedKey({ topicId, partition: data.partitionIndex }));
        // A partition that was added while the fetch was in flight was not part of the request.
        if (followed === undefined || followed.requested === null) continue;
        if (!isCurrent(followed) || fetchOffsetOf(followed.partition.log) !== followed.requested.fetchOffset) continue;
        const work = this.#applyPartition(followed, data);
        if (work !== null) pending.push(work);
      }
    }
    // Wait for the writes to finish, because the leader treats all records below the next fetch offset as replicated.
    if (pending.length > 0) await Promise.all(pending);
  }

  #applyPartition(followed: Followed, data: ResponsePartition): Promise<void> | null {
    const { partition } = followed;
    const error = errorName(data.errorCode);
    // The metadata is not enough, because it may name a leader that has crashed and has the same hole.
    if (partition.log.holeOffset !== null && (error === 'NONE' || error === 'OFFSET_OUT_OF_RANGE')) {
      return this.#awaitTruncation(followed, partition.truncateAtHole());
    }
    if (error === 'OFFSET_OUT_OF_RANGE') return this.#outOfRange(followed);
    if (error === 'OFFSET_MOVED_TO_TIERED_STORAGE' && !followed.isBehindLocalLog) {
      // Skipping to the leader's local log would let this replica join the ISR without the remote records.
      followed.isBehindLocalLog = true;
      this.#options.logger.error(
        'cannot replicate records that the leader moved to remote storage; reassign the partition to Apache Kafka brokers',
        nameOf(partition),
      );
    }
    if (error !== 'NONE') {
      this.#backOff(followed, error);
      return null;
    }

    if (data.divergingEpoch.epoch >= 0) {
      return this.#truncateTo(followed, truncationOffset(partition, data.divergingEpoch));
    }
    if (endsUnchecked(partition, data.logStartOffset)) {
      return this.#awaitTruncation(followed, partition.truncateFullyAndStartAt(data.logStartOffset));
    }

    const { records } = data;
    let written: Promise<void> | null = null;
    if (records !== null && records.length > 0) {
      const appended = partition.appendAsFollower(records);
      if (appended.kind === 'failed') {
        if (appended.error === 'OFFSET_OUT_OF_RANGE' && beginsWithin(partition, records)) {
          return this.#beginAtBatch(followed, data, baseOffset(records, 0));
        }
        this.#options.logger.warn('failed to append records fetched from the leader; retrying', {
          ...nameOf(partition),
          ...appended,
        });
        this.#backOff(followed, appended.error);
        return null;
      }
      this.#options.throttle.copied(partition, records.length);
      if (appended.kind === 'appended') written = this.#written(followed, appended);
    }

    followed.failingSinceMs = null;
    partition.leaderOffsets({ highWatermark: data.highWatermark, logStartOffset: data.logStartOffset });
    return written;
  }

  /**
   * Restarts the log at a batch's base offset. This is needed when DeleteRecords moved the leader's log start offset
   * into the middle of a batch, because the leader still sends the whole batch.
   */
  async #beginAtBatch(followed: Followed, data: ResponsePartition, offset: Offset): Promise<void> {
    const { partition } = followed;
    await this.#awaitTruncation(followed, partition.truncateFullyAndStartAt(offset));
    if (isCurrent(followed) && partition.log.logEndOffset === offset) await this.#applyPartition(followed, data);
  }

  /**
   * Resolves when the records are in the file. The leader treats everything below the next fetch offset as replicated,
   * so the records must be able to survive a process kill before that fetch is sent. If the disk is full, this
   * partition backs off and the other partitions continue.
   */
  #written(followed: Followed, { lastOffset, written }: Appended): Promise<void> {
    return new Promise((resolve) => {
      const waiter = {
        requiredOffset: lastOffset + 1,
        reached: (error: ErrorName): void => {
          // On success, keep waiting for `written`, which includes an fsync if the topic requires one.
          if (error === 'NONE') return;
          this.#backOff(followed, error);
          resolve();
        },
      };
      followed.partition.awaitWritten(waiter);
      const settled = (): void => {
        followed.partition.forgetWaiter(waiter);
        resolve();
      };
      written.then(settled, settled);
    });
  }

  /**
   * Handles OFFSET_OUT_OF_RANGE. Either the leader lost records in an unclean election, or the leader's log starts
   * beyond the end of this replica's log.
   */
  async #outOfRange(followed: Followed): Promise<void> {
    const { partition } = followed;
    const end = await this.#leaderOffset(followed, latestTimestamp);
    if (typeof end === 'string') return this.#backOff(followed, end);
    if (!isCurrent(followed)) return;
    if (end < partition.log.logEndOffset) {
      this.#options.logger.warn("replica is ahead of the leader's log end offset; truncating", {
        ...nameOf(partition),
        end,
      });
      return this.#truncateTo(followed, end);
    }
    const start = await this.#leaderOffset(followed, earliestTimestamp);
    if (typeof start === 'string') return this.#backOff(followed, start);
    if (!isCurrent(followed)) return;
    if (start > partition.log.logEndOffset)
      return this.#awaitTruncation(followed, partition.truncateFullyAndStartAt(start));
  }

  async #leaderOffset({ partition, leaderEpoch }: Followed, timestamp: number): Promise<Offset | ErrorName> {
    const { client, brokerId } = this.#options;
    const { topic, partition: index } = partition;
    try {
      const { body } = await client.send(
        { request: listOffsetsRequest, response: listOffsetsResponse },
        {
          body: {
            replicaId: brokerId,
            topics: [
              {
                name: topic,
                partitions: [{ partitionIndex: index, currentLeaderEpoch: leaderEpoch, timestamp }],
              },
            ],
          },
        },
      );
      const listed = body.topics[0]?.partitions[0];
      if (listed === undefined) return 'UNKNOWN_SERVER_ERROR';
      return listed.errorCode === 0 ? listed.offset : errorName(listed.errorCode);
    } catch {
      return 'NETWORK_EXCEPTION';
    }
  }

  #truncateTo(followed: Followed, offset: Offset): Promise<void> {
    const { savesRecords } = this.#options;
    return this.#awaitTruncation(followed, followed.partition.truncateTo(offset, { savesRecords }));
  }

  async #awaitTruncation(followed: Followed, truncation: Promise<void>): Promise<void> {
    // A truncation can lower the log start offset, so the same offset may need a checkpoint again.
    followed.savingLogStartOffset = -1;
    try {
      await truncation;
      this.#options.logger.info('truncated a replica to match its leader', {
        ...nameOf(followed.partition),
        logEndOffset: followed.partition.log.logEndOffset,
      });
    } catch (error) {
      // If the truncation was postponed, back off. The next fetch response will trigger the truncation again.
      if (isPostponed(error)) this.#backOff(followed, 'KAFKA_STORAGE_ERROR');
      else this.#options.storageFailed(error);
    }
  }

  #backOff(followed: Followed, error: ErrorName): void {
    const { backoffMs } = this.#options.settings;
    let pauseMs = backoffMs;
    if (LEADER_IS_BEHIND.has(error)) {
      // This broker saw the new metadata before the leader did. Retry soon, because acks=all writes are waiting for
      // this follower.
      followed.epochBackoffMs = Math.min(backoffMs, Math.max(EPOCH_BACKOFF_MS, 2 * followed.epochBackoffMs));
      pauseMs = followed.epochBackoffMs;
    }
    const { clock, logger, leaderId } = this.#options;
    const nowMs = clock.monotonicMs();
    followed.notBeforeMs = nowMs + pauseMs;
    followed.activate();

    const fields = { ...nameOf(followed.partition), leaderId, error };
    logger.debug('failed to replicate a partition; backing off', fields);
    followed.failingSinceMs ??= nowMs;
    if (!this.#retries.shouldWarn(error, { sinceMs: followed.failingSinceMs, nowMs })) return;
    const failingPartitions = [...this.#active].filter(({ failingSinceMs }) => failingSinceMs !== null).length;
    logger.warn(`fetches of a partition have failed for ${RETRY_WARNING_MS / 1000} s; still retrying`, {
      ...fields,
      failingPartitions,
    });
  }
}

/** Whether the partition is still a follower in the leader epoch in which it was added to this fetcher. */
function isCurrent({ partition, leaderEpoch }: Followed): boolean {
  return !partition.isLeader && partition.leaderEpoch === leaderEpoch;
}

/**
 * Whether this log ends exactly at the leader's log start offset, with batches from an earlier epoch that may be
 * uncommitted. The leader cannot detect whether those batches diverge from its own log, because it deletes its epoch
 * history together with its records. This replica must therefore discard the batches. If it kept them, no consumer
 * would read them, but any transaction that they began would stay open on this replica.
 */
function endsUnchecked({ log, highWatermark, leaderEpoch }: Partition, leaderLogStartOffset: Offset): boolean {
  return log.logEndOffset === leaderLogStartOffset && highWatermark < log.logEndOffset && log.latestEpoch < leaderEpoch;
}

/** Whether the log is empty and its start offset lies inside the first of these batches. */
function beginsWithin({ log }: Partition, records: Buffer): boolean {
  return log.logStartOffset === log.logEndOffset && baseOffset(records, 0) < log.logEndOffset;
}

function isWritten({ log }: Partition): boolean {
  return log.writtenEndOffset >= log.logEndOffset;
}

/** The leader counts everything below the fetch offset as replicated, so that offset must not pass a hole. */
function fetchOffsetOf(log: ReplicaLog): Offset {
  return log.holeOffset ?? log.logEndOffset;
}

function lastFetchedEpochOf(log: ReplicaLog): LeaderEpoch {
  return log.holeOffset === null ? log.latestEpoch : log.epochForOffset(log.holeOffset - 1);
}

/** Whether the log's fetch position is unchanged, assuming the same leader epoch. */
function isAt({ log }: Partition, { fetchOffset, lastFetchedEpoch, logStartOffset }: FollowedPosition): boolean {
  return (
    fetchOffsetOf(log) === fetchOffset &&
    lastFetchedEpochOf(log) === lastFetchedEpoch &&
    log.savedLogStartOffset === logStartOffset
  );
}

function positionOf(partition: Partition, currentLeaderEpoch: LeaderEpoch): FollowedPosition {
  const { topic, topicId, partition: index, log } = partition;
  return {
    topic,
    topicId,
    partition: index,
    currentLeaderEpoch,
    fetchOffset: fetchOffsetOf(log),
    lastFetchedEpoch: lastFetchedEpochOf(log),
    logStartOffset: log.savedLogStartOffset,
  };
}

/**
 * Returns the offset to truncate to. `diverging.epoch` is the leader's largest epoch that does not exceed this log's
 * last epoch, and `diverging.endOffset` is where that epoch ends on the leader. If this log does not contain that
 * epoch, one truncation may not be enough, and the next fetch response then causes another.
 */
function truncationOffset(
  { log }: Partition,
  diverging: { readonly epoch: LeaderEpoch; readonly endOffset: Offset },
): Offset {
  const own = log.endOffsetForEpoch(diverging.epoch);
  if (own === null) return Math.min(diverging.endOffset, log.logEndOffset);
  if (own.leaderEpoch !== diverging.epoch) return Math.min(own.endOffset, log.logEndOffset);
  return Math.min(own.endOffset, diverging.endOffset, log.logEndOffset);
}

function nameOf({ topic, partition }: Partition): { readonly topic: string; readonly partition: number } {
  return { topic, partition };
}

function byTopic(positions: readonly FollowedPosition[]): [string, FollowedPosition[]][] {
  const topics = Map.groupBy(positions, (position) => position.topicId);
  return [...topics];
}
