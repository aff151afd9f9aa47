/**
 * The state of a KIP-848 group. All of it is replayed from the log, and it can be read as of an earlier log offset.
 *
 *     Empty ──join──▶ Assigning (group epoch > assignment epoch) ──▶ Reconciling (members converge) ──▶ Stable
 *
 * Invariant: a member holds a partition as long as the partition is assigned to it or is pending revocation. No other
 * member receives the partition during that time.
 */
import type { Offset } from '../../../base/flavor.ts';
import { type SnapshotRegistry, TimelineMap } from '../../../base/timeline-map.ts';
import type { Uuid } from '../../../base/uuid.ts';
import type { ConsumerGroupCurrentMemberAssignmentValue } from '../../../wire/schema/consumer-group-current-member-assignment-record.ts';
import type { ConsumerGroupMemberMetadataValue } from '../../../wire/schema/consumer-group-member-metadata-record.ts';
import { LEAVE_GROUP_MEMBER_EPOCH } from '../modern/member-checks.ts';
import { ModernGroup, type ReconciliationState, reconciliationState } from '../modern/modern-group.ts';
import type { ConsumerGroupRecord } from '../modern/modern-records.ts';
import { type ModernRecord, memberTombstones } from '../modern/modern-records.ts';
import {
  type Assignment,
  assignmentOf,
  NO_PARTITIONS,
  sortedUnique,
  topicPartitionsOf,
} from '../modern/topic-assignment.ts';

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

export class ConsumerGroup extends ModernGroup<ConsumerMember, Assignment> {
  readonly kind = 'consumer';
  readonly #hasPartitionMetadata: TimelineMap<'value', boolean>;
  /** The id of the member that holds each partition, keyed by `partitionKey`. */
  readonly #holders: TimelineMap<string, string>;
  readonly #regexes: TimelineMap<string, ResolvedRegex>;
  /**
   * The number of members that subscribe with each regular expression. The counts are stored because every heartbeat
   * needs them, and scanning the members each time would be too slow.
   */
  readonly #regexSubscribers: TimelineMap<string, number>;

  constructor(groupId: string, registry: SnapshotRegistry) {
    super(groupId, registry, NO_PARTITIONS);
    this.#hasPartitionMetadata = new TimelineMap(registry);
    this.#holders = new TimelineMap(registry);
    this.#regexes = new TimelineMap(registry);
    this.#regexSubscribers = new TimelineMap(registry);
  }

  memberOrNew(memberId: string): ConsumerMember {
    return this.member(memberId) ?? newConsumerMember(memberId);
  }

  /** Whether the group has a record of partition metadata from an older Kafka release, which needs a tombstone. */
  get hasPartitionMetadata(): boolean {
    return this.#hasPartitionMetadata.get('value') ?? false;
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

  state(atOffset?: Offset): ReconciliationState {
    return reconciliationState(this, atOffset);
  }

  subscribesTo(topic: string): boolean {
    for (const member of this.members()) {
      if (member.subscribedTopicNames.includes(topic)) return true;
      if (this.#regexes.get(member.subscribedTopicRegex)?.topics.has(topic) === true) return true;
    }
    return false;
  }

  /** Pass `memberIds` if earlier records of the same command change the group's members. */
  tombstones(
    memberIds: readonly string[] = [...this.members()].map(({ memberId }) => memberId),
  ): ConsumerGroupRecord[] {
    const { groupId } = this;
    const records: ConsumerGroupRecord[] = [];
    for (const memberId of memberIds) records.push({ kind: 'consumerCurrent', groupId, memberId, value: null });
    for (const memberId of memberIds) records.push({ kind: 'consumerTarget', groupId, memberId, value: null });
    records.push({ kind: 'consumerTargetEpoch', groupId, value: null });
    for (const memberId of memberIds) records.push({ kind: 'consumerMember', groupId, memberId, value: null });
    // Like Kafka, write the tombstone for the partition metadata even if the group has no such record.
    records.push({ kind: 'consumerPartitionMetadata', groupId, value: null });
    for (const regularExpression of this.regexes().keys()) {
      records.push({ kind: 'consumerRegex', groupId, regularExpression, value: null });
    }
    records.push({ kind: 'consumerEpoch', groupId, value: null });
    return records;
  }

  replay(record: ConsumerGroupRecord): void {
    switch (record.kind) {
      case 'consumerEpoch':
        this.replayEpoch(record.value);
        return;
      case 'consumerPartitionMetadata':
        this.#hasPartitionMetadata.set('value', record.value !== null);
        return;
      case 'consumerMember':
        if (record.value === null) this.#removeMember(record.memberId);
        else this.#putSubscription(record.memberId, subscriptionFrom(record.value));
        return;
      case 'consumerTargetEpoch':
        this.replayTargetEpoch(record.value);
        return;
      case 'consumerTarget':
        this.replayTarget(record.memberId, record.value && assignmentOf(record.value.topicPartitions));
        return;
      case 'consumerCurrent':
        if (record.value !== null) this.#putCurrent(record.memberId, currentFrom(record.value));
        else if (this.member(record.memberId) !== undefined) this.#putCurrent(record.memberId, LEFT);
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

  #putSubscription(memberId: string, subscription: ReturnType<typeof subscriptionFrom>): void {
    this.#countRegex(this.memberOrNew(memberId).subscribedTopicRegex, subscription.subscribedTopicRegex);
    this.updateMember(memberId, subscription);
  }

  /**
   * If the log is compacted while it is being loaded, the record in which a member released a partition may be missing.
   * A record that gives a partition to a member therefore always takes effect. A record that releases a partition takes
   * effect only if the releasing member still holds it.
   */
  #putCurrent(memberId: string, current: ReturnType<typeof currentFrom> | typeof LEFT): void {
    this.#freePartitions(this.memberOrNew(memberId));
    this.updateMember(memberId, current);
    for (const [topicId, partition] of partitionsHeld(current)) {
      this.#holders.set(partitionKey(topicId, partition), memberId);
    }
  }

  #removeMember(memberId: string): void {
    const member = this.deleteMember(memberId);
    if (member === undefined) return;
    this.#freePartitions(member);
    this.#countRegex(member.subscribedTopicRegex, '');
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

function* partitionsHeld(
  member: Pick<ConsumerMember, 'assigned' | 'pendingRevocation'>,
): Generator<readonly [Uuid, number]> {
  for (const held of [member.assigned, member.pendingRevocation]) {
    for (const [topicId, partitions] of held) for (const partition of partitions.keys()) yield [topicId, partition];
  }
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
  return { kind: 'consumerTarget', groupId, memberId, value: { topicPartitions: topicPartitionsOf(target) } };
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

/** Returns the records that move a static member and its assignments from `replacedId` to the id of `successor`. */
export function replacementRecords(
  group: ConsumerGroup,
  replacedId: string,
  successor: ConsumerMember,
): ModernRecord[] {
  return [
    ...memberTombstones(group, replacedId),
    newMemberRecord(group.groupId, successor),
    newTargetRecord(group.groupId, successor.memberId, group.target(replacedId)),
    newCurrentRecord(group.groupId, successor),
  ];
}
