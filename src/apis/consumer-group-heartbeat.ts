/**
 * ConsumerGroupHeartbeat, key 68, versions 0-1 (KIP-848).
 *
 * Version 1 adds subscriptions by regular expression, and lets the client choose its member id.
 * Errors: The request can fail with INVALID_REQUEST, UNSUPPORTED_VERSION (if the consumer protocol is disabled),
 * UNSUPPORTED_ASSIGNOR, INVALID_REGULAR_EXPRESSION, GROUP_ID_NOT_FOUND, GROUP_MAX_SIZE_REACHED, UNKNOWN_MEMBER_ID,
 * FENCED_MEMBER_EPOCH, FENCED_INSTANCE_ID, UNRELEASED_INSTANCE_ID, COORDINATOR_LOAD_IN_PROGRESS,
 * COORDINATOR_NOT_AVAILABLE or NOT_COORDINATOR.
 */

import type { GroupCoordinator } from '../coordinator/group/group-coordinator.ts';
import { errorCode } from '../wire/errors.ts';
import {
  consumerGroupHeartbeatRequest,
  consumerGroupHeartbeatResponse,
} from '../wire/schema/consumer-group-heartbeat.ts';
import type { Handler } from './handler.ts';
import { onResource, perItem } from './pipeline/access.ts';
import { groupClientOf } from './shared/group-client.ts';
import { heartbeatResponseOf } from './shared/heartbeat-response.ts';

export interface ConsumerGroupHeartbeatServices {
  readonly groups: Pick<GroupCoordinator, 'consumerGroupHeartbeat'>;
}

export function consumerGroupHeartbeatHandler(
  services: ConsumerGroupHeartbeatServices,
): Handler<typeof consumerGroupHeartbeatRequest, typeof consumerGroupHeartbeatResponse> {
  return {
    request: consumerGroupHeartbeatRequest,
    response: consumerGroupHeartbeatResponse,
    access: [onResource('READ', 'GROUP', (request) => request.groupId), perItem('DESCRIBE', 'TOPIC')],

    async handle(request, context) {
      const { apiVersion, permissions } = context;
      // A subscription by regular expression needs no check here, because topics that the client may not describe are
      // skipped when the expression is resolved.
      if (request.subscribedTopicNames?.some((topic) => !permissions.allows('DESCRIBE', 'TOPIC', topic))) {
        return { errorCode: errorCode('TOPIC_AUTHORIZATION_FAILED') };
      }
      const result = await services.groups.consumerGroupHeartbeat(request, groupClientOf(context), apiVersion);
      return heartbeatResponseOf(result);
    },

    failed(_request, error, message) {
      return { errorCode: errorCode(error), errorMessage: message };
    },
  };
}
