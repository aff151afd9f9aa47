/**
 * Logs an event for a batch that Produce rejected. The event names the relevant topic config. This code does not run
 * for accepted batches.
 */
import { type EventText, partitionName, plain, text, transactionName } from '../../base/event-text.ts';
import { counted } from '../../base/phrases.ts';
import type { TopicConfig } from '../../config/topic-config.ts';
import type { ProducerOfTransaction } from '../../coordinator/transaction/transaction-coordinator.ts';
import type { EntryResult } from '../../replication/append-records.ts';
import type { Partition } from '../../replication/partition.ts';
import type { PartitionLookup } from '../../replication/partition-lookup.ts';
import type { ErrorName } from '../../wire/errors.ts';
import { producerEpoch, producerId, RECORD_BATCH_OVERHEAD } from '../../wire/records/record-batch.ts';
import { explainIfStale, type ProducerEventServices, reportIfFenced } from './producer-events.ts';
import { type Client, failureClause, rejectionEvent } from './response-observer.ts';

export interface RejectedBatch {
  readonly topic: string;
  readonly partition: number;
  readonly records: Buffer | null;
  readonly result: EntryResult;
  readonly transactionalId: string | null;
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
  services: ProducerEventServices & { readonly partitions: PartitionLookup },
  batch: RejectedBatch,
  client: Client,
): void {
  const { topic, partition, records, result, transactionalId } = batch;
  const { error } = result;
  // NOT_ENOUGH_REPLICAS with a message means that the transaction coordinator or the schema registry is not ready yet.
  if (unreportedErrors.has(error) || (error === 'NOT_ENOUGH_REPLICAS' && result.message !== null)) return;
  const producer =
    transactionalId === null || records === null || records.length < RECORD_BATCH_OVERHEAD
      ? null
      : { transactionalId, producerId: producerId(records, 0), producerEpoch: producerEpoch(records, 0) };
  if (producer !== null) reportIfFenced(services, producer, error, client);
  const found = services.partitions.find(topic, partition);
  const { message, why, details } =
    producer !== null && error === 'INVALID_PRODUCER_ID_MAPPING'
      ? explainUnknownProducer(services, producer)
      : explain(batch, typeof found === 'string' ? null : found);
  const outcome = error === 'NOT_ENOUGH_REPLICAS_AFTER_APPEND' ? 'got no acknowledgement from' : 'could not write to';
  const predicate = text`${outcome} ${partitionName(topic, partition)}${why}`;
  const rejection = { message, predicate, error, subject: { topic }, details: { partition, ...details } };
  services.events.report(rejectionEvent(rejection, client, 'record-rejected'));
}

interface Explanation {
  readonly message: string;
  /** The end of the event's sentence. */
  readonly why: EventText;
  readonly details?: object;
}

function explainUnknownProducer(services: ProducerEventServices, producer: ProducerOfTransaction): Explanation {
  const { transactionalId } = producer;
  const { why, details } = explainIfStale(services, producer, 'INVALID_PRODUCER_ID_MAPPING')!;
  return {
    message: 'records rejected: the coordinator does not know the producer id',
    why: text` with the transactional id ${transactionName(transactionalId)} because ${why}`,
    details: { transactionalId, ...details },
  };
}

/** Whether a timestamp limit comes from the single config that an emulated release has for both directions. */
function isFromDifference(setting: string | undefined, config: Partial<TopicConfig> | undefined): boolean {
  const difference = config?.messageTimestampDifferenceMaxMs;
  if (difference === undefined) return false;
  if (setting === 'message.timestamp.before.max.ms') return difference === config?.messageTimestampBeforeMaxMs;
  return setting === 'message.timestamp.after.max.ms' && difference === config?.messageTimestampAfterMaxMs;
}

function explain({ result, records }: RejectedBatch, partition: Partition | null): Explanation {
  const { error, recordErrors, rewrittenSize } = result;
  const config = partition?.log.config;

  const oversized = (message: string, setting: string, limit: number | undefined): Explanation => {
    const size =
      rewrittenSize === undefined
        ? `of ${records?.length} bytes`
        : `has at least ${rewrittenSize} bytes once it is rewritten for the topic's compression.type, which`;
    return {
      message,
      why: plain(` because its batch ${size} exceeds ${setting} (${limit})`),
      details: { bytes: rewrittenSize ?? records?.length, setting, limit },
    };
  };

  // A batch can have both keyless records and invalid timestamps. The error code then refers to the timestamps.
  const cause =
    recordErrors.find(({ setting }) => (setting === 'cleanup.policy') !== (error === 'INVALID_TIMESTAMP')) ??
    recordErrors[0];
  const reason = cause?.message ?? result.message ?? result.reason ?? null;
  const setting = isFromDifference(cause?.setting, config) ? 'message.timestamp.difference.max.ms' : cause?.setting;

  if (error === 'MESSAGE_TOO_LARGE') {
    return oversized('records rejected: the batch is too large', 'max.message.bytes', config?.maxMessageBytes);
  }
  if (error === 'RECORD_LIST_TOO_LARGE') {
    return oversized('records rejected: the batch is larger than a segment', 'segment.bytes', config?.segmentBytes);
  }
  if (error === 'INVALID_TIMESTAMP') {
    const why = text`${logsReason(error, reason)}${setting === undefined ? '' : text` (see ${plain(setting)})`}`;
    return { message: 'records rejected: a timestamp is invalid', why, details: { setting, reason } };
  }
  if (setting === 'cleanup.policy') {
    const why = text` because a record has no key, and the topic's ${setting} includes compact`;
    return { message: 'records rejected: a compacted topic requires a key', why, details: { setting } };
  }
  if (error === 'NOT_ENOUGH_REPLICAS' || error === 'NOT_ENOUGH_REPLICAS_AFTER_APPEND') {
    const isr = partition?.state.isr;
    const limit = partition?.effectiveMinInsyncReplicas;
    return {
      message: `records ${error === 'NOT_ENOUGH_REPLICAS' ? 'rejected' : 'not acknowledged'}: too few replicas are in sync`,
      why:
        isr === undefined
          ? failureClause(error, reason)
          : plain(
              ` because the partition has ${counted(isr.length, 'in-sync replica')}, and min.insync.replicas is ${limit}`,
            ),
      details: { isr, setting: 'min.insync.replicas', limit },
    };
  }
  if (error === 'UNKNOWN_TOPIC_OR_PARTITION') {
    const what = 'the topic or partition does not exist';
    return { message: `records rejected: ${what}`, why: text` because ${what}` };
  }

  const known = reason === null ? meaningOf(error) : null;
  return {
    message: 'records rejected',
    why: known === null ? logsReason(error, reason) : text` because ${plain(known)}`,
    details: { reason },
  };
}

/** A log knows no topic but its own, which the event names. */
function logsReason(error: ErrorName, reason: string | null): EventText {
  return plain(String(failureClause(error, reason)));
}

/** Explains the errors that are returned without a message. */
function meaningOf(error: ErrorName): string | null {
  switch (error) {
    case 'OUT_OF_ORDER_SEQUENCE_NUMBER':
      return "the batch's sequence number does not follow that of the producer's last batch";
    case 'INVALID_PRODUCER_EPOCH':
      return 'its producer epoch is out of date';
    case 'UNKNOWN_PRODUCER_ID':
      return 'the partition does not know its producer id';
    case 'CORRUPT_MESSAGE':
      return 'the batch is corrupt';
    default:
      return null;
  }
}
