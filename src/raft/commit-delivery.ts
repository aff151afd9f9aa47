/**
 * Holds appended batches until they are committed and delivered to the listener. Batches are delivered in log order,
 * one call at a time, and a leader's own batches come from memory. The listener is notified that this replica is the
 * leader only after it has received everything that was committed earlier.
 *
 *     delivered        committed, not delivered         appended
 *     ----|--------------------------|----------------------|
 *     deliveredEndOffset       high watermark          end of the log
 */
import type { LeaderEpoch, Offset } from '../base/flavor.ts';
import type { RaftBatch, RaftListener } from './raft-listener.ts';

interface WaitingAppend {
  readonly endOffset: Offset;
  readonly resolve: () => void;
  readonly reject: (error: Error) => void;
}

export class CommitDelivery {
  readonly #listener: RaftListener;
  readonly #highWatermark: () => Offset;
  readonly #failed: (error: unknown) => void;
  /** The batches that are appended but not yet delivered, in log order. */
  #undelivered: RaftBatch[] = [];
  readonly #waiting: WaitingAppend[] = [];
  /** The promise chain that serializes the calls to the listener. */
  #calls: Promise<void> = Promise.resolve();
  #isScheduled = false;
  /** Set when this replica has become the leader but the listener has not been notified yet. Otherwise null. */
  #pendingLeadership: { readonly leaderEpoch: LeaderEpoch; readonly epochStartOffset: Offset } | null = null;

  constructor(options: {
    readonly listener: RaftListener;
    readonly highWatermark: () => Offset;
    /** Called if the listener throws, which is fatal. */
    readonly failed: (error: unknown) => void;
  }) {
    this.#listener = options.listener;
    this.#highWatermark = options.highWatermark;
    this.#failed = options.failed;
  }

  appended(batch: RaftBatch): void {
    this.#undelivered.push(batch);
  }

  /** Resolves when the high watermark reaches `endOffset`. Calls must come in ascending order of `endOffset`. */
  untilCommitted(endOffset: Offset): Promise<void> {
    return new Promise((resolve, reject) => {
      this.#waiting.push({ endOffset, resolve, reject });
    });
  }

  /** Called when this replica becomes the leader. It is called with null when this replica loses the leadership. */
  leads(since: { readonly leaderEpoch: LeaderEpoch; readonly epochStartOffset: Offset } | null): void {
    this.#pendingLeadership = since;
  }

  truncateTo(endOffset: Offset): void {
    this.#undelivered = this.#undelivered.filter((batch) => batch.lastOffset < endOffset);
  }

  /** Drops all undelivered batches, because a snapshot has replaced the log. */
  clear(): void {
    this.#undelivered = [];
  }

  /** Resolves the promises of the appends that are now committed. Delivery to the listener is scheduled separately. */
  committed(highWatermark: Offset): void {
    let count = 0;
    while (count < this.#waiting.length && this.#waiting[count]!.endOffset <= highWatermark) count++;
    for (const { resolve } of this.#waiting.splice(0, count)) resolve();
  }

  /** Schedules a delivery. When the listener is next idle, it receives all committed batches in a single call. */
  schedule(): void {
    if (this.#isScheduled) return;
    this.#isScheduled = true;
    this.call(async () => {
      this.#isScheduled = false;
      await this.#deliver();
    });
  }

  /** Queues a listener call after those that are already queued. */
  call(act: () => Promise<void>): void {
    this.#calls = this.#calls.then(act).catch(this.#failed);
  }

  /** Resolves when the listener has received everything that is currently committed. */
  get delivered(): Promise<void> {
    return this.#calls;
  }

  /** The batches that are appended but not yet delivered, in log order. Some of them may not be committed. */
  get undelivered(): readonly RaftBatch[] {
    return this.#undelivered;
  }

  /** The end offset of the batches delivered to the listener, or null if the whole log has been delivered. */
  get deliveredEndOffset(): Offset | null {
    return this.#undelivered[0]?.baseOffset ?? null;
  }

  failWaiting(error: Error): void {
    for (const { reject } of this.#waiting.splice(0)) reject(error);
  }

  async #deliver(): Promise<void> {
    const highWatermark = this.#highWatermark();
    let count = 0;
    while (count < this.#undelivered.length && this.#undelivered[count]!.lastOffset < highWatermark) count++;
    const committed = this.#undelivered.splice(0, count);
    if (committed.length > 0) await this.#listener.handleCommit(committed);
    const leadership = this.#pendingLeadership;
    if (leadership !== null && highWatermark > leadership.epochStartOffset) {
      this.#pendingLeadership = null;
      await this.#listener.handleLeadership(leadership.leaderEpoch);
    }
  }
}
