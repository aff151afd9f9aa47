/**
 * ListGroups, key 16, versions 0-5.
 *
 * Version 3 is flexible. Version 4 adds group states (KIP-518), and version 5 adds group types (KIP-848).
 * Errors: The request can fail with COORDINATOR_LOAD_IN_PROGRESS (if a partition of the offsets topic is still loading)
 * or COORDINATOR_NOT_AVAILABLE.
 */

import type { GroupCoordinator } from '../coordinator/group/group-coordinator.ts';
import { errorCode } from '../wire/errors.ts';
import { listGroupsRequest, listGroupsResponse } from '../wire/schema/list-groups.ts';
import type { Handler } from './handler.ts';
import { perItem } from './pipeline/access.ts';
import { holdsOnCluster, visibleItems } from './shared/item-access.ts';

export interface ListGroupsServices {
  readonly groups: Pick<GroupCoordinator, 'listGroups'>;
}

export function listGroupsHandler(
  services: ListGroupsServices,
): Handler<typeof listGroupsRequest, typeof listGroupsResponse> {
  return {
    request: listGroupsRequest,
    response: listGroupsResponse,
    access: [perItem('DESCRIBE', 'CLUSTER'), perItem('DESCRIBE', 'GROUP')],

    async handle(request, { permissions }) {
      const { error, groups } = await services.groups.listGroups(request.statesFilter, request.typesFilter);
      const visible = holdsOnCluster(permissions, 'DESCRIBE')
        ? groups
        : visibleItems(permissions, 'GROUP', groups, ({ groupId }) => groupId);
      return { errorCode: errorCode(error), groups: visible };
    },

    failed(_request, error) {
      return { errorCode: errorCode(error) };
    },
  };
}
