/**
 * DescribeGroups, key 15, versions 0-6.
 *
 * Version 3 adds authorized operations (KIP-430), version 4 adds instance ids (KIP-345), and version 5 is flexible.
 * Version 6 returns an error for an unknown group, whereas older versions report its state as 'Dead' (KIP-1043).
 * Errors: A group can fail with GROUP_ID_NOT_FOUND (from version 6), COORDINATOR_LOAD_IN_PROGRESS,
 * COORDINATOR_NOT_AVAILABLE or NOT_COORDINATOR.
 */

import type { SliceBudget } from '../base/steps.ts';
import type { GroupCoordinator } from '../coordinator/group/group-coordinator.ts';
import type { InputOf } from '../wire/codec.ts';
import { errorCode } from '../wire/errors.ts';
import { describeGroupsRequest, describeGroupsResponse } from '../wire/schema/describe-groups.ts';
import type { Handler } from './handler.ts';
import { perItem } from './pipeline/access.ts';
import { authorizedOperations, OPERATIONS_OMITTED } from './shared/authorized-operations.ts';

export interface DescribeGroupsServices {
  readonly groups: Pick<GroupCoordinator, 'describeGroups'>;
  /** The event-loop time budget for handling requests. A response about thousands of groups is time-sliced. */
  readonly timeBudget: SliceBudget;
}

type ResponseGroup = NonNullable<InputOf<typeof describeGroupsResponse>['groups']>[number];

export function describeGroupsHandler(
  services: DescribeGroupsServices,
): Handler<typeof describeGroupsRequest, typeof describeGroupsResponse> {
  return {
    request: describeGroupsRequest,
    response: describeGroupsResponse,
    access: [perItem('DESCRIBE', 'GROUP')],

    async handle(request, { apiVersion, usage, permissions }) {
      const groups: ResponseGroup[] = [];
      const denied: ResponseGroup[] = [];
      for (const groupId of request.groups) {
        if (groups.length + denied.length > 0 && services.timeBudget.isSpent())
          await services.timeBudget.nextIteration();
        if (!permissions.allows('DESCRIBE', 'GROUP', groupId)) {
          denied.push({ groupId, errorCode: errorCode('GROUP_AUTHORIZATION_FAILED') });
          continue;
        }
        const group = (await services.groups.describeGroups([groupId], apiVersion))[0]!;
        usage.addResponseEntries(group.members.length);
        groups.push({
          errorCode: errorCode(group.error),
          errorMessage: group.errorMessage,
          groupId: group.groupId,
          groupState: group.groupState,
          protocolType: group.protocolType,
          protocolData: group.protocolData,
          members: group.members,
          authorizedOperations:
            request.includeAuthorizedOperations && group.error === 'NONE'
              ? authorizedOperations(permissions, 'GROUP', groupId)
              : OPERATIONS_OMITTED,
        });
      }
      return { groups: denied.concat(groups) };
    },

    failed(request, error) {
      return { groups: request.groups.map((groupId) => ({ groupId, errorCode: errorCode(error) })) };
    },
  };
}
