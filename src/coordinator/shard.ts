/**
 * A shard is a coordinator's state machine over one partition of an internal topic: `__consumer_offsets` for groups,
 * `__transaction_state` for transactions. `runtime.ts` runs it.
 *
 * `handle` returns records, a response and effects as data. Only `replay` changes the state that is recovered from the
 * log. All other state (waiting members, timers) is soft state: as in Kafka, it is lost with the shard, and clients
 * retry. A shard uses no clock, randomness, I/O or `await`; times and ids arrive with the command.
 */
import type { BrokerEvent } from '../base/event-log.ts';
import type { Offset } from '../base/flavor.ts';
import type { ErrorName } from '../wire/errors.ts';
import type { TransactionGuard } from './partition-writer.ts';

/** A side effect that a shard requests. Effects run immediately and in order. */
export type Effect<Command, Reply> =
  /** Responds to a pending request, or to the current one, without waiting for the high watermark. */
  | { readonly kind: 'reply'; readonly reply: Reply }
  /** Runs `command` after `delayMs`, unless the key is rescheduled or cancelled first. */
  | {
      readonly kind: 'schedule';
      readonly key: string;
      readonly delayMs: number;
      readonly command: Command;
      /**
       * If set, the command does not run as soon as the timer fires. It waits for a share of the time budget that
       * limits all background work.
       */
      readonly longWork?: true;
    }
  | { readonly kind: 'cancel'; readonly key: string };

export interface Decision<Command, Response, LogRecord, Reply> {
  readonly records: readonly LogRecord[];
  /** Sent once `records` and all earlier writes are committed. */
  readonly response: Response;
  readonly effects: readonly Effect<Command, Reply>[];
  /** Events for the broker's event log. They are reported once the records are written, and never during replay. */
  readonly events?: readonly BrokerEvent[];
  /**
   * Returns a command to run once the outcome of the write is known. `error` is `null` if the records were committed.
   */
  readonly settled?: (error: ErrorName | null) => Command;
  /** If set, the records may be split across several batches. Commands that delete many offsets need this. */
  readonly divisible?: true;
  /**
   * The records belong to this producer's transaction. They are written in a transactional batch, and take effect when
   * its commit marker is written.
   */
  readonly transaction?: ProducerIdentity;
  /** The result of `guardTransaction`. It is set if the transaction was verified with the transaction coordinator. */
  readonly transactionGuard?: TransactionGuard | undefined;
}

export interface ProducerIdentity {
  readonly producerId: number;
  readonly producerEpoch: number;
}

/** The content of the marker that a transaction coordinator sends to each partition of a transaction. */
export interface TransactionEnd extends ProducerIdentity {
  readonly coordinatorEpoch: number;
  readonly committed: boolean;
  /**
   * The transaction.version of the transaction. From version 2 on, the marker has the same producer epoch as the
   * producer's next transaction. The log needs the version to keep a delayed marker from ending that next transaction
   * (KIP-890).
   */
  readonly transactionVersion: number;
}

/** The offset and producer of a replayed record. `producerId` is -1 outside transactions. */
export interface RecordOrigin {
  readonly offset: Offset;
  readonly producerId: number;
  readonly producerEpoch: number;
}

export interface CoordinatorShard<Command, Response, LogRecord, Reply> {
  handle(command: Command, nowMs: number): Decision<Command, Response, LogRecord, Reply>;
  /** Must accept every record that a log may contain, including those written by later releases. */
  replay(record: LogRecord, origin: RecordOrigin): void;
  /** Replays the end marker of a transaction that wrote to this partition. */
  replayEndTransaction(end: {
    readonly producerId: number;
    readonly producerEpoch: number;
    readonly committed: boolean;
  }): void;
  /** Called when the whole log has been replayed, so that the shard can start its timers. */
  loaded(nowMs: number): Decision<Command, Response | null, LogRecord, Reply>;
  /** Called when leadership is lost. The shard must respond to all pending requests. */
  unloaded(): readonly Effect<Command, Reply>[];
  /**
   * Called when an append failed with `error` and the replayed state was rolled back. The shard must drop soft state
   * that depends on the lost records.
   */
  rolledBack(error: ErrorName): readonly Effect<Command, Reply>[];
}

/** Converts a shard's records to and from their bytes in the log. */
export interface RecordCodec<LogRecord> {
  encode(record: LogRecord): { readonly key: Buffer; readonly value: Buffer | null };
  /** Must not throw for an unknown record type or version. */
  decode(key: Buffer, value: Buffer | null): LogRecord;
}

export type Outcome<T> =
  | { readonly kind: 'done'; readonly value: T }
  | { readonly kind: 'failed'; readonly error: ErrorName; readonly message?: string };
