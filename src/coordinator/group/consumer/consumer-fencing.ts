/**
 * Checks that a request comes from a current member of a KIP-848 group. The checks throw a KafkaError if the member is
 * unknown, the instance id belongs to another member, or the epoch is wrong. That error is returned to the client.
 */

import { KafkaError } from '../../../wire/errors.ts';
import type { ConsumerGroupHeartbeatInput } from '../group-coordinator.ts';
import { JOIN_GROUP_MEMBER_EPOCH, knownMember } from '../modern/member-checks.ts';
import { type ConsumerGroup, type ConsumerMember, newConsumerMember } from './consumer-group.ts';
import { ownsSubsetOf } from './reconciliation.ts';

export function dynamicMember(
  group: ConsumerGroup,
  memberId: string,
  input: ConsumerGroupHeartbeatInput,
): ConsumerMember {
  if (input.memberEpoch === JOIN_GROUP_MEMBER_EPOCH) {
    const member = group.member(memberId);
    if (member === undefined) return newConsumerMember(memberId);
    checkEpoch(member, input);
    return member;
  }
  const member = knownMember(group, memberId);
  checkEpoch(member, input);
  return member;
}

/**
 * Validates the member epoch in a heartbeat. The current epoch is accepted. A member that missed one response sends the
 * previous epoch, which is accepted if the member owns only partitions that are assigned to it. Epoch 0, which means
 * joining, is always accepted, because a fenced client keeps its member id and rejoins without partitions.
 */
export function checkEpoch(member: ConsumerMember, input: ConsumerGroupHeartbeatInput): void {
  const received = input.memberEpoch;
  if (received === JOIN_GROUP_MEMBER_EPOCH || received === member.memberEpoch) return;
  const greater = received > member.memberEpoch;
  if (!greater && received === member.previousMemberEpoch && ownsSubsetOf(input.topicPartitions, member.assigned)) {
    return;
  }
  throw new KafkaError(
    'FENCED_MEMBER_EPOCH',
    `Member epoch ${received} is ${greater ? 'ahead of' : 'behind'} the coordinator's epoch ${member.memberEpoch} for this member. Release every partition and join the group again.`,
  );
}
