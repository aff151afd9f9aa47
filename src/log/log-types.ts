/** The argument and result types of PartitionLog. */

import type { BufferPool } from '../base/buffer-pool.ts';
import type { LeaderEpoch, Offset, ProducerEpoch } from '../base/flavor.ts';
import type { Long } from '../base/long.ts';
import type { ErrorName } from '../wire/errors.ts';
import type { AppendOrigin, ValidationResult } from './log-validator.ts';

export interface AppendAsLeaderOptions {
  readonly leaderEpoch: LeaderEpoch;
  readonly origin: AppendOrigin;
  /** The wall-clock time of the append. Defaults to the log's clock. */
  readonly nowMs?: number;
  /**
   * The guard that `startTransactionVerification` returned before the broker verified the transaction with the
   * coordinator (KIP-890). A batch that would open a transaction is rejected unless the guard is still valid. Without a
   * guard, nothing is verified.
   */
  readonly transactionGuard?: TransactionGuard;
  /** For a transaction marker, the `transaction.version` of the transaction that it ends. Defaults to 0. */
  readonly transactionVersion?: number;
  /** The result of `PartitionLog.validate` for this batch, if the caller has run it. */
  readonly validated?: ValidationResult;
}

export type TransactionOptions = Pick<AppendAsLeaderOptions, 'transactionGuard' | 'transactionVersion' | 'validated'>;

/** A guard is valid until its producer's transaction begins or ends in this log. Guards are compared by identity. */
export interface TransactionGuard {
  readonly producerId: number;
}

/** The producer whose batch is to be verified. */
export interface VerifiedProducer {
  readonly producerId: number;
  readonly producerEpoch: ProducerEpoch;
  readonly baseSequence: number;
  /** Whether the producer's epoch is bumped for each transaction (transaction.version 2). */
  readonly bumpsEpoch: boolean;
}

export interface Appended {
  readonly kind: 'appended';
  readonly firstOffset: Offset;
  /** Inclusive. */
  readonly lastOffset: Offset;
  /** -1 if the topic's timestamp type is CreateTime. */
  readonly logAppendTimeMs: number;
  readonly logStartOffset: Offset;
  readonly maxTimestampMs: Long;
  readonly recordCount: number;
  /** The size of the appended data as it is stored in the log. */
  readonly sizeInBytes: number;
  /** True if the broker changed the batch's compression. */
  readonly recompressed: boolean;
  /**
   * Resolves when the bytes would survive `kill -9`. If `flush.messages` or `flush.ms` require a sync, it resolves only
   * when they would also survive a power loss. Rejects with StorageError. Appends that are coalesced into one write
   * share this promise.
   */
  readonly written: Promise<void>;
}

/**
 * The batch is a duplicate of one of the producer's last five batches. Nothing was appended, and the result describes
 * the original batch.
 */
export interface DuplicateAppend {
  readonly kind: 'duplicate';
  readonly firstOffset: Offset;
  readonly lastOffset: Offset;
  /** The batch's largest timestamp regardless of the timestamp type, as in Kafka. */
  readonly logAppendTimeMs: Long;
  readonly logStartOffset: Offset;
  readonly maxTimestampMs: Long;
  /** Like `Appended.written`, but for the original batch, whose write may still be in flight. */
  readonly written: Promise<void>;
}

export interface FailedAppend {
  readonly kind: 'failed';
  readonly error: ErrorName;
  readonly message: string | null;
  readonly recordErrors: readonly {
    readonly batchIndex: number;
    readonly message: string | null;
    readonly setting?: string;
  }[];
  readonly logStartOffset: Offset;
  /** Why the batch is invalid, if the response has no message that says so. */
  readonly reason?: string;
  /** The size after recompression, if that exceeded a limit. It is a lower bound if recompression stopped early. */
  readonly rewrittenSize?: number | undefined;
  /**
   * Set together with DUPLICATE_SEQUENCE_NUMBER, which means that the batch is a duplicate of a batch older than the
   * producer's last five. The original batch lies below this offset. Producers treat this error as an acknowledgement,
   * so the broker must delay the response until all records below this offset can be acknowledged.
   */
  readonly duplicateBelow?: Offset;
}

export type AppendResult = Appended | DuplicateAppend | FailedAppend;

export interface LogRead {
  readonly kind: 'records';
  /** Whole batches, starting with the one that contains `fetchOffset`. Empty at the end of the log. */
  readonly records: Buffer;
  readonly fetchOffset: Offset;
  /** The offset after the last batch in `records`; `fetchOffset` when empty. */
  readonly nextOffset: Offset;
}

export interface FailedRead {
  readonly kind: 'failed';
  readonly error: 'OFFSET_OUT_OF_RANGE' | 'KAFKA_STORAGE_ERROR' | 'CORRUPT_MESSAGE';
  readonly message: string;
}

export type LogReadResult = LogRead | FailedRead;

export interface ReadOptions {
  /** The first batch is returned even when it is larger than `maxBytes`. */
  readonly minOneBatch: boolean;
  /**
   * The exclusive upper bound: the high watermark, last stable offset or log end offset. A batch that ends beyond it is
   * not returned.
   */
  readonly endOffset: Offset;
  /** The pool to read into. Pass it only if the buffer will be returned to the pool. */
  readonly buffers?: BufferPool | undefined;
}

export interface TimestampOffset {
  readonly offset: Offset;
  readonly timestampMs: Long;
  /** The leader epoch of the record, or -1 if it is not known. */
  readonly leaderEpoch: LeaderEpoch;
}

export interface EpochEndOffset {
  /**
   * The log's largest epoch that is not above the requested epoch. If the requested epoch is older than every epoch in
   * the log, this is the requested epoch.
   */
  readonly leaderEpoch: LeaderEpoch;
  /** Exclusive. */
  readonly endOffset: Offset;
}

/** What a log remembers of a producer's batch, to recognize a retry. */
export interface ProducerBatch {
  lastSequence: number;
  lastOffset: Offset;
  /** Equals `lastOffset - firstOffset`, which is the same as `lastSequence - firstSequence`. */
  offsetDelta: number;
  timestampMs: Long;
}

/** A producer as DescribeProducers reports it. */
export interface ActiveProducer {
  readonly producerId: number;
  readonly producerEpoch: ProducerEpoch;
  readonly lastSequence: number;
  readonly lastTimestampMs: Long;
  /** The coordinator epoch of the producer's last transaction marker, or -1 if no marker has been seen. */
  readonly coordinatorEpoch: number;
  /** -1 when no transaction is open. */
  readonly currentTransactionStartOffset: Offset;
}

/** An inactive segment that retention may delete. */
export interface InactiveSegment {
  readonly baseOffset: Offset;
  /** Exclusive: the next segment's base offset. */
  readonly endOffset: Offset;
  readonly sizeInBytes: number;
  /** The largest record timestamp, or the file's modification time if no record has a timestamp. */
  readonly largestTimestampMs: number;
}

/** A follower's record may have been acknowledged if it is below `highWatermark` or older than `ordinarySinceEpoch`. */
export interface AcknowledgedBounds {
  readonly highWatermark: Offset;
  /** Every leader after this epoch is known to have been elected with all acknowledged records. */
  readonly ordinarySinceEpoch: LeaderEpoch;
  /** The current leader epoch. */
  readonly leaderEpoch: LeaderEpoch;
}
