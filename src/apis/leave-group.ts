/**
 * LeaveGroup, key 13, versions 0-5.
 *
 * Version 3 can remove several members, and returns a separate error for each. It can also remove static members by
 * instance id (KIP-345). Version 4 is flexible, and version 5 adds the reason for leaving (KIP-800).
 * Errors: The possible errors are INVALID_GROUP_ID, UNKNOWN_MEMBER_ID, FENCED_INSTANCE_ID,
 * COORDINATOR_LOAD_IN_PROGRESS, COORDINATOR_NOT_AVAILABLE and NOT_COORDINATOR.
 */

import type { GroupCoordinator } from '../coordinator/group/group-coordinator.ts';
import { errorCode } from '../wire/errors.ts';
import { leaveGroupRequest, leaveGroupResponse } from '../wire/schema/leave-group.ts';
import type { Handler } from './handler.ts';
import { onResource } from './pipeline/access.ts';

export interface LeaveGroupServices {
  readonly groups: Pick<GroupCoordinator, 'leaveGroup'>;
}

const firstVersionWithMembers = 3;

export function leaveGroupHandler(
  services: LeaveGroupServices,
): Handler<typeof leaveGroupRequest, typeof leaveGroupResponse> {
  return {
    request: leaveGroupRequest,
    response: leaveGroupResponse,
    access: [onResource('READ', 'GROUP', (request) => request.groupId)],

    async handle(request, { apiVersion }) {
      if (apiVersion < firstVersionWithMembers) {
        const member = { memberId: request.memberId, groupInstanceId: null, reason: null };
        const result = await services.groups.leaveGroup(request.groupId, [member]);
        const error = result.error === 'NONE' ? (result.members[0]?.error ?? 'NONE') : result.error;
        return { errorCode: errorCode(error) };
      }
      const result = await services.groups.leaveGroup(request.groupId, request.members);
      return {
        errorCode: errorCode(result.error),
        members: result.members.map(({ memberId, groupInstanceId, error }) => ({
          memberId,
          groupInstanceId,
          errorCode: errorCode(error),
        })),
      };
    },

    failed(_request, error) {
      return { errorCode: errorCode(error) };
    },
  };
}
