/**
 * Gives coordinators access to the partitions of internal topics: appending as the leader, watching the high watermark,
 * and reading a partition to load it. The class matches the `PartitionWriter` interface of `coordinator/` without
 * importing it, and the node's wiring passes the class to the coordinators.
 */
import type { Clock } from '../base/clock.ts';
import type { LeaderEpoch, Offset } from '../base/flavor.ts';
import type { TopicPartition } from '../base/topic-partition.ts';
import { type ErrorName, KafkaError } from '../wire/errors.ts';
import type { Partition, PartitionListener } from './partition.ts';
import type { PartitionLookup } from './partition-lookup.ts';
import type { TransactionGuard, TransactionOptions } from './replica-log.ts';
import { NEVER_VERIFIED } from './transactions.ts';

export type CoordinatorAppendResult =
  | { readonly kind: 'appended'; readonly firstOffset: Offset; readonly lastOffset: Offset }
  | { readonly kind: 'failed'; readonly error: ErrorName; readonly message: string | null };

export class CoordinatorPartitions {
  readonly #partitions: PartitionLookup;
  readonly #clock: Clock;
  readonly #onTooFewReplicas: ((partition: Partition) => void) | undefined;

  constructor(partitions: PartitionLookup, clock: Clock, onTooFewReplicas?: (partition: Partition) => void) {
    this.#partitions = partitions;
    this.#clock = clock;
    this.#onTooFewReplicas = onTooFewReplicas;
  }

  /**
   * Appends one batch. `leaderEpoch` is the epoch in which the coordinator loaded its state, and the append fails
   * unless that epoch is still current.
   */
  append(
    topicPartition: TopicPartition,
    batch: Buffer,
    leaderEpoch: LeaderEpoch,
    transaction: TransactionOptions = {},
  ): CoordinatorAppendResult {
    const partition = this.#partitions.find(topicPartition.topic, topicPartition.partition);
    if (typeof partition === 'string') return { kind: 'failed', error: partition, message: null };
    if (!partition.isLeader || partition.leaderEpoch !== leaderEpoch) {
      return { kind: 'failed', error: 'NOT_LEADER_OR_FOLLOWER', message: null };
    }
    if (!partition.hasEnoughInSyncReplicas) {
      this.#onTooFewReplicas?.(partition);
      return { kind: 'failed', error: 'NOT_ENOUGH_REPLICAS', message: null };
    }
    const appended = partition.append(batch, 'coordinator', this.#clock.nowMs(), transaction);
    switch (appended.kind) {
      case 'appended':
      case 'duplicate':
        return { kind: 'appended', firstOffset: appended.firstOffset, lastOffset: appended.lastOffset };
      case 'failed':
        return { kind: 'failed', error: appended.error, message: appended.message };
    }
  }

  /** Returns the guard for a transactional append (KIP-890), or null if this broker does not lead the partition. */
  guardTransaction(
    topicPartition: TopicPartition,
    { producerId, producerEpoch }: { readonly producerId: number; readonly producerEpoch: number },
  ): TransactionGuard | null {
    const partition = this.#partitions.find(topicPartition.topic, topicPartition.partition);
    if (typeof partition === 'string' || !partition.isLeader) return null;
    // Coordinators use 0 as the base sequence number of every batch.
    const producer = { producerId, producerEpoch, baseSequence: 0, bumpsEpoch: false };
    return partition.log.startTransactionVerification(producer) ?? NEVER_VERIFIED;
  }

  /** The topic's `max.message.bytes`, or 0 if this broker does not host the partition. */
  batchSizeMax(topicPartition: TopicPartition): number {
    const partition = this.#partitions.find(topicPartition.topic, topicPartition.partition);
    return typeof partition === 'string' ? 0 : partition.log.config.maxMessageBytes;
  }

  /** Returns the partition's offsets, or null if this broker does not lead the partition. */
  offsets(topicPartition: TopicPartition): {
    readonly logStartOffset: Offset;
    readonly logEndOffset: Offset;
    readonly highWatermark: Offset;
  } | null {
    const partition = this.#partitions.find(topicPartition.topic, topicPartition.partition);
    if (typeof partition === 'string' || !partition.isLeader) return null;
    const { logStartOffset, logEndOffset } = partition.log;
    return { logStartOffset, logEndOffset, highWatermark: partition.highWatermark };
  }

  /** Reads up to the log end, including uncommitted records. Rejects with KafkaError if the read fails. */
  async read(
    topicPartition: TopicPartition,
    fetchOffset: Offset,
    sizeMax: number,
  ): Promise<{ readonly records: Buffer }> {
    const partition = this.#partitions.find(topicPartition.topic, topicPartition.partition);
    if (typeof partition === 'string') throw new KafkaError(partition);
    const read = await partition.read(fetchOffset, sizeMax, {
      minOneBatch: true,
      endOffset: partition.log.logEndOffset,
    });
    if (read.kind === 'failed') throw new KafkaError(read.error, read.message);
    return { records: read.records };
  }

  /**
   * Syncs the log, and then advances its start offset if this broker still leads it in `leaderEpoch`. Never rejects.
   */
  async deleteRecordsBefore(topicPartition: TopicPartition, offset: Offset, leaderEpoch: LeaderEpoch): Promise<void> {
    const partition = this.#partitions.find(topicPartition.topic, topicPartition.partition);
    if (typeof partition === 'string') return;
    const { log } = partition;
    try {
      await log.flush();
    } catch {
      // The log reports its own storage errors. The records stay until a later call succeeds.
      return;
    }
    const isUnchanged = partition.isLeader && partition.leaderEpoch === leaderEpoch && partition.log === log;
    if (isUnchanged && offset <= partition.highWatermark) partition.deleteRecordsBefore(offset);
  }

  /**
   * Registers a listener and returns a function that removes it. If this broker does not host the partition,
   * `lostLeadership` is called immediately.
   */
  watch(topicPartition: TopicPartition, listener: PartitionListener): () => void {
    const partition = this.#partitions.find(topicPartition.topic, topicPartition.partition);
    if (typeof partition === 'string') {
      listener.lostLeadership();
      return () => {};
    }
    return partition.listen(listener);
  }
}
