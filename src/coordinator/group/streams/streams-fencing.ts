/** Finds the member that sent a heartbeat. Throws a KafkaError if the group does not accept the sender. */

import { KafkaError } from '../../../wire/errors.ts';
import {
  checkStaticMember,
  JOIN_GROUP_MEMBER_EPOCH,
  knownMember,
  LEAVE_GROUP_STATIC_MEMBER_EPOCH,
} from '../modern/member-checks.ts';
import { ownedTasksOf, type StreamsHeartbeatInput } from './streams-commands.ts';
import type { StreamsGroup } from './streams-group.ts';
import { newStreamsMember, type StreamsMember } from './streams-member.ts';
import { listedTasks } from './tasks.ts';

export interface Sender {
  /** The member before the request. For a new member, this has default values. */
  readonly before: StreamsMember;
  /** The previous member id of a static member that returns. The member inherits that member's tasks. */
  readonly replacedId: string | null;
}

export function identifySender(group: StreamsGroup, input: StreamsHeartbeatInput, groupSizeMax: number): Sender {
  if (input.memberEpoch === JOIN_GROUP_MEMBER_EPOCH) return joiningMember(group, input, groupSizeMax);
  const member = currentMember(group, input);
  checkEpoch(member, input);
  return { before: member, replacedId: null };
}

export function currentMember(group: StreamsGroup, { memberId, instanceId }: StreamsHeartbeatInput): StreamsMember {
  return instanceId === null
    ? knownMember(group, memberId)
    : checkStaticMember(group.staticMember(instanceId), memberId, instanceId);
}

function joiningMember(group: StreamsGroup, input: StreamsHeartbeatInput, groupSizeMax: number): Sender {
  const { memberId, instanceId } = input;
  const known = group.member(memberId);
  const holder = instanceId === null ? undefined : group.staticMember(instanceId);
  if (holder === undefined) {
    if (known === undefined && group.memberCount >= groupSizeMax) {
      throw new KafkaError(
        'GROUP_MAX_SIZE_REACHED',
        `The group is full: it may have at most ${groupSizeMax} members. Run fewer stream threads or raise group.streams.max.size.`,
      );
    }
    return { before: known ?? newStreamsMember(memberId), replacedId: null };
  }
  if (holder.memberEpoch !== LEAVE_GROUP_STATIC_MEMBER_EPOCH) {
    // The member is joining again because it was fenced or missed its join response.
    if (holder === known) return { before: known, replacedId: null };
    throw new KafkaError(
      'UNRELEASED_INSTANCE_ID',
      `Member ${memberId} cannot use instance id ${instanceId} while member ${holder.memberId} holds it. Stop that instance, or give each instance its own group.instance.id.`,
    );
  }
  // Replacing the holder would overwrite this member's assignment and leave its tasks without a member.
  if (known !== undefined && known !== holder) {
    throw new KafkaError(
      'INVALID_REQUEST',
      `Member ${memberId} did not join with instance id ${instanceId}. Leave the group before changing the instance id.`,
    );
  }
  return { before: { ...holder, memberId, memberEpoch: 0, previousMemberEpoch: 0 }, replacedId: holder.memberId };
}

/**
 * A member that missed one response sends its previous epoch. That is accepted if the member runs only tasks that are
 * assigned to it.
 */
function checkEpoch(member: StreamsMember, input: StreamsHeartbeatInput): void {
  const received = input.memberEpoch;
  if (received === member.memberEpoch) return;
  const isAhead = received > member.memberEpoch;
  const owned = ownedTasksOf(input);
  if (!isAhead && received === member.previousMemberEpoch && owned !== null) {
    if ([...listedTasks(owned)].every(([task, role]) => member.assigned.get(task) === role)) return;
  }
  throw new KafkaError(
    'FENCED_MEMBER_EPOCH',
    `Member epoch ${received} is ${isAhead ? 'ahead of' : 'behind'} the coordinator's epoch ${member.memberEpoch} for this member. Close every task and join the group again.`,
  );
}
