/**
 * Protects kafkajs from errors that Apache Kafka would not return.
 *
 * When one partition of a Produce request fails, kafkajs rewinds the sequence numbers of all partitions in the request,
 * including the partitions that succeeded. Its next batch to such a partition looks like a duplicate, so the broker
 * acknowledges the batch without storing it. To avoid this data loss, an error that is specific to Ottla must either
 * never be sent to kafkajs, or fail the whole request before anything is appended.
 */
import type { AppendEntry } from '../../replication/append-records.ts';
import * as batch from '../../wire/records/record-batch.ts';

/**
 * Returns null if the broker has capacity for all batches. Otherwise returns one element per batch: the reason for
 * rejecting the batch, or null if the batch is admitted.
 */
export type Admit = (entries: readonly AppendEntry[], isIdempotent: boolean) => readonly (string | null)[] | null;

/**
 * Rejects the entries that admission control refuses. If the client may be kafkajs, which rewinds the sequence numbers
 * of the whole request, one refused entry causes all entries to be rejected.
 */
export function rejectUnadmitted(
  entries: readonly AppendEntry[],
  admit: Admit,
  rewinds: boolean,
): readonly AppendEntry[] {
  const reasons = admit(entries, isIdempotentBatch(entries[0]?.records ?? null));
  if (reasons === null) return entries;
  const shared = rewinds ? (reasons.find((reason) => reason !== null) ?? null) : null;
  return entries.map((entry, index) => {
    const message = reasons[index] ?? shared;
    return message === null ? entry : { ...entry, rejection: { error: 'KAFKA_STORAGE_ERROR', message } };
  });
}

/** Reads only the header, and is safe on bytes that have not been validated. */
export function isIdempotentBatch(records: Buffer | null): records is Buffer {
  if (records === null || records.length < batch.recordsPosition(0)) return false;
  return batch.magic(records, 0) === 2 && batch.producerId(records, 0) >= 0;
}
