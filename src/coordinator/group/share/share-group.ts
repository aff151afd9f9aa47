/** The state of a share group (KIP-932). All of it is replayed from the log. */
import type { Offset } from '../../../base/flavor.ts';
import { type SnapshotRegistry, TimelineMap } from '../../../base/timeline-map.ts';
import { LEAVE_GROUP_MEMBER_EPOCH } from '../modern/member-checks.ts';
import { ModernGroup, setOrDelete } from '../modern/modern-group.ts';
import type { ModernRecord, ShareGroupRecord } from '../modern/modern-records.ts';
import {
  type Assignment,
  assignmentOf,
  NO_PARTITIONS,
  sortedUnique,
  topicPartitionsOf,
} from '../modern/topic-assignment.ts';
import { NO_SHARE_TOPICS, type ShareTopics, shareTopicsOf } from './share-topics.ts';

export interface ShareMember {
  readonly protocol: 'share';
  readonly memberId: string;
  readonly memberEpoch: number;
  readonly previousMemberEpoch: number;
  readonly rackId: string | null;
  readonly clientId: string;
  readonly clientHost: string;
  /** Sorted, without duplicates. */
  readonly subscribedTopicNames: readonly string[];
  readonly assigned: Assignment;
}

/** Kafka's id of the member state STABLE. Partitions are not exclusive, so a member never waits for a revocation. */
const STABLE = 0;

export class ShareGroup extends ModernGroup<ShareMember, Assignment> {
  readonly kind = 'share';
  readonly #topics: TimelineMap<'value', ShareTopics>;

  constructor(groupId: string, registry: SnapshotRegistry) {
    super(groupId, registry, NO_PARTITIONS);
    this.#topics = new TimelineMap(registry);
  }

  /** Returns the partitions that have share state. Every change replaces the object. */
  topics(atOffset?: Offset): ShareTopics {
    return this.#topics.get('value', atOffset) ?? NO_SHARE_TOPICS;
  }

  state(atOffset?: Offset): 'Empty' | 'Stable' {
    return this.members(atOffset).next().done === true ? 'Empty' : 'Stable';
  }

  memberOrNew(memberId: string): ShareMember {
    return this.member(memberId) ?? newShareMember(memberId);
  }

  tombstones(): ModernRecord[] {
    const { groupId } = this;
    return [
      ...this.tombstonesOfMembers(),
      { kind: 'shareTargetEpoch', groupId, value: null },
      { kind: 'shareTopics', groupId, value: null },
      { kind: 'shareEpoch', groupId, value: null },
    ];
  }

  replay(record: ShareGroupRecord): void {
    switch (record.kind) {
      case 'shareEpoch':
        this.replayEpoch(record.value);
        return;
      case 'shareTargetEpoch':
        this.replayTargetEpoch(record.value);
        return;
      case 'shareTopics':
        setOrDelete(this.#topics, 'value', record.value && shareTopicsOf(record.value));
        return;
      case 'shareTarget':
        this.replayTarget(record.memberId, record.value && assignmentOf(record.value.topicPartitions));
        return;
      case 'shareMember':
        if (record.value === null) this.deleteMember(record.memberId);
        else {
          const { rackId, clientId, clientHost } = record.value;
          const subscribedTopicNames = sortedUnique(record.value.subscribedTopicNames);
          this.updateMember(record.memberId, { rackId, clientId, clientHost, subscribedTopicNames });
        }
        return;
      case 'shareCurrent': {
        if (record.value === null && this.member(record.memberId) === undefined) return;
        const { memberEpoch = LEAVE_GROUP_MEMBER_EPOCH, previousMemberEpoch = -1 } = record.value ?? {};
        const assigned = assignmentOf(record.value?.assignedPartitions ?? []);
        this.updateMember(record.memberId, { memberEpoch, previousMemberEpoch, assigned });
        return;
      }
    }
  }
}

function newShareMember(memberId: string): ShareMember {
  return {
    protocol: 'share',
    memberId,
    memberEpoch: 0,
    previousMemberEpoch: -1,
    rackId: null,
    clientId: '',
    clientHost: '',
    subscribedTopicNames: [],
    assigned: NO_PARTITIONS,
  };
}

export function subscribedNamesOf(members: Iterable<ShareMember>): Set<string> {
  const names = new Set<string>();
  for (const { subscribedTopicNames } of members) for (const name of subscribedTopicNames) names.add(name);
  return names;
}

export function newMemberRecord(groupId: string, member: ShareMember): ShareGroupRecord {
  const { memberId, rackId, clientId, clientHost } = member;
  const value = { rackId, clientId, clientHost, subscribedTopicNames: [...member.subscribedTopicNames] };
  return { kind: 'shareMember', groupId, memberId, value };
}

export function newTargetRecord(groupId: string, memberId: string, target: Assignment): ShareGroupRecord {
  return { kind: 'shareTarget', groupId, memberId, value: { topicPartitions: topicPartitionsOf(target) } };
}

export function newCurrentRecord(groupId: string, member: ShareMember): ShareGroupRecord {
  const { memberId, memberEpoch, previousMemberEpoch, assigned } = member;
  const value = { memberEpoch, previousMemberEpoch, state: STABLE, assignedPartitions: topicPartitionsOf(assigned) };
  return { kind: 'shareCurrent', groupId, memberId, value };
}
