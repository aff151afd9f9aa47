/** Fills the empty log of a new partition with a snapshot's batches, at their original offsets. */

import { unlessAborted } from '../../../base/abortable-waits.ts';
import { clampLong } from '../../../base/long.ts';
import type { Partition } from '../../../replication/partition.ts';
import type { ErrorName } from '../../../wire/errors.ts';
import { buildEndTransactionBatch } from '../../../wire/records/control-batch.ts';
import * as batch from '../../../wire/records/record-batch.ts';
import type { TestkitNode } from '../link/cluster-links.ts';
import { batchPositions, type StoredPartition } from '../reset/stored-snapshot.ts';

/** An append is never split between segments, and the event loop is blocked while its checksums are verified. */
const APPEND_BYTES_MAX = 1024 * 1024;

/** Appends to the leader, and resolves when all in-sync replicas have the records and the log start offset. */
export async function copyLog(node: TestkitNode, leader: Partition, stored: StoredPartition): Promise<void> {
  const { topic, partition, log } = leader;
  const failure = (reason: string) => new Error(`partition ${topic}-${partition}: ${reason}`);
  const reach = async (wait: 'awaitCommitted' | 'awaitDeleted', requiredOffset: number): Promise<void> => {
    const reached = new Promise<ErrorName>((resolve) => leader[wait]({ requiredOffset, reached: resolve }));
    const error = await unlessAborted(reached, node.stopped);
    if (error !== 'NONE') throw failure(error);
  };
  for (const original of appendsOf(stored, Math.min(APPEND_BYTES_MAX, log.config.segmentBytes), node.clock.nowMs())) {
    if (node.timeBudget.isSpent()) await node.timeBudget.nextIteration();
    const records = Buffer.from(original);
    for (const position of batchPositions(records))
      batch.setPartitionLeaderEpoch(records, position, leader.leaderEpoch);
    const [refusal] = node.logDirectories.admit([{ topic, partition, records }], false) ?? [];
    if (refusal) throw failure(refusal);
    // An append stops before a batch whose offset is too far ahead for the segment's index.
    for (let position = 0; position < records.length;) {
      if (!leader.isLeader) throw failure('its leader changed');
      // This origin takes batches that already have their offsets and leader epoch.
      const result = leader.append(records.subarray(position), 'raft-leader', node.clock.nowMs());
      if (result.kind !== 'appended') throw failure((result.kind === 'failed' && result.message) || result.kind);
      position += result.sizeInBytes;
      if (log.isLagging) await result.written;
    }
  }
  await reach('awaitCommitted', stored.endOffset);
  if (stored.startOffset === 0) return;
  leader.deleteRecordsBefore(stored.startOffset);
  await leader.saveLogStartOffset();
  await reach('awaitDeleted', stored.startOffset);
}

/** Yields runs of whole batches, which together end at the partition's end offset. */
function* appendsOf({ batches, endOffset }: StoredPartition, bytesMax: number, nowMs: number): Generator<Buffer> {
  let start = 0;
  let last: number | null = null;
  for (const position of batchPositions(batches)) {
    if (position > start && position + batch.sizeInBytes(batches, position) - start > bytesMax) {
      yield batches.subarray(start, position);
      start = position;
    }
    last = position;
  }
  if (last !== null) yield batches.subarray(start);
  if (endOffset === (last === null ? 0 : batch.nextOffset(batches, last))) return;
  // The original ended with a marker or with records that the snapshot omits. A marker of no producer takes their
  // place, because every client skips a marker, whereas kafkajs fetches an empty batch again and again.
  yield buildEndTransactionBatch({
    baseOffset: endOffset - 1,
    producerId: -1,
    producerEpoch: -1,
    type: 'commit',
    coordinatorEpoch: 0,
    nowMs: last === null ? nowMs : clampLong(batch.maxTimestamp(batches, last)),
  });
}
