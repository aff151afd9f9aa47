/** With auto.offset.reset=latest, even a careful application skips input if it restarts before a partition's first commit. */
import { subscribedTopicsOf } from '../../../coordinator/group/consumer/embedded-protocol.ts';
import { callReachable, type NodeOperation, type TestkitNode } from '../link/cluster-links.ts';
import { userPartitions } from '../reset/step-waits.ts';
import type { Sighting } from './sighting.ts';

const CALL_TIMEOUT_MS = 500;

/** Returns the partitions that this broker leads, and of which the client has looked up only the end. */
export const partitionsReadFromEnd: NodeOperation<string, { topic: string; key: string; isEmpty: boolean }[]> = {
  name: 'chaos.partitionsReadFromEnd',
  run(node, clientId) {
    const topics = node.habits.notes
      .filter(({ habit }) => habit.clientId === clientId && habit.listedLatestOffset && !habit.listedOtherOffset)
      .map(({ habit }) => node.image().topicsById.get(habit.topicId)?.name);
    if (topics.length === 0) return [];
    return userPartitions(node)
      .filter(({ isLeader, topic }) => isLeader && topics.includes(topic))
      .map(({ topic, partition, log }) => ({
        topic,
        key: `${topic}-${partition}`,
        isEmpty: log.logEndOffset === log.logStartOffset,
      }));
  },
};

/** Returns the partitions whose input a restart would skip, or undefined if this request cannot show that. */
export async function skippablePartitions(
  node: TestkitNode,
  { api, group, clientId }: Sighting,
): Promise<string[] | undefined> {
  if (group === undefined || !/OffsetCommit$|Heartbeat$/.test(api)) return undefined;
  const found = await callReachable(node.cluster, partitionsReadFromEnd, clientId, CALL_TIMEOUT_MS).catch(() => null);
  if (found === null) return undefined;
  if (found.flat().length === 0) return [];
  const { error, topics } = await node.groups.fetchOffsets({
    groupId: group,
    memberId: null,
    memberEpoch: -1,
    topics: null,
    requireStable: false,
  });
  if (error !== 'NONE') return undefined;
  const committed = new Set(
    topics.flatMap(({ name, partitions }) => partitions.map(({ partition }) => `${name}-${partition}`)),
  );
  const awaitsInput = committed.size === 0 && api.endsWith('Heartbeat');
  // ListOffsets names no group, and another group may have the same client ID.
  const subscribed = await subscriptionOf(node, group);
  const own = found.flat().filter(({ topic }) => subscribed?.has(topic) ?? true);
  return own.flatMap(({ key, isEmpty }) => (committed.has(key) || (isEmpty && !awaitsInput) ? [] : key));
}

/** Returns null if the group's topics are unknown, as during a rebalance. */
async function subscriptionOf({ groups }: TestkitNode, group: string): Promise<ReadonlySet<string> | null> {
  const [classic] = await groups.describeGroups([group], 0);
  if (classic?.groupState === 'Stable' && classic.protocolType === 'consumer')
    return subscribedTopicsOf(classic.members.map(({ memberMetadata }) => memberMetadata));
  const members = (await groups.describeConsumerGroups([group]))[0]?.members ?? [];
  if (members.length === 0 || members.some(({ subscribedTopicRegex }) => subscribedTopicRegex)) return null;
  return new Set(members.flatMap(({ subscribedTopicNames }) => subscribedTopicNames));
}
