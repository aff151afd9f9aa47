/** What the operations on groups need from each type of group. */
import type { TopicPartition } from '../../../base/topic-partition.ts';
import type { GroupMember, GroupSummary } from '../../public/groups.ts';
import type { ClusterClient } from '../cluster-client.ts';

export interface Membership extends GroupSummary {
  readonly members: readonly GroupMember[];
  /** The topics that the members subscribe to, which need not exist. It is null while the coordinator does not say. */
  readonly subscribedTopics: ReadonlySet<string> | null;
  /** Whether a member subscribes to a pattern that the coordinator resolves. */
  readonly hasPattern?: boolean;
  /** Whether a stable group has yet to finish a rebalance if this subscribed partition belongs to no member. */
  mustAssign(partition: TopicPartition): boolean;
  /** The classic members that have lost partitions in the first round of a cooperative rebalance, and must rejoin. */
  readonly revokingIds?: readonly string[];
  /** The members that have yet to get their first assignment, if the group's state does not show that. */
  readonly waitingMembers?: readonly GroupMember[];
}

export interface GroupAddress {
  readonly client: ClusterClient;
  readonly id: string;
  /** The node ID of the group's coordinator. */
  readonly coordinator: number;
}

/** Several groups of one coordinator. */
export interface GroupBatch extends Omit<GroupAddress, 'id'> {
  readonly ids: string[];
}

/** Describes a group, or resolves with null if there is no group of this type with the ID. */
export type GroupType = (group: GroupAddress) => Promise<Membership | null>;

export function sortedAssignment(assignment: GroupMember['assignment']): GroupMember['assignment'] {
  return assignment
    .filter(({ partitions }) => partitions.length > 0)
    .map(({ topic, partitions }) => ({ topic, partitions: [...partitions].sort((a, b) => a - b) }))
    .sort((a, b) => (a.topic < b.topic ? -1 : 1));
}

/** A broker reports the host as Java prints an address, with a leading slash. */
export function memberIdentity(
  { memberId, clientId, clientHost }: { memberId: string; clientId: string; clientHost: string },
  instanceId: string | null,
): Pick<GroupMember, 'memberId' | 'instanceId' | 'clientId' | 'host'> {
  return { memberId, instanceId, clientId, host: clientHost.replace(/^\//, '') };
}
