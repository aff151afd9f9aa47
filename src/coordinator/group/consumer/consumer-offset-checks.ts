/**
 * Validates offset commits and fetches for a KIP-848 group. Members must use their current epoch. Other clients may
 * fetch at any time, but commit only while the group is empty.
 */
import type { Offset } from '../../../base/flavor.ts';
import type { ErrorName } from '../../../wire/errors.ts';
import type { OffsetCommitInput, OffsetFetchInput } from '../group-coordinator.ts';
import type { ConsumerGroup, ConsumerMember } from './consumer-group.ts';

/** The first OffsetCommit version whose clients understand STALE_MEMBER_EPOCH. */
const FIRST_VERSION_WITH_MEMBER_EPOCH = 9;

/**
 * A commit with an earlier epoch is accepted for partitions that the member has owned since that epoch (KIP-1251),
 * because the epoch may have been bumped while the request was in flight.
 */
export function checkConsumerCommit(
  group: ConsumerGroup,
  input: Pick<OffsetCommitInput, 'generationIdOrMemberEpoch' | 'memberId' | 'groupInstanceId' | 'topics'> &
    Partial<Pick<OffsetCommitInput, 'apiVersion'>>,
  transactional: boolean,
): ErrorName {
  const received = input.generationIdOrMemberEpoch;
  if (received < 0 && group.memberCount === 0) return 'NONE';
  // A producer from before KIP-447 sends no member id, so the group cannot fence it. The transaction coordinator fences
  // such a producer through its transactional id.
  if (transactional && received === -1 && input.memberId === '' && input.groupInstanceId === null) return 'NONE';
  const member = group.member(input.memberId);
  if (member === undefined) return 'UNKNOWN_MEMBER_ID';
  // A KIP-848 member must use an OffsetCommit version that supports member epochs. TxnOffsetCommit has no such rule.
  if (!transactional && member.classic === null && (input.apiVersion ?? 0) < FIRST_VERSION_WITH_MEMBER_EPOCH) {
    return 'UNSUPPORTED_VERSION';
  }
  if (received === member.memberEpoch) return 'NONE';
  const stale = epochError(member);
  if (received > member.memberEpoch) return stale;
  for (const { topicId, partitions } of input.topics) {
    for (const { partition } of partitions) {
      const since =
        member.assigned.get(topicId)?.get(partition) ?? member.pendingRevocation.get(topicId)?.get(partition);
      if (since === undefined || received < since) return stale;
    }
  }
  return 'NONE';
}

export function checkConsumerFetch(group: ConsumerGroup, input: OffsetFetchInput, atOffset?: Offset): ErrorName {
  // Admin clients and older request versions send no member id.
  if (input.memberId === null && input.memberEpoch < 0) return 'NONE';
  const member = group.member(input.memberId ?? '', atOffset);
  if (member === undefined) return 'UNKNOWN_MEMBER_ID';
  return input.memberEpoch === member.memberEpoch ? 'NONE' : epochError(member);
}

function epochError(member: ConsumerMember): ErrorName {
  return member.classic === null ? 'STALE_MEMBER_EPOCH' : 'ILLEGAL_GENERATION';
}
