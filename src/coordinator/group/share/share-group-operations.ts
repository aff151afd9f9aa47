/**
 * A share group (KIP-932) in a log that Apache Kafka wrote. The share protocol is not implemented: the group's records
 * are preserved as bytes, and only its member count is known. Share groups have no committed offsets.
 */
import type { ErrorName } from '../../../wire/errors.ts';
import type { ListedGroup } from '../group-coordinator.ts';
import type { GroupOperations } from '../group-operations.ts';
import type { GroupRecord } from '../group-records.ts';
import type { GroupStore, PersistedOtherGroup } from '../group-store.ts';

export class ShareGroupOperations implements GroupOperations {
  readonly hasOffsets = false;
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
    return { groupId: this.#groupId, protocolType: 'share', groupState, groupType: 'share' };
  }

  /**
   * A share group cannot be deleted even if it is empty, because Ottla cannot delete the group's delivery state from
   * `__share_group_state`.
   */
  checkDelete(): ErrorName {
    return this.#isEmpty ? 'INVALID_REQUEST' : 'NON_EMPTY_GROUP';
  }

  canExpire(): boolean {
    return false;
  }

  tombstones(): readonly GroupRecord[] {
    return this.#store.newOtherGroupTombstones(this.#groupId, 'share');
  }

  checkOffsetCommit(): ErrorName {
    return 'GROUP_ID_NOT_FOUND';
  }

  checkTransactionalOffsetCommit(): ErrorName {
    return 'GROUP_ID_NOT_FOUND';
  }

  checkOffsetFetch(): ErrorName {
    return 'NONE';
  }

  checkOffsetDelete(): ErrorName {
    return 'GROUP_ID_NOT_FOUND';
  }

  /** The subscriptions are not decoded, so a group with members counts as subscribed to every topic. */
  isSubscribedTo(): boolean {
    return !this.#isEmpty;
  }

  offsetRetentionStart(): null {
    return null;
  }
}
