/**
 * Finds the topics that a group reads in full. The Kafka protocol reports only the subscriptions of the present members,
 * and the committed offsets alone would hide a partition in which a consumer died before its first commit.
 */
import type { GroupTopics } from '../../../coordinator/group/former-topics.ts';
import type { GroupOverview } from '../../public/groups.ts';
import type { GroupBatch, Membership } from './group-type.ts';

export interface ReadTopics {
  /** The topics of which every partition counts as lag. */
  readonly subscribed: ReadonlySet<string>;
  /** The topics that the members have chosen to give up. The group may still have offsets for them. */
  readonly unsubscribed: readonly string[];
}

/**
 * Returns a lookup by a group and the topics in which it has offsets. All groups must have the same coordinator. With
 * `overviews`, their topics stand in for those that the coordinator knows.
 */
export async function readTopicsOf(
  { client, coordinator }: Omit<GroupBatch, 'ids'>,
  groups: readonly Membership[],
  overviews?: ReadonlyMap<string, GroupOverview>,
): Promise<(group: Membership, committedTopics: Iterable<string>) => ReadTopics> {
  const ids = groups.filter(hasSubscribers).map(({ id }) => id);
  const isKnown = ids.length === 0 || overviews !== undefined;
  const known: readonly (Partial<GroupTopics> | null | undefined)[] = isKnown
    ? ids.map((id) => overviews?.get(id))
    : ((await client.insight?.groupTopics(coordinator, ids)) ?? []);
  const byId = new Map(ids.map((id, index) => [id, known[index]]));
  return (group, committedTopics) => {
    const hasLostItsMembers = group.members.length === 0 && group.protocolType === 'consumer';
    const { topics = hasLostItsMembers ? committedTopics : [], unsubscribed = [] } = byId.get(group.id) ?? {};
    const subscribed = new Set([...(group.subscribedTopics ?? []), ...topics]);
    return { subscribed, unsubscribed: unsubscribed.filter((topic) => !subscribed.has(topic)) };
  };
}

/**
 * Whether each member of the group has a subscription of its own. A group that only stores the offsets of consumers which
 * assign their own partitions has no protocol type.
 */
export function hasSubscribers({ protocolType }: Pick<Membership, 'protocolType'>): boolean {
  return protocolType === 'consumer' || protocolType === 'share';
}

/** The coordinator accepts the commits of consumers that assign their own partitions only while a group has no members. */
export function maySelfAssign({ type, members }: Pick<Membership, 'type' | 'members'>): boolean {
  return members.length === 0 && type !== 'share';
}
