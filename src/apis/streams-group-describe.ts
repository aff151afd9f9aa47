/**
 * StreamsGroupDescribe, key 89, versions 0-1 (KIP-1071).
 *
 * Version 1 adds the assignor's name and, on request, the description of the topology that a member has uploaded.
 * Errors: A group can fail with UNSUPPORTED_VERSION (if the streams protocol is disabled), INVALID_GROUP_ID,
 * GROUP_ID_NOT_FOUND, COORDINATOR_LOAD_IN_PROGRESS, COORDINATOR_NOT_AVAILABLE or NOT_COORDINATOR. A group of another
 * type also gets GROUP_ID_NOT_FOUND.
 */

import type { SliceBudget } from '../base/steps.ts';
import type { StreamsDescriptions } from '../coordinator/group/streams/description/streams-descriptions.ts';
import { nodesOf } from '../coordinator/group/streams/description/topology-description.ts';
import { namedTopicsOf, topologySize } from '../coordinator/group/streams/topology/topology.ts';
import type { InputOf } from '../wire/codec.ts';
import { type ErrorName, errorCode } from '../wire/errors.ts';
import {
  type StreamsGroupDescribeRequest,
  streamsGroupDescribeRequest,
  streamsGroupDescribeResponse,
} from '../wire/schema/streams-group-describe.ts';
import type { Handler, RequestContext } from './handler.ts';
import { perItem } from './pipeline/access.ts';
import { authorizedOperations, OPERATIONS_OMITTED } from './shared/authorized-operations.ts';

export interface StreamsGroupDescribeServices {
  readonly streamsDescriptions: Pick<StreamsDescriptions, 'describe' | 'isEnabled'>;
  /** The event-loop time budget for handling requests. A response about thousands of groups is time-sliced. */
  readonly timeBudget: SliceBudget;
}

type ResponseGroup = NonNullable<InputOf<typeof streamsGroupDescribeResponse>['groups']>[number];

const hiddenTopicMessage = "The client needs the Describe permission on every topic of the group's topology.";
const descriptionStatus = { notStored: 1, available: 3 } as const;

export function streamsGroupDescribeHandler(
  services: StreamsGroupDescribeServices,
): Handler<typeof streamsGroupDescribeRequest, typeof streamsGroupDescribeResponse> {
  const failed = (request: StreamsGroupDescribeRequest, error: ErrorName) => ({
    groups: request.groupIds.map((groupId) => ({ groupId, errorCode: errorCode(error) })),
  });
  return {
    request: streamsGroupDescribeRequest,
    response: streamsGroupDescribeResponse,
    access: [perItem('DESCRIBE', 'GROUP'), perItem('DESCRIBE', 'TOPIC')],

    async handle(request, context) {
      if (!services.streamsDescriptions.isEnabled()) return failed(request, 'UNSUPPORTED_VERSION');
      const groups: ResponseGroup[] = [];
      const denied: ResponseGroup[] = [];
      for (const groupId of request.groupIds) {
        if (groups.length + denied.length > 0 && services.timeBudget.isSpent())
          await services.timeBudget.nextIteration();
        if (context.permissions.allows('DESCRIBE', 'GROUP', groupId)) {
          groups.push(responseGroup(groupId, services.streamsDescriptions.describe(groupId), request, context));
        } else denied.push({ groupId, errorCode: errorCode('GROUP_AUTHORIZATION_FAILED') });
      }
      return { groups: denied.concat(groups) };
    },

    failed,
  };
}

function responseGroup(
  groupId: string,
  described: ReturnType<StreamsDescriptions['describe']>,
  { includeAuthorizedOperations, includeTopologyDescription }: StreamsGroupDescribeRequest,
  { permissions, usage }: RequestContext,
): ResponseGroup {
  if ('error' in described) return { groupId, errorCode: errorCode(described.error), errorMessage: described.message };
  const { description, ...group } = described;
  const topics = group.topology === null ? [] : [...namedTopicsOf(group.topology)];
  if (topics.some((topic) => !permissions.allows('DESCRIBE', 'TOPIC', topic))) {
    return { groupId, errorCode: errorCode('TOPIC_AUTHORIZATION_FAILED'), errorMessage: hiddenTopicMessage };
  }

  usage.addResponseEntries(1 + (group.topology === null ? 0 : topologySize(group.topology)));
  for (const { assignment, targetAssignment, clientTags, taskOffsets, taskEndOffsets } of group.members) {
    usage.addResponseEntries(1 + clientTags.length + taskOffsets.length + taskEndOffsets.length);
    for (const { activeTasks, standbyTasks } of [assignment, targetAssignment]) {
      for (const { partitions } of [...activeTasks, ...standbyTasks]) usage.addResponseEntries(partitions.length);
    }
  }
  const operations = includeAuthorizedOperations
    ? authorizedOperations(permissions, 'GROUP', groupId)
    : OPERATIONS_OMITTED;
  const entry = { ...group, groupId, authorizedOperations: operations };
  if (!includeTopologyDescription) return entry;
  if (description === null) return { ...entry, topologyDescriptionStatus: descriptionStatus.notStored };
  usage.addResponseEntries(description.subtopologies.length);
  for (const { sourceTopics, stores, successors } of nodesOf(description)) {
    usage.addResponseEntries(1 + sourceTopics.length + stores.length + successors.length);
  }
  return { ...entry, topologyDescription: description, topologyDescriptionStatus: descriptionStatus.available };
}
