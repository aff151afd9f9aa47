/**
 * DeleteShareGroupOffsets, key 92, version 0 (KIP-932).
 *
 * Errors: The request can fail with UNSUPPORTED_VERSION (if `share.version` is 0), INVALID_GROUP_ID, NON_EMPTY_GROUP,
 * GROUP_ID_NOT_FOUND, COORDINATOR_LOAD_IN_PROGRESS, COORDINATOR_NOT_AVAILABLE or NOT_COORDINATOR. A topic fails with
 * UNKNOWN_TOPIC_OR_PARTITION if the group has no state for it, or with an error of the share coordinator.
 */

import type { ShareGroupService } from '../coordinator/group/share/share-group-service.ts';
import { errorCode } from '../wire/errors.ts';
import {
  deleteShareGroupOffsetsRequest,
  deleteShareGroupOffsetsResponse,
} from '../wire/schema/delete-share-group-offsets.ts';
import type { Handler } from './handler.ts';
import { denialOf, onResource, perItem } from './pipeline/access.ts';
import { splitByAccess } from './shared/item-access.ts';
import { requireShareGroups } from './shared/share-groups-enabled.ts';

export interface DeleteShareGroupOffsetsServices {
  readonly shareGroups: Pick<ShareGroupService, 'isEnabled' | 'offsets'>;
}

export function deleteShareGroupOffsetsHandler(
  services: DeleteShareGroupOffsetsServices,
): Handler<typeof deleteShareGroupOffsetsRequest, typeof deleteShareGroupOffsetsResponse> {
  return {
    request: deleteShareGroupOffsetsRequest,
    response: deleteShareGroupOffsetsResponse,
    access: [onResource('DELETE', 'GROUP', (request) => request.groupId), perItem('READ', 'TOPIC')],

    async handle({ groupId, topics }, { permissions }) {
      requireShareGroups(services.shareGroups);
      const names = topics.map(({ topicName }) => topicName);
      const { allowed, denied } = splitByAccess(permissions, 'READ', 'TOPIC', names, (name) => name);
      const deleted = await services.shareGroups.offsets.delete(groupId, allowed);
      if (deleted.kind === 'failed') return { errorCode: errorCode(deleted.error), errorMessage: deleted.message };
      const { error, message } = denialOf('READ', 'TOPIC');
      return {
        responses: [
          ...denied.map((topicName) => ({ topicName, errorCode: errorCode(error), errorMessage: message })),
          ...deleted.value.map(({ topicName, topicId, failure }) => ({
            topicName,
            topicId,
            errorCode: errorCode(failure?.error ?? 'NONE'),
            errorMessage: failure?.message ?? null,
          })),
        ],
      };
    },

    failed(_request, error, message) {
      return { errorCode: errorCode(error), errorMessage: message };
    },
  };
}
