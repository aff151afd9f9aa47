/**
 * The state of a KIP-848 group. All of it is replayed from the log, and it can be read as of an earlier log offset.
 *
 *     Empty ──join──▶ Assigning (group epoch > assignment epoch) ──▶ Reconciling (members converge) ──▶ Stable
 *
 * Invariants: a member holds a partition as long as the partition is assigned to it or is pending revocation. No other
 * member receives the partition during that time. `staticMembers` maps each instance id to the member that has it.
 */

import type { Offset } from '../../../base/flavor.ts';
import type { Long } from '../../../base/long.ts';
import { type SnapshotRegistry, TimelineMap } from '../../../base/timeline-map.ts';
import type { Uuid } from '../../../base/uuid.ts';
import type { ConsumerGroupCurrentMemberAssignmentValue } from '../../../wire/schema/consumer-group-current-member-assignment-record.ts';
import type { ConsumerGroupMemberMetadataValue } from '../../../wire/schema/consumer-group-member-metadata-record.ts';
import { LEAVE_GROUP_MEMBER_EPOCH } from '../modern/member-checks.ts';
import type { ConsumerGroupRecord } from '../modern/modern-records.ts';
import { type Assignment, sortedUnique } from '../modern/topic-assignment.ts';

/** A member's current partitions, each with the member epoch in which it was assigned (KIP-1251). */
export type CurrentAssignment = ReadonlyMap<Uuid, ReadonlyMap<number, number>>;

export type MemberState = 'STABLE' | 'UNREVOKED_PARTITIONS' | 'UNRELEASED_PARTITIONS' | 'UNKNOWN';

export interface ClassicMemberMetadata {
  readonly sessionTimeoutMs: number;
  readonly supportedProtocols: readonly { readonly name: string; readonly metadata: Buffer }[];
}

export interface ConsumerMember {
  readonly memberId: string;
  readonly instanceId: string | null;
  readonly rackId: string | null;
  readonly clientId: string;
  readonly clientHost: string;
  /** Sorted, without duplicates. */
  readonly subscribedTopicNames: readonly string[];
  /** '' if the member has no regex subscription. */
  readonly subscribedTopicRegex: string;
  readonly rebalanceTimeoutMs: number;
  readonly serverAssignor: string | null;
  /** Set if the member uses the classic protocol. */
  readonly classic: ClassicMemberMetadata | null;
  readonly memberEpoch: number;
  readonly previousMemberEpoch: number;
  readonly state: MemberState;
  readonly assigned: CurrentAssignment;
  readonly pendingRevocation: CurrentAssignment;
}

export interface ResolvedRegex {
  readonly topics: ReadonlySet<string>;
  /** The offset of the metadata image against which the expression was resolved. */
  readonly version: number;
  readonly timestampMs: number;
}

export type ConsumerGroupState = 'Empty' | 'Assigning' | 'Reconciling' | 'Stable';

const FIRST_EPOCH = 1;

const NO_TARGET: Assignment = new Map();
const NOTHING: CurrentAssignment = new Map();
const NO_REGEXES: ReadonlyMap<string, ResolvedRegex> = new Map();

export function newConsumerMember(memberId: string): ConsumerMember {
  return {
    memberId,
    instanceId: null,
    rackId: null,
    clientId: '',
    clientHost: '',
    subscribedTopicNames: [],
    subscribedTopicRegex: '',
    rebalanceTimeoutMs: -1,
    serverAssignor: null,
    classic: null,
    memberEpoch: 0,
    previousMemberEpoch: -1,
    state: 'STABLE',
    assigned: NOTHING,
    pendingRevocation: NOTHING,
  };
}

interface GroupEpochs {
  readonly groupEpoch: number;
  readonly metadataHash: Long;
  readonly assignmentEpoch: number;
  /** When the target assignment was computed, or 0 if that is unknown. */
  readonly assignmentTimestampMs: number;
  /** Whether the group has a type 4 record from an older Kafka release, which needs a tombstone. */
  readonly hasPartitionMetadata: boolean;
}

const FIRST_EPOCHS: GroupEpochs = {
  groupEpoch: FIRST_EPOCH,
  metadataHash: 0,
  assignmentEpoch: FIRST_EPOCH,
  assignmentTimestampMs: 0,
  hasPartitionMetadata: false,
};

export class ConsumerGroup {
  readonly kind = 'consumer';
  readonly groupId: string;
  readonly #epochs: TimelineMap<'epochs', GroupEpochs>;
  readonly #members: TimelineMap<string, ConsumerMember>;
  readonly #staticMembers: TimelineMap<string, string>;
  readonly #targets: TimelineMap<string, Assignment>;
  /** The id of the member that holds each partition, keyed by `partitionKey`. */
  readonly #holders: TimelineMap<string, string>;
  readonly #regexes: TimelineMap<string, ResolvedRegex>;
  /**
   * The number of members that subscribe with each regular expression. The counts are stored because every heartbeat
   * needs them, and scanning the members each time would be too slow.
   */
  readonly #regexSubscribers: TimelineMap<string, number>;

  constructor(groupId: string, registry: SnapshotRegistry) {
    this.groupId = groupId;
    this.#epochs = new TimelineMap(registry);
    this.#members = new TimelineMap(registry);
    this.#staticMembers = new TimelineMap(registry);
    this.#targets = new TimelineMap(registry);
    this.#holders = new TimelineMap(registry);
    this.#regexes = new TimelineMap(registry);
    this.#regexSubscribers = new TimelineMap(registry);
  }

  epochs(atOffset?: Offset): GroupEpochs {
    return this.#epochs.get('epochs', atOffset) ?? FIRST_EPOCHS;
  }

  get memberCount(): number {
    return this.#members.size;
  }

  member(memberId: string, atOffset?: Offset): ConsumerMember | undefined {
    return this.#members.get(memberId, atOffset);
  }

  members(atOffset?: Offset): IterableIterator<ConsumerMember> {
    return this.#members.values(atOffset);
  }

  staticMember(instanceId: string): ConsumerMember | undefined {
    const memberId = this.#staticMembers.get(instanceId);
    return memberId === undefined ? undefined : this.#members.get(memberId);
  }

  target(memberId: string, atOffset?: Offset): Assignment {
    return this.#targets.get(memberId, atOffset) ?? NO_TARGET;
  }

  hasTarget(memberId: string): boolean {
    return this.#targets.has(memberId);
  }

  regexes(): ReadonlyMap<string, ResolvedRegex> {
    return this.#regexes.size === 0 ? NO_REGEXES : new Map(this.#regexes);
  }

  /** How many members subscribe with the expression. */
  regexSubscriberCount(regularExpression: string): number {
    return this.#regexSubscribers.get(regularExpression) ?? 0;
  }

  /** The expressions that members subscribe with, resolved or not. */
  subscribedRegexes(): IterableIterator<string> {
    return this.#regexSubscribers.keys();
  }

  /**
   * Returns the id of the member that holds the partition, or undefined if the partition is free. A member holds the
   * partitions that are assigned to it and those that it has yet to revoke.
   */
  holderOf(topicId: Uuid, partition: number): string | undefined {
    return this.#holders.get(partitionKey(topicId, partition));
  }

  state(atOffset?: Offset): ConsumerGroupState {
    const { groupEpoch, assignmentEpoch } = this.epochs(atOffset);
    let empty = true;
    let reconciled = true;
    for (const member of this.#members.values(atOffset)) {
      empty = false;
      if (!isReconciledTo(member, assignmentEpoch)) reconciled = false;
    }
    if (empty) return 'Empty';
    if (groupEpoch > assignmentEpoch) return 'Assigning';
    return reconciled ? 'Stable' : 'Reconciling';
  }

  subscribesTo(topic: string): boolean {
    for (const member of this.#members.values()) {
      if (member.subscribedTopicNames.includes(topic)) return true;
      if (this.#regexes.get(member.subscribedTopicRegex)?.topics.has(topic) === true) return true;
    }
    return false;
  }

  replay(record: ConsumerGroupRecord): void {
    switch (record.kind) {
      case 'consumerEpoch':
        if (record.value !== null) {
          this.#updateEpochs({ groupEpoch: record.value.epoch, metadataHash: record.value.metadataHash });
        }
        return;
      case 'consumerPartitionMetadata':
        this.#updateEpochs({ hasPartitionMetadata: record.value !== null });
        return;
      case 'consumerMember':
        if (record.value === null) this.#removeMember(record.memberId);
        else this.#putSubscription(record.memberId, subscriptionFrom(record.value));
        return;
      case 'consumerTargetEpoch':
        this.#updateEpochs({
          assignmentEpoch: record.value?.assignmentEpoch ?? -1,
          assignmentTimestampMs: record.value?.assignmentTimestamp ?? 0,
        });
        return;
      case 'consumerTarget':
        if (record.value === null) this.#targets.delete(record.memberId);
        else {
          this.#targets.set(
            record.memberId,
            new Map(record.value.topicPartitions.map(({ topicId, partitions }) => [topicId, new Set(partitions)])),
          );
        }
        return;
      case 'consumerCurrent':
        if (record.value !== null) this.#putCurrent(record.memberId, currentFrom(record.value));
        else if (this.#members.has(record.memberId)) this.#putCurrent(record.memberId, LEFT);
        return;
      case 'consumerRegex':
        if (record.value === null) this.#regexes.delete(record.regularExpression);
        else {
          const { topics, version, timestamp } = record.value;
          this.#regexes.set(record.regularExpression, { topics: new Set(topics), version, timestampMs: timestamp });
        }
        return;
    }
  }

  #updateEpochs(changed: Partial<GroupEpochs>): void {
    this.#epochs.set('epochs', { ...this.epochs(), ...changed });
  }

  #memberOrNew(memberId: string): ConsumerMember {
    return this.#members.get(memberId) ?? newConsumerMember(memberId);
  }

  /*
   * If the log is compacted while it is being loaded, the record in which a member released a partition or an instance
   * id may be missing. A record that gives a partition or instance id to a member therefore always takes effect. A
   * record that releases a partition or instance id takes effect only if the releasing member still holds it.
   */

  #putSubscription(memberId: string, subscription: ReturnType<typeof subscriptionFrom>): void {
    const old = this.#memberOrNew(memberId);
    const { instanceId, subscribedTopicRegex } = subscription;
    if (old.instanceId !== instanceId) this.#freeInstance(old);
    this.#members.set(memberId, { ...old, ...subscription });
    this.#countRegex(old.subscribedTopicRegex, subscribedTopicRegex);
    if (instanceId !== null && this.#staticMembers.get(instanceId) !== memberId) {
      this.#staticMembers.set(instanceId, memberId);
    }
  }

  #putCurrent(memberId: string, current: ReturnType<typeof currentFrom> | typeof LEFT): void {
    const old = this.#memberOrNew(memberId);
    const member = { ...old, ...current };
    this.#freePartitions(old);
    this.#members.set(memberId, member);
    for (const [topicId, partition] of partitionsHeld(member)) {
      this.#holders.set(partitionKey(topicId, partition), memberId);
    }
  }

  #removeMember(memberId: string): void {
    const member = this.#members.delete(memberId);
    if (member === undefined) return;
    this.#freePartitions(member);
    this.#countRegex(member.subscribedTopicRegex, '');
    this.#freeInstance(member);
  }

  #freeInstance({ memberId, instanceId }: ConsumerMember): void {
    if (instanceId !== null && this.#staticMembers.get(instanceId) === memberId) this.#staticMembers.delete(instanceId);
  }

  #countRegex(before: string, after: string): void {
    if (before === after) return;
    if (before !== '') {
      const rest = this.regexSubscriberCount(before) - 1;
      if (rest === 0) this.#regexSubscribers.delete(before);
      else this.#regexSubscribers.set(before, rest);
    }
    if (after !== '') this.#regexSubscribers.set(after, this.regexSubscriberCount(after) + 1);
  }

  #freePartitions(member: ConsumerMember): void {
    for (const [topicId, partition] of partitionsHeld(member)) {
      const key = partitionKey(topicId, partition);
      if (this.#holders.get(key) === member.memberId) this.#holders.delete(key);
    }
  }
}

const LEFT = {
  memberEpoch: LEAVE_GROUP_MEMBER_EPOCH,
  previousMemberEpoch: LEAVE_GROUP_MEMBER_EPOCH,
  state: 'STABLE',
  assigned: NOTHING,
  pendingRevocation: NOTHING,
} as const;

function partitionKey(topicId: Uuid, partition: number): string {
  return `${topicId}:${partition}`;
}

function* partitionsHeld(member: ConsumerMember): Generator<readonly [Uuid, number]> {
  for (const held of [member.assigned, member.pendingRevocation]) {
    for (const [topicId, partitions] of held) for (const partition of partitions.keys()) yield [topicId, partition];
  }
}

export function isReconciledTo(member: ConsumerMember, assignmentEpoch: number): boolean {
  return member.state === 'STABLE' && member.memberEpoch === assignmentEpoch;
}

/** A record stores a member's state as an index into this array. */
const memberStates: readonly MemberState[] = ['STABLE', 'UNREVOKED_PARTITIONS', 'UNRELEASED_PARTITIONS'];
const UNKNOWN_STATE = 127;

function subscriptionFrom(value: ConsumerGroupMemberMetadataValue) {
  return {
    instanceId: value.instanceId,
    rackId: value.rackId,
    clientId: value.clientId,
    clientHost: value.clientHost,
    subscribedTopicNames: sortedUnique(value.subscribedTopicNames),
    subscribedTopicRegex: value.subscribedTopicRegex ?? '',
    rebalanceTimeoutMs: value.rebalanceTimeoutMs,
    serverAssignor: value.serverAssignor,
    classic: value.classicMemberMetadata,
  };
}

function currentFrom(value: ConsumerGroupCurrentMemberAssignmentValue) {
  return {
    memberEpoch: value.memberEpoch,
    previousMemberEpoch: value.previousMemberEpoch,
    state: memberStates[value.state] ?? ('UNKNOWN' as const),
    assigned: currentAssignmentFrom(value.assignedPartitions, value.memberEpoch),
    pendingRevocation: currentAssignmentFrom(value.partitionsPendingRevocation, value.memberEpoch),
  };
}

/**
 * Records from before Kafka 4.3 do not store the epoch in which each partition was assigned. The member epoch is used
 * instead, because no partition can have been assigned in a later epoch.
 */
function currentAssignmentFrom(
  topics: ConsumerGroupCurrentMemberAssignmentValue['assignedPartitions'],
  memberEpoch: number,
): CurrentAssignment {
  return new Map(
    topics.map(({ topicId, partitions, assignmentEpochs }) => [
      topicId,
      new Map(partitions.map((partition, i) => [partition, assignmentEpochs?.[i] ?? memberEpoch])),
    ]),
  );
}

export function newMemberRecord(groupId: string, member: ConsumerMember): ConsumerGroupRecord {
  return {
    kind: 'consumerMember',
    groupId,
    memberId: member.memberId,
    value: {
      instanceId: member.instanceId,
      rackId: member.rackId,
      clientId: member.clientId,
      clientHost: member.clientHost,
      subscribedTopicNames: [...member.subscribedTopicNames],
      subscribedTopicRegex: member.subscribedTopicRegex,
      rebalanceTimeoutMs: member.rebalanceTimeoutMs,
      serverAssignor: member.serverAssignor,
      classicMemberMetadata:
        member.classic === null
          ? null
          : {
              sessionTimeoutMs: member.classic.sessionTimeoutMs,
              supportedProtocols: member.classic.supportedProtocols.map((protocol) => ({ ...protocol })),
            },
    },
  };
}

export function newTargetRecord(groupId: string, memberId: string, target: Assignment): ConsumerGroupRecord {
  return {
    kind: 'consumerTarget',
    groupId,
    memberId,
    value: {
      topicPartitions: [...target].map(([topicId, partitions]) => ({
        topicId,
        partitions: [...partitions].sort((a, b) => a - b),
      })),
    },
  };
}

export function newCurrentRecord(groupId: string, member: ConsumerMember): ConsumerGroupRecord {
  const state = memberStates.indexOf(member.state);
  return {
    kind: 'consumerCurrent',
    groupId,
    memberId: member.memberId,
    value: {
      memberEpoch: member.memberEpoch,
      previousMemberEpoch: member.previousMemberEpoch,
      state: state === -1 ? UNKNOWN_STATE : state,
      assignedPartitions: currentAssignmentValue(member.assigned),
      partitionsPendingRevocation: currentAssignmentValue(member.pendingRevocation),
    },
  };
}

function currentAssignmentValue(
  held: CurrentAssignment,
): ConsumerGroupCurrentMemberAssignmentValue['assignedPartitions'] {
  return [...held].map(([topicId, epochs]) => {
    const partitions = [...epochs.keys()].sort((a, b) => a - b);
    return { topicId, partitions, assignmentEpochs: partitions.map((partition) => epochs.get(partition)!) };
  });
}

/** Returns the tombstones that delete a member, in the order that Kafka's replay requires. */
export function memberTombstones(groupId: string, memberId: string): ConsumerGroupRecord[] {
  return [
    { kind: 'consumerCurrent', groupId, memberId, value: null },
    { kind: 'consumerTarget', groupId, memberId, value: null },
    { kind: 'consumerMember', groupId, memberId, value: null },
  ];
}

/**
 * Returns the tombstones that delete a group, in the order that Kafka's replay requires. Pass `memberIds` if earlier
 * records of the same command change the group's members.
 */
export function groupTombstones(
  group: ConsumerGroup,
  memberIds: readonly string[] = [...group.members()].map(({ memberId }) => memberId),
): ConsumerGroupRecord[] {
  const { groupId } = group;
  const records: ConsumerGroupRecord[] = [];
  for (const memberId of memberIds) records.push({ kind: 'consumerCurrent', groupId, memberId, value: null });
  for (const memberId of memberIds) records.push({ kind: 'consumerTarget', groupId, memberId, value: null });
  records.push({ kind: 'consumerTargetEpoch', groupId, value: null });
  for (const memberId of memberIds) records.push({ kind: 'consumerMember', groupId, memberId, value: null });
  // Like Kafka, write the tombstone for the partition metadata even if the group has no such record.
  records.push({ kind: 'consumerPartitionMetadata', groupId, value: null });
  for (const regularExpression of group.regexes().keys()) {
    records.push({ kind: 'consumerRegex', groupId, regularExpression, value: null });
  }
  records.push({ kind: 'consumerEpoch', groupId, value: null });
  return records;
}
