/**
 * Logs an event for a batch that Produce rejected. The event names the relevant topic config. This code does not run
 * for accepted batches.
 */
import type { EventSink } from '../../base/event-log.ts';
import type { EntryResult } from '../../replication/append-records.ts';
import type { Partition } from '../../replication/partition.ts';
import type { PartitionLookup } from '../../replication/partition-lookup.ts';
import type { ErrorName } from '../../wire/errors.ts';
import { type Client, rejectionEvent } from '../pipeline/response-observer.ts';

export interface RejectedBatch {
  readonly topic: string;
  readonly partition: number;
  readonly records: Buffer | null;
  readonly result: EntryResult;
}

/** These errors are not reported, because the client recovers by itself or the broker has already logged the cause. */
const unreportedErrors: ReadonlySet<ErrorName> = new Set<ErrorName>([
  'NOT_LEADER_OR_FOLLOWER',
  'UNKNOWN_TOPIC_ID',
  'CONCURRENT_TRANSACTIONS',
  'DUPLICATE_SEQUENCE_NUMBER',
  'REQUEST_TIMED_OUT',
  'KAFKA_STORAGE_ERROR',
]);

export function reportRejectedBatch(
  { events, partitions }: { readonly events: EventSink; readonly partitions: PartitionLookup },
  batch: RejectedBatch,
  client: Client,
): void {
  const { topic, result } = batch;
  const { error } = result;
  // NOT_ENOUGH_REPLICAS with a message means that the transaction coordinator is not ready yet, which is routine.
  if (unreportedErrors.has(error) || (error === 'NOT_ENOUGH_REPLICAS' && result.message !== null)) return;
  const found = partitions.find(topic, batch.partition);
  const reason = result.recordErrors[0]?.message ?? result.message;
  const [message, details] = explain(batch, reason, typeof found === 'string' ? null : found);
  const rejection = { message, error, subject: { topic }, details: { partition: batch.partition, ...details } };
  events.report(rejectionEvent(rejection, client, 'record-rejected'));
}

function explain(
  { result: { error }, records }: RejectedBatch,
  reason: string | null,
  partition: Partition | null,
): readonly [message: string, details: object] {
  const config = partition?.log.config;
  const bytes = records?.length;
  // MESSAGE_TOO_LARGE has two causes. If `reason` is null, the batch exceeded `max.message.bytes`. Otherwise the batch
  // exceeded the limit on decompressed size, which no setting can change.
  if (error === 'MESSAGE_TOO_LARGE' && reason === null) {
    const details = { bytes, setting: 'max.message.bytes', limit: config?.maxMessageBytes };
    return ['records rejected: the batch is too large', details];
  }
  if (error === 'RECORD_LIST_TOO_LARGE') {
    const details = { bytes, setting: 'segment.bytes', limit: config?.segmentBytes };
    return ['records rejected: the batch is larger than a segment', details];
  }
  if (error === 'INVALID_TIMESTAMP') {
    return ['records rejected: a timestamp is invalid', { setting: timestampSetting(reason), reason }];
  }
  if (error === 'INVALID_RECORD' && reason?.startsWith('The record has no key') === true) {
    return ['records rejected: a compacted topic requires a key', { setting: 'cleanup.policy' }];
  }
  if (error === 'NOT_ENOUGH_REPLICAS' || error === 'NOT_ENOUGH_REPLICAS_AFTER_APPEND') {
    const outcome = error === 'NOT_ENOUGH_REPLICAS' ? 'rejected' : 'not acknowledged';
    const limit = partition?.effectiveMinInsyncReplicas;
    const details = { isr: partition?.state.isr, setting: 'min.insync.replicas', limit };
    return [`records ${outcome}: too few replicas are in sync`, details];
  }
  if (error === 'UNKNOWN_TOPIC_OR_PARTITION') return ['records rejected: the topic or partition does not exist', {}];
  return ['records rejected', { reason }];
}

/**
 * Returns the name of the config whose limit a record's timestamp violated. The function finds it by parsing the error
 * message that log/log-validator.ts produced.
 */
function timestampSetting(reason: string | null): string | null {
  const [, timestamp, earliest] = /has timestamp (-?\d+), .* \[(-?\d+),/.exec(reason ?? '') ?? [];
  if (timestamp === undefined || earliest === undefined) return null;
  return BigInt(timestamp) < BigInt(earliest) ? 'message.timestamp.before.max.ms' : 'message.timestamp.after.max.ms';
}
