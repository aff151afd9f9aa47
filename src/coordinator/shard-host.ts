/**
 * Runs one shard. It owns a bounded command queue, the open batch, and the writes that wait for the high watermark.
 *
 *     queue → handle → replay → batch ──append──▶ log        state of the replayed maps:
 *                                  │                          committed ≤ lastWritten ≤ nextOffset
 *                                  └─ waiting ◀─ high watermark  (snapshots at each written batch end ≥ committed)
 *
 * Invariants: commands run one at a time, in order. A command's records stay in one batch unless its decision is marked
 * `divisible`. A batch is appended when the queue is empty or the batch's linger time has passed; a transactional batch
 * is appended immediately. A failed append rolls the replayed state back to `lastWritten` and fails every command in
 * the batch. A response is sent only when all earlier writes are committed, whereas effects run immediately.
 */

import { assert } from '../base/assert.ts';
import type { Clock, Timer, TimerHandle } from '../base/clock.ts';
import type { BrokerEvent, EventSink } from '../base/event-log.ts';
import type { LeaderEpoch, Offset } from '../base/flavor.ts';
import type { Logger } from '../base/logger.ts';
import type { TimeBudget } from '../base/time-budget.ts';
import type { SnapshotRegistry } from '../base/timeline-map.ts';
import type { TopicPartition } from '../base/topic-partition.ts';
import { type ErrorName, KafkaError } from '../wire/errors.ts';
import { buildEndTransactionBatch } from '../wire/records/control-batch.ts';
import type { CompressionType } from '../wire/records/record-batch.ts';
import { buildBatch } from '../wire/records/records.ts';
import type { CoordinatorCounters } from './counters.ts';
import type { PartitionWriter, TransactionGuard } from './partition-writer.ts';
import type {
  CoordinatorShard,
  Decision,
  Effect,
  Outcome,
  ProducerIdentity,
  RecordCodec,
  TransactionEnd,
} from './shard.ts';

export interface ShardHostOptions<Command, Response, LogRecord, Reply> {
  readonly partition: TopicPartition;
  readonly leaderEpoch: LeaderEpoch;
  readonly shard: CoordinatorShard<Command, Response, LogRecord, Reply>;
  readonly registry: SnapshotRegistry;
  readonly codec: RecordCodec<LogRecord>;
  readonly writer: PartitionWriter;
  readonly clock: Clock;
  readonly timer: Timer;
  /** The time budget for background work. All partitions share it. */
  readonly timeBudget: TimeBudget;
  readonly logger: Logger;
  readonly events?: EventSink | undefined;
  readonly compression: CompressionType;
  /** `offsets.commit.timeout.ms`: a write that is not committed by then fails with REQUEST_TIMED_OUT. */
  readonly writeTimeoutMs: number;
  /**
   * `group.coordinator.append.linger.ms`: how long records are batched before they are appended. If the value is -1,
   * records are appended when the queue is empty. If it is 0, they are appended after every command.
   */
  readonly appendLingerMs: number;
  /** The capacity of the queue. Further requests fail with COORDINATOR_NOT_AVAILABLE. */
  readonly queueCountMax: number;
  /** Schedules `drain` to run soon, outside the caller's stack. */
  readonly defer: (drain: () => void) => void;
  readonly reply: (reply: Reply) => void;
  /**
   * Called when the partition has records that the shard did not write, for example because an administrator restored
   * offsets by producing to it. The shard must be reloaded.
   */
  readonly outOfSync: () => void;
  readonly counters: CoordinatorCounters;
}

type Respond<Response> = (outcome: Outcome<Response>) => void;

type Event<Command, Response> =
  | { readonly kind: 'command'; readonly command: Command; readonly respond: Respond<Response> }
  | { readonly kind: 'end-transaction'; readonly end: TransactionEnd; readonly respond: Respond<Response> }
  | { readonly kind: 'timer'; readonly key: string; readonly handle: object }
  | { readonly kind: 'high-watermark'; readonly highWatermark: Offset }
  | { readonly kind: 'write-timeout' }
  | { readonly kind: 'linger-passed' };

/** A command that has been handled, and is waiting for its records to be appended or for the high watermark. */
interface Waiting<Command, Response> {
  readonly endOffset: Offset;
  readonly deadlineMs: number;
  readonly response: Response;
  readonly respond: Respond<Response> | null;
  readonly settled: ((error: ErrorName | null) => Command) | undefined;
  readonly events?: readonly BrokerEvent[] | undefined;
}

interface ScheduledTimer<Command> {
  readonly command: Command;
  handle: TimerHandle | null;
}

interface KeyValue {
  readonly key: Buffer;
  readonly value: Buffer | null;
}

/** An upper bound on the size of a record without its key and value: the lengths, attributes and deltas. */
const RECORD_OVERHEAD_BYTES_MAX = 30;
const BATCH_OVERHEAD_BYTES = 61;
const NO_PRODUCER: ProducerIdentity = { producerId: -1, producerEpoch: -1 };
/**
 * The delay before a timer's command is retried after its write failed. Apache Kafka waits 500 ms. Ottla waits longer
 * because every retry writes a batch, and many timers can fail together. For example, the sessions of all members on a
 * failed machine expire at once, and their writes wait for the same replicas.
 */
const TIMER_RETRY_BACKOFF_MS = 5000;
const SIZE_WARNING_INTERVAL_MS = 10_000;

export class ShardHost<Command extends { readonly kind: string }, Response, LogRecord, Reply> {
  readonly leaderEpoch: LeaderEpoch;
  readonly shard: CoordinatorShard<Command, Response, LogRecord, Reply>;
  readonly #options: ShardHostOptions<Command, Response, LogRecord, Reply>;

  #queue: Event<Command, Response>[] = [];
  #drainDeferred = false;
  #closed = false;
  #nextSizeWarningMs = Number.NEGATIVE_INFINITY;

  /** The end offsets of the batches that are written but not yet committed, in ascending order. */
  readonly #writtenEnds: Offset[] = [];
  #waiting: Waiting<Command, Response>[] = [];
  #committed: Offset = 0;
  #loadedEndOffset: Offset = 0;
  #lastWritten: Offset = 0;

  #batch: KeyValue[] = [];
  #batchSize = BATCH_OVERHEAD_BYTES;
  /** The producer whose transaction the open batch belongs to. A batch has at most one producer. */
  #batchProducer: ProducerIdentity | null = null;
  #batchGuard: TransactionGuard | undefined;
  #batchWaiting: Waiting<Command, Response>[] = [];

  readonly #timers = new Map<string, ScheduledTimer<Command>>();
  #writeTimer: TimerHandle | null = null;
  /** The timer that ends the open batch's linger time. It is null unless the batch is waiting for more records. */
  #lingerTimer: TimerHandle | null = null;

  constructor(options: ShardHostOptions<Command, Response, LogRecord, Reply>) {
    this.#options = options;
    this.leaderEpoch = options.leaderEpoch;
    this.shard = options.shard;
  }

  /**
   * The log offset as of which reads see the state. All loaded records count as committed, even those above the high
   * watermark. The previous leader may have acknowledged them, and a new leader's high watermark can lag behind.
   */
  get committedOffset(): Offset {
    return Math.max(this.#committed, this.#loadedEndOffset);
  }

  /**
   * Starts serving. `writtenEnds` are the batch end offsets at which the loader took snapshots, in ascending order. The
   * first of these offsets is known to be committed, and the last is the log end offset.
   */
  start(writtenEnds: readonly Offset[], highWatermark: Offset): void {
    const first = writtenEnds[0];
    const last = writtenEnds.at(-1);
    assert(first !== undefined && last !== undefined, 'a loaded shard has a snapshot at the end of its log');
    this.#committed = first;
    this.#lastWritten = last;
    this.#loadedEndOffset = last;
    for (let i = 1; i < writtenEnds.length; i++) this.#writtenEnds.push(writtenEnds[i]!);
    this.#commitUpTo(highWatermark);
    this.#apply(this.shard.loaded(this.#options.clock.nowMs()), null);
    this.#flush();
  }

  submit(command: Command, respond: Respond<Response>): void {
    if (this.#closed) respond({ kind: 'failed', error: 'NOT_COORDINATOR' });
    else if (this.#queue.length >= this.#options.queueCountMax) {
      this.#options.counters.refusedCommands++;
      respond({ kind: 'failed', error: 'COORDINATOR_NOT_AVAILABLE' });
    } else this.#enqueue({ kind: 'command', command, respond });
  }

  /**
   * Writes the marker that ends a producer's transaction. `respond` is called when the marker is committed; the value
   * that it receives has no meaning.
   */
  endTransaction(end: TransactionEnd, respond: Respond<Response>): void {
    if (this.#closed) respond({ kind: 'failed', error: 'NOT_COORDINATOR' });
    else this.#enqueue({ kind: 'end-transaction', end, respond });
  }

  highWatermarkAdvanced(highWatermark: Offset): void {
    const next = this.#writtenEnds[0];
    // The new high watermark can be ignored only if no write is in progress. Comparing offsets would not be enough,
    // because this method may be called during an append, before the end offset of the batch is known.
    if (next === undefined && this.#batch.length === 0) return;
    this.#enqueue({ kind: 'high-watermark', highWatermark });
  }

  /** Fails all pending requests with NOT_COORDINATOR. The replayed state must not be used afterwards. */
  close(): void {
    if (this.#closed) return;
    this.#closed = true;
    for (const timer of this.#timers.values()) timer.handle?.cancel();
    this.#timers.clear();
    this.#writeTimer?.cancel();
    this.#lingerTimer?.cancel();
    const failed: Outcome<Response> = { kind: 'failed', error: 'NOT_COORDINATOR' };
    const waiting = [...this.#waiting, ...this.#batchWaiting];
    const queue = this.#queue;
    this.#waiting = [];
    this.#batchWaiting = [];
    this.#queue = [];
    for (const each of waiting) each.respond?.(failed);
    for (const event of queue) if ('respond' in event) event.respond(failed);
    for (const effect of this.shard.unloaded()) if (effect.kind === 'reply') this.#options.reply(effect.reply);
  }

  #enqueue(event: Event<Command, Response>): void {
    if (this.#closed) return;
    this.#queue.push(event);
    if (this.#drainDeferred) return;
    this.#drainDeferred = true;
    this.#options.defer(() => this.#drain());
  }

  #drain(): void {
    try {
      while (this.#queue.length > 0 && !this.#closed) {
        const events = this.#queue;
        this.#queue = [];
        for (const event of events) {
          this.#process(event);
          if (this.#options.appendLingerMs === 0) this.#flush();
        }
        if (this.#queue.length === 0) this.#flushOrLinger();
      }
    } finally {
      this.#drainDeferred = false;
    }
  }

  #flushOrLinger(): void {
    const { appendLingerMs, timer } = this.#options;
    if (appendLingerMs <= 0) this.#flush();
    else if (this.#batch.length > 0) {
      this.#lingerTimer ??= timer.schedule(appendLingerMs, () => this.#enqueue({ kind: 'linger-passed' }));
    }
  }

  #process(event: Event<Command, Response>): void {
    if (this.#closed) {
      if ('respond' in event) event.respond({ kind: 'failed', error: 'NOT_COORDINATOR' });
      return;
    }
    switch (event.kind) {
      case 'command':
        this.#run(event.command, event.respond);
        return;
      case 'end-transaction':
        this.#endTransaction(event.end, event.respond);
        return;
      case 'timer': {
        const timer = this.#timers.get(event.key);
        // Skip the command if its timer was rescheduled or cancelled between firing and reaching the front of the
        // queue.
        if (timer !== event.handle) return;
        this.#timers.delete(event.key);
        this.#run(timer.command, (outcome) => this.#maybeRetryTimer(event.key, timer.command, outcome));
        return;
      }
      case 'high-watermark':
        this.#commitUpTo(event.highWatermark);
        return;
      case 'write-timeout':
        this.#failTimedOut();
        return;
      case 'linger-passed':
        this.#flush();
        return;
    }
  }

  /** Retries a timer's command if its write failed. A client retries a failed request, but a timer has no client. */
  #maybeRetryTimer(key: string, command: Command, outcome: Outcome<Response>): void {
    if (outcome.kind === 'done' || this.#closed || this.#timers.has(key)) return;
    // Do not retry in these cases. A write that timed out is already in the log, and a write that failed with a server
    // error would fail again.
    if (outcome.error === 'REQUEST_TIMED_OUT' || outcome.error === 'UNKNOWN_SERVER_ERROR') return;
    this.#runEffects([{ kind: 'schedule', key, delayMs: TIMER_RETRY_BACKOFF_MS, command }]);
  }

  #run(command: Command, respond: Respond<Response> | null): void {
    this.#options.counters.commands++;
    let decision: Decision<Command, Response, LogRecord, Reply>;
    try {
      decision = this.shard.handle(command, this.#options.clock.nowMs());
    } catch (error) {
      const name = error instanceof KafkaError ? error.error : 'UNKNOWN_SERVER_ERROR';
      if (name === 'UNKNOWN_SERVER_ERROR') {
        this.#options.logger.error('coordinator command failed', { command: command.kind, error });
      }
      respond?.({ kind: 'failed', error: name });
      return;
    }
    this.#apply(decision, respond);
  }

  #apply<R extends Response | null>(
    decision: Decision<Command, R, LogRecord, Reply>,
    respond: Respond<R & Response> | null,
  ): void {
    const error = decision.records.length === 0 ? null : this.#addToBatch(decision);
    this.#runEffects(decision.effects);
    const waiting = this.#waitingOf(decision, respond);
    if (error !== null) {
      this.#fail(waiting, error);
      return;
    }

    // Even a command without records waits for earlier writes, because its response may depend on them.
    if (this.#batch.length > 0) this.#batchWaiting.push(waiting);
    else if (this.#writtenEnds.length > 0) this.#wait(waiting);
    else this.#release(waiting);

    // Append a transactional batch immediately, so that no later command adds records to it. If the log rejected the
    // batch's producer, those commands would fail too.
    if (decision.transaction !== undefined) this.#flush();
  }

  #waitingOf<R extends Response | null>(
    decision: Decision<Command, R, LogRecord, Reply>,
    respond: Respond<R & Response> | null,
  ): Waiting<Command, Response> {
    return {
      endOffset: this.#nextOffset,
      deadlineMs: this.#options.clock.monotonicMs() + this.#options.writeTimeoutMs,
      // The cast is safe. Only the shard's `loaded` method returns a `null` response, and nobody waits for that
      // response.
      response: decision.response as Response,
      respond: respond as Respond<Response> | null,
      settled: decision.settled,
      events: decision.events,
    };
  }

  get #nextOffset(): Offset {
    return this.#lastWritten + this.#batch.length;
  }

  #endTransaction(end: TransactionEnd, respond: Respond<Response>): void {
    this.#flush();
    const { writer, partition, clock } = this.#options;
    const { producerId, producerEpoch, coordinatorEpoch, committed, transactionVersion } = end;
    const marker = buildEndTransactionBatch({
      baseOffset: this.#lastWritten,
      partitionLeaderEpoch: this.leaderEpoch,
      producerId,
      producerEpoch,
      type: committed ? 'commit' : 'abort',
      coordinatorEpoch,
      nowMs: clock.nowMs(),
    });
    const result = this.#closed ? null : writer.append(partition, marker, this.leaderEpoch, { transactionVersion });
    // The append may have discovered that leadership is lost.
    if (this.#closed || result === null || result.kind === 'failed') {
      const error = result?.kind === 'failed' ? result.error : 'NOT_COORDINATOR';
      respond({ kind: 'failed', error });
      return;
    }
    if (result.firstOffset !== this.#lastWritten) {
      this.#options.outOfSync();
      respond({ kind: 'failed', error: 'NOT_COORDINATOR' });
      return;
    }
    this.shard.replayEndTransaction(end);
    const deadlineMs = clock.monotonicMs() + this.#options.writeTimeoutMs;
    this.#written(result.lastOffset + 1, [
      // The caller ignores the response value of a marker.
      { endOffset: result.lastOffset + 1, deadlineMs, response: null as Response, respond, settled: undefined },
    ]);
  }

  /** Replays the records and adds them to the open batch. Returns an error if they cannot be written. */
  #addToBatch(decision: {
    readonly records: readonly LogRecord[];
    readonly divisible?: true;
    readonly transaction?: ProducerIdentity;
    readonly transactionGuard?: TransactionGuard | undefined;
  }): ErrorName | null {
    const producer = decision.transaction ?? null;
    // Transactional records need their own batch, so flush the open batch first. If the flush fails, this decision
    // fails too, because the decision was based on the records in the open batch.
    if (producer !== null) {
      const flushError = this.#flush();
      if (flushError !== null) return flushError;
    }
    this.#batchProducer = producer;
    this.#batchGuard = decision.transactionGuard;

    const sizeMax = this.#options.writer.batchSizeMax(this.#options.partition);
    if (sizeMax === 0) return 'NOT_LEADER_OR_FOLLOWER';
    const encoded: KeyValue[] = [];
    const sizes: number[] = [];
    let size = 0;
    for (const record of decision.records) {
      const each = this.#encode(record);
      if (each === null) return 'UNKNOWN_SERVER_ERROR';
      encoded.push(each);
      sizes.push(each.key.length + (each.value?.length ?? 0) + RECORD_OVERHEAD_BYTES_MAX);
      size += sizes.at(-1)!;
      // Every record repeats the group id, so a small request could otherwise be encoded into gigabytes.
      if (size + BATCH_OVERHEAD_BYTES > sizeMax && decision.divisible === undefined) return this.#tooLarge(sizeMax);
    }

    const fitsOneBatch = size + BATCH_OVERHEAD_BYTES <= sizeMax;
    if (this.#batchSize + size > sizeMax) {
      const flushError = this.#flush();
      if (flushError !== null) return flushError;
    }

    const { producerId, producerEpoch } = producer ?? NO_PRODUCER;
    for (let i = 0; i < encoded.length; i++) {
      if (!fitsOneBatch && this.#batch.length > 0 && this.#batchSize + sizes[i]! > sizeMax) {
        const flushError = this.#flush();
        if (flushError !== null) return flushError;
      }
      const origin = { offset: this.#nextOffset, producerId, producerEpoch };
      this.#batch.push(encoded[i]!);
      this.#batchSize += sizes[i]!;
      try {
        this.shard.replay(decision.records[i]!, origin);
      } catch (error) {
        // A record that its own shard cannot replay must not reach the log, where it would fail every later load.
        this.#options.logger.error('coordinator record cannot be replayed', { error });
        this.#dropBatch('UNKNOWN_SERVER_ERROR');
        return 'UNKNOWN_SERVER_ERROR';
      }
    }
    return null;
  }

  #encode(record: LogRecord): KeyValue | null {
    try {
      return this.#options.codec.encode(record);
    } catch (error) {
      // A value from a client may not fit the record's schema.
      this.#options.logger.error('coordinator record cannot be encoded', { error });
      return null;
    }
  }

  /** Most responses have no message, so the log names the limit. */
  #tooLarge(sizeMax: number): ErrorName {
    const { clock, logger } = this.#options;
    if (clock.monotonicMs() >= this.#nextSizeWarningMs) {
      this.#nextSizeWarningMs = clock.monotonicMs() + SIZE_WARNING_INTERVAL_MS;
      logger.warn(
        "refused a request whose records exceed the internal topic's max.message.bytes; send less at once, or raise it",
        { limit: sizeMax },
      );
    }
    return 'RECORD_LIST_TOO_LARGE';
  }

  #dropBatch(error: ErrorName): void {
    const waiting = this.#batchWaiting;
    this.#batch = [];
    this.#batchSize = BATCH_OVERHEAD_BYTES;
    this.#batchWaiting = [];
    this.#options.registry.revertTo(this.#lastWritten);
    this.#runEffects(this.shard.rolledBack(error));
    for (const each of waiting) this.#fail(each, error);
  }

  /** Appends the open batch. If that fails, rolls the state back to the start of the batch and returns the error. */
  #flush(): ErrorName | null {
    this.#lingerTimer?.cancel();
    this.#lingerTimer = null;
    if (this.#closed) return 'NOT_COORDINATOR';
    if (this.#batch.length === 0) return null;

    const { writer, partition, counters } = this.#options;
    const records = this.#batch;
    const result = writer.append(
      partition,
      this.#buildOpenBatch(),
      this.leaderEpoch,
      this.#batchGuard === undefined ? {} : { transactionGuard: this.#batchGuard },
    );
    if (this.#closed) return 'NOT_COORDINATOR'; // The append may have discovered that leadership is lost.
    if (result.kind === 'failed') {
      counters.failedWrites++;
      // NOT_ENOUGH_REPLICAS needs no warning here, because the writer already logs one that names the setting involved.
      const level = result.error === 'NOT_ENOUGH_REPLICAS' ? 'debug' : 'warn';
      this.#options.logger[level]('coordinator append failed', { ...partition, error: result.error });
      this.#dropBatch(result.error);
      return result.error;
    }

    counters.writtenBatches++;
    counters.writtenRecords += records.length;
    if (result.firstOffset !== this.#lastWritten) {
      this.#options.outOfSync();
      return 'NOT_COORDINATOR';
    }

    const waiting = this.#batchWaiting;
    this.#batch = [];
    this.#batchSize = BATCH_OVERHEAD_BYTES;
    this.#batchWaiting = [];
    assert(
      result.lastOffset === this.#lastWritten + records.length - 1,
      'the log assigns one offset to each appended record',
    );
    this.#written(result.lastOffset + 1, waiting);
    return null;
  }

  #buildOpenBatch(): Buffer {
    return buildBatch({
      baseOffset: this.#lastWritten,
      partitionLeaderEpoch: this.leaderEpoch,
      compressionType: this.#options.compression,
      // The sequence number is not checked. Kafka's coordinators also write 0 in every transactional batch.
      ...(this.#batchProducer === null ? {} : { ...this.#batchProducer, baseSequence: 0, transactional: true }),
      records: this.#batch,
      nowMs: this.#options.clock.nowMs(),
    });
  }

  /** Updates the state after a batch was appended and replayed. The batch's commands then wait to be committed. */
  #written(endOffset: Offset, waiting: readonly Waiting<Command, Response>[]): void {
    const { writer, partition, registry } = this.#options;
    this.#lastWritten = endOffset;
    registry.take(endOffset);
    this.#writtenEnds.push(endOffset);
    for (const each of waiting) this.#wait(each);
    const offsets = writer.offsets(partition);
    if (offsets !== null) this.highWatermarkAdvanced(offsets.highWatermark);
  }

  #wait(waiting: Waiting<Command, Response>): void {
    this.#waiting.push(waiting);
    this.#writeTimer ??= this.#armWriteTimer(waiting.deadlineMs);
  }

  #armWriteTimer(deadlineMs: number): TimerHandle {
    const delayMs = Math.max(0, deadlineMs - this.#options.clock.monotonicMs());
    return this.#options.timer.schedule(Math.ceil(delayMs), () => this.#enqueue({ kind: 'write-timeout' }));
  }

  #commitUpTo(highWatermark: Offset): void {
    let count = 0;
    while (count < this.#writtenEnds.length && this.#writtenEnds[count]! <= highWatermark) count++;
    if (count === 0) return;
    this.#committed = this.#writtenEnds[count - 1]!;
    this.#writtenEnds.splice(0, count);
    this.#options.registry.deleteBelow(this.#committed);
    let released = 0;
    while (released < this.#waiting.length && this.#waiting[released]!.endOffset <= this.#committed) released++;
    for (const waiting of this.#waiting.splice(0, released)) this.#release(waiting);
  }

  #report({ events }: Waiting<Command, Response>): void {
    if (events !== undefined) for (const event of events) this.#options.events?.report(event);
  }

  #release(waiting: Waiting<Command, Response>): void {
    this.#report(waiting);
    if (waiting.settled !== undefined) this.#run(waiting.settled(null), null);
    waiting.respond?.({ kind: 'done', value: waiting.response });
  }

  #fail(waiting: Waiting<Command, Response>, error: ErrorName): void {
    // Report the command's events despite a timeout, because its records are in the log and are not rolled back.
    if (error === 'REQUEST_TIMED_OUT') this.#report(waiting);
    if (waiting.settled !== undefined) this.#run(waiting.settled(error), null);
    const isTooLarge = error === 'RECORD_LIST_TOO_LARGE' || error === 'MESSAGE_TOO_LARGE';
    waiting.respond?.({ kind: 'failed', error, ...(isTooLarge && { message: this.#sizeLimitMessage() }) });
  }

  #sizeLimitMessage(): string {
    const { writer, partition } = this.#options;
    return (
      `The state that this request would store exceeds max.message.bytes of topic ${partition.topic}, which is ` +
      `${writer.batchSizeMax(partition)} bytes. Raise that topic config, or use fewer topics, partitions or tasks.`
    );
  }

  #failTimedOut(): void {
    this.#writeTimer = null;
    const nowMs = this.#options.clock.monotonicMs();
    let count = 0;
    while (count < this.#waiting.length && this.#waiting[count]!.deadlineMs <= nowMs) count++;
    this.#options.counters.timedOutWrites += count;
    for (const waiting of this.#waiting.splice(0, count)) this.#fail(waiting, 'REQUEST_TIMED_OUT');
    const oldest = this.#waiting[0];
    if (oldest !== undefined) this.#writeTimer ??= this.#armWriteTimer(oldest.deadlineMs);
  }

  #runEffects(effects: readonly Effect<Command, Reply>[]): void {
    for (const effect of effects) {
      switch (effect.kind) {
        case 'reply':
          this.#options.reply(effect.reply);
          break;
        case 'cancel':
          this.#timers.get(effect.key)?.handle?.cancel();
          this.#timers.delete(effect.key);
          break;
        case 'schedule': {
          if (this.#closed) break;
          const { key } = effect;
          this.#timers.get(key)?.handle?.cancel();
          const timer: ScheduledTimer<Command> = { command: effect.command, handle: null };
          this.#timers.set(key, timer);
          const fire = () => this.#enqueue({ kind: 'timer', key, handle: timer });
          timer.handle = this.#options.timer.schedule(
            effect.delayMs,
            effect.longWork === true ? () => this.#options.timeBudget.later(fire) : fire,
          );
          break;
        }
      }
    }
  }
}
