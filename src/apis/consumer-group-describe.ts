/**
 * ConsumerGroupDescribe, key 69, versions 0-1 (KIP-848). v1 reports which protocol each member uses (KIP-1099).
 *
 * Errors: INVALID_GROUP_ID, GROUP_ID_NOT_FOUND (also for a group of another type), COORDINATOR_LOAD_IN_PROGRESS,
 * COORDINATOR_NOT_AVAILABLE, NOT_COORDINATOR.
 */

import type { SliceBudget } from '../base/steps.ts';
import type { DescribedConsumerGroup, GroupCoordinator } from '../coordinator/group/group-coordinator.ts';
import type { InputOf } from '../wire/codec.ts';
import { errorCode } from '../wire/errors.ts';
import { consumerGroupDescribeRequest, consumerGroupDescribeResponse } from '../wire/schema/consumer-group-describe.ts';
import type { Handler } from './handler.ts';
import { perItem } from './pipeline/access.ts';
import { ALL_GROUP_OPERATIONS, OPERATIONS_OMITTED } from './shared/authorized-operations.ts';

export interface ConsumerGroupDescribeServices {
  readonly groups: Pick<GroupCoordinator, 'describeConsumerGroups'>;
  /** The time budget of requests. A response about thousands of groups is time-sliced. */
  readonly timeBudget: SliceBudget;
}

type ResponseGroup = NonNullable<InputOf<typeof consumerGroupDescribeResponse>['groups']>[number];

const memberType = { classic: 0, consumer: 1 } as const;

export function consumerGroupDescribeHandler(
  services: ConsumerGroupDescribeServices,
): Handler<typeof consumerGroupDescribeRequest, typeof consumerGroupDescribeResponse> {
  return {
    request: consumerGroupDescribeRequest,
    response: consumerGroupDescribeResponse,
    access: [perItem('DESCRIBE', 'GROUP'), perItem('DESCRIBE', 'TOPIC')],

    async handle(request, { usage }) {
      const groups: ResponseGroup[] = [];
      for (const groupId of request.groupIds) {
        if (groups.length > 0 && services.timeBudget.isSpent()) await services.timeBudget.nextIteration();
        const [group] = await services.groups.describeConsumerGroups([groupId]);
        for (const { assignment, targetAssignment } of group!.members) {
          usage.addResponseEntries(1);
          for (const { partitions } of [...assignment, ...targetAssignment])
            usage.addResponseEntries(partitions.length);
        }
        groups.push(responseGroup(group!, request.includeAuthorizedOperations));
      }
      return { groups };
    },

    failed(request, error, message) {
      return {
        groups: request.groupIds.map((groupId) => ({ groupId, errorCode: errorCode(error), errorMessage: message })),
      };
    },
  };
}

function responseGroup({ error, members, ...group }: DescribedConsumerGroup, withOperations: boolean): ResponseGroup {
  return Object.assign(group, {
    errorCode: errorCode(error),
    members: members.map(({ usesClassicProtocol, assignment, targetAssignment, ...member }) => ({
      ...member,
      assignment: { topicPartitions: assignment },
      targetAssignment: { topicPartitions: targetAssignment },
      memberType: usesClassicProtocol ? memberType.classic : memberType.consumer,
    })),
    authorizedOperations: withOperations && error === 'NONE' ? ALL_GROUP_OPERATIONS : OPERATIONS_OMITTED,
  });
}
