/** The last step of a reset, which needs the new offsets of all partitions: followers, checkpoints and groups. */
import type { GroupReset } from '../../../coordinator/group/commands.ts';
import { type ContinuedTopic, ContinuedTopics } from '../../../replication/continued-topics.ts';
import type { Partition } from '../../../replication/partition.ts';
import * as batch from '../../../wire/records/record-batch.ts';
import { keepBoundaries, loadedBoundaries } from '../boundaries.ts';
import type { NodeOperation, TestkitNode } from '../link/cluster-links.ts';
import { ClientHold } from './client-hold.ts';
import { releaseSpace } from './free-space.ts';
import { coordinatedPartitions } from './held-cluster.ts';
import { ResetOffsets } from './reset-offsets.ts';
import { logOf, type RestoredLog, storedIn } from './restore-logs.ts';
import { deleteEmptyShareGroups, restoreShareGroups } from './share-groups.ts';
import { allFinished, assertDone, notReady } from './step-waits.ts';
import { batchPositions, type StoredSnapshot, type StoredStartOffset, subscriptionOf } from './stored-snapshot.ts';

export interface RestoredTopic {
  readonly name: string;
  readonly topicId: string;
  /** In the order of the partitions. */
  readonly logs: readonly RestoredLog[];
}

export interface FinishReset {
  readonly key: string;
  readonly snapshotId: string;
  readonly topics: readonly RestoredTopic[];
  readonly keptTopics: readonly string[];
  readonly continued: readonly ContinuedTopic[];
}

/** Returns the partitions of `__consumer_offsets` whose groups were reset. */
export const finishReset: NodeOperation<FinishReset, number[]> = {
  name: 'reset.finish',
  async run(node, { key, snapshotId, topics, keptTopics, continued }) {
    node.service(ClientHold).assertHeld(key);
    const coordinated = coordinatedPartitions(node);
    const snapshot = storedIn(node, snapshotId);
    await allFinished([
      saveStartOffsets(node, topics),
      resetGroups(node, coordinated, { snapshot, topics, keptTopics }),
    ]);
    node.lasting(ResetOffsets).save(node);
    node.lasting(ContinuedTopics).replace(continued);
    await releaseSpace(node);
    keepLogBoundaries(node, snapshot, topics);
    node.service(ClientHold).assertHeld(key);
    // The next test's clients get their auto-created topics at once, as from a new broker.
    node.partitions.recentDeletions.clear();
    return coordinated;
  },
};

/**
 * The restored records keep their timestamps, so they would otherwise expire soon after an old snapshot's reset. The new
 * starts are boundaries too, so that consumers are still redirected after a broker's process has ended.
 */
function keepLogBoundaries(node: TestkitNode, snapshot: StoredSnapshot, topics: readonly RestoredTopic[]): void {
  const saved = new Map(snapshot.topics.map(({ name, partitions }) => [name, partitions]));
  const atMs = node.clock.nowMs();
  const added = topics.flatMap(({ name, topicId, logs }) => {
    const endOffsets = logs.map(({ restoredOffset }, partition) => {
      const batches = saved.get(name)?.[partition]?.batches;
      return batches === undefined || batches.length === 0 ? 0 : restoredOffset + offsetsBefore(batches, Infinity);
    });
    const emptied = logs.flatMap(({ partition, startOffset: endOffset }) =>
      endOffset > 0 ? { kind: 'emptied' as const, topicId, partition, endOffset, atMs } : [],
    );
    return [...loadedBoundaries(topicId, endOffsets, atMs), ...emptied];
  });
  if (added.length > 0) keepBoundaries(node, added);
}

/** Every replica that can be elected checkpoints the new start, so that no crash or election brings records back. */
async function saveStartOffsets(node: TestkitNode, topics: readonly RestoredTopic[]): Promise<void> {
  const inSync: (readonly [Partition, startOffset: number])[] = [];
  for (const { topicId, logs } of topics) {
    for (const { topic, partition: index, isr, leaderEpoch, startOffset } of logs) {
      if (node.timeBudget.isSpent()) await node.timeBudget.nextIteration();
      const partition = node.partitions.find(topic, index);
      if (typeof partition === 'string' || partition.topicId !== topicId) continue;
      partition.resetOffset = startOffset;
      // A follower outside the ISR must report the new start to the leader before it can join.
      if (!isr.includes(node.nodeId) || partition.busy !== null) continue;
      assertDone(partition, partition.checkLeadership(leaderEpoch, false));
      // The leader has committed this offset, so its in-sync followers need not wait for their next fetch response.
      if (!partition.isLeader) partition.leaderOffsets({ highWatermark: startOffset, logStartOffset: startOffset });
      logOf(node, partition)?.deleteSegmentsBefore(partition.log.logStartOffset);
      inSync.push([partition, startOffset]);
    }
  }
  await allFinished(
    inSync.map(async ([partition, startOffset]) => {
      if (partition.log.savedLogStartOffset < startOffset) await partition.saveLogStartOffset();
      if (partition.log.savedLogStartOffset < startOffset) assertDone(partition, 'KAFKA_STORAGE_ERROR');
    }),
  );
}

/** Groups are deleted before others are restored, because an id may have belonged to another type in the snapshot. */
async function resetGroups(
  node: TestkitNode,
  partitions: readonly number[],
  { snapshot, topics, keptTopics }: Pick<FinishReset, 'topics' | 'keptTopics'> & { readonly snapshot: StoredSnapshot },
): Promise<void> {
  const translated = offsetTranslation(snapshot, topics);
  const reset: GroupReset = {
    topics: new Map(
      topics.map(({ name, topicId, logs }) => [name, { topicId, startOffsets: logs.map((log) => log.startOffset) }]),
    ),
    offsets: new Map(snapshot.groups.map(({ groupId, offsets }) => [groupId, translated(offsets)])),
    subscriptions: new Map(snapshot.groups.map((group) => [group.groupId, subscriptionOf(group)])),
    keptTopics: new Set(keptTopics),
  };
  const kept = await deleteEmptyShareGroups(node, reset.keptTopics);
  const error = await node.groups.resetGroups(partitions, reset);
  if (error !== 'NONE') throw notReady(`The group coordinator of broker ${node.nodeId} failed with ${error}.`);
  const restored = (snapshot.shareGroups ?? [])
    .filter(({ groupId }) => partitions.includes(node.groups.partitionFor(groupId)))
    .map(({ groupId, offsets }) => ({ groupId, offsets: translated(offsets) }));
  await restoreShareGroups(node, kept, { ...reset, restored });
}

/** Returns a function that moves a snapshot's offsets to the restored records. It leaves the offset -1 as it is. */
function offsetTranslation(snapshot: StoredSnapshot, topics: readonly RestoredTopic[]) {
  const saved = new Map(snapshot.topics.map(({ name, partitions }) => [name, partitions]));
  const restored = new Map(topics.map(({ name, logs }) => [name, logs]));
  return <Stored extends StoredStartOffset>(offsets: readonly Stored[]): Stored[] =>
    offsets.flatMap((stored) => {
      const log = restored.get(stored.topic)?.[stored.partition];
      const batches = saved.get(stored.topic)?.[stored.partition]?.batches;
      if (log === undefined || batches === undefined) return [];
      if (stored.offset < 0) return [stored];
      return [{ ...stored, offset: log.restoredOffset + offsetsBefore(batches, stored.offset) }];
    });
}

/** Counts the offsets below `offset` that the batches cover. A reset closes the gaps between the batches. */
function offsetsBefore(batches: Buffer, offset: number): number {
  let count = 0;
  for (const position of batchPositions(batches)) {
    const baseOffset = batch.baseOffset(batches, position);
    if (baseOffset >= offset) break;
    count += Math.min(offset, batch.nextOffset(batches, position)) - baseOffset;
  }
  return count;
}
