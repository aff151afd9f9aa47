/**
 * The interface through which a coordinator reads and writes the partition that stores its state. `replication`
 * implements it, and `node` wires the two together.
 *
 * Invariants: `append` is synchronous, so offsets are assigned when it returns. A batch is durable only once the high
 * watermark has passed it. All offsets passed to a listener are exclusive.
 */
import type { LeaderEpoch, Offset } from '../base/flavor.ts';
import type { TopicPartition } from '../base/topic-partition.ts';
import type { ErrorName } from '../wire/errors.ts';

/**
 * A token that detects whether a producer's transaction began or ended in a partition after the token was issued.
 * Either event invalidates the token. Tokens are compared by identity.
 */
export interface TransactionGuard {
  readonly producerId: number;
}

export type PartitionAppendResult =
  | { readonly kind: 'appended'; readonly firstOffset: Offset; readonly lastOffset: Offset }
  | { readonly kind: 'failed'; readonly error: ErrorName; readonly message: string | null };

export interface PartitionReadResult {
  /** Whole batches, the first of which may begin before the requested offset. Empty if there is no data. */
  readonly records: Buffer;
}

export interface PartitionListener {
  /** Everything below `highWatermark` is committed. May be called from inside `append`. */
  highWatermarkAdvanced(highWatermark: Offset): void;
  /**
   * Called when this replica stops accepting appends, because leadership moved, the log directory failed, or the
   * partition was deleted.
   */
  lostLeadership(): void;
}

export interface PartitionWriter {
  /**
   * Appends one batch as the leader, with the origin 'coordinator'. The batch's base offset is overwritten.
   *
   * - `leaderEpoch` is the epoch in which the shard was loaded. If the partition's leader epoch has changed since then,
   *   the append fails with NOT_LEADER_OR_FOLLOWER.
   * - A batch larger than the topic's `max.message.bytes` fails with MESSAGE_TOO_LARGE.
   * - If the batch is a transaction marker, `transactionVersion` is the version of the transaction that it ends.
   * - A batch that would open a transaction fails with INVALID_TXN_STATE unless `transactionGuard` is still valid.
   */
  append(
    partition: TopicPartition,
    batch: Buffer,
    leaderEpoch: LeaderEpoch,
    transaction?: { readonly transactionVersion?: number; readonly transactionGuard?: TransactionGuard },
  ): PartitionAppendResult;
  /**
   * Returns a guard to pass to `append`, or `null` if this replica is not the leader. Call this before verifying the
   * transaction with its coordinator (KIP-890). `append` uses the guard to check that the transaction did not end
   * between the verification and the append.
   */
  guardTransaction(
    partition: TopicPartition,
    producer: { readonly producerId: number; readonly producerEpoch: number },
  ): TransactionGuard | null;
  /**
   * Returns the topic's `max.message.bytes`, the largest batch that `append` accepts, or 0 if the partition is not on
   * this broker.
   */
  batchSizeMax(partition: TopicPartition): number;
  /** `null` when this replica does not lead the partition. */
  offsets(partition: TopicPartition): PartitionOffsets | null;
  /** Reads the log, including records above the high watermark, because a new leader must replay its whole log. */
  read(partition: TopicPartition, fetchOffset: Offset, sizeMax: number): Promise<PartitionReadResult>;
  /** Returns a function that removes the listener. */
  watch(partition: TopicPartition, listener: PartitionListener): () => void;
}

export interface PartitionOffsets {
  readonly logStartOffset: Offset;
  readonly logEndOffset: Offset;
  readonly highWatermark: Offset;
}
