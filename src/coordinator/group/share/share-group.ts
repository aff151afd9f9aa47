/**
 * The replayed state of one share group (KIP-932). It can also be read as of an earlier log offset.
 *
 * Compaction keeps only the last record of each key, so records can arrive in any order. Any record of a member
 * therefore creates the member, and a tombstone for something that does not exist is ignored.
 */

import type { Offset } from '../../../base/flavor.ts';
import type { Long } from '../../../base/long.ts';
import { type SnapshotRegistry, TimelineMap } from '../../../base/timeline-map.ts';
import { LEAVE_GROUP_MEMBER_EPOCH } from '../modern/member-checks.ts';
import type { ShareGroupRecord } from '../modern/modern-records.ts';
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

/** The state that belongs to the group as a whole. Every change replaces the object. */
export interface ShareGroupHeader {
  readonly groupEpoch: number;
  readonly metadataHash: Long;
  readonly assignmentEpoch: number;
  /** When the target assignment was computed, or 0 if the next one need not wait for the assignment interval. */
  readonly assignmentTimestampMs: number;
  readonly topics: ShareTopics;
}

/** As in Kafka, a group starts at epoch 1 without a record. */
const INITIAL_HEADER: ShareGroupHeader = {
  groupEpoch: 1,
  metadataHash: 0,
  assignmentEpoch: 1,
  assignmentTimestampMs: 0,
  topics: NO_SHARE_TOPICS,
};

/** Kafka's id of the member state STABLE. Partitions are not exclusive, so a member never waits for a revocation. */
const STABLE = 0;

export class ShareGroup {
  readonly kind = 'share';
  readonly groupId: string;
  readonly #header: TimelineMap<null, ShareGroupHeader>;
  readonly #members: TimelineMap<string, ShareMember>;
  readonly #targets: TimelineMap<string, Assignment>;

  constructor(groupId: string, registry: SnapshotRegistry) {
    this.groupId = groupId;
    this.#header = new TimelineMap(registry);
    this.#members = new TimelineMap(registry);
    this.#targets = new TimelineMap(registry);
  }

  header(atOffset?: Offset): ShareGroupHeader {
    return this.#header.get(null, atOffset) ?? INITIAL_HEADER;
  }

  get memberCount(): number {
    return this.#members.size;
  }

  state(atOffset?: Offset): 'Empty' | 'Stable' {
    return this.#members.keys(atOffset).next().done === true ? 'Empty' : 'Stable';
  }

  member(memberId: string): ShareMember | undefined {
    return this.#members.get(memberId);
  }

  members(atOffset?: Offset): ShareMember[] {
    return [...this.#members.values(atOffset)];
  }

  target(memberId: string): Assignment | undefined {
    return this.#targets.get(memberId);
  }

  /** Returns the tombstones that delete the group. Kafka's replay fails unless they come in this order. */
  tombstones(): ShareGroupRecord[] {
    const { groupId } = this;
    const memberIds = new Set([...this.#members.keys(), ...this.#targets.keys()]);
    return [
      ...[...memberIds].flatMap((memberId) => memberTombstones(groupId, memberId)),
      { kind: 'shareTargetEpoch', groupId, value: null },
      { kind: 'shareTopics', groupId, value: null },
      { kind: 'shareEpoch', groupId, value: null },
    ];
  }

  /** The tombstone of the group epoch deletes the whole group, which is the task of group-store.ts. */
  replay(record: ShareGroupRecord): void {
    switch (record.kind) {
      case 'shareEpoch':
        if (record.value === null) return;
        this.#update({ groupEpoch: record.value.epoch, metadataHash: record.value.metadataHash });
        return;
      case 'shareTargetEpoch': {
        const { assignmentEpoch = -1, assignmentTimestamp = 0 } = record.value ?? {};
        this.#update({ assignmentEpoch, assignmentTimestampMs: assignmentTimestamp });
        return;
      }
      case 'shareTopics':
        this.#update({ topics: record.value === null ? NO_SHARE_TOPICS : shareTopicsOf(record.value) });
        return;
      case 'shareTarget':
        if (record.value === null) this.#targets.delete(record.memberId);
        else this.#targets.set(record.memberId, assignmentOf(record.value.topicPartitions));
        return;
      case 'shareMember':
        if (record.value === null) this.#members.delete(record.memberId);
        else {
          const { rackId, clientId, clientHost } = record.value;
          const subscribedTopicNames = sortedUnique(record.value.subscribedTopicNames);
          this.#updateMember(record.memberId, { rackId, clientId, clientHost, subscribedTopicNames });
        }
        return;
      case 'shareCurrent': {
        if (record.value === null && !this.#members.has(record.memberId)) return;
        const { memberEpoch = LEAVE_GROUP_MEMBER_EPOCH, previousMemberEpoch = -1 } = record.value ?? {};
        const assigned = assignmentOf(record.value?.assignedPartitions ?? []);
        this.#updateMember(record.memberId, { memberEpoch, previousMemberEpoch, assigned });
        return;
      }
    }
  }

  #update(change: Partial<ShareGroupHeader>): void {
    this.#header.set(null, { ...this.header(), ...change });
  }

  #updateMember(memberId: string, change: Partial<ShareMember>): void {
    this.#members.set(memberId, { ...(this.member(memberId) ?? newShareMember(memberId)), ...change });
  }
}

export function newShareMember(memberId: string): ShareMember {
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

export function subscribedNamesOf(members: readonly ShareMember[]): Set<string> {
  const names = new Set<string>();
  for (const { subscribedTopicNames } of members) for (const name of subscribedTopicNames) names.add(name);
  return names;
}

export function newEpochRecord(groupId: string, epoch: number, metadataHash: Long): ShareGroupRecord {
  return { kind: 'shareEpoch', groupId, value: { epoch, metadataHash } };
}

export function newTargetEpochRecord(groupId: string, assignmentEpoch: number, nowMs: number): ShareGroupRecord {
  return { kind: 'shareTargetEpoch', groupId, value: { assignmentEpoch, assignmentTimestamp: nowMs } };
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

/** Kafka's replay fails unless the tombstones come in this order. */
export function memberTombstones(groupId: string, memberId: string): ShareGroupRecord[] {
  return [
    { kind: 'shareCurrent', groupId, memberId, value: null },
    { kind: 'shareTarget', groupId, memberId, value: null },
    { kind: 'shareMember', groupId, memberId, value: null },
  ];
}
