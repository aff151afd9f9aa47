/**
 * SyncGroup, key 14, versions 0-5.
 *
 * Version 3 adds static members (KIP-345), and version 4 is flexible. Version 5 adds the protocol type and name, which
 * are both mandatory (KIP-559).
 * Errors: The request can fail with INVALID_GROUP_ID, UNKNOWN_MEMBER_ID, FENCED_INSTANCE_ID, ILLEGAL_GENERATION,
 * REBALANCE_IN_PROGRESS, INCONSISTENT_GROUP_PROTOCOL, COORDINATOR_NOT_AVAILABLE or NOT_COORDINATOR.
 */

import type { GroupCoordinator } from '../coordinator/group/group-coordinator.ts';
import { errorCode } from '../wire/errors.ts';
import { syncGroupRequest, syncGroupResponse } from '../wire/schema/sync-group.ts';
import type { Handler } from './handler.ts';
import { onResource } from './pipeline/access.ts';

export interface SyncGroupServices {
  readonly groups: Pick<GroupCoordinator, 'syncGroup'>;
}

const firstVersionWithProtocol = 5;

export function syncGroupHandler(
  services: SyncGroupServices,
): Handler<typeof syncGroupRequest, typeof syncGroupResponse> {
  return {
    request: syncGroupRequest,
    response: syncGroupResponse,
    access: [onResource('READ', 'GROUP', (request) => request.groupId)],

    async handle(request, { apiVersion }) {
      if (apiVersion >= firstVersionWithProtocol && (request.protocolType === null || request.protocolName === null)) {
        return { errorCode: errorCode('INCONSISTENT_GROUP_PROTOCOL') };
      }
      const { error, ...result } = await services.groups.syncGroup(request);
      return { ...result, errorCode: errorCode(error) };
    },

    failed(_request, error) {
      return { errorCode: errorCode(error) };
    },
  };
}
