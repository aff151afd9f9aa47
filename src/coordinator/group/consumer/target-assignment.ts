/**
 * Computes the target assignment of a KIP-848 group. It runs the assignor on the members as they will be after the
 * current request, and returns records for the assignments that changed.
 */
import type { Uuid } from '../../../base/uuid.ts';
import type { MetadataImage } from '../../../metadata/metadata-image.ts';
import { type ModernRecord, newTargetEpochRecord } from '../modern/modern-records.ts';
import { type Assignment, NO_PARTITIONS, sameAssignment } from '../modern/topic-assignment.ts';
import type { Assignor, MemberToAssign } from './assignors.ts';
import { type ConsumerGroup, type ConsumerMember, newTargetRecord, type ResolvedRegex } from './consumer-group.ts';

export type Regexes = ReadonlyMap<string, ResolvedRegex>;

export function* subscribedTopicNames(member: ConsumerMember, regexes: Regexes): Generator<string> {
  yield* member.subscribedTopicNames;
  yield* regexes.get(member.subscribedTopicRegex)?.topics ?? [];
}

/** Returns the ids of the member's subscribed topics that exist. */
export function subscribedTopicIds(member: ConsumerMember, regexes: Regexes, image: MetadataImage): Set<Uuid> {
  const topicIds = new Set<Uuid>();
  for (const name of subscribedTopicNames(member, regexes)) {
    const topic = image.topicsByName.get(name);
    if (topic !== undefined) topicIds.add(topic.topicId);
  }
  return topicIds;
}

export function computeTarget(input: {
  readonly group: ConsumerGroup;
  readonly groupEpoch: number;
  readonly updated: ConsumerMember;
  /** The previous member id of a static member that returned with a new one. */
  readonly replacedId: string | null;
  readonly assignor: Assignor;
  readonly regexes: Regexes;
  readonly image: MetadataImage;
  readonly nowMs: number;
}): { readonly records: ModernRecord[]; readonly target: Assignment } {
  const { group, updated, replacedId, image } = input;
  const { groupId } = group;
  const members = group.membersWith(updated, replacedId).map((member): MemberToAssign => {
    const isReplacement = member === updated && replacedId !== null;
    return {
      memberId: member.memberId,
      instanceId: member.instanceId,
      topicIds: subscribedTopicIds(member, input.regexes, image),
      assignment: group.target(isReplacement ? replacedId : member.memberId),
    };
  });
  const targets = input.assignor({
    members,
    partitionCount: (topicId) => image.topicsById.get(topicId)?.partitions.size ?? 0,
  });
  const records: ModernRecord[] = [];
  for (const { memberId } of members) {
    const target = targets.get(memberId) ?? NO_PARTITIONS;
    if (!group.hasTarget(memberId) || !sameAssignment(target, group.target(memberId))) {
      records.push(newTargetRecord(groupId, memberId, target));
    }
  }
  records.push(newTargetEpochRecord(group, input.groupEpoch, input.nowMs));
  return { records, target: targets.get(updated.memberId) ?? NO_PARTITIONS };
}
