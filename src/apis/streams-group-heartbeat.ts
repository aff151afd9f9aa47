/**
 * StreamsGroupHeartbeat, key 88, versions 0-1 (KIP-1071).
 *
 * Version 1 adds the acceptable recovery lag, the status MISSING_CLIENT_TAGS and the request for a topology
 * description. The group's missing internal topics are created in the background, with the permissions of the client.
 * Errors: The request can fail with INVALID_REQUEST, UNSUPPORTED_VERSION (if the streams protocol is disabled),
 * STREAMS_INVALID_TOPOLOGY, STREAMS_INVALID_TOPOLOGY_EPOCH, GROUP_ID_NOT_FOUND, GROUP_MAX_SIZE_REACHED,
 * UNKNOWN_MEMBER_ID, FENCED_MEMBER_EPOCH, FENCED_INSTANCE_ID, UNRELEASED_INSTANCE_ID, COORDINATOR_LOAD_IN_PROGRESS,
 * COORDINATOR_NOT_AVAILABLE or NOT_COORDINATOR.
 */
import type { StreamsDescriptions } from '../coordinator/group/streams/description/streams-descriptions.ts';
import type { StreamsHeartbeatService } from '../coordinator/group/streams/streams-heartbeat-service.ts';
import { checkTopologySize } from '../coordinator/group/streams/streams-limits.ts';
import { checkTopicNames, namedTopicsOf } from '../coordinator/group/streams/topology/topology.ts';
import { STREAMS_STATUS } from '../coordinator/group/streams/topology/topology-status.ts';
import { errorCode, KafkaError } from '../wire/errors.ts';
import { streamsGroupHeartbeatRequest, streamsGroupHeartbeatResponse } from '../wire/schema/streams-group-heartbeat.ts';
import type { StreamsTopicCreation } from './admin/streams-topic-creation.ts';
import type { Handler } from './handler.ts';
import { onResource, perItem } from './pipeline/access.ts';
import { groupClientOf } from './shared/group-client.ts';

export interface StreamsGroupHeartbeatServices {
  readonly streamsHeartbeats: Pick<StreamsHeartbeatService, 'config' | 'heartbeat'>;
  readonly streamsDescriptions: Pick<StreamsDescriptions, 'shouldRequestFrom'>;
  readonly streamsTopics: Pick<StreamsTopicCreation, 'create'>;
}

const FIRST_VERSION_WITH_TAG_STATUS = 1;
const FIRST_VERSION_WITH_DESCRIPTIONS = 1;

export function streamsGroupHeartbeatHandler(
  services: StreamsGroupHeartbeatServices,
): Handler<typeof streamsGroupHeartbeatRequest, typeof streamsGroupHeartbeatResponse> {
  return {
    request: streamsGroupHeartbeatRequest,
    response: streamsGroupHeartbeatResponse,
    access: [
      onResource('READ', 'GROUP', (request) => request.groupId),
      perItem('DESCRIBE', 'TOPIC'),
      perItem('CREATE', 'CLUSTER'),
      perItem('CREATE', 'TOPIC'),
    ],

    async handle(request, context) {
      const { config } = services.streamsHeartbeats;
      const { groupId, topology } = request;
      if (!config.enabled()) {
        throw new KafkaError(
          'UNSUPPORTED_VERSION',
          'Streams groups are disabled unless group.coordinator.rebalance.protocols has streams and streams.version is 1.',
        );
      }

      if (topology !== null) {
        const tooLarge = checkTopologySize(topology);
        if (tooLarge !== null) throw new KafkaError(tooLarge.error, tooLarge.message);
        const topics = namedTopicsOf(topology);
        const invalid = checkTopicNames(topics);
        if (invalid !== null) throw new KafkaError(invalid.error, invalid.message);
        if ([...topics].some((topic) => !context.permissions.allows('DESCRIBE', 'TOPIC', topic))) {
          return { errorCode: errorCode('TOPIC_AUTHORIZATION_FAILED') };
        }
      }

      const result = await services.streamsHeartbeats.heartbeat(request, groupClientOf(context));
      const { heartbeatIntervalMs } = config.settingsOf(groupId);
      const missing = { groupId, topics: result.missingTopics, status: result.status, heartbeatIntervalMs };
      const status = services.streamsTopics.create(missing, context);

      return {
        errorCode: errorCode(result.error),
        errorMessage: result.errorMessage,
        memberId: result.memberId,
        memberEpoch: result.memberEpoch,
        heartbeatIntervalMs: result.heartbeatIntervalMs,
        taskOffsetIntervalMs: result.taskOffsetIntervalMs,
        acceptableRecoveryLag: result.acceptableRecoveryLag,
        status:
          context.apiVersion >= FIRST_VERSION_WITH_TAG_STATUS
            ? status
            : status.filter(({ statusCode }) => statusCode !== STREAMS_STATUS.MISSING_CLIENT_TAGS),
        ...result.tasks,
        topologyDescriptionRequired:
          context.apiVersion >= FIRST_VERSION_WITH_DESCRIPTIONS &&
          result.error === 'NONE' &&
          request.memberEpoch >= 0 &&
          services.streamsDescriptions.shouldRequestFrom(groupId, result.memberId),
        endpointInformationEpoch: result.endpointInformationEpoch,
        partitionsByUserEndpoint: result.partitionsByUserEndpoint,
      };
    },

    failed(_request, error, message) {
      // Like Kafka, send no message with an authorization error. Kafka Streams words that error itself.
      return { errorCode: errorCode(error), errorMessage: error === 'GROUP_AUTHORIZATION_FAILED' ? null : message };
    },
  };
}
