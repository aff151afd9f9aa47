/**
 * ShareGroupHeartbeat, key 76, version 1 (KIP-932).
 *
 * Errors: The request can fail with INVALID_REQUEST, UNSUPPORTED_VERSION (if `share.version` is 0), GROUP_ID_NOT_FOUND,
 * GROUP_MAX_SIZE_REACHED, UNKNOWN_MEMBER_ID, FENCED_MEMBER_EPOCH, COORDINATOR_LOAD_IN_PROGRESS,
 * COORDINATOR_NOT_AVAILABLE or NOT_COORDINATOR.
 */

import type { ShareGroupService } from '../coordinator/group/share/share-group-service.ts';
import { errorCode } from '../wire/errors.ts';
import { shareGroupHeartbeatRequest, shareGroupHeartbeatResponse } from '../wire/schema/share-group-heartbeat.ts';
import type { Handler } from './handler.ts';
import { onResource, perItem } from './pipeline/access.ts';
import { groupClientOf } from './shared/group-client.ts';
import { heartbeatResponseOf } from './shared/heartbeat-response.ts';
import { requireShareGroups } from './shared/share-groups-enabled.ts';
import { isValidMemberId } from './shared/share-requests.ts';

export interface ShareGroupHeartbeatServices {
  readonly shareGroups: Pick<ShareGroupService, 'isEnabled' | 'heartbeat'>;
}

export function shareGroupHeartbeatHandler(
  services: ShareGroupHeartbeatServices,
): Handler<typeof shareGroupHeartbeatRequest, typeof shareGroupHeartbeatResponse> {
  return {
    request: shareGroupHeartbeatRequest,
    response: shareGroupHeartbeatResponse,
    access: [onResource('READ', 'GROUP', (request) => request.groupId), perItem('DESCRIBE', 'TOPIC')],

    async handle(request, context) {
      requireShareGroups(services.shareGroups);
      // Kafka sends no message with this error.
      if (!isValidMemberId(request.memberId)) {
        return { errorCode: errorCode('INVALID_REQUEST') };
      }
      if (request.subscribedTopicNames?.some((topic) => !context.permissions.allows('DESCRIBE', 'TOPIC', topic))) {
        return { errorCode: errorCode('TOPIC_AUTHORIZATION_FAILED') };
      }
      const result = await services.shareGroups.heartbeat(request, groupClientOf(context));
      return heartbeatResponseOf(result);
    },

    failed(_request, error, message) {
      return { errorCode: errorCode(error), errorMessage: message };
    },
  };
}
