/**
 * The group coordinator's record of which partitions have state at the share coordinator. The intent is committed
 * before the share coordinator is called, so that state which a failed call leaves behind can still be deleted.
 *
 *     (none) ──▶ initializing ──▶ initialized ──▶ deleting ──▶ (none)
 *
 * Only initialized partitions are assigned. A partition whose offset is being altered is both initializing and
 * initialized. Values are immutable.
 */
import type { Uuid } from '../../../base/uuid.ts';
import type { ShareGroupStatePartitionMetadataValue } from '../../../wire/schema/share-group-state-partition-metadata-record.ts';
import type { ShareGroupRecord } from '../modern/modern-records.ts';

export interface SharedTopic {
  readonly topicId: Uuid;
  readonly topicName: string;
  readonly partitions: readonly number[];
}

type TopicsById = ReadonlyMap<Uuid, SharedTopic>;

export interface ShareTopics {
  readonly initializing: TopicsById;
  readonly initialized: TopicsById;
  /** The name of each topic. A deletion always covers all partitions of a topic. */
  readonly deleting: ReadonlyMap<Uuid, string>;
}

/** The value of a group that has no record of its topics. It is compared by identity, because a record can be empty too. */
export const NO_SHARE_TOPICS: ShareTopics = { initializing: new Map(), initialized: new Map(), deleting: new Map() };

export function shareTopicsOf(value: ShareGroupStatePartitionMetadataValue): ShareTopics {
  return {
    initializing: withPartitions(new Map(), value.initializingTopics),
    initialized: withPartitions(new Map(), value.initializedTopics),
    deleting: new Map(value.deletingTopics.map(({ topicId, topicName }) => [topicId, topicName])),
  };
}

export function newTopicsRecord(groupId: string, topics: ShareTopics): ShareGroupRecord {
  const list = (byId: TopicsById) =>
    [...byId.values()].map((topic) => ({ ...topic, partitions: [...topic.partitions] }));
  return {
    kind: 'shareTopics',
    groupId,
    value: {
      initializingTopics: list(topics.initializing),
      initializedTopics: list(topics.initialized),
      deletingTopics: [...topics.deleting].map(([topicId, topicName]) => ({ topicId, topicName })),
    },
  };
}

/** Returns the name of every topic that may have state, by topic id. */
export function topicNamesOf({ initializing, initialized, deleting }: ShareTopics): Map<Uuid, string> {
  const names = new Map(deleting);
  for (const { topicId, topicName } of [...initialized.values(), ...initializing.values()])
    names.set(topicId, topicName);
  return names;
}

export function markInitializing(topics: ShareTopics, added: readonly SharedTopic[]): ShareTopics {
  const topicIds = added.map(({ topicId }) => topicId);
  return { ...markDeleted(topics, topicIds), initializing: withPartitions(topics.initializing, added) };
}

export function markInitialized(topics: ShareTopics, done: readonly SharedTopic[]): ShareTopics {
  const initializing = new Map(topics.initializing);
  for (const topic of done) {
    const finished = new Set(topic.partitions);
    const partitions = initializing.get(topic.topicId)?.partitions.filter((each) => !finished.has(each)) ?? [];
    if (partitions.length === 0) initializing.delete(topic.topicId);
    else initializing.set(topic.topicId, { ...topic, partitions });
  }
  return { initializing, initialized: withPartitions(topics.initialized, done), deleting: topics.deleting };
}

export function markDeleting(topics: ShareTopics, names: ReadonlyMap<Uuid, string>): ShareTopics {
  return { ...withoutTopics(topics, [...names.keys()]), deleting: new Map([...topics.deleting, ...names]) };
}

export function markDeleted(topics: ShareTopics, topicIds: readonly Uuid[]): ShareTopics {
  return { ...topics, deleting: without(topics.deleting, topicIds) };
}

export function withoutTopics(topics: ShareTopics, topicIds: readonly Uuid[]): ShareTopics {
  return {
    initializing: without(topics.initializing, topicIds),
    initialized: without(topics.initialized, topicIds),
    deleting: without(topics.deleting, topicIds),
  };
}

function without<Value>(byId: ReadonlyMap<Uuid, Value>, topicIds: readonly Uuid[]): Map<Uuid, Value> {
  const rest = new Map(byId);
  for (const topicId of topicIds) rest.delete(topicId);
  return rest;
}

function withPartitions(byId: TopicsById, added: readonly SharedTopic[]): TopicsById {
  const merged = new Map(byId);
  for (const { topicId, topicName, partitions } of added) {
    const all = new Set([...(merged.get(topicId)?.partitions ?? []), ...partitions]);
    merged.set(topicId, { topicId, topicName, partitions: [...all].sort((a, b) => a - b) });
  }
  return merged;
}
