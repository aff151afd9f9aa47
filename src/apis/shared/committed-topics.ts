/** The topics of an OffsetCommit or TxnOffsetCommit request, from their resolution to the response. */
import type { Uuid } from '../../base/uuid.ts';
import type { OffsetCommitInput, OffsetCommitResult } from '../../coordinator/group/group-coordinator.ts';
import type { MetadataImage } from '../../metadata/metadata-image.ts';
import type { Permissions } from '../../security/authorization/permissions.ts';
import { type ErrorName, errorCode } from '../../wire/errors.ts';
import type { OffsetCommitRequest } from '../../wire/schema/offset-commit.ts';

type RequestTopic = OffsetCommitRequest['topics'][number];
type AcceptedTopic = OffsetCommitInput['topics'][number];

/** A response has either the name or the id, depending on its version. The encoder ignores the other. */
interface TopicResult {
  readonly name: string;
  readonly topicId: Uuid;
  readonly partitions: { readonly partitionIndex: number; readonly errorCode: number }[];
}

interface Resolution {
  readonly image: MetadataImage;
  readonly permissions: Permissions;
  readonly useTopicIds: boolean;
}

export class CommittedTopics {
  /** The partitions that exist and that the client may read. They go to the group coordinator. */
  readonly accepted: AcceptedTopic[] = [];
  /** Each topic appears once in the response, and its rejected partitions come first. */
  readonly #results = new Map<string, TopicResult>();
  readonly #useTopicIds: boolean;

  constructor(topics: readonly RequestTopic[], { image, permissions, useTopicIds }: Resolution) {
    this.#useTopicIds = useTopicIds;
    for (const topic of topics) {
      const known = useTopicIds ? image.topicsById.get(topic.topicId) : image.topicsByName.get(topic.name);
      const { name, topicId } = known ?? topic;
      const isUnknownId = useTopicIds && known === undefined;
      const isDenied = !isUnknownId && !permissions.allows('READ', 'TOPIC', name);
      const partitions: AcceptedTopic['partitions'][number][] = [];
      for (const { partitionIndex, committedOffset, committedLeaderEpoch, committedMetadata } of topic.partitions) {
        if (isUnknownId) this.#add(topic, partitionIndex, 'UNKNOWN_TOPIC_ID');
        else if (isDenied) this.#add(topic, partitionIndex, 'TOPIC_AUTHORIZATION_FAILED');
        else if (!known?.partitions.has(partitionIndex)) this.#add(topic, partitionIndex, 'UNKNOWN_TOPIC_OR_PARTITION');
        else {
          partitions.push({
            partition: partitionIndex,
            committedOffset,
            committedLeaderEpoch,
            metadata: committedMetadata,
          });
        }
      }
      if (partitions.length > 0) this.accepted.push({ name, topicId, partitions });
    }
  }

  /** Adds the coordinator's result for the `accepted` partitions. */
  addResult(result: OffsetCommitResult): void {
    for (const [index, topic] of this.accepted.entries()) {
      for (const [place, { partition }] of topic.partitions.entries()) {
        const error = result.error === 'NONE' ? result.topics[index]!.partitions[place]!.error : result.error;
        this.#add(topic, partition, error);
      }
    }
  }

  response(): TopicResult[] {
    return [...this.#results.values()];
  }

  #add({ name, topicId }: Pick<TopicResult, 'name' | 'topicId'>, partitionIndex: number, error: ErrorName): void {
    const key = this.#useTopicIds ? topicId : name;
    const entry = this.#results.getOrInsertComputed(key, () => ({ name, topicId, partitions: [] }));
    entry.partitions.push({ partitionIndex, errorCode: errorCode(error) });
  }
}

/** Returns the topics of a response in which every partition fails with `error`. */
export function failedTopics(topics: readonly RequestTopic[], error: ErrorName): TopicResult[] {
  return topics.map(({ name, topicId, partitions }) => ({
    name,
    topicId,
    partitions: partitions.map(({ partitionIndex }) => ({ partitionIndex, errorCode: errorCode(error) })),
  }));
}
