/**
 * Copies partitions from one leader: one fetch at a time over all of them, for as long as there are any (Kafka's
 * ReplicaFetcherThread).
 *
 *   fetching --leader: our logs part there--> cut (KIP-595) --> fetching
 *            --leader: out of range--> ask where its log begins and ends; cut, or begin anew --> fetching
 *            --any other error--> left out for `backoffMs` --> fetching
 *
 * Invariant: an answer counts only for a partition that is in the state that was asked about: the same leader epoch, and
 * the log ends where it did.
 */
import type { Clock, Timer, TimerHandle } from '../base/clock.ts';
import type { BrokerEpoch, LeaderEpoch, Offset } from '../base/flavor.ts';
import type { Logger } from '../base/logger.ts';
import type { Turns } from '../base/steps.ts';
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
  /** Closed with the fetcher. */
  readonly client: NodeClient;
  readonly settings: FetcherSettings;
  readonly throttle: Pick<ReplicationThrottle, 'isHeldBack' | 'copied'>;
  readonly clock: Clock;
  readonly timer: Timer;
  readonly turns: Turns;
  readonly logger: Logger;
  readonly storageFailed: (error: unknown) => void;
}

interface Followed {
  readonly partition: Partition;
  readonly leaderEpoch: LeaderEpoch;
  /** Monotonic; 0 when it may be fetched at once. */
  notBeforeMs: number;
  /** How long a leader was last given to hear that it leads. */
  patienceMs: number;
  /** What the leader's session knows of it, which the fetch that is under way asks for; null when that is nothing. */
  asked: FollowedPosition | null;
  /** The last log start offset for which this fetcher requested a checkpoint. The log retries one that fails. */
  savingLogStartOffset: Offset;
}

/** What is new to the leader, or no longer wanted of it. */
interface Changes {
  readonly positions: readonly FollowedPosition[];
  readonly forgotten: readonly FollowedPosition[];
  /** More is ready that the leader does not know of yet. */
  readonly hasMore: boolean;
  /** A checkpoint is in flight, so a log start offset among the positions is about to be outdated. */
  readonly isSaving: boolean;
}

type AnsweredPartition = FetchResponse['responses'][number]['partitions'][number];

/** The first version with topic ids; it can say where logs part. */
const FETCH_VERSION_MIN = 13;
const FIRST_VERSION_WITH_REPLICA_STATE = 15;
/** New to the leader in one fetch: thousands would keep the event loop of either side for tens of milliseconds. */
const ADDED_PER_FETCH_MAX = 500;
/** How long a fetcher that is held back by its throttle waits before it looks again. */
const THROTTLED_MS = 100;
/** Of who hears of a new leader before that one does; twice as long each time. */
const PATIENCE_MS = 10;
/** The longest wait of a fetch while a log start offset is being checkpointed: DeleteRecords waits for the next fetch. */
const SAVING_WAIT_MAX_MS = 10;

export class ReplicaFetcher {
  readonly #options: ReplicaFetcherOptions;
  readonly #session = new FollowerSession();
  readonly #followed = new Map<string, Followed>();
  /** What the leader's session still has, and is not wanted any more. */
  readonly #left = new Map<string, FollowedPosition>();
  #savesInFlight = 0;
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
    if (known !== undefined) this.#leave(key, known);
    this.#followed.set(key, {
      partition,
      leaderEpoch: partition.leaderEpoch,
      notBeforeMs: 0,
      patienceMs: 0,
      asked: null,
      savingLogStartOffset: -1,
    });
    this.#wakeUp();
    if (!this.#running) this.#start();
  }

  unfollow(partition: Partition): void {
    const key = followedKey(partition);
    const known = this.#followed.get(key);
    if (known?.partition !== partition) return;
    this.#leave(key, known);
    this.#followed.delete(key);
  }

  #leave(key: string, followed: Followed): void {
    if (followed.asked !== null) this.#left.set(key, followed.asked);
    followed.asked = null;
  }

  close(): void {
    this.#closed = true;
    this.#followed.clear();
    this.#options.client.close();
    this.#wakeUp();
  }

  #start(): void {
    this.#running = true;
    // The loop catches what can be expected; what is left is a broken invariant.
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
    // Partitions that are followed in the same turn of the event loop share the first request.
    await Promise.resolve();
    while (!this.#closed && this.#followed.size > 0) {
      const changes = this.#changes();
      if (changes === null) await this.#sleep(this.#nextMs());
      else if (!(await this.#fetch(changes))) await this.#sleep(this.#options.settings.backoffMs);
    }
  }

  /**
   * Null when there is nothing to fetch now. Goes over all partitions, of which there may be thousands, for each fetch: nothing is
   * made for those that are as they were.
   */
  #changes(): Changes | null {
    const nowMs = this.#options.clock.monotonicMs();
    const { isFull, isKept } = this.#session;
    const positions: FollowedPosition[] = [];
    let isAnyReady = false;
    let newLeft = isKept ? ADDED_PER_FETCH_MAX : Number.POSITIVE_INFINITY;
    let hasMore = false;
    for (const [key, followed] of this.#followed) {
      if (!this.#isReady(followed, nowMs)) {
        this.#leave(key, followed);
        continue;
      }
      isAnyReady = true;
      this.#saveLogStartOffset(followed);
      if (isFull) followed.asked = null;
      if (followed.asked === null) {
        hasMore = newLeft === 0;
        if (hasMore) continue;
        newLeft--;
      } else if (isAt(followed.partition, followed.asked)) continue;
      followed.asked = positionOf(followed.partition, followed.leaderEpoch);
      positions.push(followed.asked);
      this.#left.delete(key);
    }
    if (!isAnyReady) return null;
    const forgotten = isFull ? [] : [...this.#left.values()];
    this.#left.clear();
    return { positions, forgotten, hasMore, isSaving: this.#savesInFlight > 0 };
  }

  /** Replication continues during the checkpoint, so a slow sync does not delay producers. */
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
    return isWritten(partition) && (this.#isInSync(partition) || !this.#options.throttle.isHeldBack(partition));
  }

  #isInSync(partition: Partition): boolean {
    return partition.state.isr.includes(this.#options.brokerId);
  }

  #nextMs(): number {
    const nowMs = this.#options.clock.monotonicMs();
    let nextMs = THROTTLED_MS;
    for (const { notBeforeMs } of this.#followed.values()) {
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

  /** False: the leader cannot be asked now. */
  async #fetch(changes: Changes): Promise<boolean> {
    let answer: FetchResponse;
    try {
      const { body } = await this.#options.client.send(
        { request: fetchRequest, response: fetchResponse },
        {
          versions: { min: FETCH_VERSION_MIN, max: 18 },
          body: (apiVersion) => this.#request(changes, apiVersion),
        },
      );
      answer = body;
    } catch (error) {
      this.#session.failed();
      if (!this.#closed) {
        const { leaderId, logger } = this.#options;
        logger.debug('fetch request to the leader failed; retrying', { leaderId, error: String(error) });
      }
      return false;
    }
    if (this.#closed) return true;
    const error = errorName(answer.errorCode);
    if (error !== 'NONE') {
      const sessionLost = error === 'FETCH_SESSION_ID_NOT_FOUND' || error === 'INVALID_FETCH_SESSION_EPOCH';
      if (sessionLost || error === 'FETCH_SESSION_TOPIC_ID_ERROR') this.#session.unknown();
      else this.#session.failed();
      return sessionLost;
    }
    this.#session.answered(answer.sessionId);
    await this.#take(answer);
    return true;
  }

  #request({ positions, forgotten, hasMore, isSaving }: Changes, apiVersion: number): InputOf<typeof fetchRequest> {
    const { brokerId, brokerEpoch, settings } = this.#options;
    const waitMaxMs = isSaving ? Math.min(settings.waitMaxMs, SAVING_WAIT_MAX_MS) : settings.waitMaxMs;
    return {
      ...(apiVersion >= FIRST_VERSION_WITH_REPLICA_STATE
        ? { replicaState: { replicaId: brokerId, replicaEpoch: brokerEpoch() } }
        : { replicaId: brokerId }),
      maxWaitMs: hasMore ? 0 : waitMaxMs,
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

  async #take(answer: FetchResponse): Promise<void> {
    const { turns } = this.#options;
    const works: Promise<void>[] = [];
    let taken = 0;
    for (const { topicId, partitions } of answer.responses) {
      for (const data of partitions) {
        // Any append may take long: the first records of a leader epoch write files.
        if (taken++ > 0 && turns.isSpent()) await turns.nextTurn();
        const followed = this.#followed.get(followedKey({ topicId, partition: data.partitionIndex }));
        // One that came while the fetch was under way was not asked for.
        if (followed === undefined || followed.asked === null) continue;
        if (!isCurrent(followed) || followed.partition.log.logEndOffset !== followed.asked.fetchOffset) continue;
        const work = this.#takePartition(followed, data);
        if (work !== null) works.push(work);
      }
    }
    // The next fetch tells where the logs end, and the leader counts on it.
    if (works.length > 0) await Promise.all(works);
  }

  #takePartition(followed: Followed, data: AnsweredPartition): Promise<void> | null {
    const { partition } = followed;
    const error = errorName(data.errorCode);
    if (error === 'OFFSET_OUT_OF_RANGE') return this.#outOfRange(followed);
    if (error !== 'NONE') {
      this.#leaveOut(followed, error);
      return null;
    }
    if (data.divergingEpoch.epoch >= 0) {
      return this.#cut(followed, partition.truncateTo(partingOffset(partition, data.divergingEpoch)));
    }
    if (endsUnchecked(partition, data.logStartOffset)) {
      return this.#cut(followed, partition.startAnewAt(data.logStartOffset));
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
        this.#leaveOut(followed, appended.error);
        return null;
      }
      this.#options.throttle.copied(partition, records.length);
      if (appended.kind === 'appended') written = this.#written(followed, appended);
    }
    partition.leaderOffsets({ highWatermark: data.highWatermark, logStartOffset: data.logStartOffset });
    return written;
  }

  /** DeleteRecords went to the middle of a batch: the leader begins there, but has the batch whole. */
  async #beginAtBatch(followed: Followed, data: AnsweredPartition, offset: Offset): Promise<void> {
    const { partition } = followed;
    await this.#cut(followed, partition.startAnewAt(offset));
    if (isCurrent(followed) && partition.log.logEndOffset === offset) await this.#takePartition(followed, data);
  }

  /**
   * What a fetch says it has counts as replicated, and must outlive this process: the file has it first. Where the disk is full the other
   * partitions go on without this one.
   */
  #written(followed: Followed, { lastOffset, written }: Appended): Promise<void> {
    return new Promise((resolve) => {
      const waiter = {
        requiredOffset: lastOffset + 1,
        reached: (error: ErrorName): void => {
          // It may still be on its way to the disk, where the topic wants that.
          if (error === 'NONE') return;
          this.#leaveOut(followed, error);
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

  /** The leader lost records in an unclean election, or has removed more than this log has. */
  async #outOfRange(followed: Followed): Promise<void> {
    const { partition } = followed;
    const end = await this.#leaderOffset(followed, latestTimestamp);
    if (typeof end === 'string') return this.#leaveOut(followed, end);
    if (!isCurrent(followed)) return;
    if (end < partition.log.logEndOffset) {
      this.#options.logger.warn("replica is ahead of the leader's log end offset; truncating", {
        ...nameOf(partition),
        end,
      });
      return this.#cut(followed, partition.truncateTo(end));
    }
    const start = await this.#leaderOffset(followed, earliestTimestamp);
    if (typeof start === 'string') return this.#leaveOut(followed, start);
    if (!isCurrent(followed)) return;
    if (start > partition.log.logEndOffset) return this.#cut(followed, partition.startAnewAt(start));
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
      const answered = body.topics[0]?.partitions[0];
      if (answered === undefined) return 'UNKNOWN_SERVER_ERROR';
      return answered.errorCode === 0 ? answered.offset : errorName(answered.errorCode);
    } catch {
      return 'NETWORK_EXCEPTION';
    }
  }

  async #cut(followed: Followed, cut: Promise<void>): Promise<void> {
    // A truncation can lower the log start offset, so the same offset may need a checkpoint again.
    followed.savingLogStartOffset = -1;
    try {
      await cut;
      this.#options.logger.info('truncated a replica to match its leader', {
        ...nameOf(followed.partition),
        logEndOffset: followed.partition.log.logEndOffset,
      });
    } catch (error) {
      // The leader says it again.
      if (isPostponed(error)) this.#leaveOut(followed, 'KAFKA_STORAGE_ERROR');
      else this.#options.storageFailed(error);
    }
  }

  #leaveOut(followed: Followed, error: ErrorName): void {
    const { backoffMs } = this.#options.settings;
    let pauseMs = backoffMs;
    if (error === 'UNKNOWN_LEADER_EPOCH') {
      // This broker has read the metadata first: the leader is about to, and what is produced with acks=all waits for this replica.
      followed.patienceMs = Math.min(backoffMs, Math.max(PATIENCE_MS, 2 * followed.patienceMs));
      pauseMs = followed.patienceMs;
    }
    followed.notBeforeMs = this.#options.clock.monotonicMs() + pauseMs;
    const { logger, leaderId } = this.#options;
    logger.debug('failed to replicate a partition; backing off', { ...nameOf(followed.partition), leaderId, error });
  }
}

/** The partition still follows in the leader epoch that it was given here with. */
function isCurrent({ partition, leaderEpoch }: Followed): boolean {
  return !partition.isLeader && partition.leaderEpoch === leaderEpoch;
}

/**
 * The log ends where the leader's begins, with batches of an earlier leader that it does not know to be committed. A leader forgets its epochs
 * with its records, and cannot tell whether it had others there. Nobody would read them, but their transactions would stay open here.
 */
function endsUnchecked({ log, highWatermark, leaderEpoch }: Partition, leaderLogStartOffset: Offset): boolean {
  return log.logEndOffset === leaderLogStartOffset && highWatermark < log.logEndOffset && log.latestEpoch < leaderEpoch;
}

/** The log is empty, and was to begin within the first of these batches. */
function beginsWithin({ log }: Partition, records: Buffer): boolean {
  return log.logStartOffset === log.logEndOffset && baseOffset(records, 0) < log.logEndOffset;
}

function isWritten({ log }: Partition): boolean {
  return log.writtenEndOffset >= log.logEndOffset;
}

/** Asked for again it would be the same, in the same leader epoch. */
function isAt({ log }: Partition, { fetchOffset, lastFetchedEpoch, logStartOffset }: FollowedPosition): boolean {
  return (
    log.logEndOffset === fetchOffset &&
    log.latestEpoch === lastFetchedEpoch &&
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
    fetchOffset: log.logEndOffset,
    lastFetchedEpoch: log.latestEpoch,
    logStartOffset: log.savedLogStartOffset,
  };
}

/**
 * The leader's log has `diverging.epoch` as its last one at or below ours, up to `endOffset`. What this log has beyond is cut;
 * if this log has not that epoch either, the next answer leads further back.
 */
function partingOffset(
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
  const topics = new Map<string, FollowedPosition[]>();
  for (const position of positions) {
    const partitions = topics.get(position.topicId);
    if (partitions === undefined) topics.set(position.topicId, [position]);
    else partitions.push(position);
  }
  return [...topics];
}
