/**
 * The groups of a shard, as replayed from the log. The state can also be read as of an earlier log offset.
 *
 * A classic group is created by its GroupMetadata record or by an offset commit. An offset commit creates a "simple"
 * group, which has no members and no protocol type. Consumer, share and streams groups keep all their state
 * here. Records that cannot be decoded are preserved as bytes.
 */
import type { Offset } from '../../base/flavor.ts';
import { type SnapshotRegistry, TimelineMap } from '../../base/timeline-map.ts';
import { ConsumerGroup } from './consumer/consumer-group.ts';
import { subscribedTopicsOf } from './consumer/embedded-protocol.ts';
import type { GroupMetadataRecord, OtherGroupRecord } from './group-records.ts';
import type { ConsumerGroupRecord, ShareGroupRecord, StreamsGroupRecord } from './modern/modern-records.ts';
import { ShareGroup } from './share/share-group.ts';
import { StreamsGroup } from './streams/streams-group.ts';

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
  /**
   * The topics of the members that left a classic or KIP-848 group last. Kafka has no record for this, so it is lost if
   * the shard is loaded after compaction has removed those members.
   */
  readonly #lastSubscriptions: TimelineMap<string, readonly string[]>;

  constructor(registry: SnapshotRegistry) {
    this.#registry = registry;
    this.#groups = new TimelineMap(registry);
    this.#shareGroups = new TimelineMap(registry);
    this.#others = new TimelineMap(registry);
    this.#lastSubscriptions = new TimelineMap(registry);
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

  lastSubscription(groupId: string, atOffset: Offset): readonly string[] | null {
    return this.#lastSubscriptions.get(groupId, atOffset) ?? null;
  }

  shareGroups(): IterableIterator<ShareGroup> {
    return this.#shareGroups.values();
  }

  /** Returns the records that Ottla preserves as bytes without decoding them. */
  otherRecords(): readonly OtherGroupRecord[] {
    return [...this.#others.values()];
  }

  /** Replays an offset commit, which creates a simple group if the group does not exist. */
  replayOffsetOf(groupId: string): void {
    if (!this.#groups.has(groupId)) this.#groups.set(groupId, SIMPLE_GROUP);
  }

  replayGroupMetadata(record: GroupMetadataRecord): void {
    const { groupId, value } = record;
    const previous = this.#groups.get(groupId);
    if (value === null) {
      // Delete only a classic group. An upgrade to KIP-848 also writes this tombstone, before the new group's records.
      if (previous?.kind === 'classic') this.#delete(groupId);
      return;
    }
    if (value.members.length === 0 && previous?.kind === 'classic' && previous.members.length > 0) {
      const subscriptions = previous.members.map(({ subscription }) => subscription);
      this.#setLastSubscription(
        groupId,
        previous.protocolType === 'consumer' ? subscribedTopicsOf(subscriptions) : null,
      );
    }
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
    const leaving =
      record.kind === 'consumerMember' && record.value === null ? group.member(record.memberId) : undefined;
    if (leaving !== undefined && group.memberCount === 1) {
      const matched = group.regexes().get(leaving.subscribedTopicRegex)?.topics ?? [];
      this.#setLastSubscription(record.groupId, new Set([...leaving.subscribedTopicNames, ...matched]));
    }
    if (record.kind === 'consumerEpoch' && record.value === null) this.#delete(record.groupId);
    else group.replay(record);
  }

  replayStreams(record: StreamsGroupRecord): void {
    const group = this.#groupOf(record, StreamsGroup);
    if (group === undefined) return;
    if (record.kind === 'streamsEpoch' && record.value === null) this.#groups.delete(record.groupId);
    else group.replay(record);
  }

  replayShare(record: ShareGroupRecord): void {
    const { groupId } = record;
    const group = this.#groupOf(record, ShareGroup);
    if (group === undefined) return;
    if (record.kind === 'shareEpoch' && record.value === null) {
      this.#groups.delete(groupId);
      this.#shareGroups.delete(groupId);
      return;
    }
    if (this.#shareGroups.get(groupId) !== group) this.#shareGroups.set(groupId, group);
    group.replay(record);
  }

  #setLastSubscription(groupId: string, topics: ReadonlySet<string> | null): void {
    if (topics === null || topics.size === 0) this.#lastSubscriptions.delete(groupId);
    else this.#lastSubscriptions.set(groupId, [...topics]);
  }

  #delete(groupId: string): void {
    this.#groups.delete(groupId);
    this.#lastSubscriptions.delete(groupId);
  }

  /**
   * Returns the group that a record belongs to, and creates it if necessary. The new group replaces a simple group that
   * an earlier offset commit created. Returns undefined if the record must be ignored: it is a tombstone for an unknown
   * group, or its id belongs to a group of another type.
   */
  #groupOf<Group extends PersistedGroup>(
    { groupId, value }: { readonly groupId: string; readonly value: unknown },
    GroupType: new (groupId: string, registry: SnapshotRegistry) => Group,
  ): Group | undefined {
    const existing = this.#groups.get(groupId);
    if (existing instanceof GroupType) return existing;
    if (value === null || (existing !== undefined && !isSimple(existing))) return undefined;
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

function isSimple(group: PersistedGroup): boolean {
  return group.kind === 'classic' && group.protocolType === null && group.members.length === 0;
}
