/** Lists, describes and deletes a classic group, and defines the rules for committing and expiring its offsets. */
import type { ErrorName } from '../../../wire/errors.ts';
import type { DecisionBuilder } from '../commands.ts';
import type {
  DescribedGroup,
  ListedGroup,
  OffsetCommitInput,
  TransactionalOffsetCommitInput,
} from '../group-coordinator.ts';
import { type GroupOperations, type RetentionStart, sinceCommit } from '../group-operations.ts';
import { type GroupRecord, newGroupMetadataTombstone } from '../group-records.ts';
import type { PersistedClassicGroup } from '../group-store.ts';
import { type ClassicGroup, metadataOf } from './classic-group.ts';
import type { ClassicGroups } from './classic-groups.ts';

const NO_BYTES = Buffer.alloc(0);

/**
 * `list` and `describeClassic` report the group's soft (in-memory) state instead of its committed state, because a
 * rebalance in progress is not recorded in the log.
 */
export class ClassicGroupOperations implements GroupOperations {
  readonly hasOffsets = true;
  readonly #groupId: string;
  readonly #persisted: PersistedClassicGroup;
  readonly #groups: ClassicGroups;

  constructor(groupId: string, persisted: PersistedClassicGroup, groups: ClassicGroups) {
    this.#groupId = groupId;
    this.#persisted = persisted;
    this.#groups = groups;
  }

  list(): ListedGroup {
    const { groupId, protocolType, state } = this.#groups.peek(this.#groupId, this.#persisted);
    return { groupId, protocolType: protocolType ?? '', groupState: state, groupType: 'classic' };
  }

  describeClassic(): DescribedGroup {
    const group = this.#groups.peek(this.#groupId, this.#persisted);
    const stable = group.state === 'Stable';
    return {
      error: 'NONE',
      errorMessage: null,
      groupId: group.groupId,
      groupState: group.state,
      protocolType: group.protocolType ?? '',
      protocolData: stable ? (group.protocolName ?? '') : '',
      ...(stable && { assignedMs: this.#persisted.currentStateTimestampMs ?? 0 }),
      members: [...group.members.values()].map((member) => ({
        memberId: member.memberId,
        groupInstanceId: member.groupInstanceId,
        clientId: member.clientId,
        clientHost: member.clientHost,
        memberMetadata: stable ? metadataOf(member, group.protocolName) : NO_BYTES,
        memberAssignment: stable ? member.assignment : NO_BYTES,
      })),
    };
  }

  checkDelete(): ErrorName {
    return this.#latest().state === 'Empty' ? 'NONE' : 'NON_EMPTY_GROUP';
  }

  canExpire(): boolean {
    return this.#latest().state === 'Empty';
  }

  tombstones(): readonly GroupRecord[] {
    return [newGroupMetadataTombstone(this.#groupId)];
  }

  checkOffsetCommit(input: OffsetCommitInput): ErrorName {
    const { generationIdOrMemberEpoch: generationId, memberId, groupInstanceId } = input;
    const group = this.#latest();
    if (generationId < 0 && group.state === 'Empty') return 'NONE';
    if (generationId < 0 && memberId === '' && groupInstanceId === null) return 'UNKNOWN_MEMBER_ID';
    const error = group.checkMember(memberId, groupInstanceId);
    if (error !== 'NONE') return error;
    if (generationId !== group.generationId) return 'ILLEGAL_GENERATION';
    return group.state === 'CompletingRebalance' ? 'REBALANCE_IN_PROGRESS' : 'NONE';
  }

  /**
   * Unlike an ordinary offset commit, a transactional commit is allowed during a rebalance and does not have to include
   * a member id.
   */
  checkTransactionalOffsetCommit(input: TransactionalOffsetCommitInput): ErrorName {
    const { generationId, memberId, groupInstanceId } = input;
    if (generationId < 0 && memberId === '' && groupInstanceId === null) return 'NONE';
    const group = this.#latest();
    if (generationId < 0 && group.state === 'Empty') return 'NONE';
    const error = group.checkMember(memberId, groupInstanceId);
    if (error !== 'NONE') return error;
    return generationId === group.generationId ? 'NONE' : 'ILLEGAL_GENERATION';
  }

  /** A commit renews the member's session: before KIP-62, clients sent no heartbeats while they processed records. */
  offsetCommitAccepted(memberId: string, decision: DecisionBuilder): void {
    const group = this.#latest();
    const member = group.members.get(memberId);
    if (member !== undefined && (group.state === 'Stable' || group.state === 'PreparingRebalance')) {
      this.#groups.rebalance.scheduleSession(group, member, decision);
    }
  }

  checkOffsetFetch(): ErrorName {
    return 'NONE';
  }

  checkOffsetDelete(): ErrorName {
    const group = this.#latest();
    return group.state === 'Empty' || group.usesConsumerProtocol ? 'NONE' : 'NON_EMPTY_GROUP';
  }

  isSubscribedTo(topic: string): boolean {
    return this.#latest().isSubscribedToTopic(topic);
  }

  presentTopics(): ReadonlySet<string> | null {
    return this.#latest().computeSubscribedTopics();
  }

  offsetRetentionStart(): RetentionStart | null {
    const group = this.#latest();
    // A simple group only stores offsets and never has members, so retention is measured from the time of each commit.
    if (group.protocolType === null) return sinceCommit;
    if (group.state === 'Empty') return (committed) => group.currentStateTimestampMs ?? committed.commitTimestampMs;
    // While a group has members, an offset expires only if no member subscribes to its topic. No offset can expire
    // unless the subscriptions are known.
    if (group.usesConsumerProtocol && group.subscribedTopics !== null && group.state === 'Stable') return sinceCommit;
    return null;
  }

  #latest(): ClassicGroup {
    // Only commands call this method, and they have just found the group in the store with `GroupLookup.forWrite`.
    return this.#groups.get(this.#groupId)!;
  }
}

export function noClassicGroup(groupId: string, errorMessage: string): DescribedGroup {
  return {
    error: 'GROUP_ID_NOT_FOUND',
    errorMessage,
    groupId,
    groupState: 'Dead',
    protocolType: '',
    protocolData: '',
    members: [],
  };
}
