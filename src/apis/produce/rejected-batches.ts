/**
 * Keeps the pipelined batches of an idempotent producer from overtaking one that was rejected with a retriable error,
 * for example because the broker became the leader only a moment later. Overtaking does harm in two ways:
 *
 * - A log accepts any sequence number from an unknown producer. If the second batch is appended, every retry of the
 *   first one is out of order, and its records fail after `delivery.timeout.ms` (KAFKA-15591).
 * - A known producer gets OUT_OF_ORDER_SEQUENCE_NUMBER. librdkafka then bumps its epoch and resends all unacknowledged
 *   batches with new sequence numbers, which duplicates those that were already stored.
 *
 * The broker therefore also rejects the batches that directly follow a rejected batch on the same connection. It
 * rejects each of them only once, and the producer then retries all of them in order.
 *
 * This module must not reject any other batch, because an extra error can make kafkajs lose records. See
 * `rewindsWholeRequest`.
 */
import { evictOldest } from '../../base/evict-oldest.ts';
import type { AppendEntry } from '../../replication/append-records.ts';
import type { ConnectionContext } from '../../wire/connection-context.ts';
import type { ErrorName } from '../../wire/errors.ts';
import * as batch from '../../wire/records/record-batch.ts';
import { isIdempotentBatch } from './whole-request-rewind.ts';

/** The errors after which a producer retries a batch that was not appended. */
const RETRIED_ERRORS: ReadonlySet<ErrorName> = new Set<ErrorName>([
  'UNKNOWN_TOPIC_ID',
  'UNKNOWN_TOPIC_OR_PARTITION',
  'NOT_LEADER_OR_FOLLOWER',
  'NOT_ENOUGH_REPLICAS',
  'KAFKA_STORAGE_ERROR',
]);
/** The maximum number of partitions that are tracked per connection. Beyond it, the oldest entry is evicted. */
const PARTITIONS_PER_CONNECTION_MAX = 1000;
const TOPIC_NAME_LENGTH_MAX = 249;

const REJECTION: AppendEntry['rejection'] = {
  error: 'NOT_LEADER_OR_FOLLOWER',
  message: "The producer's previous batch for this partition was rejected, and must be retried first.",
};

export class RejectedBatches {
  /** The sequence number that follows the last rejected batch, by connection, producer and partition. */
  readonly #nextSequences = new WeakMap<ConnectionContext, Map<string, number>>();

  /**
   * Call this as soon as an entry fails without being appended, and before `screen` sees the connection's next request.
   */
  rejected(connection: ConnectionContext, entry: AppendEntry, error: ErrorName): void {
    if (RETRIED_ERRORS.has(error)) this.willBeRetried(connection, entry);
  }

  /** Like `rejected`, for a caller that knows that the producer will retry the entry. */
  willBeRetried(connection: ConnectionContext, entry: AppendEntry): void {
    const key = keyOf(entry);
    if (key === null) return;
    const nextSequences = this.#nextSequences.getOrInsertComputed(connection, () => new Map());
    nextSequences.set(key, batch.incrementSequence(batch.lastSequence(entry.records!, 0), 1));
    evictOldest(nextSequences, PARTITIONS_PER_CONNECTION_MAX);
  }

  /** Returns the entries, and marks as rejected each entry that would overtake a rejected batch. */
  screen(connection: ConnectionContext, entries: readonly AppendEntry[]): readonly AppendEntry[] {
    const nextSequences = this.#nextSequences.get(connection);
    if (nextSequences === undefined || nextSequences.size === 0) return entries;
    return entries.map((entry) => {
      const key = keyOf(entry);
      if (key === null) return entry;
      if (nextSequences.get(key) === batch.baseSequence(entry.records!, 0)) return { ...entry, rejection: REJECTION };
      nextSequences.delete(key);
      return entry;
    });
  }
}

/**
 * Returns a key for the entry's producer and partition, or null if the batch is not from an idempotent producer. The
 * batch has not been validated yet, so it may be malformed.
 */
function keyOf({ topic, topicId, partition, records }: AppendEntry): string | null {
  if (!isIdempotentBatch(records) || topic.length > TOPIC_NAME_LENGTH_MAX) return null;
  return `${batch.producerId(records, 0)} ${batch.producerEpoch(records, 0)} ${partition} ${topicId ?? topic}`;
}
