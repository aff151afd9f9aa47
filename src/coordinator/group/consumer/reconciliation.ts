/**
 * Moves one member of a KIP-848 group from its current assignment to its target assignment, one step per heartbeat:
 *
 *     STABLE ──new target──▶ UNREVOKED_PARTITIONS (must revoke) ───has revoked───┐
 *       ▲  └─────────────────────────────────────────────────────────────────────┤
 *       └──all assigned── UNRELEASED_PARTITIONS (others must revoke first) ◀─────┘
 *
 * Invariants: a member advances to the target epoch only when it has nothing left to revoke. It receives only
 * partitions that no other member holds.
 */
import type { Uuid } from '../../../base/uuid.ts';
import { KafkaError } from '../../../wire/errors.ts';
import type { Assignment } from '../modern/topic-assignment.ts';
import type { ConsumerMember, CurrentAssignment } from './consumer-group.ts';

/** The partitions that a client reports as owned, by topic id, or null if the request omitted them. */
export type OwnedPartitions = readonly { readonly topicId: Uuid; readonly partitions: readonly number[] }[] | null;

export interface ReconciliationInput {
  readonly targetEpoch: number;
  readonly target: Assignment;
  /** The member's subscribed topics that exist. */
  readonly subscribedTopicIds: ReadonlySet<Uuid>;
  readonly subscriptionChanged: boolean;
  readonly owned: OwnedPartitions;
  /** Whether the partition is free, which means that it is neither assigned to a member nor pending revocation. */
  readonly isFree: (topicId: Uuid, partition: number) => boolean;
}

/** Returns the member after this step, or the same object if nothing changed. */
export function reconcile(member: ConsumerMember, input: ReconciliationInput): ConsumerMember {
  switch (member.state) {
    case 'STABLE':
      if (member.memberEpoch !== input.targetEpoch) return nextAssignment(member, member.memberEpoch, input);
      return input.subscriptionChanged ? withoutUnsubscribed(member, input) : member;
    case 'UNREVOKED_PARTITIONS':
      // A partition is revoked once the client stops reporting it as owned.
      if (owns(input.owned, member.pendingRevocation)) {
        return input.subscriptionChanged ? withoutUnsubscribed(member, input) : member;
      }
      return nextAssignment(member, member.memberEpoch, input);
    case 'UNRELEASED_PARTITIONS':
      return nextAssignment(member, member.memberEpoch, input);
    case 'UNKNOWN':
      // A later release wrote a member state that this release does not know. The member must rejoin without
      // partitions.
      if (input.owned === null || input.owned.length > 0) {
        throw new KafkaError(
          'FENCED_MEMBER_EPOCH',
          'The stored state of this member is not one that this release supports. Release every partition and join the group again.',
        );
      }
      return nextAssignment(member, input.targetEpoch, input);
  }
}

function nextAssignment(member: ConsumerMember, memberEpoch: number, input: ReconciliationInput): ConsumerMember {
  const assigned = new Map<Uuid, Map<number, number>>();
  const pendingRevocation = new Map<Uuid, Map<number, number>>();
  const added: [Uuid, number][] = [];
  let unreleased = false;
  for (const topicId of new Set([...input.target.keys(), ...member.assigned.keys()])) {
    const target = input.subscribedTopicIds.has(topicId) ? input.target.get(topicId) : undefined;
    const current = member.assigned.get(topicId);
    for (const [partition, epoch] of current ?? []) {
      put(target?.has(partition) === true ? assigned : pendingRevocation, topicId, partition, epoch);
    }
    for (const partition of target ?? []) {
      if (current?.has(partition) === true) continue;
      // If the member is still revoking this partition, the partition can be assigned to the same member again.
      const isMine = member.pendingRevocation.get(topicId)?.has(partition) === true;
      if (isMine || input.isFree(topicId, partition)) added.push([topicId, partition]);
      else unreleased = true;
    }
  }
  if (pendingRevocation.size > 0 && owns(input.owned, pendingRevocation)) {
    return {
      ...member,
      state: 'UNREVOKED_PARTITIONS',
      previousMemberEpoch: member.memberEpoch,
      memberEpoch,
      assigned,
      pendingRevocation,
    };
  }
  for (const [topicId, partition] of added) put(assigned, topicId, partition, input.targetEpoch);
  return {
    ...member,
    state: unreleased ? 'UNRELEASED_PARTITIONS' : 'STABLE',
    previousMemberEpoch: member.memberEpoch,
    memberEpoch: input.targetEpoch,
    assigned,
    pendingRevocation: new Map(),
  };
}

/** Revokes the partitions of unsubscribed topics immediately, without waiting for a new target assignment. */
function withoutUnsubscribed(member: ConsumerMember, input: ReconciliationInput): ConsumerMember {
  const assigned = new Map(member.assigned);
  const pendingRevocation = new Map(member.pendingRevocation);
  let changed = false;
  for (const [topicId, partitions] of member.assigned) {
    if (input.subscribedTopicIds.has(topicId)) continue;
    changed = true;
    assigned.delete(topicId);
    pendingRevocation.set(topicId, new Map([...(pendingRevocation.get(topicId) ?? []), ...partitions]));
  }
  if (!changed) return member;
  if (owns(input.owned, pendingRevocation)) {
    return {
      ...member,
      state: 'UNREVOKED_PARTITIONS',
      previousMemberEpoch: member.memberEpoch,
      assigned,
      pendingRevocation,
    };
  }
  // The client has already released these partitions.
  return { ...member, previousMemberEpoch: member.memberEpoch, assigned };
}

function put(held: Map<Uuid, Map<number, number>>, topicId: Uuid, partition: number, epoch: number): void {
  held.getOrInsertComputed(topicId, () => new Map()).set(partition, epoch);
}

/** Whether the client owns any of the revoked partitions. If it did not report its partitions, assume that it does. */
function owns(owned: OwnedPartitions, revoked: CurrentAssignment): boolean {
  if (owned === null) return true;
  return owned.some(({ topicId, partitions }) => partitions.some((each) => revoked.get(topicId)?.has(each) === true));
}

/** Whether every partition that the client reports as owned is assigned to it. */
export function ownsSubsetOf(owned: OwnedPartitions, assigned: CurrentAssignment): boolean {
  if (owned === null) return false;
  return owned.every(({ topicId, partitions }) => {
    const mine = assigned.get(topicId);
    return mine !== undefined && partitions.every((partition) => mine.has(partition));
  });
}

export function sameCurrentAssignment(a: CurrentAssignment, b: CurrentAssignment): boolean {
  if (a.size !== b.size) return false;
  for (const [topicId, partitions] of a) {
    const others = b.get(topicId);
    if (others === undefined || others.size !== partitions.size) return false;
    for (const [partition, epoch] of partitions) if (others.get(partition) !== epoch) return false;
  }
  return true;
}
