/** Offset lookups on one partition, for ListOffsets and OffsetForLeaderEpoch. Errors are returned, not thrown. */

import type { LeaderEpoch, Offset } from '../base/flavor.ts';
import type { Long } from '../base/long.ts';
import type { SliceBudget } from '../base/steps.ts';
import { isInternalTopic } from '../base/topic-name.ts';
import { CorruptFileError, StorageError } from '../log/storage-error.ts';
import type { ErrorName } from '../wire/errors.ts';
import { RecordError } from '../wire/records/record-error.ts';
import type { Partition } from './partition.ts';
import type { PartitionLookup } from './partition-lookup.ts';
import type { TimestampOffset } from './replica-log.ts';

/** Negative timestamps are special values that select a position in the log instead of a time. */
export const latestTimestamp = -1;
export const earliestTimestamp = -2;
/** Selects the record with the largest timestamp (KIP-734). */
export const maxTimestamp = -3;
/** The first offset on this broker's own disk (KIP-405). */
export const earliestLocalTimestamp = -4;
/** The last offset in tiered storage (KIP-1005). */
export const latestTieredTimestamp = -5;
/** The first offset that has not been uploaded to tiered storage (KIP-1023). */
export const earliestPendingUploadTimestamp = -6;

export interface ListOffsetQuery {
  readonly topic: string;
  readonly partition: number;
  /** A time in milliseconds, or one of the special negative timestamps. */
  readonly timestamp: Long;
  readonly currentLeaderEpoch: LeaderEpoch;
  /** Which records the requester may see. `replica` sees the whole log, up to a pending hole. */
  readonly visibility: 'uncommitted' | 'committed' | 'replica';
  readonly ignoresHoles?: boolean;
  readonly leaderOnly: boolean;
}

/** An offset of -1 without an error means that no record matches. */
export interface ListedOffset {
  readonly error: ErrorName;
  readonly timestamp: Long;
  readonly offset: Offset;
  readonly leaderEpoch: LeaderEpoch;
}

export function unlistedOffset(error: ErrorName): ListedOffset {
  return { error, timestamp: -1, offset: -1, leaderEpoch: -1 };
}

/** `timeBudget` is the time budget for requests, which may query thousands of partitions. */
export function listOffset(
  partitions: PartitionLookup,
  query: ListOffsetQuery,
  timeBudget: SliceBudget,
): ListedOffset | Promise<ListedOffset> {
  const partition = partitions.find(query.topic, query.partition);
  if (typeof partition === 'string') return unlistedOffset(partition);
  const leadership = partition.checkLeadership(query.currentLeaderEpoch, query.leaderOnly);
  if (leadership !== 'NONE') return unlistedOffset(leadership);

  const { log } = partition;
  // The end offset is computed on demand, because it may advance while a timestamp search waits for pending writes.
  const fetchableEndOffset = (): Offset => {
    // An election compares this offset, and a copy with a hole must not beat a whole one.
    if (query.visibility === 'replica')
      return query.ignoresHoles ? log.logEndOffset : (log.holeOffset ?? log.logEndOffset);
    return query.visibility === 'committed' ? partition.lastStableOffset : partition.highWatermark;
  };
  // A new leader does not know yet which records of earlier epochs are committed. Returning a smaller offset than the
  // previous leader did would make a consumer jump back (KIP-207).
  const isLagging = (): boolean => {
    const epochStart = partition.leaderEpochStartOffset;
    return query.visibility !== 'replica' && epochStart !== null && epochStart > partition.highWatermark;
  };

  switch (query.timestamp) {
    case latestTimestamp:
      if (isLagging()) return unlistedOffset('OFFSET_NOT_AVAILABLE');
      return { error: 'NONE', timestamp: -1, offset: fetchableEndOffset(), leaderEpoch: partition.leaderEpoch };
    case earliestTimestamp:
    case earliestLocalTimestamp:
      return earliestOffset(partition);
    case earliestPendingUploadTimestamp:
      // The whole log of a tiered topic has yet to be uploaded. Kafka never uploads an internal topic.
      if (!log.config.remoteStorageEnable || isInternalTopic(query.topic)) return unlistedOffset('NONE');
      if (log.logStartOffset < fetchableEndOffset()) return earliestOffset(partition);
      return unlistedOffset(isLagging() ? 'OFFSET_NOT_AVAILABLE' : 'NONE');
    case latestTieredTimestamp:
      // Nothing is in tiered storage, which Apache Kafka reports as offset -1 without an error.
      return unlistedOffset('NONE');
    default:
      return findRecord(partition, query.timestamp, timeBudget).then((record) => {
        if (typeof record === 'string') return unlistedOffset(record);
        if (record !== null && record.offset < fetchableEndOffset()) {
          return {
            error: 'NONE',
            timestamp: record.timestampMs,
            offset: record.offset,
            leaderEpoch: record.leaderEpoch,
          };
        }
        return unlistedOffset(isLagging() ? 'OFFSET_NOT_AVAILABLE' : 'NONE');
      });
  }
}

function earliestOffset({ log }: Partition): ListedOffset {
  const offset = log.logStartOffset;
  return { error: 'NONE', timestamp: -1, offset, leaderEpoch: log.epochForOffset(offset) };
}

/** A storage error fails only this partition, because the request's other partitions may be on healthy disks. */
async function findRecord(
  partition: Partition,
  timestamp: Long,
  timeBudget: SliceBudget,
): Promise<TimestampOffset | null | ErrorName> {
  const { log } = partition;
  try {
    return await (timestamp === maxTimestamp
      ? log.maxTimestampOffset(timeBudget)
      : log.offsetForTimestamp(timestamp, timeBudget));
  } catch (error) {
    // If the log was moved to another directory during the search, repeat the search on the new log.
    if (log !== partition.log) return findRecord(partition, timestamp, timeBudget);
    if (!(error instanceof StorageError)) throw error;
    const { cause } = error;
    if (cause instanceof RecordError && cause.kind === 'oversized-record') return 'INVALID_RECORD';
    return cause instanceof RecordError || cause instanceof CorruptFileError
      ? 'CORRUPT_MESSAGE'
      : 'KAFKA_STORAGE_ERROR';
  }
}

export interface LeaderEpochQuery {
  readonly topic: string;
  readonly partition: number;
  readonly currentLeaderEpoch: LeaderEpoch;
  readonly leaderEpoch: LeaderEpoch;
}

/** The epoch and the offset are -1 if the requested epoch is -1 or is newer than every epoch that the log knows. */
export interface LeaderEpochEnd {
  readonly error: ErrorName;
  readonly leaderEpoch: LeaderEpoch;
  readonly endOffset: Offset;
}

export function endOfLeaderEpoch(partitions: PartitionLookup, query: LeaderEpochQuery): LeaderEpochEnd {
  const unknown = (error: ErrorName): LeaderEpochEnd => ({ error, leaderEpoch: -1, endOffset: -1 });
  const partition = partitions.find(query.topic, query.partition);
  if (typeof partition === 'string') return unknown(partition);
  const leadership = partition.checkLeadership(query.currentLeaderEpoch, true);
  if (leadership !== 'NONE') return unknown(leadership);
  const end = partition.log.endOffsetForEpoch(query.leaderEpoch);
  return end === null ? unknown('NONE') : { error: 'NONE', leaderEpoch: end.leaderEpoch, endOffset: end.endOffset };
}
