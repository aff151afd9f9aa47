/**
 * DeleteGroups, key 42, versions 0-3 (KIP-229).
 *
 * Version 2 is flexible, and version 3 adds an error message to each group. As in Kafka, the message is null if the
 * error code says it all. A share group's state is deleted before the group.
 * Errors: A group can fail with GROUP_ID_NOT_FOUND, NON_EMPTY_GROUP, COORDINATOR_LOAD_IN_PROGRESS,
 * COORDINATOR_NOT_AVAILABLE or NOT_COORDINATOR. A share group can also fail with an error of the share coordinator.
 */

import { distinctInSteps, mapInSteps, runTimeSliced, type SliceBudget } from '../base/steps.ts';
import type { DeletedGroup } from '../coordinator/group/commands.ts';
import type { GroupCoordinator } from '../coordinator/group/group-coordinator.ts';
import type { ShareGroupService } from '../coordinator/group/share/share-group-service.ts';
import { errorCode } from '../wire/errors.ts';
import { deleteGroupsRequest, deleteGroupsResponse } from '../wire/schema/delete-groups.ts';
import type { Handler } from './handler.ts';
import { perItem } from './pipeline/access.ts';
import { splitByAccess } from './shared/item-access.ts';

export interface DeleteGroupsServices {
  readonly groups: Pick<GroupCoordinator, 'deleteGroups'>;
  readonly shareGroups: Pick<ShareGroupService, 'has' | 'deleteGroup'>;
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
      const { groups, shareGroups, timeBudget } = services;
      const groupIds = await runTimeSliced(distinctInSteps(request.groupsNames), timeBudget);
      const { allowed, denied } = splitByAccess(permissions, 'DELETE', 'GROUP', groupIds, (groupId) => groupId);
      const shareIds: string[] = [];
      const otherIds: string[] = [];
      const sort = (groupId: string) => (shareGroups.has(groupId) ? shareIds : otherIds).push(groupId);
      await runTimeSliced(mapInSteps(allowed, sort), timeBudget);
      const outcomes: DeletedGroup[] = [];
      for (const groupId of shareIds) {
        if (timeBudget.isSpent()) await timeBudget.nextIteration();
        outcomes.push(await shareGroups.deleteGroup(groupId));
      }
      const all = outcomes.concat(
        await groups.deleteGroups(otherIds),
        denied.map((groupId) => ({ groupId, error: 'GROUP_AUTHORIZATION_FAILED' })),
      );
      const results = mapInSteps(all, ({ groupId, error, message = null }) => ({
        groupId,
        errorCode: errorCode(error),
        errorMessage: message,
      }));
      return { results: await runTimeSliced(results, timeBudget) };
    },

    failed(request, error, message) {
      const groupIds = [...new Set(request.groupsNames)];
      return { results: groupIds.map((groupId) => ({ groupId, errorCode: errorCode(error), errorMessage: message })) };
    },
  };
}
