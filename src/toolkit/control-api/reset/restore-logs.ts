/** The step of a reset in which each leader empties its partitions and appends the snapshot's records. */
import { GROUP_METADATA_TOPIC } from '../../../coordinator/group/group-coordinator.ts';
import type { Partition } from '../../../replication/partition.ts';
import { appendCopies, emptyPartition, silentAborts, untilCommitted } from '../../../replication/partition-reset.ts';
import { loadedBoundaries } from '../boundaries.ts';
import type { NodeOperation, TestkitNode } from '../link/cluster-links.ts';
import { ClientHold } from './client-hold.ts';
import { SnapshotStore, unknownSnapshot } from './snapshot-store.ts';
import { allFinished, assertDone, STEP_TIMEOUT_MS, untilCurrent, userPartitions } from './step-waits.ts';
import type { StoredSnapshot } from './stored-snapshot.ts';

export interface RestoredLog {
  readonly topic: string;
  readonly partition: number;
  readonly leaderEpoch: number;
  readonly isr: readonly number[];
  readonly startOffset: number;
  /** The offset of the first restored batch. It equals `startOffset`, unless the control API wrote in between. */
  readonly restoredOffset: number;
}

export interface RestoreLogs {
  readonly key: string;
  readonly snapshotId: string;
  readonly keptTopics: readonly string[];
  readonly metadataOffset: number;
  /** For topics that were deleted, the offset that their consumers may have reached. */
  readonly deletedEndOffsets: readonly (readonly [topic: string, offset: number])[];
}

export const restoreLogs: NodeOperation<RestoreLogs, RestoredLog[]> = {
  name: 'reset.logs',
  async run(node, { key, snapshotId, keptTopics, metadataOffset, deletedEndOffsets }) {
    await untilCurrent(node, metadataOffset);
    const topics = storedIn(node, snapshotId).topics.filter(({ name }) => !keptTopics.includes(name));
    // Retention may run before the next step, which knows where the restored records end.
    for (const { name, partitions } of topics) {
      const topicId = node.image().topicsByName.get(name)?.topicId;
      const endOffsets = partitions.map(({ batches }) => (batches.length > 0 ? Number.MAX_SAFE_INTEGER : 0));
      if (topicId !== undefined) node.ages.boundaries.set(loadedBoundaries(topicId, endOffsets, node.clock.nowMs()));
    }
    const saved = new Map(topics.map(({ name, partitions }) => [name, partitions]));
    const offsetsMin = new Map(deletedEndOffsets);
    const restoring: Promise<RestoredLog>[] = [];
    node.service(ClientHold).assertHeld(key);
    node.shares.dropPartitions(keptTopics);
    await abortPendingOffsets(node);
    for (const partition of userPartitions(node, keptTopics)) {
      if (node.timeBudget.isSpent()) await node.timeBudget.nextIteration();
      if (!partition.isLeader) {
        // The restored records then begin a new segment, so that the next step can free the old ones.
        if (partition.busy === null) logOf(node, partition)?.roll();
        continue;
      }
      const batches = saved.get(partition.topic)?.[partition.partition]?.batches ?? Buffer.alloc(0);
      const restored = restoreLog(node, partition, { key, batches, offsetMin: offsetsMin.get(partition.topic) ?? 0 });
      // A failure is reported below, after the loop.
      restored.catch(() => {});
      restoring.push(restored);
    }
    return allFinished(restoring);
  },
};

export function storedIn(node: TestkitNode, snapshotId: string): StoredSnapshot {
  const snapshot = node.service(SnapshotStore).get(snapshotId);
  if (snapshot === undefined) throw unknownSnapshot(snapshotId);
  return snapshot;
}

export function logOf({ logDirectories }: TestkitNode, { topic, partition }: Partition) {
  return logDirectories.log(topic, partition);
}

/** Discards the offsets that open transactions have committed. They would otherwise block OffsetFetch. */
async function abortPendingOffsets({ partitions, groups }: TestkitNode): Promise<void> {
  const led = [...partitions.online()].filter(({ topic, isLeader }) => isLeader && topic === GROUP_METADATA_TOPIC);
  await allFinished(
    led.flatMap((partition) =>
      silentAborts(partition).map(async (end) =>
        assertDone(partition, await groups.endTransaction(partition.partition, end)),
      ),
    ),
  );
}

async function restoreLog(
  node: TestkitNode,
  partition: Partition,
  { key, batches, offsetMin }: { readonly key: string; readonly batches: Buffer; readonly offsetMin: number },
): Promise<RestoredLog> {
  const { timeBudget, clock } = node;
  const hold = node.service(ClientHold);
  hold.assertHeld(key);
  assertDone(partition, await emptyPartition(node, partition, { offsetMin, timeoutMs: STEP_TIMEOUT_MS }));
  const { leaderEpoch, resetOffset: startOffset } = partition;
  if (timeBudget.isSpent()) await timeBudget.nextIteration();
  assertDone(partition, partition.checkLeadership(leaderEpoch, true));
  // Deleting the old segments frees the memory, and keeps the old records' age and size out of retention.
  logOf(node, partition)?.roll();
  logOf(node, partition)?.deleteSegmentsBefore(startOffset);
  const restoredOffset = partition.log.logEndOffset;
  for (let rest = batches; rest.length > 0;) {
    hold.assertHeld(key);
    const appended = appendCopies(partition, rest, clock.nowMs());
    assertDone(partition, appended.error);
    rest = appended.rest;
    if (rest.length > 0 && timeBudget.isSpent()) await timeBudget.nextIteration();
  }
  assertDone(partition, await untilCommitted(node, partition, STEP_TIMEOUT_MS));
  const { topic, state } = partition;
  return { topic, partition: partition.partition, leaderEpoch, isr: state.isr, startOffset, restoredOffset };
}
