/** The operations of a share group. Its progress is stored by the share coordinator, so it has no committed offsets. */
import type { Offset } from '../../../base/flavor.ts';
import type { ErrorName } from '../../../wire/errors.ts';
import type { ListedGroup } from '../group-coordinator.ts';
import type { GroupOperations } from '../group-operations.ts';
import type { GroupRecord } from '../group-records.ts';
import type { ShareGroup } from './share-group.ts';
import { topicNamesOf } from './share-topics.ts';

export class ShareGroupOperations implements GroupOperations {
  readonly hasOffsets = false;
  readonly #group: ShareGroup;

  constructor(group: ShareGroup) {
    this.#group = group;
  }

  list(atOffset: Offset): ListedGroup {
    const { groupId } = this.#group;
    return { groupId, protocolType: 'share', groupState: this.#group.state(atOffset), groupType: 'share' };
  }

  /**
   * The group's records are the only reference to its share state, so that state must be deleted first
   * (`ShareGroupService.deleteGroup`). A client retries the error that is returned until then.
   */
  checkDelete(): ErrorName {
    if (this.#group.memberCount > 0) return 'NON_EMPTY_GROUP';
    return topicNamesOf(this.#group.topics()).size > 0 ? 'COORDINATOR_LOAD_IN_PROGRESS' : 'NONE';
  }

  canExpire(): boolean {
    return false;
  }

  tombstones(): readonly GroupRecord[] {
    return this.#group.tombstones();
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

  isSubscribedTo(topic: string): boolean {
    return [...this.#group.members()].some(({ subscribedTopicNames }) => subscribedTopicNames.includes(topic));
  }

  offsetRetentionStart(): null {
    return null;
  }
}
