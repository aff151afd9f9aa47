/**
 * DescribeTopicPartitions, key 75, version 0 (KIP-966): describes topics in name order, including their eligible leader
 * replicas. A response holds a limited number of partitions, and a cursor that points to the first partition that did
 * not fit.
 *
 * Errors: The request fails with INVALID_REQUEST if its cursor is invalid. A topic can fail with
 * UNKNOWN_TOPIC_OR_PARTITION or INVALID_TOPIC_EXCEPTION.
 */

import { isInternalTopic } from '../base/topic-name.ts';
import type { MetadataImage, TopicImage } from '../metadata/metadata-image.ts';
import { errorCode, KafkaError } from '../wire/errors.ts';
import {
  type DescribeTopicPartitionsRequest,
  describeTopicPartitionsRequest,
  describeTopicPartitionsResponse,
} from '../wire/schema/describe-topic-partitions.ts';
import type { InputOf } from '../wire/schema.ts';
import type { Handler } from './handler.ts';
import { perItem } from './pipeline/access.ts';
import { authorizedOperations } from './shared/authorized-operations.ts';
import { type MetadataView, viewPartition } from './shared/metadata-view.ts';
import { missingTopicError } from './shared/topic-names.ts';

export interface DescribeTopicPartitionsServices {
  readonly metadata: MetadataView;
  readonly limits: {
    /** max.request.partition.size.limit */
    readonly maxRequestPartitionSizeLimit: number;
  };
}

type Response = InputOf<typeof describeTopicPartitionsResponse>;
type ResponseTopic = NonNullable<Response['topics']>[number];
type ResponsePartition = NonNullable<ResponseTopic['partitions']>[number];

export function describeTopicPartitionsHandler(
  services: DescribeTopicPartitionsServices,
): Handler<typeof describeTopicPartitionsRequest, typeof describeTopicPartitionsResponse> {
  const { metadata, limits } = services;
  return {
    request: describeTopicPartitionsRequest,
    response: describeTopicPartitionsResponse,
    access: [perItem('DESCRIBE', 'TOPIC')],
    handle(request, context) {
      const { image } = metadata;
      const { permissions } = context;
      const names = selectNames(request, image);
      const limit = Math.max(Math.min(limits.maxRequestPartitionSizeLimit, request.responsePartitionLimit), 1);
      const requestsAll = request.topics.length === 0;

      const topics: ResponseTopic[] = [];
      const denied: ResponseTopic[] = [];
      const page = (nextCursor: Response['nextCursor'] = null) => ({ topics: topics.concat(denied), nextCursor });
      let remaining = limit;

      for (const name of names) {
        // Authorization is checked first, so that the cursor never names a topic that the client may not describe.
        if (requestsAll && !permissions.allowsSilently('DESCRIBE', 'TOPIC', name)) continue;
        if (!requestsAll && !permissions.allows('DESCRIBE', 'TOPIC', name)) {
          denied.push({ name, errorCode: errorCode('TOPIC_AUTHORIZATION_FAILED') });
          continue;
        }
        if (remaining === 0) return page({ topicName: name, partitionIndex: 0 });

        const topicAuthorizedOperations = authorizedOperations(permissions, 'TOPIC', name);
        const topic = image.topicsByName.get(name);
        if (topic === undefined) {
          if (!requestsAll) topics.push({ ...describeMissing(name), topicAuthorizedOperations });
          continue;
        }

        const start = request.cursor?.topicName === name ? request.cursor.partitionIndex : 0;
        const end = Math.min(topic.partitions.size, start + remaining);
        const partitions = describePartitions(topic, { start, end }, image, context.connection.listenerName);
        topics.push({
          name,
          topicId: topic.topicId,
          isInternal: isInternalTopic(name),
          partitions,
          topicAuthorizedOperations,
        });
        if (end < topic.partitions.size) return page({ topicName: name, partitionIndex: end });
        remaining -= partitions.length;
      }
      return page();
    },
    failed: (request, error) => ({
      topics: request.topics.map((topic) => ({ name: topic.name, errorCode: errorCode(error) })),
    }),
  };
}

/** Returns the distinct topic names from the cursor onwards. JavaScript sorts strings in the same order as Java. */
function selectNames(request: DescribeTopicPartitionsRequest, image: MetadataImage): string[] {
  const { cursor } = request;
  const requested =
    request.topics.length === 0 ? [...image.topicsByName.keys()] : request.topics.map((topic) => topic.name);
  const from = cursor?.topicName ?? '';
  const names = new Set(requested.filter((name) => name >= from));
  if (cursor !== null) {
    if (request.topics.length > 0 && !names.has(cursor.topicName)) {
      throw new KafkaError(
        'INVALID_REQUEST',
        `The cursor points to topic ${cursor.topicName}, which the request does not list. Add it to the topics.`,
      );
    }
    if (cursor.partitionIndex < 0) {
      throw new KafkaError(
        'INVALID_REQUEST',
        `The cursor points to ${cursor.topicName}-${cursor.partitionIndex}, but a partition index cannot be negative.`,
      );
    }
  }
  return [...names].sort();
}

function describeMissing(name: string): ResponseTopic {
  return {
    errorCode: errorCode(missingTopicError(name)),
    name,
    isInternal: isInternalTopic(name),
  };
}

/** Describes the partitions from `start` (inclusive) to `end` (exclusive). */
function describePartitions(
  topic: TopicImage,
  range: { readonly start: number; readonly end: number },
  image: MetadataImage,
  listenerName: string,
): ResponsePartition[] {
  const described: ResponsePartition[] = [];
  for (let partitionIndex = range.start; partitionIndex < range.end; partitionIndex++) {
    const partition = topic.partitions.get(partitionIndex);
    if (partition === undefined) continue;
    const view = viewPartition(partition, image, listenerName);
    described.push({
      partitionIndex,
      leaderId: view.leaderId,
      leaderEpoch: partition.leaderEpoch,
      replicaNodes: partition.replicas,
      isrNodes: partition.isr,
      eligibleLeaderReplicas: partition.elr,
      lastKnownElr: partition.lastKnownElr,
      offlineReplicas: view.offlineReplicas,
    });
  }
  return described;
}
