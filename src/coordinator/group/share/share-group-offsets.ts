/** Describes, alters and deletes the start offsets of a share group. Errors are returned as values. */
import type { Offset } from '../../../base/flavor.ts';
import type { TopicPartition } from '../../../base/topic-partition.ts';
import { type Uuid, ZERO_UUID } from '../../../base/uuid.ts';
import type { MetadataImage } from '../../../metadata/metadata-image.ts';
import type { Outcome } from '../../shard.ts';
import type { SharePartitionKey, ShareStateStore } from '../../share-state/share-state.ts';
import { firstIncompleteOffset } from '../../share-state/state-batches.ts';
import { toGroupError } from '../group-coordinator-service.ts';
import type { GroupShards } from '../group-shards.ts';
import { type ShareFailure, type ShareResult, shareFailure } from './share-commands.ts';
import { NO_START_OFFSET } from './share-state-changes.ts';
import { firstFailure, type ShareStateDriver, type TopicStartOffsets } from './share-state-driver.ts';
import type { SharedTopic } from './share-topics.ts';

/** Returns the high watermark of a partition. Never rejects. */
export type EndOffsetLookup = (partition: TopicPartition) => Promise<Outcome<Offset>>;

export interface ShareGroupOffsetsOptions {
  readonly shards: GroupShards;
  readonly store: ShareStateStore;
  readonly image: () => MetadataImage;
  /** Finds the end offset on whichever broker leads the partition. */
  readonly endOffsetOf: EndOffsetLookup;
}

export interface SharePosition {
  readonly startOffset: Offset;
  readonly leaderEpoch: number;
  /** The number of offsets whose delivery is not complete, or -1 if it is unknown. */
  readonly lag: number;
}

/** `topicId` is ZERO_UUID if the topic does not exist. */
export interface TopicResults<T> {
  readonly topicName: string;
  readonly topicId: Uuid;
  readonly partitions: readonly { readonly partition: number; readonly result: ShareResult<T> }[];
}

export interface TopicToAlter {
  readonly topicName: string;
  readonly partitions: readonly { readonly partitionIndex: number; readonly startOffset: Offset }[];
}

export interface DeletedTopicOffsets {
  readonly topicName: string;
  readonly topicId: Uuid;
  readonly failure: ShareFailure | undefined;
}

type NamedPartitions = Pick<SharedTopic, 'topicName' | 'partitions'>;

const NO_POSITION = { kind: 'done', value: { startOffset: NO_START_OFFSET, leaderEpoch: 0, lag: -1 } } as const;

export class ShareGroupOffsets {
  readonly #options: ShareGroupOffsetsOptions;
  readonly #driver: ShareStateDriver;

  constructor(options: ShareGroupOffsetsOptions, driver: ShareStateDriver) {
    this.#options = options;
    this.#driver = driver;
  }

  /** Returns the partitions for which the group has state. Only the group's coordinator knows them. */
  partitionsOf(groupId: string): ShareResult<readonly SharedTopic[]> {
    const outcome = this.#options.shards.read(groupId, (shard, committed) =>
      shard.share.initializedTopics(groupId, committed),
    );
    return outcome.kind === 'done' ? outcome : shareFailure(toGroupError(outcome.error), outcome.message);
  }

  /** Any broker can serve this. As in Kafka, an unknown group, topic or partition has no position, and no error. */
  async describe(groupId: string, topics: readonly NamedPartitions[]): Promise<TopicResults<SharePosition>[]> {
    const { endOffsetOf } = this.#options;
    const image = this.#options.image();
    const results = await this.#driver.forEachPartition(groupId, existing(topics, image), (key, { topicName }) =>
      this.#positionOf(key, () => endOffsetOf({ topic: topicName, partition: key.partition })),
    );
    return resultsInOrder(topics, image, (topicId, partition) => results.get(topicId)?.get(partition) ?? NO_POSITION);
  }

  async #positionOf(
    key: SharePartitionKey,
    endOffset: () => Promise<Outcome<Offset>>,
  ): Promise<ShareResult<SharePosition>> {
    const summary = await this.#options.store.readSummary(key);
    if (summary.kind === 'failed') return NO_POSITION;
    const { startOffset, leaderEpoch, deliveryCompleteCount } = summary.value;
    if (startOffset === NO_START_OFFSET || deliveryCompleteCount === -1) {
      return { kind: 'done', value: { startOffset, leaderEpoch, lag: -1 } };
    }
    const end = await endOffset();
    if (end.kind === 'failed') {
      return shareFailure(end.error, "The partition's leader did not return its end offset. Retry the request.");
    }
    return { kind: 'done', value: { startOffset, leaderEpoch, lag: end.value - startOffset - deliveryCompleteCount } };
  }

  /**
   * Returns, for each partition with state, the first offset whose delivery is not complete, or NO_START_OFFSET. The
   * stored start offset may be lower, because it trails the latest acknowledgement.
   */
  async firstIncomplete(groupId: string): Promise<ShareResult<(TopicPartition & { readonly offset: Offset })[]>> {
    const topics = this.partitionsOf(groupId);
    if (topics.kind === 'failed') return topics;
    const results = await this.#driver.forEachPartition(groupId, topics.value, (key) => this.#firstIncomplete(key));
    const value = [];
    for (const { topicId, topicName: topic, partitions } of topics.value) {
      for (const partition of partitions) {
        const result = results.get(topicId)!.get(partition)!;
        if (result.kind === 'failed') return result;
        value.push({ topic, partition, offset: result.value });
      }
    }
    return { kind: 'done', value };
  }

  async #firstIncomplete(key: SharePartitionKey): Promise<ShareResult<Offset>> {
    const { store } = this.#options;
    const summary = await store.readSummary(key);
    if (summary.kind === 'failed') return summary;
    const { startOffset, leaderEpoch, deliveryCompleteCount } = summary.value;
    if (deliveryCompleteCount <= 0) return { kind: 'done', value: startOffset };
    // A read with the stored leader epoch fences no leader.
    const state = await store.read(key, leaderEpoch);
    return state.kind === 'failed' ? state : { kind: 'done', value: firstIncompleteOffset(state.value) };
  }

  /** Makes `topics` the group's only state besides that of `keptTopics`, even if it has members. This serves a reset. */
  async replace(
    groupId: string,
    topics: readonly TopicStartOffsets[],
    keptTopics: ReadonlySet<string>,
  ): Promise<ShareResult<null>> {
    const current = this.partitionsOf(groupId);
    if (current.kind === 'failed') return current;
    const wanted = new Set(topics.map(({ topicId }) => topicId));
    const unwanted = current.value
      .filter(({ topicId, topicName }) => !wanted.has(topicId) && !keptTopics.has(topicName))
      .map(({ topicId }) => topicId);
    const options = { allowsMembers: true };
    const results = await Promise.all([
      ...(unwanted.length > 0 ? [this.#driver.deleteTopics(groupId, unwanted, options)] : []),
      ...(topics.length > 0 ? [this.#driver.alter(groupId, topics, options)] : []),
    ]);
    for (const result of results) {
      if (result.kind === 'failed') return result;
      const failure = result.value === null ? undefined : firstFailure(result.value, result.value.keys());
      if (failure !== undefined) return failure;
    }
    return { kind: 'done', value: null };
  }

  /** Sets start offsets, and discards the delivery state of these partitions. The group must be empty. */
  async alter(groupId: string, topics: readonly TopicToAlter[]): Promise<ShareResult<TopicResults<null>[]>> {
    if (groupId === '') return shareFailure('INVALID_GROUP_ID', EMPTY_GROUP_ID_MESSAGE);
    const image = this.#options.image();
    // If a partition is named twice, its last offset applies.
    const offsetsByName = new Map(topics.map(({ topicName }) => [topicName, new Map<number, Offset>()]));
    const named = topics.map(({ topicName, partitions }) => {
      for (const each of partitions) offsetsByName.get(topicName)!.set(each.partitionIndex, each.startOffset);
      return { topicName, partitions: partitions.map(({ partitionIndex }) => partitionIndex) };
    });
    const known = existing(named, image).map((each) => ({ ...each, startOffsets: offsetsByName.get(each.topicName)! }));
    const altered = await this.#driver.alter(groupId, known);
    if (altered.kind === 'failed') return altered;
    const resultOf = (topicId: Uuid, partition: number) =>
      altered.value.get(topicId)?.get(partition) ?? unknown('The topic or the partition does not exist.');
    return { kind: 'done', value: resultsInOrder(named, image, resultOf) };
  }

  /** Deletes the state of these topics. The group must be empty. Failed topics come last, as in Kafka. */
  async delete(groupId: string, topicNames: readonly string[]): Promise<ShareResult<DeletedTopicOffsets[]>> {
    if (groupId === '') return shareFailure('INVALID_GROUP_ID', EMPTY_GROUP_ID_MESSAGE);
    const { topicsByName } = this.#options.image();
    const topicIds = topicNames.flatMap((name) => topicsByName.get(name)?.topicId ?? []);
    const deleted = await this.#driver.deleteTopics(groupId, topicIds);
    if (deleted.kind === 'failed') return deleted;
    const results = deleted.value;
    // As in Kafka, the response names no topic if the group has never had any state.
    if (results === null) return { kind: 'done', value: [] };
    const topics = [...new Set(topicNames)].map((topicName): DeletedTopicOffsets => {
      const topicId = topicsByName.get(topicName)?.topicId;
      if (topicId !== undefined && results.has(topicId)) {
        return { topicName, topicId, failure: firstFailure(results, [topicId]) };
      }
      const message = topicId === undefined ? 'The topic does not exist.' : 'The group has no offsets for the topic.';
      return { topicName, topicId: ZERO_UUID, failure: unknown(message) };
    });
    const hasFailed = ({ failure }: DeletedTopicOffsets) => Number(failure !== undefined);
    return { kind: 'done', value: topics.sort((a, b) => hasFailed(a) - hasFailed(b)) };
  }
}

const EMPTY_GROUP_ID_MESSAGE = 'The group id is empty. Name a share group.';

function unknown(message: string): ShareFailure {
  return shareFailure('UNKNOWN_TOPIC_OR_PARTITION', message);
}

/** Returns the named partitions that exist, each once. */
function existing(topics: readonly NamedPartitions[], image: MetadataImage): SharedTopic[] {
  const found = new Map<string, { readonly topicId: Uuid; readonly partitions: Set<number> }>();
  for (const { topicName, partitions } of topics) {
    const topic = image.topicsByName.get(topicName);
    if (topic === undefined) continue;
    for (const partition of partitions) {
      if (!topic.partitions.has(partition)) continue;
      found
        .getOrInsertComputed(topicName, () => ({ topicId: topic.topicId, partitions: new Set() }))
        .partitions.add(partition);
    }
  }
  return [...found].map(([topicName, { topicId, partitions }]) => ({
    topicName,
    topicId,
    partitions: [...partitions],
  }));
}

function resultsInOrder<T>(
  topics: readonly NamedPartitions[],
  image: MetadataImage,
  resultOf: (topicId: Uuid, partition: number) => ShareResult<T>,
): TopicResults<T>[] {
  return topics.map(({ topicName, partitions }) => {
    const topicId = image.topicsByName.get(topicName)?.topicId ?? ZERO_UUID;
    return {
      topicName,
      topicId,
      partitions: partitions.map((each) => ({ partition: each, result: resultOf(topicId, each) })),
    };
  });
}
