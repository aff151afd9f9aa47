/** The controller operations that the topic APIs use. The active controller may be local or remote. */
import type { Uuid } from '../../base/uuid.ts';
import type { MutationQuota } from '../../controller/mutation-quota.ts';
import type { MetadataImage } from '../../metadata/metadata-image.ts';
import type { ErrorName } from '../../wire/errors.ts';
import type { CreatePartitionsRequest } from '../../wire/schema/create-partitions.ts';
import type { CreateTopicsRequest, createTopicsResponse } from '../../wire/schema/create-topics.ts';
import type { InputOf } from '../../wire/schema.ts';
import type { RequestContext } from '../handler.ts';

export type CreatableTopic = CreateTopicsRequest['topics'][number];
export type CreatableTopicResult = NonNullable<InputOf<typeof createTopicsResponse>['topics']>[number];
export type CreatePartitionsTopic = CreatePartitionsRequest['topics'][number];

export interface TopicError {
  readonly error: ErrorName;
  readonly message: string | null;
}

/** Waits until this broker's metadata reflects topics that a remote controller has just created or deleted. */
export interface TopicVisibility {
  /** Resolves when `isShown` returns true for this broker's metadata image, or after a timeout. */
  untilVisible(isShown: (image: MetadataImage) => boolean): Promise<void>;
}

/**
 * Each command resolves when its records are committed *and* its effect is visible on this broker. It waits no longer
 * than `timeoutMs`. A new partition is visible when its leader serves requests, and a deletion is visible when no
 * response lists the topic. A command that fails as a whole (no controller, timeout) rejects with a KafkaError.
 */
export interface TopicController {
  /** Returns one result per topic, in the order of `topics`. Each result lists the configs as Kafka does. */
  createTopics(
    command: {
      readonly topics: readonly CreatableTopic[];
      readonly timeoutMs: number;
      readonly validateOnly: boolean;
      readonly mutationQuota?: MutationQuota;
    },
    context: RequestContext,
  ): Promise<readonly CreatableTopicResult[]>;

  /** Returns one result per topic id, with NONE if the topic was deleted. */
  deleteTopics(
    command: {
      readonly topicIds: readonly Uuid[];
      readonly timeoutMs: number;
      readonly mutationQuota?: MutationQuota;
    },
    context: RequestContext,
  ): Promise<ReadonlyMap<Uuid, TopicError>>;

  /** Returns one result per topic name. */
  createPartitions(
    command: {
      readonly topics: readonly CreatePartitionsTopic[];
      readonly timeoutMs: number;
      readonly validateOnly: boolean;
      readonly mutationQuota?: MutationQuota;
    },
    context: RequestContext,
  ): Promise<ReadonlyMap<string, TopicError>>;
}
