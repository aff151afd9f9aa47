/**
 * ShareGroupDescribe, key 77, version 1 (KIP-932).
 *
 * Errors: A group can fail with UNSUPPORTED_VERSION (if `share.version` is 0), INVALID_GROUP_ID, GROUP_ID_NOT_FOUND,
 * COORDINATOR_LOAD_IN_PROGRESS, COORDINATOR_NOT_AVAILABLE or NOT_COORDINATOR. A group of another type also gets
 * GROUP_ID_NOT_FOUND.
 */

import type { SliceBudget } from '../base/steps.ts';
import type { ShareGroupService } from '../coordinator/group/share/share-group-service.ts';
import type { InputOf } from '../wire/codec.ts';
import { errorCode } from '../wire/errors.ts';
import { shareGroupDescribeRequest, shareGroupDescribeResponse } from '../wire/schema/share-group-describe.ts';
import type { Handler, RequestContext } from './handler.ts';
import { perItem } from './pipeline/access.ts';
import { authorizedOperations, OPERATIONS_OMITTED } from './shared/authorized-operations.ts';
import { requireShareGroups } from './shared/share-groups-enabled.ts';

export interface ShareGroupDescribeServices {
  readonly shareGroups: Pick<ShareGroupService, 'isEnabled' | 'describe'>;
  /** The event-loop time budget for handling requests. A response about thousands of groups is time-sliced. */
  readonly timeBudget: SliceBudget;
}

type ResponseGroup = NonNullable<InputOf<typeof shareGroupDescribeResponse>['groups']>[number];

export function shareGroupDescribeHandler(
  services: ShareGroupDescribeServices,
): Handler<typeof shareGroupDescribeRequest, typeof shareGroupDescribeResponse> {
  return {
    request: shareGroupDescribeRequest,
    response: shareGroupDescribeResponse,
    access: [perItem('DESCRIBE', 'GROUP'), perItem('DESCRIBE', 'TOPIC')],

    async handle(request, context) {
      const { shareGroups, timeBudget } = services;
      requireShareGroups(shareGroups);
      const groups: ResponseGroup[] = [];
      const denied: ResponseGroup[] = [];
      for (const groupId of request.groupIds) {
        if (groups.length + denied.length > 0 && timeBudget.isSpent()) await timeBudget.nextIteration();
        if (context.permissions.allows('DESCRIBE', 'GROUP', groupId)) {
          groups.push(describe(shareGroups, groupId, request.includeAuthorizedOperations, context));
        } else denied.push({ groupId, errorCode: errorCode('GROUP_AUTHORIZATION_FAILED') });
      }
      return { groups: denied.concat(groups) };
    },

    failed(request, error, message) {
      return {
        groups: request.groupIds.map((groupId) => ({ groupId, errorCode: errorCode(error), errorMessage: message })),
      };
    },
  };
}

function describe(
  shareGroups: ShareGroupDescribeServices['shareGroups'],
  groupId: string,
  withOperations: boolean,
  { usage, permissions }: RequestContext,
): ResponseGroup {
  const result = shareGroups.describe(groupId);
  if (result.kind === 'failed') return { groupId, errorCode: errorCode(result.error), errorMessage: result.message };
  const { members } = result.value;
  const assigned = members.flatMap(({ assignment }) => assignment);
  const topics = new Set(assigned.map(({ topicName }) => topicName));
  if ([...topics].some((topic) => !permissions.allows('DESCRIBE', 'TOPIC', topic))) {
    return {
      groupId,
      errorCode: errorCode('TOPIC_AUTHORIZATION_FAILED'),
      errorMessage: 'The client needs the Describe permission on every topic that is assigned in the group.',
    };
  }
  for (const { subscribedTopicNames } of members) usage.addResponseEntries(1 + subscribedTopicNames.length);
  for (const { partitions } of assigned) usage.addResponseEntries(partitions.length);
  return {
    ...result.value,
    groupId,
    members: members.map((member) => ({ ...member, assignment: { topicPartitions: member.assignment } })),
    authorizedOperations: withOperations ? authorizedOperations(permissions, 'GROUP', groupId) : OPERATIONS_OMITTED,
  };
}
