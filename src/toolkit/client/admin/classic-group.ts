/** Describes a classic group. This type includes Kafka Connect's groups, and groups that only have offsets. */

import { quoted } from '../../../base/phrases.ts';
import { decodeAssignment, readSubscription } from '../../../coordinator/group/consumer/embedded-protocol.ts';
import { errorName } from '../../../wire/errors.ts';
import type { ConsumerProtocolSubscription } from '../../../wire/schema/consumer-protocol-subscription.ts';
import {
  type DescribeGroupsResponse,
  describeGroupsRequest,
  describeGroupsResponse,
} from '../../../wire/schema/describe-groups.ts';
import { WireError } from '../../../wire/wire-error.ts';
import type { GroupMember } from '../../public/groups.ts';
import { partitionName } from '../phrases.ts';
import { assertSuccess } from '../request-errors.ts';
import { type GroupAddress, type GroupBatch, type Membership, memberIdentity, sortedAssignment } from './group-type.ts';

const VERSION_BYTES = 2;
const EXCHANGE = { request: describeGroupsRequest, response: describeGroupsResponse };

export async function describeClassicGroup({ client, id, coordinator }: GroupAddress): Promise<Membership | null> {
  const { body } = await client.send(coordinator, EXCHANGE, { body: { groups: [id] } });
  const group = body.groups[0]!;
  if (errorName(group.errorCode) === 'GROUP_ID_NOT_FOUND') return null;
  assertSuccess(`describe group ${quoted(id)}`, group);
  // Before version 6, this state is the only sign of an unknown group.
  return group.groupState === 'Dead' ? null : membershipOf(group);
}

/** Leaves out the groups that cannot be described. */
export async function describeClassicGroups({ client, ids, coordinator }: GroupBatch): Promise<Membership[]> {
  const { body } = await client.send(coordinator, EXCHANGE, { body: { groups: ids } });
  return body.groups.filter(({ errorCode, groupState }) => errorCode === 0 && groupState !== 'Dead').map(membershipOf);
}

function membershipOf(group: DescribeGroupsResponse['groups'][number]): Membership {
  const { groupId: id, protocolType, groupState: state } = group;
  // Other protocols have formats of their own. During a rebalance, the members' data is absent or out of date.
  const isReadable = protocolType === 'consumer' && state === 'Stable';
  const members = group.members.map((member) => {
    const assignment = isReadable ? unlessMalformed(() => decodeAssignment(member.memberAssignment)) : null;
    return {
      ...memberIdentity(member, member.groupInstanceId),
      assignment: sortedAssignment(assignment?.assignedPartitions ?? []),
    };
  });
  const subscriptions = isReadable
    ? group.members.flatMap(({ memberId, memberMetadata }) =>
        subscriptionOf(memberMetadata).map((each) => ({ ...each, memberId })),
      )
    : [];
  const topics = [
    ...subscriptions.flatMap((subscription) => subscription.topics),
    ...members.flatMap(({ assignment }) => assignment.map(({ topic }) => topic)),
  ];
  const previouslyOwned = new Set(subscriptions.flatMap(({ ownedPartitions }) => namesIn(ownedPartitions)));
  const assigned = new Set(members.flatMap(({ assignment }) => namesIn(assignment)));
  const revoking = subscriptions.filter(({ ownedPartitions }) =>
    namesIn(ownedPartitions).some((name) => !assigned.has(name)),
  );
  return {
    id,
    type: 'classic',
    protocolType,
    state,
    members,
    subscribedTopics: state === 'Stable' || members.length === 0 ? new Set(topics) : null,
    // A cooperative rebalance (KIP-429) has two rounds. Between them the group is stable, but the partitions that change
    // hands belong to nobody. Any other partition may stay unassigned, because the clients choose the assignor.
    mustAssign: (partition) => previouslyOwned.has(partitionName(partition)),
    revokingIds: revoking.map(({ memberId }) => memberId),
  };
}

function namesIn(assignment: GroupMember['assignment']): string[] {
  return assignment.flatMap(({ topic, partitions }) =>
    partitions.map((partition) => partitionName({ topic, partition })),
  );
}

function subscriptionOf(metadata: Buffer): ConsumerProtocolSubscription[] {
  // Some clients write their assignor's version in front of a subscription that has only the fields of version 0.
  const asVersion0 = (): Buffer => Buffer.concat([Buffer.alloc(VERSION_BYTES), metadata.subarray(VERSION_BYTES)]);
  const subscription =
    unlessMalformed(() => readSubscription(metadata)) ?? unlessMalformed(() => readSubscription(asVersion0()));
  return subscription === null ? [] : [subscription];
}

/** The coordinator stores these bytes without checking them. */
function unlessMalformed<T>(decode: () => T): T | null {
  try {
    return decode();
  } catch (error) {
    if (error instanceof WireError || error instanceof RangeError) return null;
    throw error;
  }
}
