/**
 * OffsetCommit, key 8, versions 2-10.
 *
 * In versions 2-4, the client can choose the retention time. Version 6 adds leader epochs (KIP-320), version 7 adds
 * static members (KIP-345), and version 8 is flexible. Version 9 adds GROUP_ID_NOT_FOUND and STALE_MEMBER_EPOCH
 * (KIP-848), and version 10 uses topic ids.
 * Errors: A partition can fail with UNKNOWN_TOPIC_OR_PARTITION, UNKNOWN_TOPIC_ID or OFFSET_METADATA_TOO_LARGE. All
 * partitions can fail together with ILLEGAL_GENERATION, GROUP_ID_NOT_FOUND, STALE_MEMBER_EPOCH, UNKNOWN_MEMBER_ID,
 * FENCED_INSTANCE_ID, REBALANCE_IN_PROGRESS, COORDINATOR_LOAD_IN_PROGRESS, COORDINATOR_NOT_AVAILABLE or
 * NOT_COORDINATOR.
 */

import { type Uuid, ZERO_UUID } from '../base/uuid.ts';
import type { GroupCoordinator, OffsetCommitInput } from '../coordinator/group/group-coordinator.ts';
import { type ErrorName, errorCode } from '../wire/errors.ts';
import { type OffsetCommitRequest, offsetCommitRequest, offsetCommitResponse } from '../wire/schema/offset-commit.ts';
import type { Handler } from './handler.ts';
import { onResource, perItem } from './pipeline/access.ts';
import type { MetadataView } from './shared/metadata-view.ts';

export interface OffsetCommitServices {
  readonly groups: Pick<GroupCoordinator, 'commitOffsets'>;
  readonly metadata: MetadataView;
}

interface TopicResult {
  readonly name: string;
  readonly topicId: Uuid;
  readonly partitions: { readonly partitionIndex: number; readonly errorCode: number }[];
}

const firstVersionWithTopicIds = 10;

export function offsetCommitHandler(
  services: OffsetCommitServices,
): Handler<typeof offsetCommitRequest, typeof offsetCommitResponse> {
  return {
    request: offsetCommitRequest,
    response: offsetCommitResponse,
    access: [onResource('READ', 'GROUP', (request) => request.groupId), perItem('READ', 'TOPIC')],

    async handle(request, { apiVersion, permissions }) {
      const { image } = services.metadata;
      const useTopicIds = apiVersion >= firstVersionWithTopicIds;
      // Each topic appears once in the response, and its unknown partitions come first.
      const results = new Map<string, TopicResult>();
      const addResult = (topic: { name: string; topicId: Uuid }, partitionIndex: number, error: ErrorName): void => {
        const key = useTopicIds ? topic.topicId : topic.name;
        let entry = results.get(key);
        if (entry === undefined) {
          entry = { name: topic.name, topicId: topic.topicId, partitions: [] };
          results.set(key, entry);
        }
        entry.partitions.push({ partitionIndex, errorCode: errorCode(error) });
      };

      const topics: OffsetCommitInput['topics'][number][] = [];
      for (const topic of request.topics) {
        const known = useTopicIds ? image.topicsById.get(topic.topicId) : image.topicsByName.get(topic.name);
        const resolved = { name: known?.name ?? topic.name, topicId: known?.topicId ?? topic.topicId };
        const isUnknownId = useTopicIds && known === undefined;
        const isDenied = !isUnknownId && !permissions.allows('READ', 'TOPIC', resolved.name);
        const partitions: OffsetCommitInput['topics'][number]['partitions'][number][] = [];
        for (const partition of topic.partitions) {
          const { partitionIndex } = partition;
          if (isDenied) {
            addResult(resolved, partitionIndex, 'TOPIC_AUTHORIZATION_FAILED');
          } else if (known === undefined) {
            addResult(resolved, partitionIndex, useTopicIds ? 'UNKNOWN_TOPIC_ID' : 'UNKNOWN_TOPIC_OR_PARTITION');
          } else if (!known.partitions.has(partitionIndex)) {
            addResult(resolved, partitionIndex, 'UNKNOWN_TOPIC_OR_PARTITION');
          } else {
            partitions.push({
              partition: partitionIndex,
              committedOffset: partition.committedOffset,
              committedLeaderEpoch: partition.committedLeaderEpoch,
              metadata: partition.committedMetadata,
            });
          }
        }
        if (partitions.length > 0) topics.push({ name: resolved.name, topicId: resolved.topicId, partitions });
      }

      if (topics.length > 0) {
        const result = await services.groups.commitOffsets({
          groupId: request.groupId,
          generationIdOrMemberEpoch: request.generationIdOrMemberEpoch,
          memberId: request.memberId,
          groupInstanceId: request.groupInstanceId,
          retentionTimeMs: request.retentionTimeMs,
          apiVersion,
          topics,
        });
        for (let i = 0; i < topics.length; i++) {
          const topic = topics[i]!;
          for (let j = 0; j < topic.partitions.length; j++) {
            const error = result.error === 'NONE' ? result.topics[i]!.partitions[j]!.error : result.error;
            addResult(topic, topic.partitions[j]!.partition, error);
          }
        }
      }
      return { topics: [...results.values()].map((topic) => nameOrId(topic, useTopicIds)) };
    },

    failed(request, error, _message, { apiVersion }) {
      const useTopicIds = apiVersion >= firstVersionWithTopicIds;
      return { topics: request.topics.map((topic) => nameOrId(failedTopic(topic, error), useTopicIds)) };
    },
  };
}

function nameOrId(topic: TopicResult, useTopicIds: boolean): TopicResult {
  return useTopicIds ? { ...topic, name: '' } : { ...topic, topicId: ZERO_UUID };
}

function failedTopic(topic: OffsetCommitRequest['topics'][number], error: ErrorName): TopicResult {
  return {
    name: topic.name,
    topicId: topic.topicId,
    partitions: topic.partitions.map(({ partitionIndex }) => ({ partitionIndex, errorCode: errorCode(error) })),
  };
}
