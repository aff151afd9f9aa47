/**
 * The groups of a shard, as replayed from the log. The state can also be read as of an earlier log offset.
 *
 * A classic group is created by its GroupMetadata record or by an offset commit. An offset commit creates a "simple"
 * group, which has no members and no protocol type. Consumer, share and streams groups keep all their state
 * here. Records that cannot be decoded are preserved as bytes.
 */
import type { Offset } from '../../base/flavor.ts';
import { type SnapshotRegistry, TimelineMap } from '../../base/timeline-map.ts';
import { ConsumerGroup, type ConsumerMember } from './consumer/consumer-group.ts';
import { subscribedTopicsOf } from './consumer/embedded-protocol.ts';
import { FormerTopics, type GroupTopics } from './former-topics.ts';
import type { GroupMetadataRecord, OtherGroupRecord } from './group-records.ts';
import type { ConsumerGroupRecord, ShareGroupRecord, StreamsGroupRecord } from './modern/modern-records.ts';
import { ShareGroup, subscribedNamesOf } from './share/share-group.ts';
import { StreamsGroup } from './streams/streams-group.ts';
import { inputTopicsOf } from './streams/topology/topology.ts';

const DELETED_IDS_MAX = 10_000;

export interface PersistedMember {
  readonly memberId: string;
  readonly groupInstanceId: string | null;
  readonly clientId: string;
  readonly clientHost: string;
  readonly rebalanceTimeoutMs: number;
  readonly sessionTimeoutMs: number;
  readonly subscription: Buffer;
  readonly assignment: Buffer;
}

export interface PersistedClassicGroup {
  readonly kind: 'classic';
  readonly protocolType: string | null;
  readonly generationId: number;
  readonly protocolName: string | null;
  readonly leader: string | null;
  readonly currentStateTimestampMs: number | null;
  readonly members: readonly PersistedMember[];
}

export type PersistedGroup = PersistedClassicGroup | ConsumerGroup | ShareGroup | StreamsGroup;

const SIMPLE_GROUP: PersistedClassicGroup = {
  kind: 'classic',
  protocolType: null,
  generationId: 0,
  protocolName: null,
  leader: null,
  currentStateTimestampMs: null,
  members: [],
};

export class GroupStore {
  readonly #registry: SnapshotRegistry;
  readonly #groups: TimelineMap<string, PersistedGroup>;
  /** An index of the share groups in `#groups`. */
  readonly #shareGroups: TimelineMap<string, ShareGroup>;
  /** The records that Ottla does not decode. The map's key is the record's key, converted to a latin1 string. */
  readonly #others: TimelineMap<string, OtherGroupRecord>;
  readonly formerTopics: FormerTopics;
  /** The IDs of the groups that were deleted last, oldest first. */
  #deletedIds = new Set<string>();

  constructor(registry: SnapshotRegistry) {
    this.#registry = registry;
    this.#groups = new TimelineMap(registry);
    this.#shareGroups = new TimelineMap(registry);
    this.#others = new TimelineMap(registry);
    this.formerTopics = new FormerTopics(registry);
  }

  get(groupId: string, atOffset?: Offset): PersistedGroup | undefined {
    return this.#groups.get(groupId, atOffset);
  }

  /** The iterator is live, like that of a Map: it also yields groups that are added during the iteration. */
  groupIds(atOffset?: Offset): IterableIterator<string> {
    return this.#groups.keys(atOffset);
  }

  entries(atOffset?: Offset): IterableIterator<[string, PersistedGroup]> {
    return this.#groups.entries(atOffset);
  }

  /** Returns null for a missing group, and for a group of consumers whose topics are unknown. */
  topicsOf(groupId: string): GroupTopics | null {
    const group = this.#groups.get(groupId);
    switch (group?.kind) {
      case undefined:
        return null;
      case 'classic':
        if (group.protocolType !== 'consumer') return { topics: [], unsubscribed: [] };
        return this.formerTopics.with(groupId, group.members.flatMap(classicTopicsOf));
      case 'consumer':
        return this.formerTopics.with(
          groupId,
          [...group.members()].flatMap((member) => consumerTopicsOf(group, member)),
        );
      case 'share':
        return this.formerTopics.with(groupId, [...subscribedNamesOf(group.members())]);
      case 'streams':
        return this.formerTopics.with(groupId, group.topology()?.subtopologies.flatMap(inputTopicsOf) ?? []);
    }
  }

  wasDeleted(groupId: string): boolean {
    return this.#deletedIds.has(groupId) && !this.#groups.has(groupId);
  }

  shareGroups(): IterableIterator<ShareGroup> {
    return this.#shareGroups.values();
  }

  /** Returns the records that Ottla preserves as bytes without decoding them. */
  otherRecords(): readonly OtherGroupRecord[] {
    return [...this.#others.values()];
  }

  /** Replays an offset commit, which creates a simple group if the group does not exist. */
  replayOffsetOf(groupId: string, topic: string): void {
    const group = this.#groups.get(groupId);
    if (group === undefined) this.#groups.set(groupId, SIMPLE_GROUP);
    else if ((group.kind === 'classic' ? group.members.length : group.memberCount) === 0) {
      this.formerTopics.sought(groupId, topic);
    }
  }

  replayGroupMetadata(record: GroupMetadataRecord): void {
    const { groupId, value } = record;
    const previous = this.#groups.get(groupId);
    if (value === null) {
      // Delete only a classic group. An upgrade to KIP-848 also writes this tombstone, before the new group's records.
      if (previous?.kind === 'classic') this.#delete(groupId);
      return;
    }
    if (previous?.kind === 'share') this.#shareGroups.delete(groupId);
    const before = previous?.kind === 'classic' ? previous : SIMPLE_GROUP;
    if (before.members.length === 0 && value.members.length > 0) this.formerTopics.forget(groupId);
    else if (before.protocolType === 'consumer') this.#classicMembersChanged(groupId, before.members, value.members);
    this.#groups.set(groupId, {
      kind: 'classic',
      protocolType: value.protocolType === '' ? null : value.protocolType,
      generationId: value.generation,
      protocolName: value.protocol,
      leader: value.leader,
      currentStateTimestampMs: value.currentStateTimestamp === -1 ? null : value.currentStateTimestamp,
      // Copy the members' bytes, because they may be views into a large read buffer.
      members: value.members.map((member) => ({
        memberId: member.memberId,
        groupInstanceId: member.groupInstanceId,
        clientId: member.clientId,
        clientHost: member.clientHost,
        // Version 0 of the record has no rebalance timeout, so the session timeout is used instead.
        rebalanceTimeoutMs: member.rebalanceTimeout === -1 ? member.sessionTimeout : member.rebalanceTimeout,
        sessionTimeoutMs: member.sessionTimeout,
        subscription: Buffer.from(member.subscription),
        assignment: Buffer.from(member.assignment),
      })),
    });
  }

  replayConsumer(record: ConsumerGroupRecord): void {
    const group = this.#groupOf(record, ConsumerGroup);
    if (group === undefined) return;
    if (record.kind === 'consumerEpoch' && record.value === null) this.#delete(record.groupId);
    else if (record.kind === 'consumerMember') this.#replayConsumerMember(group, record);
    else group.replay(record);
  }

  #replayConsumerMember(group: ConsumerGroup, record: Extract<ConsumerGroupRecord, { kind: 'consumerMember' }>): void {
    const { groupId } = record;
    if (group.memberCount === 0 && record.value !== null) this.formerTopics.forget(groupId);
    const before = group.member(record.memberId);
    group.replay(record);
    if (before === undefined) return;
    const after = group.member(record.memberId);
    const isSubscribed =
      after !== undefined && (after.subscribedTopicNames.length > 0 || after.subscribedTopicRegex !== '');
    const topics = isSubscribed ? consumerTopicsOf(group, after) : null;
    this.formerTopics.memberChanged(groupId, consumerTopicsOf(group, before), topics);
  }

  replayStreams(record: StreamsGroupRecord): void {
    const group = this.#groupOf(record, StreamsGroup);
    if (group === undefined) return;
    if (record.kind === 'streamsEpoch' && record.value === null) this.#delete(record.groupId);
    else group.replay(record);
  }

  replayShare(record: ShareGroupRecord): void {
    const { groupId } = record;
    const group = this.#groupOf(record, ShareGroup);
    if (group === undefined) return;
    if (record.kind === 'shareEpoch' && record.value === null) {
      this.#delete(groupId);
      this.#shareGroups.delete(groupId);
      return;
    }
    if (this.#shareGroups.get(groupId) !== group) this.#shareGroups.set(groupId, group);
    if (record.kind === 'shareMember') {
      if (group.memberCount === 0 && record.value !== null) this.formerTopics.forget(groupId);
      const before = group.member(record.memberId)?.subscribedTopicNames ?? [];
      const after = record.value?.subscribedTopicNames ?? [];
      this.formerTopics.memberChanged(groupId, before, after.length === 0 ? null : after);
    }
    group.replay(record);
  }

  /** A static member stays the same member when its ID changes. */
  #classicMembersChanged(groupId: string, before: readonly Subscriber[], after: readonly Subscriber[]): void {
    const keyOf = ({ groupInstanceId, memberId }: Subscriber): string => groupInstanceId ?? memberId;
    const staying = new Map(after.map((member) => [keyOf(member), member]));
    for (const member of before) {
      if (!staying.has(keyOf(member))) this.formerTopics.memberChanged(groupId, classicTopicsOf(member), null);
    }
    for (const member of before) {
      const updated = staying.get(keyOf(member));
      if (updated === undefined || updated.subscription.equals(member.subscription)) continue;
      const topics = classicTopicsOf(updated);
      this.formerTopics.memberChanged(groupId, classicTopicsOf(member), topics.length === 0 ? null : topics);
    }
    this.formerTopics.rebalanced(groupId);
  }

  #delete(groupId: string): void {
    this.#groups.delete(groupId);
    this.formerTopics.forget(groupId);
    // A full set loses its older half at once, because V8 is slow to find the first key after many deletions.
    if (this.#deletedIds.size >= DELETED_IDS_MAX)
      this.#deletedIds = new Set([...this.#deletedIds].slice(DELETED_IDS_MAX / 2));
    this.#deletedIds.add(groupId);
  }

  /**
   * Returns the group that a record belongs to, and creates it if necessary. The new group replaces a simple group that
   * an earlier offset commit created, or a group of another type whose tombstones were compacted away during the load
   * (KAFKA-21117). Returns undefined for a tombstone that belongs to no group of this type.
   */
  #groupOf<Group extends PersistedGroup>(
    { groupId, value }: { readonly groupId: string; readonly value: unknown },
    GroupType: new (groupId: string, registry: SnapshotRegistry) => Group,
  ): Group | undefined {
    const existing = this.#groups.get(groupId);
    if (existing instanceof GroupType) return existing;
    if (value === null) return undefined;
    if (existing?.kind === 'share') this.#shareGroups.delete(groupId);
    const group = new GroupType(groupId, this.#registry);
    this.#groups.set(groupId, group);
    return group;
  }

  replayOther(record: OtherGroupRecord): void {
    const key = record.key.toString('latin1');
    if (record.value === null) this.#others.delete(key);
    else this.#others.set(key, record);
  }
}

type Subscriber = Pick<PersistedMember, 'memberId' | 'groupInstanceId' | 'subscription'>;

function classicTopicsOf({ subscription }: Subscriber): string[] {
  return [...(subscribedTopicsOf([subscription]) ?? [])];
}

function consumerTopicsOf(
  group: ConsumerGroup,
  { subscribedTopicNames, subscribedTopicRegex }: ConsumerMember,
): string[] {
  const matched = subscribedTopicRegex === '' ? undefined : group.regexes().get(subscribedTopicRegex)?.topics;
  return [...subscribedTopicNames, ...(matched ?? [])];
}
