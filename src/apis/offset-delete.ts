/**
 * OffsetDelete, key 47, version 0 (KIP-496).
 *
 * Errors: The request can fail with INVALID_GROUP_ID, GROUP_ID_NOT_FOUND, NON_EMPTY_GROUP,
 * COORDINATOR_LOAD_IN_PROGRESS, COORDINATOR_NOT_AVAILABLE or NOT_COORDINATOR. A partition can fail with
 * UNKNOWN_TOPIC_OR_PARTITION or GROUP_SUBSCRIBED_TO_TOPIC.
 */

import type { GroupCoordinator } from '../coordinator/group/group-coordinator.ts';
import { type ErrorName, errorCode } from '../wire/errors.ts';
import { offsetDeleteRequest, offsetDeleteResponse } from '../wire/schema/offset-delete.ts';
import type { Handler } from './handler.ts';
import { onResource, perItem } from './pipeline/access.ts';
import type { MetadataView } from './shared/metadata-view.ts';

export interface OffsetDeleteServices {
  readonly groups: Pick<GroupCoordinator, 'deleteOffsets'>;
  readonly metadata: MetadataView;
}

export function offsetDeleteHandler(
  services: OffsetDeleteServices,
): Handler<typeof offsetDeleteRequest, typeof offsetDeleteResponse> {
  return {
    request: offsetDeleteRequest,
    response: offsetDeleteResponse,
    access: [onResource('DELETE', 'GROUP', (request) => request.groupId), perItem('READ', 'TOPIC')],

    async handle(request, { permissions }) {
      const { image } = services.metadata;
      const results = new Map<string, { partitionIndex: number; errorCode: number }[]>();
      const addResult = (name: string, partitionIndex: number, error: ErrorName): void => {
        results.getOrInsertComputed(name, () => []).push({ partitionIndex, errorCode: errorCode(error) });
      };
      const topics: { name: string; partitions: number[] }[] = [];
      for (const { name, partitions } of request.topics) {
        const known = image.topicsByName.get(name);
        const isAllowed = permissions.allows('READ', 'TOPIC', name);
        const existing: number[] = [];
        for (const { partitionIndex } of partitions) {
          if (!isAllowed) addResult(name, partitionIndex, 'TOPIC_AUTHORIZATION_FAILED');
          else if (known?.partitions.has(partitionIndex)) existing.push(partitionIndex);
          else addResult(name, partitionIndex, 'UNKNOWN_TOPIC_OR_PARTITION');
        }
        if (existing.length > 0) topics.push({ name, partitions: existing });
      }
      const result = await services.groups.deleteOffsets(request.groupId, topics);
      if (result.error !== 'NONE') return { errorCode: errorCode(result.error) };
      for (const { name, partitions } of result.topics) {
        for (const { partition, error } of partitions) addResult(name, partition, error);
      }
      return { topics: [...results].map(([name, partitions]) => ({ name, partitions })) };
    },

    failed(_request, error) {
      return { errorCode: errorCode(error) };
    },
  };
}
