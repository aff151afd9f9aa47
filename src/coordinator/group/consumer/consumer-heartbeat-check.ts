/** Validates a ConsumerGroupHeartbeat request independently of the group's state. The checks run in Kafka's order. */
import type { ConsumerGroupHeartbeatInput } from '../group-coordinator.ts';
import { checkHeartbeatIds, invalidRequest, type Rejection } from '../modern/heartbeat-errors.ts';
import { LEAVE_GROUP_MEMBER_EPOCH, LEAVE_GROUP_STATIC_MEMBER_EPOCH } from '../modern/member-checks.ts';

const FIRST_VERSION_WITH_CLIENT_GENERATED_ID = 1;

export function validateConsumerHeartbeat(
  input: ConsumerGroupHeartbeatInput,
  apiVersion: number,
  assignors: readonly string[],
): Rejection | null {
  const { memberEpoch, serverAssignor } = input;
  const wantsMemberId =
    apiVersion >= FIRST_VERSION_WITH_CLIENT_GENERATED_ID || memberEpoch > 0 || memberEpoch === LEAVE_GROUP_MEMBER_EPOCH;
  const blank = checkHeartbeatIds('consumer', { ...input, memberId: wantsMemberId ? input.memberId : null });
  if (blank !== null) return blank;
  if (memberEpoch === 0) {
    if (input.rebalanceTimeoutMs === -1) return invalidRequest('A joining member must set RebalanceTimeoutMs.');
    if (input.topicPartitions === null || input.topicPartitions.length > 0) {
      return invalidRequest('A joining member owns no partitions. Send an empty list in TopicPartitions.');
    }
    if (input.subscribedTopicNames === null && input.subscribedTopicRegex === null) {
      return invalidRequest('A joining member needs a subscription. Set SubscribedTopicNames or SubscribedTopicRegex.');
    }
  } else if (memberEpoch === LEAVE_GROUP_STATIC_MEMBER_EPOCH) {
    if (input.instanceId === null) return invalidRequest('Only a static member can leave temporarily. Set InstanceId.');
  } else if (memberEpoch < LEAVE_GROUP_STATIC_MEMBER_EPOCH) {
    return invalidRequest(
      'MemberEpoch is out of range. Send the current epoch, or one that joins or leaves the group.',
    );
  }
  if (serverAssignor !== null && !assignors.includes(serverAssignor)) {
    return {
      error: 'UNSUPPORTED_ASSIGNOR',
      message: `The broker has no ServerAssignor named ${serverAssignor}. Set group.remote.assignor to one of: ${assignors.join(', ')}.`,
    };
  }
  return null;
}
