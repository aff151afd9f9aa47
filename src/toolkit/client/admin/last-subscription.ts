/**
 * Finds the topics that a group reads in full. A group without members reports no subscription, and its committed offsets
 * alone would hide a partition in which its consumers died before their first commit.
 */
import type { GroupBatch, Membership } from './group-type.ts';

/** Returns the topics of which every partition counts as lag, given the topics in which the group has offsets. */
export type ReadTopics = (group: Membership, committedTopics: Iterable<string>) => ReadonlySet<string>;

/** All groups must have the same coordinator. */
export async function readTopicsOf(
  { client, coordinator }: Omit<GroupBatch, 'ids'>,
  groups: readonly Membership[],
): Promise<ReadTopics> {
  const ids = groups.filter(hasLostItsMembers).map(({ id }) => id);
  const known = ids.length === 0 ? [] : ((await client.insight?.lastSubscriptions(coordinator, ids)) ?? []);
  const last = new Map(ids.map((id, index) => [id, known[index]]));
  return (group, committedTopics) =>
    last.has(group.id) ? new Set(last.get(group.id) ?? committedTopics) : (group.subscribedTopics ?? new Set());
}

/** A group that only stores the offsets of consumers which assign their own partitions has no protocol type. */
function hasLostItsMembers({ members, protocolType }: Membership): boolean {
  return members.length === 0 && protocolType === 'consumer';
}
