/**
 * Checks that a request comes from a member of a group, or from a client that may join it. A failed check throws a
 * KafkaError, whose error code and message are returned to the client.
 */
import { KafkaError } from '../../../wire/errors.ts';
import type { ModernGroup, ModernMember } from './modern-group.ts';
import type { ModernGroupKind } from './modern-records.ts';

export const JOIN_GROUP_MEMBER_EPOCH = 0;
export const LEAVE_GROUP_MEMBER_EPOCH = -1;
/** A static member that leaves with this epoch is expected to return, and keeps its assignment. */
export const LEAVE_GROUP_STATIC_MEMBER_EPOCH = -2;

/** Who the sender of a heartbeat claims to be. */
interface Claim {
  readonly memberId: string;
  readonly instanceId?: string | null;
  readonly memberEpoch: number;
}

export interface Sender<Member> {
  /** The member before the request. For a new member, this has default values. */
  readonly before: Member;
  /** The previous member id of a static member that returns. The member inherits that member's assignment. */
  readonly replacedId: string | null;
}

interface SenderRules<Member> {
  /** Whether the heartbeat shows that the member owns nothing beyond its current assignment. */
  readonly ownsOnlyAssigned: (member: Member) => boolean;
  /** Whether a joining member may take the instance id of a member that has not left. By default it may not. */
  readonly isReplaceable?: (holder: Member) => boolean;
}

/** Finds the sender of a heartbeat that joins or stays in the group. */
export function identifySender<Member extends ModernMember>(
  group: ModernGroup<Member>,
  claim: Claim,
  rules: SenderRules<Member>,
): Sender<Member> {
  const { memberId, instanceId = null, memberEpoch } = claim;
  if (memberEpoch !== JOIN_GROUP_MEMBER_EPOCH) {
    const member = currentMember(group, claim);
    // A member that missed one response sends its previous epoch.
    const isPrevious = memberEpoch === member.previousMemberEpoch && memberEpoch < member.memberEpoch;
    if (memberEpoch === member.memberEpoch || (isPrevious && rules.ownsOnlyAssigned(member))) {
      return { before: member, replacedId: null };
    }
    throw new KafkaError('FENCED_MEMBER_EPOCH', fencedMessage(group.kind, member, memberEpoch));
  }
  const holder = instanceId === null ? undefined : group.staticMember(instanceId);
  const hasLeft = holder?.memberEpoch === LEAVE_GROUP_STATIC_MEMBER_EPOCH;
  // A member may join again under the same id, because it was fenced or missed its join response.
  if (holder === undefined || (holder.memberId === memberId && !hasLeft)) {
    return { before: group.memberOrNew(memberId), replacedId: null };
  }
  if (!hasLeft && rules.isReplaceable?.(holder) !== true) {
    const client = group.kind === 'streams' ? 'instance' : 'consumer';
    throw new KafkaError(
      'UNRELEASED_INSTANCE_ID',
      `Member ${memberId} cannot use instance id ${instanceId} while member ${holder.memberId} holds it. Stop that ${client}, or give each ${client} its own group.instance.id.`,
    );
  }
  // Replacing the holder would overwrite this member's own assignment, which no member would then own.
  if (holder.memberId !== memberId && group.member(memberId) !== undefined) {
    throw new KafkaError(
      'INVALID_REQUEST',
      `Member ${memberId} did not join with instance id ${instanceId}. Leave the group before changing the instance id.`,
    );
  }
  return { before: successorOf(holder, memberId), replacedId: holder.memberId };
}

function fencedMessage(kind: ModernGroupKind, member: ModernMember, received: number): string {
  if (kind === 'share') {
    return `The member sent epoch ${received}, but its current epoch is ${member.memberEpoch} and its previous one was ${member.previousMemberEpoch}. Rejoin the group with epoch 0.`;
  }
  const release = kind === 'streams' ? 'Close every task' : 'Release every partition';
  return `Member epoch ${received} is ${received > member.memberEpoch ? 'ahead of' : 'behind'} the coordinator's epoch ${member.memberEpoch} for this member. ${release} and join the group again.`;
}

/** Returns a static member under its new member id. It keeps its assignment, so other members are unaffected. */
export function successorOf<Member extends ModernMember>(holder: Member, memberId: string): Member {
  return { ...holder, memberId, memberEpoch: 0, previousMemberEpoch: 0 };
}

/** Enforces the size limit of a group. A static member that returns with a new member id needs no extra capacity. */
export function checkCapacity(
  group: ModernGroup,
  { memberId, instanceId = null }: Omit<Claim, 'memberEpoch'>,
  groupSizeMax: number,
): void {
  if (group.memberCount < groupSizeMax || group.member(memberId) !== undefined) return;
  if (instanceId !== null && group.staticMember(instanceId) !== undefined) return;
  const shrink = group.kind === 'streams' ? 'Run fewer stream threads' : 'Remove a member';
  throw new KafkaError(
    'GROUP_MAX_SIZE_REACHED',
    `The group is full: it may have at most ${groupSizeMax} members. ${shrink} or raise group.${group.kind}.max.size.`,
  );
}

/** Finds a member without checking its epoch. An instance id must belong to the member that the request names. */
export function currentMember<Member extends ModernMember>(
  group: ModernGroup<Member>,
  { memberId, instanceId = null }: Omit<Claim, 'memberEpoch'>,
): Member {
  const member = instanceId === null ? group.member(memberId) : group.staticMember(instanceId);
  if (member === undefined) {
    const problem =
      instanceId === null
        ? `Group ${group.groupId} has no member ${memberId}`
        : `No member has the instance id ${instanceId}`;
    throw new KafkaError('UNKNOWN_MEMBER_ID', `${problem}. Rejoin the group.`);
  }
  if (member.memberId !== memberId) {
    throw new KafkaError(
      'FENCED_INSTANCE_ID',
      `Member ${memberId} is fenced: instance id ${instanceId} belongs to member ${member.memberId}. Give each consumer its own group.instance.id.`,
    );
  }
  return member;
}
