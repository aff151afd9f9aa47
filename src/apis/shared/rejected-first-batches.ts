/**
 * Keeps a pipelining producer's second batch from overtaking its first one.
 *
 * A log accepts any sequence from a producer that it does not know. If the first batch is rejected with a retriable error, as when
 * the leader has not yet heard of a new topic, and the second one is appended a moment later, every retry of the first is out of
 * order, and its records fail after `delivery.timeout.ms` (KAFKA-15591). So the batches that directly follow a rejected first batch
 * on its connection are rejected too, each once, and the producer retries all of them in order.
 *
 * Nothing else may be rejected: see `rewindsWholeRequest`.
 */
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
/** Beyond this the oldest entry is dropped. */
const PARTITIONS_PER_CONNECTION_MAX = 1000;
const TOPIC_NAME_LENGTH_MAX = 249;

const REJECTION: AppendEntry['rejection'] = {
  error: 'NOT_LEADER_OR_FOLLOWER',
  message: "The producer's previous batch for this partition was rejected, and must be retried first.",
};

export class RejectedFirstBatches {
  /** By producer and partition, the sequence that follows the last rejected batch. */
  readonly #nextSequences = new WeakMap<ConnectionContext, Map<string, number>>();

  /** Call this as soon as an entry has failed without being appended, before the connection's next request is screened. */
  rejected(connection: ConnectionContext, entry: AppendEntry, error: ErrorName): void {
    const key = RETRIED_ERRORS.has(error) ? keyOf(entry) : null;
    if (key === null) return;
    const nextSequences = this.#nextSequences.get(connection) ?? new Map<string, number>();
    const baseSequence = batch.baseSequence(entry.records!, 0);
    if (baseSequence !== 0 && baseSequence !== nextSequences.get(key)) return;
    this.#nextSequences.set(connection, nextSequences);
    nextSequences.set(key, batch.incrementSequence(batch.lastSequence(entry.records!, 0), 1));
    if (nextSequences.size > PARTITIONS_PER_CONNECTION_MAX) nextSequences.delete(nextSequences.keys().next().value!);
  }

  /** Returns the entries, with a rejection on each that would overtake a rejected first batch. */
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

/** Null if the entry has no batch of an idempotent producer. The batch has not been validated yet. */
function keyOf({ topic, topicId, partition, records }: AppendEntry): string | null {
  if (!isIdempotentBatch(records) || topic.length > TOPIC_NAME_LENGTH_MAX) return null;
  return `${batch.producerId(records, 0)} ${batch.producerEpoch(records, 0)} ${partition} ${topicId ?? topic}`;
}
