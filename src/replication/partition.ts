/**
 * One partition on this broker: its leader, the progress of each replica, and the requests that wait for them (Kafka's
 * Partition).
 *
 *   logStartOffset <= highWatermark <= writtenEndOffset <= logEndOffset
 *
 * The high watermark is the smallest written end offset in the ISR, and never decreases while this broker leads. After
 * a leader change it may lag until every ISR member has fetched. Consumers see only records below it, so they never
 * read a record that a process kill could lose. Only the controller can add a replica to the ISR, but the high
 * watermark already waits for a replica that has been proposed for the ISR or that qualifies to join it.
 *
 *   follower --applyState(leader = me)--> leader --applyState(leader = other)--> follower
 *   either --close(error)--> closed: all waiters are notified, and `HostedPartitions` drops the object
 *
 * A follower must finish a truncation before its state changes (see `busy`).
 */
import { assert } from '../base/assert.ts';
import type { BrokerEpoch, LeaderEpoch, Offset, PartitionEpoch } from '../base/flavor.ts';
import type { Uuid } from '../base/uuid.ts';
import type { LogConfig } from '../log/log-config.ts';
import type { TopicMetrics } from '../metrics/topic-metrics.ts';
import type { ErrorName } from '../wire/errors.ts';
import { AdvancedBytes } from './advanced-bytes.ts';
import { Arrivals } from './arrivals.ts';
import { type FollowerFetch, FollowerProgress } from './follower-progress.ts';
import type {
  AppendOrigin,
  AppendResult,
  LogReadResult,
  ReadOptions,
  ReplicaLog,
  TransactionOptions,
} from './replica-log.ts';

/** What the metadata log says about a partition. */
export interface PartitionState {
  /** -1 if there is no leader. */
  readonly leader: number;
  readonly leaderEpoch: LeaderEpoch;
  /** See `PartitionImage`. An absent field is equivalent to `leaderEpoch`. */
  readonly ordinarySinceEpoch?: LeaderEpoch;
  readonly partitionEpoch: PartitionEpoch;
  readonly isr: readonly number[];
  /** The eligible leader replicas (KIP-966). An absent field is equivalent to an empty list. */
  readonly elr?: readonly number[];
  readonly lastKnownElr?: readonly number[];
  readonly replicas: readonly number[];
  /** The log directory of each replica, in the order of `replicas` (KIP-858). Absent if the metadata has none. */
  readonly directories?: readonly Uuid[];
}

/** Waits until an offset is written (acks=1), committed (acks=all) or reached by the low watermark (DeleteRecords). */
export interface OffsetWaiter {
  /** The exclusive end offset to wait for. */
  readonly requiredOffset: Offset;
  /** Called once, after the waiter has been removed from the partition. */
  reached(error: ErrorName): void;
}

/** A fetch request that is waiting for data. */
export interface FetchWaiter {
  readonly fromFollower: boolean;
  /** Called when `bytes` more bytes have become readable. The waiter may remove itself during the call. */
  moreReadable(partition: Partition, bytes: number): void;
  /** Called when the leader or its epoch changes, or the partition closes. The waiter should read again. */
  leadershipChanged(): void;
}

/** A long-lived observer of a partition, used by coordinators. */
export interface PartitionListener {
  /** Everything below `highWatermark` is committed. */
  highWatermarkAdvanced(highWatermark: Offset): void;
  /**
   * Called when the leader or the leader epoch changes, the disk fails or the partition is removed. The listener must
   * stop appending.
   */
  lostLeadership(): void;
}

export interface PartitionEvents {
  /** Proposes a new ISR, which stays in `pendingIsr` until the controller responds. */
  isrShouldChange(partition: Partition, isr: readonly number[]): void;
  /** Whether the controller would add the broker to an ISR: it must be registered, unfenced and not shutting down. */
  isIsrEligible(brokerId: number): boolean;
  /** Returns the epoch of the broker's active incarnation, or null if there is none. */
  brokerEpochOf(brokerId: number): BrokerEpoch | null;
  /** Called when a write or read has failed in the file system, so that the log directory cannot be trusted. */
  storageFailed(error: unknown): void;
}

export interface PartitionOptions {
  readonly topic: string;
  readonly partition: number;
  readonly topicId: Uuid;
  readonly brokerId: number;
  readonly log: ReplicaLog;
  /** The value in `replication-offset-checkpoint`, or 0 if there is none. */
  readonly checkpointedHighWatermark: Offset;
  /** Returns the topic's current `min.insync.replicas`. */
  readonly minInsyncReplicas: () => number;
  /** The metrics of the partition's topic. */
  readonly metrics: TopicMetrics;
  /** `replica.lag.time.max.ms` */
  readonly lagTimeMaxMs: number;
  readonly nowMs: () => number;
  readonly events: PartitionEvents;
}

const NO_STATE: PartitionState = { leader: -1, leaderEpoch: -1, partitionEpoch: -1, isr: [], replicas: [] };
/** Empty collections that partitions share until they need their own, which saves memory. Never add to them. */
const NO_FOLLOWERS: Map<number, FollowerProgress> = new Map();
const NO_FETCH_WAITERS: Set<FetchWaiter> = new Set();
const NO_LISTENERS: Set<PartitionListener> = new Set();
const NO_DELETION_WAITERS: readonly OffsetWaiter[] = [];

export class Partition {
  readonly topic: string;
  readonly partition: number;
  readonly topicId: Uuid;
  #log: ReplicaLog;
  readonly metrics: TopicMetrics;
  /**
   * The log start offset that the control API's last reset set. A consumer that fetches below it is served from it,
   * because after OFFSET_OUT_OF_RANGE a consumer with `auto.offset.reset=latest` would skip the records written since.
   */
  resetOffset: Offset = 0;
  readonly #brokerId: number;
  readonly #minInsyncReplicas: () => number;
  readonly #lagTimeMaxMs: number;
  readonly #nowMs: () => number;
  readonly #events: PartitionEvents;
  #state = NO_STATE;
  #highWatermark: Offset;
  readonly #loadedHighWatermark: Offset;
  /** The log end offset when this broker became leader, or null if it is not the leader. */
  #leaderEpochStartOffset: Offset | null = null;
  /** The progress of every other replica in this leader epoch. Empty unless this broker leads. */
  #followers = NO_FOLLOWERS;
  /** The ISR proposed to the controller, or null if no change is in flight. */
  #pendingIsr: readonly number[] | null = null;
  #truncation: Promise<void> | null = null;

  #writtenWaiters: OffsetWaiter[] = [];
  #committedWaiters: OffsetWaiter[] = [];
  #deletionWaiters = NO_DELETION_WAITERS;
  #fetchWaiters = NO_FETCH_WAITERS;
  #listeners = NO_LISTENERS;
  #watchers: Set<() => void> | null = null;
  readonly #advancedBytes = new AdvancedBytes();
  readonly arrivals = new Arrivals();
  #watchedWrite: Promise<void> | null = null;
  /**
   * On a follower, this field and the next hold the offsets that the leader last reported. The local log may not have
   * reached those offsets yet.
   */
  #leaderHighWatermark: Offset = 0;
  #leaderLogStartOffset: Offset = 0;
  #closed: ErrorName | null = null;

  constructor(options: PartitionOptions) {
    this.topic = options.topic;
    this.partition = options.partition;
    this.topicId = options.topicId;
    this.#log = options.log;
    this.metrics = options.metrics;
    this.#brokerId = options.brokerId;
    this.#minInsyncReplicas = options.minInsyncReplicas;
    this.#lagTimeMaxMs = options.lagTimeMaxMs;
    this.#nowMs = options.nowMs;
    this.#events = options.events;
    // After an unclean shutdown, the checkpointed high watermark may be beyond the end of the recovered log.
    const { logStartOffset, writtenEndOffset, holeOffset } = options.log;
    this.#loadedHighWatermark = Math.max(logStartOffset, Math.min(options.checkpointedHighWatermark, writtenEndOffset));
    // A consumer of this follower must not skip records that another replica may have.
    this.#highWatermark = Math.min(this.#loadedHighWatermark, holeOffset ?? writtenEndOffset);
  }

  get log(): ReplicaLog {
    return this.#log;
  }

  get isLeader(): boolean {
    return this.#state.leader === this.#brokerId && this.#closed === null;
  }

  get state(): PartitionState {
    return this.#state;
  }

  get leaderEpoch(): LeaderEpoch {
    return this.#state.leaderEpoch;
  }

  get highWatermark(): Offset {
    return this.#highWatermark;
  }

  /** The offset below which no record belongs to an open transaction. */
  get lastStableOffset(): Offset {
    return this.log.lastStableOffset(this.#highWatermark);
  }

  get leaderEpochStartOffset(): Offset | null {
    return this.#leaderEpochStartOffset;
  }

  /** Applies a state from the metadata log. A state older than the current one is ignored. */
  applyState(state: PartitionState): void {
    if (state.partitionEpoch < this.#state.partitionEpoch) return;
    assert(this.#truncation === null, 'the partition state must not change during a truncation');
    this.#changed();
    const newLeaderEpoch = state.leaderEpoch > this.#state.leaderEpoch;
    const wasLeader = this.isLeader;
    if (state.partitionEpoch > this.#state.partitionEpoch) this.#pendingIsr = null;
    this.#state = state;
    if (newLeaderEpoch) this.#forgetLeaderOffsets();
    if (this.isLeader) {
      if (this.log.holeOffset !== null) {
        this.log.acceptHoles();
        this.#highWatermark = this.#loadedHighWatermark;
      }
      if (newLeaderEpoch || !wasLeader) {
        this.#leaderEpochStartOffset = this.log.logEndOffset;
        this.#followers.clear();
        this.log.assignEpochStartOffset(state.leaderEpoch, this.log.logEndOffset);
      }
      this.#followReplicas();
      this.#maybeAdvanceHighWatermark();
      this.#maybeFinishDeletions();
    } else {
      this.#leaderEpochStartOffset = null;
      this.#followers.clear();
      this.#failAppendWaiters('NOT_LEADER_OR_FOLLOWER');
      this.#failDeletionWaiters('NOT_LEADER_OR_FOLLOWER');
    }
    if (newLeaderEpoch || wasLeader !== this.isLeader) this.#announceLeadershipChange();
  }

  /** Applies new topic configs. A lower `min.insync.replicas` may let the high watermark advance. */
  configsChanged(config: LogConfig): void {
    this.log.updateConfig(config);
    this.#maybeAdvanceHighWatermark();
  }

  /** Closes a partition that was deleted or reassigned, or whose disk failed. Waiters fail with `error`. */
  close(error: ErrorName): void {
    if (this.#closed !== null) return;
    this.#closed = error;
    this.#changed();
    this.#failAppendWaiters(error);
    this.#failDeletionWaiters(error);
    this.#announceLeadershipChange();
  }

  /** Checks the leadership and the request's leader epoch (KIP-320). An epoch of -1 is not checked. */
  checkLeadership(currentLeaderEpoch: LeaderEpoch, requireLeader: boolean): ErrorName {
    if (this.#closed !== null) return this.#closed;
    if (currentLeaderEpoch !== -1) {
      if (currentLeaderEpoch < this.#state.leaderEpoch) return 'FENCED_LEADER_EPOCH';
      if (currentLeaderEpoch > this.#state.leaderEpoch) return 'UNKNOWN_LEADER_EPOCH';
    }
    return requireLeader && !this.isLeader ? 'NOT_LEADER_OR_FOLLOWER' : 'NONE';
  }

  /**
   * Whether the ISR has at least `min.insync.replicas` members. As in Apache Kafka, that minimum is capped at the
   * replica count, so a topic with fewer replicas stays writable.
   */
  get hasEnoughInSyncReplicas(): boolean {
    return this.#state.isr.length >= this.effectiveMinInsyncReplicas;
  }

  get effectiveMinInsyncReplicas(): number {
    return Math.min(this.#minInsyncReplicas(), this.#state.replicas.length);
  }

  /** The number of Produce requests that are waiting for this partition. */
  get waitingAppendCount(): number {
    return this.#writtenWaiters.length + this.#committedWaiters.length;
  }

  /**
   * Reads from the log. If the read fails because the log was moved to another directory meanwhile, it is retried on
   * the new log, which has the same records.
   */
  read(fetchOffset: Offset, maxBytes: number, options: ReadOptions): LogReadResult | Promise<LogReadResult> {
    const log = this.#log;
    const read = log.read(fetchOffset, maxBytes, options);
    if (!(read instanceof Promise)) return read;
    return read.then((result) =>
      result.kind === 'failed' && log !== this.#log ? this.read(fetchOffset, maxBytes, options) : result,
    );
  }

  /** Appends synchronously. The caller has checked the leadership. */
  append(records: Buffer, origin: AppendOrigin, nowMs: number, transaction?: TransactionOptions): AppendResult {
    assert(this.isLeader, 'only the leader appends');
    // A marker releases the records that its transaction held back, so they arrive now for their readers.
    const isReleasing = origin === 'coordinator' && this.lastStableOffset < this.highWatermark;
    const releasedOffset = isReleasing ? this.lastStableOffset : undefined;
    const result = this.log.appendAsLeader(records, {
      leaderEpoch: this.#state.leaderEpoch,
      origin,
      nowMs,
      ...transaction,
    });
    if (result.kind === 'appended') {
      this.#advancedBytes.appended(result.lastOffset + 1, result.sizeInBytes);
      this.arrivals.appended(releasedOffset ?? result.firstOffset, nowMs);
      this.metrics.appended(result.lastOffset - result.firstOffset + 1, result.sizeInBytes);
      this.#watchWrite(result.written);
    } else {
      // A duplicate batch appends nothing, but its acknowledgement still waits for the high watermark. A replica that
      // held the high watermark back may have stopped counting as in sync, so recompute the high watermark.
      this.#maybeAdvanceHighWatermark();
    }
    return result;
  }

  // ---- ISR management on the leader

  /** Whether this broker's metadata lists `replicaId` as another replica of the partition. */
  isFollowedBy(replicaId: number): boolean {
    return replicaId !== this.#brokerId && this.#state.replicas.includes(replicaId);
  }

  /**
   * Whether a fetch is a delayed request from an earlier incarnation of the follower. The current incarnation may have
   * lost records that the earlier one had (KIP-903).
   */
  hasStaleBrokerEpoch({ replicaId, brokerEpoch }: Pick<FollowerFetch, 'replicaId' | 'brokerEpoch'>): boolean {
    if (brokerEpoch === -1) return false;
    const present = this.#events.brokerEpochOf(replicaId);
    return present !== null && present > brokerEpoch;
  }

  /** Notes that a follower has all records below its `fetchOffset`. Has no effect unless this broker leads. */
  recordFollowerFetch(fetch: FollowerFetch): void {
    const follower = this.#followers.get(fetch.replicaId);
    if (follower === undefined) return;
    if (!follower.isAt(fetch)) this.#changed();
    // After an unclean election a follower's offset may decrease, but that never lowers the high watermark.
    follower.fetched(fetch, this.log.writtenEndOffset, this.#nowMs());
    this.#maybeExpandIsr(fetch.replicaId, follower);
    this.#maybeAdvanceHighWatermark();
    this.#maybeFinishDeletions();
  }

  /** Whether the follower is known to be at the end of the log, and no decision waits for its next fetch. */
  isSettledFollower(replicaId: number, logStartOffset: Offset): boolean {
    const follower = this.#followers.get(replicaId);
    if (follower?.logEndOffset !== this.log.logEndOffset || follower.logStartOffset !== logStartOffset) return false;
    return this.#state.isr.includes(replicaId) && this.#pendingIsr === null && this.#deletionWaiters.length === 0;
  }

  follower(replicaId: number): FollowerProgress | undefined {
    return this.#followers.get(replicaId);
  }

  /** Proposes an ISR without the followers that have not caught up within `replica.lag.time.max.ms`. */
  maybeShrinkIsr(): void {
    if (!this.isLeader || this.#followers.size === 0) return;
    // A replica that is about to join the ISR holds back the high watermark, but only until it lags or is fenced. No
    // event is raised when that happens, so this periodic check recomputes the high watermark.
    this.#maybeAdvanceHighWatermark();
    if (this.#pendingIsr !== null) return;
    const isr = this.#state.isr.filter((replica) => {
      const follower = this.#followers.get(replica);
      return follower === undefined || this.#isCaughtUp(follower);
    });
    if (isr.length < this.#state.isr.length) this.#proposeIsr(isr);
  }

  /** The ISR that was proposed through `isrShouldChange` and is not confirmed yet, or null if there is none. */
  get pendingIsr(): readonly number[] | null {
    return this.#pendingIsr;
  }

  /** Applies an ISR change that the controller has confirmed. */
  isrChanged(state: Pick<PartitionState, 'leader' | 'leaderEpoch' | 'partitionEpoch' | 'isr'>): void {
    // Leader changes are applied only from the metadata, and newer metadata takes precedence over this response.
    if (!this.isLeader || state.leader !== this.#brokerId || state.leaderEpoch !== this.#state.leaderEpoch) return;
    if (state.partitionEpoch < this.#state.partitionEpoch) return;
    this.#pendingIsr = null;
    // The AlterPartition response does not include the eligible leader replicas (ELR). If the ISR is below
    // `min.insync.replicas`, assume that every replica that left the ISR is in the ELR, until the metadata arrives.
    const { isr, elr = [] } = this.#state;
    const candidates = state.isr.length < this.effectiveMinInsyncReplicas ? [...elr, ...isr] : [];
    this.#state = {
      ...this.#state,
      isr: state.isr,
      elr: candidates.filter((replica) => !state.isr.includes(replica)),
      partitionEpoch: state.partitionEpoch,
    };
    this.#maybeAdvanceHighWatermark();
    this.#maybeFinishDeletions();
  }

  /**
   * Drops a proposed ISR that the controller definitely rejected. If the outcome is unknown, the proposal stays pending
   * until the metadata resolves it.
   */
  isrChangeRefused(): void {
    this.#pendingIsr = null;
    this.#maybeAdvanceHighWatermark();
    this.#maybeFinishDeletions();
  }

  /** The smallest log start offset among the replicas that are alive or can be elected. DeleteRecords waits for it. */
  get lowWatermark(): Offset {
    let lowWatermark = this.log.logStartOffset;
    for (const [replica, { logStartOffset }] of this.#followers) {
      if (this.#events.isIsrEligible(replica) || this.#canBeElected(replica)) {
        lowWatermark = Math.min(lowWatermark, logStartOffset);
      }
    }
    return lowWatermark;
  }

  /** Whether the replica could become leader in a clean election, even without any further fetch from this leader. */
  #canBeElected(replica: number): boolean {
    const { isr, elr = [] } = this.#state;
    return isr.includes(replica) || elr.includes(replica) || this.#pendingIsr?.includes(replica) === true;
  }

  #followReplicas(): void {
    const nowMs = this.#nowMs();
    const { replicas, isr } = this.#state;
    for (const replica of this.#followers.keys()) if (!replicas.includes(replica)) this.#followers.delete(replica);
    for (const replica of replicas) {
      if (replica === this.#brokerId || this.#followers.has(replica)) continue;
      if (this.#followers === NO_FOLLOWERS) this.#followers = new Map();
      this.#followers.set(replica, new FollowerProgress({ inSync: isr.includes(replica), nowMs }));
    }
  }

  #maybeExpandIsr(replicaId: number, follower: FollowerProgress): void {
    if (this.#pendingIsr !== null || this.#state.isr.includes(replicaId)) return;
    const epochStart = this.#leaderEpochStartOffset ?? 0;
    if (follower.logEndOffset < this.#highWatermark || follower.logEndOffset < epochStart) return;
    // Do not add a follower whose log start offset is behind the leader's. If that follower were elected, it would
    // expose records that were deleted while it was offline. It learns the new offset from this fetch's response.
    if (follower.logStartOffset < this.log.logStartOffset) return;
    // While the ISR is smaller than `min.insync.replicas`, the high watermark does not advance. A follower that has
    // reached the high watermark may then still lack much of the log, so it must also be caught up.
    if (!this.hasEnoughInSyncReplicas && !this.#isCaughtUp(follower)) return;
    if (this.#events.isIsrEligible(replicaId)) this.#proposeIsr([...this.#state.isr, replicaId]);
  }

  #proposeIsr(isr: readonly number[]): void {
    this.#changed();
    this.#pendingIsr = isr;
    this.#events.isrShouldChange(this, isr);
  }

  // ---- as a follower

  /** The truncation in progress, or null. The state must not change until it has finished. */
  get busy(): Promise<void> | null {
    return this.#truncation;
  }

  /** Appends records fetched from the leader. The caller has checked that the leader epoch is still current. */
  appendAsFollower(records: Buffer): AppendResult {
    assert(!this.isLeader && this.#truncation === null, 'only a follower appends what another leader sent');
    const result = this.log.appendAsFollower(records, this.#state.leaderEpoch);
    if (result.kind === 'appended' && result.sizeInBytes > 0) {
      this.#advancedBytes.appended(result.lastOffset + 1, result.sizeInBytes);
      this.arrivals.appended(result.firstOffset, this.#nowMs());
      this.metrics.replicated(result.sizeInBytes);
      this.#watchWrite(result.written);
    }
    return result;
  }

  /** Applies the leader's offsets from a fetch response. */
  leaderOffsets(offsets: { readonly highWatermark: Offset; readonly logStartOffset: Offset }): void {
    assert(!this.isLeader, 'the leader has its own high watermark');
    this.#leaderHighWatermark = offsets.highWatermark;
    this.#leaderLogStartOffset = offsets.logStartOffset;
    this.#followLeaderOffsets();
  }

  /**
   * Discards the offsets that the leader last reported. After an unclean election or a truncation, the same offsets can
   * refer to different records, which may be uncommitted.
   */
  #forgetLeaderOffsets(): void {
    this.#leaderHighWatermark = 0;
    this.#leaderLogStartOffset = 0;
  }

  #followLeaderOffsets(): void {
    const highWatermark = Math.min(this.#leaderHighWatermark, this.log.writtenEndOffset);
    if (highWatermark > this.#highWatermark) this.#advanceHighWatermark(highWatermark);
    const logStartOffset = Math.min(this.#leaderLogStartOffset, this.#highWatermark);
    if (logStartOffset > this.log.logStartOffset) this.log.advanceLogStartOffset(logStartOffset);
  }

  /**
   * Truncates the records that the leader does not have. If `offset` is below this log's start offset, the leader's log
   * may start earlier than this log. In that case this log is emptied and restarts at offset 0, and the next fetch
   * discovers the leader's log start offset. With `savesRecords`, the records that may have been acknowledged are saved
   * first. Rejects with StorageError.
   */
  truncateTo(offset: Offset, { savesRecords = true }: { readonly savesRecords?: boolean } = {}): Promise<void> {
    const { log, highWatermark } = this;
    const { leaderEpoch, ordinarySinceEpoch = leaderEpoch } = this.#state;
    return this.#truncate(async () => {
      if (savesRecords) await log.saveRecordsFrom(offset, { highWatermark, ordinarySinceEpoch, leaderEpoch });
      await (offset < log.logStartOffset ? log.truncateFullyAndStartAt(0) : log.truncateTo(offset));
    });
  }

  /** Truncates the log at its pending hole, after saving all that follows it. Rejects with StorageError. */
  truncateAtHole(): Promise<void> {
    const { log, leaderEpoch } = this;
    const everything = { highWatermark: log.logEndOffset, ordinarySinceEpoch: leaderEpoch, leaderEpoch };
    return this.#truncate(async () => {
      await log.saveRecordsFrom(log.holeOffset ?? log.logEndOffset, everything);
      await log.truncateAtHole();
    });
  }

  /**
   * Deletes the whole log and restarts it at `offset`, for example when the leader's log starts beyond this log's end.
   * Nothing is saved, because the leader has deleted these offsets. Rejects with StorageError.
   */
  truncateFullyAndStartAt(offset: Offset): Promise<void> {
    return this.#truncate(() => this.log.truncateFullyAndStartAt(offset));
  }

  #truncate(truncate: () => Promise<void>): Promise<void> {
    assert(!this.isLeader && this.#truncation === null, 'only a follower truncates its log, one truncation at a time');
    this.#changed();
    this.#forgetLeaderOffsets();
    const truncation = truncate().then(
      () => {
        this.#truncation = null;
        const { logStartOffset, writtenEndOffset } = this.log;
        this.#highWatermark = Math.max(logStartOffset, Math.min(this.#highWatermark, writtenEndOffset));
        this.#advancedBytes.truncateTo(writtenEndOffset);
        this.resetOffset = Math.min(this.resetOffset, writtenEndOffset);
      },
      (error: unknown) => {
        this.#truncation = null;
        throw error;
      },
    );
    this.#truncation = truncation;
    return truncation;
  }

  /** Notifies the waiter when its batch is in the file, synchronously if it already is. */
  awaitWritten(waiter: OffsetWaiter): void {
    if (this.#closed !== null) waiter.reached(this.#closed);
    else if (waiter.requiredOffset <= this.log.writtenEndOffset) waiter.reached('NONE');
    else this.#writtenWaiters.push(waiter);
  }

  /** Notifies the waiter when its batch is below the high watermark, synchronously if it already is. */
  awaitCommitted(waiter: OffsetWaiter): void {
    if (this.#closed !== null) waiter.reached(this.#closed);
    else if (waiter.requiredOffset <= this.#highWatermark) waiter.reached('NONE');
    else this.#committedWaiters.push(waiter);
  }

  /** Removes a waiter of any kind without notifying it. */
  forgetWaiter(waiter: OffsetWaiter): void {
    const others = (other: OffsetWaiter): boolean => other !== waiter;
    this.#writtenWaiters = this.#writtenWaiters.filter(others);
    this.#committedWaiters = this.#committedWaiters.filter(others);
    this.#deletionWaiters = this.#deletionWaiters.filter(others);
  }

  /** Fails the waiting appends with a retriable error because the disk is full. Their records may still be written. */
  writesPaused(): void {
    this.#failAppendWaiters('KAFKA_STORAGE_ERROR');
  }

  /** Registers a listener and returns a function that removes it. */
  listen(listener: PartitionListener): () => void {
    if (this.#listeners === NO_LISTENERS) this.#listeners = new Set();
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  /**
   * Calls `watcher` at the next change to the log, the state or a follower's position, before any waiting fetch is
   * notified. Fetch sessions and replica fetchers skip an idle partition until then.
   */
  watchOnce(watcher: () => void): void {
    if (this.#watchers === null) {
      this.#watchers = new Set();
      this.#log.onStartAdvancing(() => this.#changed());
    }
    this.#watchers.add(watcher);
  }

  unwatch(watcher: () => void): void {
    this.#watchers?.delete(watcher);
  }

  #changed(): void {
    const watchers = this.#watchers;
    if (watchers === null) return;
    this.#watchers = null;
    for (const watcher of watchers) watcher();
  }

  addFetchWaiter(waiter: FetchWaiter): void {
    if (this.#fetchWaiters === NO_FETCH_WAITERS) this.#fetchWaiters = new Set();
    this.#fetchWaiters.add(waiter);
  }

  forgetFetchWaiter(waiter: FetchWaiter): void {
    this.#fetchWaiters.delete(waiter);
  }

  /** Advances the log start offset. The caller has checked that the new offset is not beyond the high watermark. */
  deleteRecordsBefore(offset: Offset): void {
    assert(offset <= this.#highWatermark, 'records above the high watermark cannot be deleted');
    if (offset <= this.log.logStartOffset) return;
    this.log.advanceLogStartOffset(offset);
    this.wakeFollowers();
  }

  /** Follows a reset that has deleted uncommitted records too. A follower that lacks them restarts its log. */
  recordsDiscarded(): void {
    const { logStartOffset } = this.log;
    this.resetOffset = Math.max(this.resetOffset, logStartOffset);
    if (logStartOffset > this.#highWatermark) this.#advanceHighWatermark(logStartOffset);
    this.wakeFollowers();
  }

  /** Checkpoints the log start offset now. Never rejects: `log.savedLogStartOffset` shows whether it succeeded. */
  async saveLogStartOffset(): Promise<void> {
    const log = this.#log;
    await log.saveLogStartOffset();
    // If the log moved to another directory in the meantime, the offset must be checkpointed in that directory too.
    if (log !== this.#log) await this.saveLogStartOffset();
  }

  /** Notifies the waiter when the low watermark reaches its offset, synchronously if that has already happened. */
  awaitDeleted(waiter: OffsetWaiter): void {
    this.#changed();
    this.#deletionWaiters = [...this.#deletionWaiters, waiter];
    this.#maybeFinishDeletions();
  }

  #maybeFinishDeletions(): void {
    if (this.#deletionWaiters.length === 0) return;
    const { lowWatermark } = this;
    const finished = this.#deletionWaiters.filter(({ requiredOffset }) => requiredOffset <= lowWatermark);
    if (finished.length === 0) return;
    this.#deletionWaiters = this.#deletionWaiters.filter(({ requiredOffset }) => requiredOffset > lowWatermark);
    for (const waiter of finished) waiter.reached('NONE');
  }

  /** Completes the waiting fetches of followers, because there are new records or offsets to send. */
  wakeFollowers(): void {
    for (const waiter of this.#fetchWaiters) {
      if (waiter.fromFollower) waiter.moreReadable(this, Number.MAX_SAFE_INTEGER);
    }
  }

  /**
   * Watches for the completion of a write. Batches appended in one event-loop iteration share a write and usually a
   * promise, so a promise that is already watched is skipped.
   */
  #watchWrite(written: Promise<void>): void {
    this.#changed();
    if (written === this.#watchedWrite) return;
    this.#watchedWrite = written;
    const log = this.#log;
    written.then(
      () => this.#onWritten(),
      (error: unknown) => {
        // Ignore the failure if the replica has since moved to another directory and uses a different log.
        if (log === this.#log) this.#writeFailed(error);
      },
    );
  }

  /**
   * Replaces the log with its complete copy in another directory. All further appends go to the copy. `written`
   * resolves when everything appended to the copy so far is in its file.
   */
  replaceLog(log: ReplicaLog, written: Promise<void>): void {
    assert(log.logEndOffset === this.#log.logEndOffset, 'the future log must be caught up to replace the current log');
    this.#log = log;
    this.#watchWrite(written);
  }

  #onWritten(): void {
    if (this.#closed !== null) return;
    const written = reachedCount(this.#writtenWaiters, this.log.writtenEndOffset);
    if (written > 0) {
      // Remove the waiters before notifying them, because a notified waiter may append and wait again.
      const waiters = this.#writtenWaiters;
      this.#writtenWaiters = waiters.slice(written);
      for (let index = 0; index < written; index++) waiters[index]!.reached('NONE');
    }
    this.wakeFollowers();
    this.#maybeAdvanceHighWatermark();
  }

  #writeFailed(error: unknown): void {
    this.#events.storageFailed(error);
    this.close('KAFKA_STORAGE_ERROR');
  }

  #maybeAdvanceHighWatermark(): void {
    if (!this.isLeader) {
      this.#followLeaderOffsets();
      return;
    }
    // No record is committed while the ISR is smaller than `min.insync.replicas`, because the eligible leader replicas
    // would not have that record (KIP-966).
    if (!this.hasEnoughInSyncReplicas) return;
    const { writtenEndOffset } = this.log;
    let highWatermark = writtenEndOffset;
    for (const [replica, follower] of this.#followers) {
      if (follower.logEndOffset < highWatermark && this.#countsAsInSync(replica, follower)) {
        highWatermark = follower.logEndOffset;
      }
    }
    if (highWatermark > this.#highWatermark) this.#advanceHighWatermark(highWatermark);
  }

  /**
   * Whether the high watermark must wait for this replica. A replica that is about to join the ISR already counts as in
   * sync. Otherwise, on a busy partition, the high watermark would keep moving ahead and the replica could never join.
   */
  #countsAsInSync(replica: number, follower: FollowerProgress): boolean {
    if (this.#state.isr.includes(replica) || this.#pendingIsr?.includes(replica) === true) return true;
    return this.#isCaughtUp(follower) && this.#events.isIsrEligible(replica);
  }

  #isCaughtUp(follower: FollowerProgress): boolean {
    return follower.isCaughtUp(this.log.writtenEndOffset, this.#nowMs(), this.#lagTimeMaxMs);
  }

  #advanceHighWatermark(highWatermark: Offset): void {
    this.#highWatermark = highWatermark;
    // This call is made for its side effect: the log discards the state of completed transactions. On a follower, or
    // on a log that nobody reads, nothing else calls `lastStableOffset`, so that state would accumulate.
    this.log.lastStableOffset(highWatermark);
    const bytes = this.#advancedBytes.advanceTo(highWatermark);
    const committed = reachedCount(this.#committedWaiters, highWatermark);
    if (committed > 0) {
      const waiters = this.#committedWaiters;
      this.#committedWaiters = waiters.slice(committed);
      for (let index = 0; index < committed; index++) waiters[index]!.reached('NONE');
    }
    for (const listener of this.#listeners) listener.highWatermarkAdvanced(highWatermark);
    for (const waiter of this.#fetchWaiters) {
      if (!waiter.fromFollower) waiter.moreReadable(this, bytes);
    }
  }

  #failAppendWaiters(error: ErrorName): void {
    if (this.waitingAppendCount === 0) return;
    const waiters = [...this.#writtenWaiters, ...this.#committedWaiters];
    this.#writtenWaiters = [];
    this.#committedWaiters = [];
    for (const waiter of waiters) waiter.reached(error);
  }

  #failDeletionWaiters(error: ErrorName): void {
    const waiters = this.#deletionWaiters;
    this.#deletionWaiters = NO_DELETION_WAITERS;
    for (const waiter of waiters) waiter.reached(error);
  }

  #announceLeadershipChange(): void {
    for (const waiter of [...this.#fetchWaiters]) waiter.leadershipChanged();
    for (const listener of [...this.#listeners]) listener.lostLeadership();
  }
}

/**
 * Counts the waiters at the front of the queue whose offset has been reached. Waiters are queued in append order, so
 * their offsets increase. Only a duplicate batch of an idempotent producer may be queued after higher offsets.
 */
function reachedCount(waiters: readonly OffsetWaiter[], reachedOffset: Offset): number {
  let count = 0;
  while (count < waiters.length && waiters[count]!.requiredOffset <= reachedOffset) count++;
  return count;
}
