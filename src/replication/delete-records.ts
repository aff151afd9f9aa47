/**
 * Implements DeleteRecords (KIP-107). The leader's log start offset moves at once, but the request succeeds only after
 * the new offset has been checkpointed. The leader must checkpoint it, and so must every replica that is alive or can
 * be elected. As a result, no crash or clean election brings the records back. A follower learns the offset from a
 * fetch response, checkpoints it, and reports it to the leader in the next fetch.
 */

import type { Timer } from '../base/clock.ts';
import type { Offset } from '../base/flavor.ts';
import { isInternalTopic } from '../base/topic-name.ts';
import type { ErrorName } from '../wire/errors.ts';
import { OffsetWaits } from './offset-waits.ts';
import type { Partition } from './partition.ts';
import type { PartitionLookup } from './partition-lookup.ts';

/** The `beforeOffset` value that deletes all records below the high watermark. */
export const deleteBeforeHighWatermark = -1;

export interface RecordDeletion {
  readonly topic: string;
  readonly partition: number;
  readonly beforeOffset: Offset;
}

export interface DeletedRecords {
  readonly error: ErrorName;
  /** The smallest log start offset among the replicas. It is -1 for any error except REQUEST_TIMED_OUT. */
  readonly lowWatermark: Offset;
}

/** Returns one result for each deletion, in the order of `deletions`. */
export function deleteRecords(
  { partitions, timer }: { readonly partitions: PartitionLookup; readonly timer: Timer },
  deletions: readonly RecordDeletion[],
  timeoutMs: number,
): DeletedRecords[] | Promise<DeletedRecords[]> {
  const results: DeletedRecords[] = [];
  const waits = new OffsetWaits(results);
  const saves: Promise<void>[] = [];
  const saveErrors = new Map<number, ErrorName>();
  for (const [index, deletion] of deletions.entries()) {
    const begun = begin(partitions, deletion);
    results.push(begun.result);
    if (!('partition' in begun)) continue;
    const { partition, beforeOffset, result } = begun;
    saves.push(
      partition.saveLogStartOffset().then(() => {
        if (partition.log.savedLogStartOffset < beforeOffset) saveErrors.set(index, saveError(partition));
      }),
    );
    waits.add(partition, 'deleted', beforeOffset, (error) => {
      results[index] = { error, lowWatermark: reportedLowWatermark(error, partition, result) };
    });
  }
  const settled = waits.whenSettled(timer, timeoutMs);
  if (saves.length === 0) return settled;
  return Promise.all([settled, ...saves]).then(([deleted]) =>
    deleted.map((result, index) => {
      const error = saveErrors.get(index);
      return error === undefined || result.error !== 'NONE' ? result : { error, lowWatermark: -1 };
    }),
  );
}

/**
 * Returns the error to report when the new log start offset could not be written to the checkpoint file. Either this
 * broker has stopped leading the partition, or the disk is full.
 */
function saveError(partition: Partition): ErrorName {
  const leadership = partition.checkLeadership(-1, true);
  return leadership === 'NONE' ? 'KAFKA_STORAGE_ERROR' : leadership;
}

function reportedLowWatermark(error: ErrorName, partition: Partition, begun: DeletedRecords): Offset {
  if (error === 'NONE') return partition.lowWatermark;
  // A timeout does not undo the deletion on the leader. Like Apache Kafka, report the low watermark as it was before
  // the request began to wait for the followers.
  return error === 'REQUEST_TIMED_OUT' ? begun.lowWatermark : -1;
}

type Begun =
  | { readonly result: DeletedRecords }
  | { readonly result: DeletedRecords; readonly partition: Partition; readonly beforeOffset: Offset };

function begin(partitions: PartitionLookup, deletion: RecordDeletion): Begun {
  const failed = (error: ErrorName): Begun => ({ result: { error, lowWatermark: -1 } });
  if (isInternalTopic(deletion.topic)) return failed('INVALID_TOPIC_EXCEPTION');
  const partition = partitions.find(deletion.topic, deletion.partition);
  if (typeof partition === 'string') return failed(partition);
  const leadership = partition.checkLeadership(-1, true);
  if (leadership !== 'NONE') return failed(leadership);
  const { cleanupPolicy } = partition.log.config;
  if (cleanupPolicy.compact && !cleanupPolicy.delete) return failed('POLICY_VIOLATION');
  const { highWatermark } = partition;
  const beforeOffset = deletion.beforeOffset === deleteBeforeHighWatermark ? highWatermark : deletion.beforeOffset;
  if (beforeOffset < 0 || beforeOffset > highWatermark) return failed('OFFSET_OUT_OF_RANGE');
  partition.deleteRecordsBefore(beforeOffset);
  return { result: { error: 'NONE', lowWatermark: partition.lowWatermark }, partition, beforeOffset };
}
