/** Commits, fetches and deletes offsets. Each group type validates the requests through `GroupOperations`. */
import type { Offset } from '../../../base/flavor.ts';
import { type Uuid, ZERO_UUID } from '../../../base/uuid.ts';
import type { ErrorName } from '../../../wire/errors.ts';
import type { DecisionBuilder } from '../commands.ts';
import type { GroupConfig } from '../group-config.ts';
import type {
  FetchedOffset,
  OffsetCommitInput,
  OffsetCommitResult,
  OffsetDeleteResult,
  OffsetFetchInput,
  OffsetFetchResult,
  OffsetToCommit,
  TransactionalOffsetCommitInput,
} from '../group-coordinator.ts';
import type { GroupLookup } from '../group-lookup.ts';
import { type GroupRecord, newOffsetCommitRecord, newOffsetCommitTombstone } from '../group-records.ts';
import { type CommittedOffset, isOfOtherTopic, type OffsetStore } from './offset-store.ts';

const NOTHING_COMMITTED = -1;

export class GroupOffsets {
  readonly #config: GroupConfig;
  readonly #groups: GroupLookup;
  readonly #offsets: OffsetStore;

  constructor(config: GroupConfig, groups: GroupLookup, offsets: OffsetStore) {
    this.#config = config;
    this.#groups = groups;
    this.#offsets = offsets;
  }

  commit(input: OffsetCommitInput, decision: DecisionBuilder): OffsetCommitResult {
    const { groupId } = input;
    const group = this.#groups.forWrite(groupId);
    const error = group?.checkOffsetCommit(input) ?? checkCommitToUnknownGroup(input, this.#config);
    if (error !== 'NONE') return { error, topics: [] };
    group?.offsetCommitAccepted?.(input.memberId, decision);

    // Clamp the expiry time, because clients send a retention time of Long.MAX_VALUE to mean "forever".
    const expireTimestamp =
      input.retentionTimeMs === -1 ? -1 : Math.min(decision.nowMs + input.retentionTimeMs, Number.MAX_SAFE_INTEGER);
    return { error: 'NONE', topics: this.#write(groupId, input.topics, expireTimestamp, decision) };
  }

  /**
   * The offsets are pending until the transaction's marker arrives. The caller must write the records in a
   * transactional batch of that producer.
   */
  commitTransactional(input: TransactionalOffsetCommitInput, decision: DecisionBuilder): OffsetCommitResult {
    const group = this.#groups.forWrite(input.groupId);
    const error = group?.checkTransactionalOffsetCommit(input) ?? checkTransactionalCommitToUnknownGroup(input);
    if (error === 'STALE_MEMBER_EPOCH' && !input.knowsGroupErrors) return { error: 'ILLEGAL_GENERATION', topics: [] };
    if (error !== 'NONE') return { error, topics: [] };
    return { error: 'NONE', topics: this.#write(input.groupId, input.topics, -1, decision) };
  }

  #write(
    groupId: string,
    input: OffsetCommitInput['topics'],
    expireTimestamp: number,
    decision: DecisionBuilder,
  ): OffsetCommitResult['topics'] {
    return input.map((topic) => ({
      name: topic.name,
      partitions: topic.partitions.map((partition) => {
        const partitionError = this.#checkOffset(partition);
        if (partitionError === 'NONE') {
          const value = {
            offset: partition.committedOffset,
            leaderEpoch: partition.committedLeaderEpoch,
            metadata: partition.metadata ?? '',
            commitTimestamp: decision.nowMs,
            expireTimestamp,
            topicId: topic.topicId,
          };
          decision.records.push(
            newOffsetCommitRecord({ groupId, topic: topic.name, partition: partition.partition, value }),
          );
        }
        return { partition: partition.partition, error: partitionError };
      }),
    }));
  }

  #checkOffset(partition: OffsetToCommit): ErrorName {
    if (partition.metadata !== null && partition.metadata.length > this.#config.offsetMetadataSizeMax) {
      return 'OFFSET_METADATA_TOO_LARGE';
    }
    return 'NONE';
  }

  /** Reads the offsets as of `atOffset`. Without `atOffset`, reads the latest state, including uncommitted writes. */
  fetch(input: OffsetFetchInput, atOffset?: Offset): OffsetFetchResult {
    const { groupId } = input;
    const group = this.#groups.forRead(groupId, atOffset);
    const error = group?.checkOffsetFetch(input, atOffset) ?? 'NONE';
    if (error !== 'NONE') return { error, topics: [] };
    const hasOffsets = group?.hasOffsets ?? false;
    if (input.topics === null) {
      if (!hasOffsets) return { error: 'NONE', topics: [] };
      return {
        error: 'NONE',
        topics: [...this.#offsets.topicsOf(groupId, atOffset)].map(([name, partitions]) => {
          let topicId: Uuid = ZERO_UUID;
          const fetched = [...partitions].map(([partition, committed]) => {
            topicId = committed.topicId;
            return this.#fetched({ groupId, topic: name, partition }, committed, input.requireStable);
          });
          return { name, topicId, partitions: fetched };
        }),
      };
    }
    return {
      error: 'NONE',
      topics: input.topics.map((topic) => ({
        name: topic.name,
        topicId: topic.topicId,
        partitions: topic.partitions.map((partition) => {
          const committed = hasOffsets ? this.#offsets.get(groupId, topic.name, partition, atOffset) : undefined;
          const matching = committed !== undefined && !isOfOtherTopic(committed, topic.topicId) ? committed : undefined;
          return this.#fetched({ groupId, topic: topic.name, partition }, matching, input.requireStable);
        }),
      })),
    };
  }

  #fetched(
    key: { readonly groupId: string; readonly topic: string; readonly partition: number },
    committed: CommittedOffset | undefined,
    requireStable: boolean,
  ): FetchedOffset {
    const noOffset: FetchedOffset = {
      partition: key.partition,
      committedOffset: NOTHING_COMMITTED,
      committedLeaderEpoch: -1,
      metadata: '',
      error: 'NONE',
    };
    if (requireStable && this.#offsets.hasPending(key.groupId, key.topic, key.partition)) {
      return { ...noOffset, error: 'UNSTABLE_OFFSET_COMMIT' };
    }
    if (committed === undefined) return noOffset;
    return {
      partition: key.partition,
      committedOffset: committed.committedOffset,
      committedLeaderEpoch: committed.leaderEpoch,
      metadata: committed.metadata,
      error: 'NONE',
    };
  }

  deleteOffsets(
    groupId: string,
    topics: readonly { readonly name: string; readonly partitions: readonly number[] }[],
    decision: DecisionBuilder,
  ): OffsetDeleteResult {
    const group = this.#groups.forWrite(groupId);
    if (group === undefined) return { error: 'GROUP_ID_NOT_FOUND', topics: [] };
    const error = group.checkOffsetDelete();
    if (error !== 'NONE') return { error, topics: [] };
    return {
      error: 'NONE',
      topics: topics.map(({ name, partitions }) => {
        const subscribed = group.isSubscribedTo(name);
        return {
          name,
          partitions: partitions.map((partition) => {
            if (subscribed) return { partition, error: 'GROUP_SUBSCRIBED_TO_TOPIC' as const };
            if (
              this.#offsets.get(groupId, name, partition) !== undefined ||
              this.#offsets.hasPending(groupId, name, partition)
            ) {
              decision.records.push(newOffsetCommitTombstone({ groupId, topic: name, partition }));
            }
            return { partition, error: 'NONE' as const };
          }),
        };
      }),
    };
  }

  /** Writes tombstones for all offsets of the group, including pending ones. */
  deleteAll(groupId: string, decision: DecisionBuilder): void {
    for (const { topic, partition } of this.#offsets.all(groupId)) {
      decision.records.push(newOffsetCommitTombstone({ groupId, topic, partition }));
    }
    for (const { topic, partition } of this.#offsets.pendingOf(groupId)) {
      if (this.#offsets.get(groupId, topic, partition) === undefined) {
        decision.records.push(newOffsetCommitTombstone({ groupId, topic, partition }));
      }
    }
  }

  /**
   * Deletes the offsets of deleted topics. If a topic was recreated and a partition has an offset for the new topic, no
   * tombstone is written for that partition. This also applies if the new offset is still pending in a transaction,
   * because a tombstone deletes pending offsets too.
   */
  topicsDeleted(
    topics: readonly { readonly name: string; readonly topicId: Uuid; readonly partitions: readonly number[] }[],
    decision: DecisionBuilder,
    groupIds?: readonly string[],
  ): void {
    const partitionsByTopic = new Map(topics.map((topic) => [topic.name, new Set(topic.partitions)]));
    const topicIds = new Map(topics.map((topic) => [topic.name, topic.topicId]));
    /** Tombstones by group, topic and partition. The value is `null` if an offset of a recreated topic must be kept. */
    const tombstones = new Map<string, GroupRecord | null>();
    for (const { groupId, topic, partition, committed } of this.#offsets.ofTopics(partitionsByTopic, groupIds)) {
      const key = JSON.stringify([groupId, topic, partition]);
      if (isOfOtherTopic(committed, topicIds.get(topic)!)) tombstones.set(key, null);
      else if (!tombstones.has(key)) tombstones.set(key, newOffsetCommitTombstone({ groupId, topic, partition }));
    }
    for (const tombstone of tombstones.values()) if (tombstone !== null) decision.records.push(tombstone);
  }
}

/**
 * A client that sends no member information may commit to a group that does not exist. The commit creates a simple
 * group, which only stores offsets.
 */
function checkCommitToUnknownGroup(input: OffsetCommitInput, { consumer }: GroupConfig): ErrorName {
  if (input.generationIdOrMemberEpoch < 0) return 'NONE';
  if (input.apiVersion < 9) return 'ILLEGAL_GENERATION';
  return consumer.rejoinsLostGroups === true ? 'UNKNOWN_MEMBER_ID' : 'GROUP_ID_NOT_FOUND';
}

function checkTransactionalCommitToUnknownGroup(input: TransactionalOffsetCommitInput): ErrorName {
  if (input.generationId < 0) return 'NONE';
  return input.knowsGroupErrors ? 'GROUP_ID_NOT_FOUND' : 'ILLEGAL_GENERATION';
}
