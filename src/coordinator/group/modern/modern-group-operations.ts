/**
 * The operations of the groups whose members commit offsets with their member epoch: consumer and streams groups. Other
 * clients may fetch offsets at any time, but commit them only while the group is empty.
 */
import type { Offset } from '../../../base/flavor.ts';
import type { ErrorName } from '../../../wire/errors.ts';
import type {
  ListedGroup,
  OffsetCommitInput,
  OffsetFetchInput,
  TransactionalOffsetCommitInput,
} from '../group-coordinator.ts';
import { type GroupOperations, type RetentionStart, sinceCommit } from '../group-operations.ts';
import type { ModernGroup, ModernMember } from './modern-group.ts';
import type { ModernRecord } from './modern-records.ts';

/** The first OffsetCommit version whose clients understand STALE_MEMBER_EPOCH. */
const FIRST_VERSION_WITH_MEMBER_EPOCH = 9;

export type CommittedTopic = Pick<OffsetCommitInput['topics'][number], 'name' | 'topicId'>;

export abstract class ModernGroupOperations<Member extends ModernMember> implements GroupOperations {
  readonly hasOffsets = true;
  protected abstract readonly group: ModernGroup<Member>;

  abstract isSubscribedTo(topic: string): boolean;

  protected abstract usesClassicProtocol(member: Member): boolean;

  /** Returns the epoch in which the member received the partition, or undefined if it does not hold the partition. */
  protected abstract heldSince(member: Member, topic: CommittedTopic, partition: number): number | undefined;

  list(atOffset: Offset): ListedGroup {
    const { groupId, kind } = this.group;
    return { groupId, protocolType: kind, groupState: this.group.state(atOffset), groupType: kind };
  }

  checkDelete(): ErrorName {
    return this.group.memberCount === 0 ? 'NONE' : 'NON_EMPTY_GROUP';
  }

  canExpire(): boolean {
    return this.group.memberCount === 0;
  }

  tombstones(): readonly ModernRecord[] {
    return this.group.tombstones();
  }

  checkOffsetCommit(input: OffsetCommitInput): ErrorName {
    const epoch = input.generationIdOrMemberEpoch;
    if (epoch < 0 && this.group.memberCount === 0) return 'NONE';
    const member = this.group.member(input.memberId);
    if (member === undefined) return 'UNKNOWN_MEMBER_ID';
    if (input.apiVersion < FIRST_VERSION_WITH_MEMBER_EPOCH && !this.usesClassicProtocol(member)) {
      return 'UNSUPPORTED_VERSION';
    }
    return this.#mayCommit(member, epoch, input.topics) ? 'NONE' : this.#epochError(member);
  }

  checkTransactionalOffsetCommit(input: TransactionalOffsetCommitInput): ErrorName {
    const epoch = input.generationId;
    if (epoch < 0 && this.group.memberCount === 0) return 'NONE';
    // A producer from before KIP-447 sends no member id, so it is fenced only through its transactional id.
    if (epoch === -1 && input.memberId === '' && input.groupInstanceId === null) return 'NONE';
    const member = this.group.member(input.memberId);
    if (member === undefined) return 'UNKNOWN_MEMBER_ID';
    return this.#mayCommit(member, epoch, input.topics) ? 'NONE' : this.#epochError(member);
  }

  checkOffsetFetch(input: OffsetFetchInput, atOffset?: Offset): ErrorName {
    // Admin clients and older request versions send no member id.
    if (input.memberId === null && input.memberEpoch < 0) return 'NONE';
    const member = this.group.member(input.memberId ?? '', atOffset);
    if (member === undefined) return 'UNKNOWN_MEMBER_ID';
    return input.memberEpoch === member.memberEpoch ? 'NONE' : this.#epochError(member);
  }

  checkOffsetDelete(): ErrorName {
    return 'NONE';
  }

  offsetRetentionStart(): RetentionStart {
    return sinceCommit;
  }

  /**
   * A commit with an earlier epoch is accepted for partitions that the member has held since that epoch (KIP-1251),
   * because the epoch may have been bumped while the request was in flight.
   */
  #mayCommit(member: Member, epoch: number, topics: OffsetCommitInput['topics']): boolean {
    if (epoch >= member.memberEpoch) return epoch === member.memberEpoch;
    return topics.every((topic) =>
      topic.partitions.every(({ partition }) => (this.heldSince(member, topic, partition) ?? Infinity) <= epoch),
    );
  }

  #epochError(member: Member): ErrorName {
    return this.usesClassicProtocol(member) ? 'ILLEGAL_GENERATION' : 'STALE_MEMBER_EPOCH';
  }
}
