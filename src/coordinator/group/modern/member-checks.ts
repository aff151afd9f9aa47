/** Checks that a request comes from a current member of a group. */
import { KafkaError } from '../../../wire/errors.ts';

export const JOIN_GROUP_MEMBER_EPOCH = 0;
export const LEAVE_GROUP_MEMBER_EPOCH = -1;
export const LEAVE_GROUP_STATIC_MEMBER_EPOCH = -2;

export function knownMember<Member>(
  group: { readonly groupId: string; member(memberId: string): Member | undefined },
  memberId: string,
): Member {
  const member = group.member(memberId);
  if (member !== undefined) return member;
  throw new KafkaError('UNKNOWN_MEMBER_ID', `Group ${group.groupId} has no member ${memberId}. Rejoin the group.`);
}

export function checkStaticMember<Member extends { readonly memberId: string }>(
  existing: Member | undefined,
  memberId: string,
  instanceId: string,
): Member {
  if (existing === undefined) {
    throw new KafkaError('UNKNOWN_MEMBER_ID', `No member has the instance id ${instanceId}. Rejoin the group.`);
  }
  if (existing.memberId !== memberId) {
    throw new KafkaError(
      'FENCED_INSTANCE_ID',
      `Member ${memberId} is fenced: instance id ${instanceId} belongs to member ${existing.memberId}. Give each consumer its own group.instance.id.`,
    );
  }
  return existing;
}
