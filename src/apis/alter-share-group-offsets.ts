/**
 * AlterShareGroupOffsets, key 91, version 0 (KIP-932).
 *
 * The group is created if it does not exist.
 * Errors: The request can fail with UNSUPPORTED_VERSION (if `share.version` is 0), INVALID_GROUP_ID, NON_EMPTY_GROUP,
 * GROUP_ID_NOT_FOUND (for a group of another type), COORDINATOR_LOAD_IN_PROGRESS, COORDINATOR_NOT_AVAILABLE or
 * NOT_COORDINATOR. A partition can fail with UNKNOWN_TOPIC_OR_PARTITION or with an error of the share coordinator.
 */

import { ZERO_UUID } from '../base/uuid.ts';
import type { ShareGroupService } from '../coordinator/group/share/share-group-service.ts';
import { errorCode } from '../wire/errors.ts';
import {
  alterShareGroupOffsetsRequest,
  alterShareGroupOffsetsResponse,
} from '../wire/schema/alter-share-group-offsets.ts';
import type { Handler } from './handler.ts';
import { denialOf, onResource, perItem } from './pipeline/access.ts';
import { splitByAccess } from './shared/item-access.ts';
import { requireShareGroups } from './shared/share-groups-enabled.ts';

export interface AlterShareGroupOffsetsServices {
  readonly shareGroups: Pick<ShareGroupService, 'isEnabled' | 'offsets'>;
}

export function alterShareGroupOffsetsHandler(
  services: AlterShareGroupOffsetsServices,
): Handler<typeof alterShareGroupOffsetsRequest, typeof alterShareGroupOffsetsResponse> {
  return {
    request: alterShareGroupOffsetsRequest,
    response: alterShareGroupOffsetsResponse,
    access: [onResource('READ', 'GROUP', (request) => request.groupId), perItem('READ', 'TOPIC')],

    async handle({ groupId, topics }, { permissions }) {
      requireShareGroups(services.shareGroups);
      const { allowed, denied } = splitByAccess(permissions, 'READ', 'TOPIC', topics, ({ topicName }) => topicName);
      const altered = await services.shareGroups.offsets.alter(groupId, allowed);
      if (altered.kind === 'failed') return { errorCode: errorCode(altered.error), errorMessage: altered.message };
      const { error, message } = denialOf('READ', 'TOPIC');
      const refusals = denied.map(({ topicName, partitions }) => ({
        topicName,
        partitions: partitions.map(({ partitionIndex }) => ({
          partitionIndex,
          errorCode: errorCode(error),
          errorMessage: message,
        })),
      }));
      const responses = altered.value.map(({ topicName, topicId, partitions }) => ({
        topicName,
        topicId,
        partitions: partitions.map(({ partition: partitionIndex, result }) =>
          result.kind === 'done'
            ? { partitionIndex }
            : { partitionIndex, errorCode: errorCode(result.error), errorMessage: result.message },
        ),
      }));
      // Kafka lists the topics that exist last.
      responses.sort((a, b) => Number(a.topicId !== ZERO_UUID) - Number(b.topicId !== ZERO_UUID));
      return { responses: [...refusals, ...responses] };
    },

    failed(_request, error, message) {
      return { errorCode: errorCode(error), errorMessage: message };
    },
  };
}
