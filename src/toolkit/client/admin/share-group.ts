/** Describes a share group (KIP-932). Several of its members can hold the same partition. */
import {
  type ShareGroupDescribeResponse,
  shareGroupDescribeRequest,
  shareGroupDescribeResponse,
} from '../../../wire/schema/share-group-describe.ts';
import { type GroupAddress, type GroupBatch, type Membership, memberIdentity, sortedAssignment } from './group-type.ts';
import { describedIfPresent } from './optional-api.ts';

const EXCHANGE = { request: shareGroupDescribeRequest, response: shareGroupDescribeResponse };

export async function describeShareGroup({ client, id, coordinator }: GroupAddress): Promise<Membership | null> {
  const group = await describedIfPresent(id, () => client.send(coordinator, EXCHANGE, { body: { groupIds: [id] } }));
  return group === null ? null : membershipOf(group);
}

/** Leaves out the groups that cannot be described. */
export async function describeShareGroups({ client, ids, coordinator }: GroupBatch): Promise<Membership[]> {
  const { body } = await client.send(coordinator, EXCHANGE, { body: { groupIds: ids } });
  return body.groups.filter(({ errorCode }) => errorCode === 0).map(membershipOf);
}

function membershipOf(group: ShareGroupDescribeResponse['groups'][number]): Membership {
  const members = group.members.map(({ assignment, ...member }) => ({
    ...memberIdentity(member, null),
    assignment: sortedAssignment(
      assignment.topicPartitions.map(({ topicName, partitions }) => ({ topic: topicName, partitions })),
    ),
  }));
  return {
    id: group.groupId,
    type: 'share',
    protocolType: 'share',
    state: group.groupState,
    members,
    subscribedTopics: new Set(group.members.flatMap(({ subscribedTopicNames }) => subscribedTopicNames)),
    mustAssign: () => true,
    // The state is Stable whenever the group has members. A member with an outdated assignment blocks nobody, so only
    // the members that have no partitions yet count as waiting.
    waitingMembers: members.filter(
      ({ assignment }, index) => assignment.length === 0 && group.members[index]!.memberEpoch < group.groupEpoch,
    ),
  };
}
