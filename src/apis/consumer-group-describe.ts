/**
 * ConsumerGroupDescribe, key 69, versions 0-1 (KIP-848).
 *
 * Version 1 reports which protocol each member uses (KIP-1099).
 * Errors: A group can fail with UNSUPPORTED_VERSION (if the consumer protocol is disabled), INVALID_GROUP_ID,
 * GROUP_ID_NOT_FOUND, COORDINATOR_LOAD_IN_PROGRESS, COORDINATOR_NOT_AVAILABLE or NOT_COORDINATOR. A group of another
 * type also gets GROUP_ID_NOT_FOUND.
 */

import type { SliceBudget } from '../base/steps.ts';
import type { DescribedConsumerGroup, GroupCoordinator } from '../coordinator/group/group-coordinator.ts';
import type { Permissions } from '../security/authorization/permissions.ts';
import type { InputOf } from '../wire/codec.ts';
import { errorCode } from '../wire/errors.ts';
import { consumerGroupDescribeRequest, consumerGroupDescribeResponse } from '../wire/schema/consumer-group-describe.ts';
import type { Handler } from './handler.ts';
import { perItem } from './pipeline/access.ts';
import { authorizedOperations, OPERATIONS_OMITTED } from './shared/authorized-operations.ts';

export interface ConsumerGroupDescribeServices {
  readonly groups: Pick<GroupCoordinator, 'describeConsumerGroups' | 'isConsumerProtocolEnabled'>;
  /** The event-loop time budget for handling requests. A response about thousands of groups is time-sliced. */
  readonly timeBudget: SliceBudget;
}

type ResponseGroup = NonNullable<InputOf<typeof consumerGroupDescribeResponse>['groups']>[number];

const hiddenTopicMessage = 'The client needs the Describe permission on every topic that is assigned in the group.';
const memberType = { classic: 0, consumer: 1 } as const;

export function consumerGroupDescribeHandler(
  services: ConsumerGroupDescribeServices,
): Handler<typeof consumerGroupDescribeRequest, typeof consumerGroupDescribeResponse> {
  return {
    request: consumerGroupDescribeRequest,
    response: consumerGroupDescribeResponse,
    access: [perItem('DESCRIBE', 'GROUP'), perItem('DESCRIBE', 'TOPIC')],

    async handle(request, { usage, permissions }) {
      // The Java admin client falls back to DescribeGroups after this error.
      if (!services.groups.isConsumerProtocolEnabled()) {
        return {
          groups: request.groupIds.map((groupId) => ({ groupId, errorCode: errorCode('UNSUPPORTED_VERSION') })),
        };
      }
      const groups: ResponseGroup[] = [];
      const denied: ResponseGroup[] = [];
      for (const groupId of request.groupIds) {
        if (groups.length + denied.length > 0 && services.timeBudget.isSpent())
          await services.timeBudget.nextIteration();
        if (!permissions.allows('DESCRIBE', 'GROUP', groupId)) {
          denied.push({ groupId, errorCode: errorCode('GROUP_AUTHORIZATION_FAILED') });
          continue;
        }
        const [group] = await services.groups.describeConsumerGroups([groupId]);
        if (isAssignedHiddenTopic(group!, permissions)) {
          groups.push({
            groupId,
            errorCode: errorCode('TOPIC_AUTHORIZATION_FAILED'),
            errorMessage: hiddenTopicMessage,
          });
          continue;
        }
        for (const { assignment, targetAssignment } of group!.members) {
          usage.addResponseEntries(1);
          for (const { partitions } of [...assignment, ...targetAssignment])
            usage.addResponseEntries(partitions.length);
        }
        const withOperations = request.includeAuthorizedOperations && group!.error === 'NONE';
        const operations = withOperations ? authorizedOperations(permissions, 'GROUP', groupId) : OPERATIONS_OMITTED;
        groups.push(responseGroup(group!, operations));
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

function isAssignedHiddenTopic({ members }: DescribedConsumerGroup, permissions: Permissions): boolean {
  if (!permissions.isEnforced) return false;
  const assigned = members.flatMap(({ assignment, targetAssignment }) => [...assignment, ...targetAssignment]);
  const topics = new Set(assigned.map(({ topicName }) => topicName));
  return [...topics].some((topic) => !permissions.allows('DESCRIBE', 'TOPIC', topic));
}

function responseGroup({ error, members, ...group }: DescribedConsumerGroup, operations: number): ResponseGroup {
  return Object.assign(group, {
    errorCode: errorCode(error),
    members: members.map(({ usesClassicProtocol, assignment, targetAssignment, ...member }) => ({
      ...member,
      assignment: { topicPartitions: assignment },
      targetAssignment: { topicPartitions: targetAssignment },
      memberType: usesClassicProtocol ? memberType.classic : memberType.consumer,
    })),
    authorizedOperations: operations,
  });
}
