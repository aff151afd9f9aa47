/**
 * StreamsGroupTopologyDescriptionUpdate, key 93, version 0.
 *
 * A member uploads the description of its topology after a heartbeat's response has asked for it.
 * Errors: The request can fail with UNSUPPORTED_VERSION (if the streams protocol is disabled or the broker keeps no
 * descriptions), INVALID_REQUEST, STREAMS_INVALID_TOPOLOGY_EPOCH, GROUP_ID_NOT_FOUND, UNKNOWN_MEMBER_ID,
 * COORDINATOR_LOAD_IN_PROGRESS, COORDINATOR_NOT_AVAILABLE or NOT_COORDINATOR.
 */

import type { StreamsDescriptions } from '../coordinator/group/streams/description/streams-descriptions.ts';
import { errorCode } from '../wire/errors.ts';
import {
  streamsGroupTopologyDescriptionUpdateRequest,
  streamsGroupTopologyDescriptionUpdateResponse,
} from '../wire/schema/streams-group-topology-description-update.ts';
import type { Handler } from './handler.ts';
import { onResource } from './pipeline/access.ts';

export function streamsGroupTopologyDescriptionUpdateHandler(services: {
  readonly streamsDescriptions: Pick<StreamsDescriptions, 'update'>;
}): Handler<typeof streamsGroupTopologyDescriptionUpdateRequest, typeof streamsGroupTopologyDescriptionUpdateResponse> {
  return {
    request: streamsGroupTopologyDescriptionUpdateRequest,
    response: streamsGroupTopologyDescriptionUpdateResponse,
    access: [onResource('READ', 'GROUP', (request) => request.groupId)],

    async handle(request) {
      const failure = await services.streamsDescriptions.update(request);
      return failure === null ? {} : { errorCode: errorCode(failure.error), errorMessage: failure.message };
    },

    failed: (_request, error, message) => ({ errorCode: errorCode(error), errorMessage: message }),
  };
}
