/** Validates a ConsumerGroupHeartbeat request independently of the group's state. The checks run in Kafka's order. */

import type { ErrorName } from '../../../wire/errors.ts';
import type { ConsumerGroupHeartbeatInput } from '../group-coordinator.ts';
import { isBlank } from '../modern/heartbeat-errors.ts';
import { LEAVE_GROUP_MEMBER_EPOCH, LEAVE_GROUP_STATIC_MEMBER_EPOCH } from '../modern/member-checks.ts';

const FIRST_VERSION_WITH_CLIENT_GENERATED_ID = 1;

export function validateConsumerHeartbeat(
  input: ConsumerGroupHeartbeatInput,
  apiVersion: number,
  assignors: readonly string[],
): { readonly error: ErrorName; readonly message: string } | null {
  const { memberEpoch, serverAssignor } = input;
  const wantsMemberId =
    apiVersion >= FIRST_VERSION_WITH_CLIENT_GENERATED_ID || memberEpoch > 0 || memberEpoch === LEAVE_GROUP_MEMBER_EPOCH;
  if (wantsMemberId && isBlank(input.memberId)) return invalid('MemberId is blank. Send a member id.');
  if (isBlank(input.groupId)) return invalid('GroupId is blank. Set group.id.');
  if (isBlank(input.instanceId)) return invalid('InstanceId is blank. Send an id, or null for a dynamic member.');
  if (isBlank(input.rackId)) return invalid('RackId is blank. Send the name of a rack, or null.');
  if (memberEpoch === 0) {
    if (input.rebalanceTimeoutMs === -1) return invalid('A joining member must set RebalanceTimeoutMs.');
    if (input.topicPartitions === null || input.topicPartitions.length > 0) {
      return invalid('A joining member owns no partitions. Send an empty list in TopicPartitions.');
    }
    if (input.subscribedTopicNames === null && input.subscribedTopicRegex === null) {
      return invalid('A joining member needs a subscription. Set SubscribedTopicNames or SubscribedTopicRegex.');
    }
  } else if (memberEpoch === LEAVE_GROUP_STATIC_MEMBER_EPOCH) {
    if (input.instanceId === null) return invalid('Only a static member can leave temporarily. Set InstanceId.');
  } else if (memberEpoch < LEAVE_GROUP_STATIC_MEMBER_EPOCH) {
    return invalid('MemberEpoch is out of range. Send the current epoch, or one that joins or leaves the group.');
  }
  if (serverAssignor !== null && !assignors.includes(serverAssignor)) {
    return {
      error: 'UNSUPPORTED_ASSIGNOR',
      message: `The broker has no ServerAssignor named ${serverAssignor}. Set group.remote.assignor to one of: ${assignors.join(', ')}.`,
    };
  }
  return null;
}

function invalid(message: string): { readonly error: ErrorName; readonly message: string } {
  return { error: 'INVALID_REQUEST', message };
}
