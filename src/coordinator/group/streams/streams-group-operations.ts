/**
 * A streams group (KIP-1071) in a log that Apache Kafka wrote. The streams protocol is not implemented: the group's
 * records are preserved as bytes, and only its member count is known. Requests from its members are therefore rejected.
 */
import type { ErrorName } from '../../../wire/errors.ts';
import type {
  ListedGroup,
  OffsetCommitInput,
  OffsetFetchInput,
  TransactionalOffsetCommitInput,
} from '../group-coordinator.ts';
import { type GroupOperations, type RetentionStart, sinceCommit } from '../group-operations.ts';
import type { GroupRecord } from '../group-records.ts';
import type { GroupStore, PersistedOtherGroup } from '../group-store.ts';

export class StreamsGroupOperations implements GroupOperations {
  readonly hasOffsets = true;
  readonly #groupId: string;
  readonly #isEmpty: boolean;
  readonly #store: GroupStore;

  constructor(groupId: string, persisted: PersistedOtherGroup, store: GroupStore) {
    this.#groupId = groupId;
    this.#isEmpty = persisted.memberCount === 0;
    this.#store = store;
  }

  list(): ListedGroup {
    const groupState = this.#isEmpty ? 'Empty' : 'Stable';
    return { groupId: this.#groupId, protocolType: 'streams', groupState, groupType: 'streams' };
  }

  checkDelete(): ErrorName {
    return this.#isEmpty ? 'NONE' : 'NON_EMPTY_GROUP';
  }

  canExpire(): boolean {
    return false;
  }

  tombstones(): readonly GroupRecord[] {
    return this.#store.newOtherGroupTombstones(this.#groupId, 'streams');
  }

  checkOffsetCommit(input: OffsetCommitInput): ErrorName {
    return this.#checkCommit(input.generationIdOrMemberEpoch);
  }

  checkTransactionalOffsetCommit(input: TransactionalOffsetCommitInput): ErrorName {
    return this.#checkCommit(input.generationId);
  }

  checkOffsetFetch(input: OffsetFetchInput): ErrorName {
    return input.memberId === null && input.memberEpoch < 0 ? 'NONE' : 'UNKNOWN_MEMBER_ID';
  }

  checkOffsetDelete(): ErrorName {
    return 'NONE';
  }

  /** The subscriptions are not decoded, so a group with members counts as subscribed to every topic. */
  isSubscribedTo(): boolean {
    return !this.#isEmpty;
  }

  offsetRetentionStart(): RetentionStart {
    return sinceCommit;
  }

  #checkCommit(memberEpoch: number): ErrorName {
    return this.#isEmpty && memberEpoch < 0 ? 'NONE' : 'UNKNOWN_MEMBER_ID';
  }
}
