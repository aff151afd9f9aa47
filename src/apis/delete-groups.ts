/**
 * DeleteGroups, key 42, versions 0-2 (KIP-229).
 *
 * Version 2 is flexible.
 * Errors: A group can fail with GROUP_ID_NOT_FOUND, NON_EMPTY_GROUP, COORDINATOR_LOAD_IN_PROGRESS,
 * COORDINATOR_NOT_AVAILABLE or NOT_COORDINATOR.
 */

import { distinctInSteps, mapInSteps, runTimeSliced, type SliceBudget } from '../base/steps.ts';
import type { GroupCoordinator } from '../coordinator/group/group-coordinator.ts';
import { errorCode } from '../wire/errors.ts';
import { deleteGroupsRequest, deleteGroupsResponse } from '../wire/schema/delete-groups.ts';
import type { Handler } from './handler.ts';
import { perItem } from './pipeline/access.ts';
import { splitByAccess } from './shared/item-access.ts';

export interface DeleteGroupsServices {
  readonly groups: Pick<GroupCoordinator, 'deleteGroups'>;
  readonly timeBudget: SliceBudget;
}

export function deleteGroupsHandler(
  services: DeleteGroupsServices,
): Handler<typeof deleteGroupsRequest, typeof deleteGroupsResponse> {
  return {
    request: deleteGroupsRequest,
    response: deleteGroupsResponse,
    access: [perItem('DELETE', 'GROUP')],

    async handle(request, { permissions }) {
      const { groups, timeBudget } = services;
      const groupIds = await runTimeSliced(distinctInSteps(request.groupsNames), timeBudget);
      const { allowed, denied } = splitByAccess(permissions, 'DELETE', 'GROUP', groupIds, (groupId) => groupId);
      const outcomes = [
        ...(await groups.deleteGroups(allowed)),
        ...denied.map((groupId) => ({ groupId, error: 'GROUP_AUTHORIZATION_FAILED' as const })),
      ];
      const results = mapInSteps(outcomes, ({ groupId, error }) => ({ groupId, errorCode: errorCode(error) }));
      return { results: await runTimeSliced(results, timeBudget) };
    },

    failed(request, error) {
      const groupIds = [...new Set(request.groupsNames)];
      return { results: groupIds.map((groupId) => ({ groupId, errorCode: errorCode(error) })) };
    },
  };
}
