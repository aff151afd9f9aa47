/**
 * One broker's part in saving and restoring share groups. Only start offsets are saved, so a restored group receives
 * every record from its first incomplete one on, with new delivery counts.
 */
import { quoted } from '../../../base/phrases.ts';
import type { GroupReset } from '../../../coordinator/group/commands.ts';
import type { ShareResult } from '../../../coordinator/group/share/share-commands.ts';
import type { TopicStartOffsets } from '../../../coordinator/group/share/share-state-driver.ts';
import type { ErrorName } from '../../../wire/errors.ts';
import type { TestkitNode } from '../link/cluster-links.ts';
import { allFinished, notReady } from './step-waits.ts';
import type { StoredShareGroup, StoredStartOffset } from './stored-snapshot.ts';

const GROUPS_IN_FLIGHT_MAX = 64;

/** For each share group that a reset keeps, the topics that its members subscribe to. */
export type ShareSubscriptions = ReadonlyMap<string, ReadonlySet<string>>;

/** Reads the share groups that the broker coordinates. */
export async function readShareGroups(node: TestkitNode): Promise<StoredShareGroup[]> {
  return forEachGroup(await shareGroupIds(node), async (groupId) => ({
    groupId,
    offsets: resultOf(groupId, await node.shareGroups.offsets.firstIncomplete(groupId)),
  }));
}

/** Deletes the broker's share groups that have neither members nor state of a kept topic, and returns the others. */
export async function deleteEmptyShareGroups(
  node: TestkitNode,
  keptTopics: GroupReset['keptTopics'],
): Promise<ShareSubscriptions> {
  const kept = new Map<string, ReadonlySet<string>>();
  await forEachGroup(await shareGroupIds(node), async (groupId) => {
    const { members } = resultOf(groupId, node.shareGroups.describe(groupId));
    const withState = resultOf(groupId, node.shareGroups.offsets.partitionsOf(groupId));
    if (members.length > 0 || withState.some(({ topicName }) => keptTopics.has(topicName))) {
      kept.set(groupId, new Set(members.flatMap((member) => member.subscribedTopicNames)));
      return;
    }
    const { error } = await node.shareGroups.deleteGroup(groupId);
    if (error !== 'NONE') throw failed(groupId, error);
  });
  return kept;
}

/**
 * Replaces the state of the kept groups, and creates the other `restored` ones. Like a consumer group, a group with
 * members starts at the log start offset of the topics that it subscribes to. That offset is stored, because
 * `share.auto.offset.reset=latest` would skip the records that arrive before the next fetch.
 */
export async function restoreShareGroups(
  node: TestkitNode,
  kept: ShareSubscriptions,
  { restored, topics, keptTopics }: Omit<GroupReset, 'offsets'> & { readonly restored: readonly StoredShareGroup[] },
): Promise<void> {
  const saved = new Map(restored.map(({ groupId, offsets }) => [groupId, offsets]));
  await forEachGroup([...new Set([...kept.keys(), ...saved.keys()])], async (groupId) => {
    const byTopic = new Map<string, StoredStartOffset[]>(Map.groupBy(saved.get(groupId) ?? [], ({ topic }) => topic));
    for (const topic of kept.get(groupId) ?? []) byTopic.set(topic, []);
    const wanted = [...byTopic].flatMap(([topicName, offsets]): TopicStartOffsets[] => {
      const topic = topics.get(topicName);
      if (topic === undefined) return [];
      const startOffsets = new Map(topic.startOffsets.entries());
      for (const { partition, offset } of offsets) startOffsets.set(partition, offset);
      return [{ topicId: topic.topicId, topicName, partitions: [...startOffsets.keys()], startOffsets }];
    });
    const result = await node.shareGroups.offsets.replace(groupId, wanted, keptTopics);
    // A group of another type has taken the id, and is kept because it has members.
    if (result.kind === 'failed' && result.error === 'GROUP_ID_NOT_FOUND') return;
    resultOf(groupId, result);
  });
}

async function shareGroupIds({ groups, nodeId }: TestkitNode): Promise<string[]> {
  const listed = await groups.listGroups([], ['share']);
  if (listed.error !== 'NONE') throw notReady(`The group coordinator of broker ${nodeId} failed with ${listed.error}.`);
  return listed.groups.map(({ groupId }) => groupId);
}

async function forEachGroup<T>(groupIds: readonly string[], visit: (groupId: string) => Promise<T>): Promise<T[]> {
  const results: T[] = [];
  for (let start = 0; start < groupIds.length; start += GROUPS_IN_FLIGHT_MAX) {
    results.push(...(await allFinished(groupIds.slice(start, start + GROUPS_IN_FLIGHT_MAX).map(visit))));
  }
  return results;
}

function resultOf<T>(groupId: string, result: ShareResult<T>): T {
  if (result.kind === 'failed') throw failed(groupId, result.error);
  return result.value;
}

function failed(groupId: string, error: ErrorName): Error {
  return notReady(
    `A coordinator of share group ${quoted(groupId)} failed with ${error}. Check that all brokers are up.`,
  );
}
