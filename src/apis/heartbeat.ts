/**
 * Heartbeat, key 12, versions 0-4.
 *
 * Version 3 adds static members (KIP-345), and version 4 is flexible.
 * Errors: The request can fail with INVALID_GROUP_ID, UNKNOWN_MEMBER_ID, FENCED_INSTANCE_ID, ILLEGAL_GENERATION,
 * REBALANCE_IN_PROGRESS, COORDINATOR_NOT_AVAILABLE or NOT_COORDINATOR. While the group is being loaded, the response
 * has no error.
 */

import type { GroupCoordinator } from '../coordinator/group/group-coordinator.ts';
import { errorCode } from '../wire/errors.ts';
import { heartbeatRequest, heartbeatResponse } from '../wire/schema/heartbeat.ts';
import type { Handler } from './handler.ts';
import { onResource } from './pipeline/access.ts';

export interface HeartbeatServices {
  readonly groups: Pick<GroupCoordinator, 'heartbeat'>;
}

export function heartbeatHandler(
  services: HeartbeatServices,
): Handler<typeof heartbeatRequest, typeof heartbeatResponse> {
  return {
    request: heartbeatRequest,
    response: heartbeatResponse,
    access: [onResource('READ', 'GROUP', (request) => request.groupId)],

    async handle(request) {
      return { errorCode: errorCode(await services.groups.heartbeat(request)) };
    },

    failed(_request, error) {
      return { errorCode: errorCode(error) };
    },
  };
}
