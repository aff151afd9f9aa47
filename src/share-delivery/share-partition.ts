/**
 * One share group's progress through a partition that this broker leads. It connects the state machine
 * (in-flight-records.ts) to the share coordinator, the clock, the dead-letter queue and the waiting fetches.
 *
 *     loading --> active <--> verifying
 *     any --new leader, fenced write, replaced state, idle--> closed: the next fetch creates a new object
 *
 * The single timer serves both the earliest lock and the eviction of an idle partition.
 */

import type { TimerHandle } from '../base/clock.ts';
import type { LeaderEpoch, Offset } from '../base/flavor.ts';
import type { Partition } from '../replication/partition.ts';
import type { Acknowledgement, ShareFailure } from './acknowledgements.ts';
import type { Choice } from './acquisition.ts';
import { type AcquireRequest, type DeliveryRules, InFlightRecords, type LogExcerpt } from './in-flight-records.ts';
import { type OffsetRange, type RecordState, type Run, sizeOf } from './record-runs.ts';
import type { ShareDependencies } from './share-dependencies.ts';
import { deliveryLimitReached, lockExpired, type ShareCounters, type SharePartitionName } from './share-events.ts';
import { StoredState } from './stored-state.ts';

export interface SharePartitionOwner {
  readonly counters: ShareCounters;
  hasSessions(groupId: string): boolean;
  closed(partition: SharePartition): void;
}

export interface SharePartitionView {
  readonly startOffset: Offset;
  /** The offset after the last in-flight record. */
  readonly endOffset: Offset;
  readonly records: readonly (OffsetRange & {
    readonly state: RecordState;
    readonly deliveryCount: number;
    /** The member that holds the records, or null unless they are acquired. */
    readonly memberId: string | null;
  })[];
}

/** A range in which the log has no whole batch, for example because compaction has removed its last records. */
interface EmptyRead {
  readonly fetchOffset: Offset;
  readonly endOffset: Offset;
}

export interface Waiter {
  wake(): void;
}

/** A partition that no fetch has asked for during this time is dropped from memory. */
const IDLE_MS_MAX = 300_000;
/** The setting is an int32. */
const LOCK_DURATION_MS_MAX = 2 ** 31;

const DROPPED: ShareFailure = {
  error: 'NOT_LEADER_OR_FOLLOWER',
  message: "The partition's leader or the group's offsets changed. The records may be delivered again.",
};

export class SharePartition {
  readonly name: SharePartitionName;
  readonly log: Partition;
  /** The fetches to wake when records may have become available, or when this partition closes. */
  readonly waiters = new Set<Waiter>();
  /** The size of the records that were last read, which determines how much the next fetch reads. */
  sizeEstimate: { readonly bytesPerOffset: number; readonly largestBatchSize: number } | null = null;
  readonly #dependencies: ShareDependencies;
  readonly #owner: SharePartitionOwner;
  readonly #stored: StoredState;
  readonly #stopListening: () => void;
  #leaderEpoch: LeaderEpoch;
  /** Null until the state is loaded, and after this partition has closed. */
  #records: InFlightRecords | null = null;
  #loadFailure: ShareFailure | null = null;
  #isClosed = false;
  #isVerifying = false;
  #needsVerification = false;
  #isReading = false;
  #emptyRead: EmptyRead | null = null;
  /** The acknowledgements that wait for the next write, and those in the write that is in flight. */
  #queued: ((failure: ShareFailure | null) => void)[] = [];
  #sent: ((failure: ShareFailure | null) => void)[] | null = null;
  #timer: { readonly handle: TimerHandle; readonly atMs: number } | null = null;
  #lastUsedMs: number;
  /** How far `ageLocks` has moved this partition's clock ahead. */
  #agedMs = 0;

  constructor(dependencies: ShareDependencies, owner: SharePartitionOwner, groupId: string, log: Partition) {
    this.name = { groupId, topic: log.topic, partition: log.partition };
    this.log = log;
    this.#dependencies = dependencies;
    this.#owner = owner;
    this.#stored = new StoredState(dependencies, groupId, log);
    this.#leaderEpoch = log.leaderEpoch;
    this.#lastUsedMs = dependencies.clock.monotonicMs();
    this.#stopListening = log.listen({
      highWatermarkAdvanced: () => this.#wakeIfReadable(),
      lostLeadership: () => this.#leaderEpochChanged(),
    });
    void this.#load();
  }

  get isClosed(): boolean {
    return this.#isClosed;
  }

  /** Set if this partition closed because its state could not be loaded. */
  get loadFailure(): ShareFailure | null {
    return this.#loadFailure;
  }

  /** Whether the last call of `verify` could not reach the coordinator. */
  get needsVerification(): boolean {
    return this.#needsVerification;
  }

  /** The exclusive end of the records that the group's isolation level lets it read. */
  get readableEndOffset(): Offset {
    const { readsCommitted } = this.#dependencies.settingsOf(this.name.groupId);
    return readsCommitted ? this.log.lastStableOffset : this.log.highWatermark;
  }

  get inFlightCount(): number {
    return this.#records === null ? 0 : this.#records.endOffset - this.#records.startOffset;
  }

  view(): SharePartitionView | null {
    if (this.#records === null) return null;
    const { startOffset, endOffset, runs } = this.#records;
    const records = runs.map(({ firstOffset, lastOffset, state, deliveryCount, lock }) => {
      return { firstOffset, lastOffset, state, deliveryCount, memberId: state === 'acquired' ? lock!.memberId : null };
    });
    return { startOffset, endOffset, records };
  }

  /**
   * Pauses delivery until the coordinator has confirmed that the cached state is current. Offsets can be altered or
   * deleted whenever the group is empty, and a former member's session may outlive its membership.
   */
  async verify(): Promise<void> {
    const records = this.#records;
    if (records === null || this.#isVerifying) return;
    this.#isVerifying = true;
    const outcome = await this.#stored.check(() => records.startOffset);
    this.#isVerifying = false;
    this.#needsVerification = outcome === 'unknown';
    if (outcome === 'replaced') this.close();
    else this.#wakeAll();
  }

  /** Returns the offset at which a fetch should read, or null if nothing can be acquired at the moment. */
  nextFetchOffset(fromOffset?: Offset): Offset | null {
    const records = this.#records;
    if (records === null || this.#isVerifying || this.#isReading) return null;
    const { inFlightLimit } = this.#dependencies.settingsOf(this.name.groupId);
    const offset = records.nextFetchOffset(inFlightLimit, fromOffset);
    const { logStartOffset } = this.log.log;
    if ((offset ?? records.endOffset) >= logStartOffset) return offset;
    records.followLogStart(logStartOffset);
    this.#writeChanges();
    return records.nextFetchOffset(inFlightLimit, fromOffset);
  }

  /** Keeps other fetches from reading the same records while a file read is in flight. Call `endRead` afterwards. */
  beginRead(): void {
    this.#isReading = true;
  }

  /** Without `emptyRead`, the waiting fetches would wake each other to repeat a read that finds nothing. */
  endRead(emptyRead: EmptyRead | null): void {
    this.#emptyRead = emptyRead;
    this.#isReading = false;
    this.#wakeIfReadable();
  }

  touch(): void {
    this.#lastUsedMs = this.#nowMs();
  }

  acquire(excerpt: LogExcerpt, request: AcquireRequest): Choice {
    if (this.#records === null) return { ranges: [], isThrottled: false };
    const choice = this.#records.acquire(excerpt, request, this.#rules(), this.#nowMs());
    this.#writeChanges();
    this.#scheduleTimer();
    return choice;
  }

  /** Resolves with null once the acknowledgements are committed. Never rejects. */
  async acknowledge(memberId: string, acknowledgements: readonly Acknowledgement[]): Promise<ShareFailure | null> {
    if (this.#records === null) {
      return { error: 'INVALID_RECORD_STATE', message: 'The locks on this partition were lost. Fetch it again.' };
    }
    const result = this.#records.acknowledge(memberId, acknowledgements, this.#rules(), this.#nowMs());
    if (typeof result !== 'string') return result;
    this.#scheduleTimer();
    if (result === 'queued') {
      const failure = await new Promise<ShareFailure | null>((resolve) => {
        this.#queued.push(resolve);
        this.#writeChanges();
      });
      if (failure !== null) return failure;
    }
    for (const range of acknowledgements) this.#owner.counters.acknowledged[range.type] += sizeOf(range);
    return null;
  }

  /** Releases the records of a member whose session has ended. */
  releaseMember(memberId: string): void {
    this.#records?.release((lock) => lock.memberId === memberId, this.#rules());
    this.#changed();
  }

  /** Resolves when the release of the locks that have expired is stored. */
  async ageLocks(durationMs: number): Promise<void> {
    if (this.#records === null) return;
    // No lock outlasts the cap, which keeps the clock precise however far the caller advances.
    const stepMs = Math.min(durationMs, LOCK_DURATION_MS_MAX);
    this.#agedMs += stepMs;
    this.#lastUsedMs += stepMs;
    this.#timer?.handle.cancel();
    this.#onTimer();
    // The release is in the write that is in flight, or else in the next one.
    await this.#writeInFlight();
    await this.#writeInFlight();
  }

  /**
   * Drops the cached state. Even an acknowledgement whose write is in flight fails, because the next load may not see
   * that write, and a record must not be delivered again after a successful acknowledgement.
   */
  close(failure: ShareFailure = DROPPED): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
    this.#records = null;
    this.#timer?.handle.cancel();
    this.#stopListening();
    this.#owner.closed(this);
    for (const resolve of [...(this.#sent ?? []), ...this.#queued]) resolve(failure);
    this.#wakeAll();
  }

  async #load(): Promise<void> {
    const state = await this.#stored.load();
    if (this.#isClosed) return;
    if ('error' in state) {
      this.#warn('could not load the state of a share partition', state);
      this.#loadFailure = state;
      this.close();
      return;
    }
    this.#records = new InFlightRecords(state, (run) => this.#discarded(run));
    this.#dependencies.deadLetters.checkQueue(this.name.groupId);
    const { deliveryCountLimit } = this.#rules();
    for (const run of this.#records.runs) {
      if (run.state !== 'archiving') continue;
      // The cause is not stored, so the delivery count has to stand in for it.
      void this.#deadLetter({ ...run, cause: run.deliveryCount >= deliveryCountLimit ? 'delivery-limit' : 'rejected' });
    }
    this.#changed();
    this.#wakeAll();
  }

  #nowMs(): number {
    return this.#dependencies.clock.monotonicMs() + this.#agedMs;
  }

  #writeInFlight(): Promise<unknown> | null {
    const sent = this.#sent;
    return sent === null || this.#isClosed ? null : new Promise((resolve) => sent.push(resolve));
  }

  #rules(): DeliveryRules {
    const { settingsOf, deadLetters } = this.#dependencies;
    const { groupId } = this.name;
    return { ...settingsOf(groupId), hasDeadLetterQueue: deadLetters.isEnabled(groupId) };
  }

  /** The locks survive if this broker also leads the very next epoch, because no other broker can have led meanwhile. */
  #leaderEpochChanged(): void {
    if (this.log.isLeader && this.log.leaderEpoch === this.#leaderEpoch + 1) this.#leaderEpoch++;
    else this.close();
  }

  #changed(): void {
    this.#writeChanges();
    this.#wakeIfReadable();
    if (!this.#owner.hasSessions(this.name.groupId) && this.#isAtRest) this.close();
    this.#scheduleTimer();
  }

  get #isAtRest(): boolean {
    return this.#sent === null && this.#records?.isAtRest === true;
  }

  #wakeIfReadable(): void {
    if (this.waiters.size === 0) return;
    const offset = this.nextFetchOffset();
    const endOffset = this.readableEndOffset;
    if (offset === null || offset >= endOffset) return;
    if (offset !== this.#emptyRead?.fetchOffset || endOffset !== this.#emptyRead.endOffset) this.#wakeAll();
  }

  #wakeAll(): void {
    for (const waiter of this.waiters) waiter.wake();
  }

  #writeChanges(): void {
    const records = this.#records;
    const change = this.#sent === null ? (records?.takeUpdate() ?? null) : null;
    if (records === null || change === null) return;
    const sent = this.#queued;
    this.#sent = sent;
    this.#queued = [];
    void this.#stored.write(change).then((failure) => {
      if (this.#isClosed) return;
      if (failure !== null) this.#warn('could not store the state of a share partition', failure);
      if (failure?.isFenced === true) return this.close(failure);
      this.#sent = null;
      records.finishWrite(failure === null);
      for (const resolve of sent) resolve(failure);
      this.#changed();
    });
  }

  #discarded(run: Run): void {
    if (run.cause === 'delivery-limit') {
      this.#owner.counters.archivedAtLimit += sizeOf(run);
      this.#dependencies.events.report(deliveryLimitReached(this.name, run));
    }
    if (run.state === 'archiving') void this.#deadLetter(run);
  }

  async #deadLetter({ firstOffset, lastOffset, deliveryCount, cause }: Run): Promise<void> {
    const range = { ...this.name, topicId: this.log.topicId, firstOffset, lastOffset, deliveryCount, cause: cause! };
    await this.#dependencies.deadLetters.write(range);
    this.#records?.finishArchiving(range);
    this.#changed();
  }

  /** A timer that fires too early is kept, so a busy partition does not replace its timer for every request. */
  #scheduleTimer(): void {
    if (this.#records === null) return;
    const { timer } = this.#dependencies;
    const atMs = Math.min(this.#records.nextDeadlineMs, this.#lastUsedMs + IDLE_MS_MAX);
    if (this.#timer !== null && this.#timer.atMs <= atMs) return;
    this.#timer?.handle.cancel();
    const delayMs = Math.max(0, Math.ceil(atMs - this.#nowMs()));
    this.#timer = { atMs, handle: timer.schedule(delayMs, () => this.#onTimer()) };
  }

  #onTimer(): void {
    this.#timer = null;
    const { events } = this.#dependencies;
    const nowMs = this.#nowMs();
    const rules = this.#rules();
    const expired = this.#records?.release(({ deadlineMs }) => deadlineMs <= nowMs, rules) ?? [];
    for (const run of expired) this.#owner.counters.lockTimeouts += sizeOf(run);
    for (const runs of Map.groupBy(expired, ({ lock }) => `${lock!.durationMs} ${lock!.memberId}`).values()) {
      events.report(lockExpired(this.name, runs));
    }
    if (nowMs >= this.#lastUsedMs + IDLE_MS_MAX) {
      if (this.waiters.size === 0 && this.#isAtRest) this.close();
      this.#lastUsedMs = nowMs;
    }
    this.#changed();
  }

  #warn(text: string, { error, message }: ShareFailure): void {
    const { groupId: group, topic, partition } = this.name;
    this.#dependencies.logger.warn(text, { group, topic, partition, error, reason: message });
  }
}
