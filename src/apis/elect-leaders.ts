/**
 * ElectLeaders, key 43, versions 0-2.
 *
 * Version 1 adds unclean elections (KIP-460) and a top-level error. Version 2 is flexible.
 * Errors: The request fails with INVALID_REQUEST if the election type is unknown. A partition can fail with
 * UNKNOWN_TOPIC_OR_PARTITION, ELECTION_NOT_NEEDED, PREFERRED_LEADER_NOT_AVAILABLE or ELIGIBLE_LEADERS_NOT_AVAILABLE.
 */

import { errorCode, KafkaError } from '../wire/errors.ts';
import { electLeadersRequest, electLeadersResponse } from '../wire/schema/elect-leaders.ts';
import type { ClusterController } from './admin/cluster-controller.ts';
import type { Handler } from './handler.ts';
import { onCluster } from './pipeline/access.ts';

const elections = ['preferred', 'unclean'] as const;

export function electLeadersHandler(services: {
  readonly clusterController: ClusterController;
}): Handler<typeof electLeadersRequest, typeof electLeadersResponse> {
  return {
    request: electLeadersRequest,
    response: electLeadersResponse,
    access: [onCluster('ALTER')],
    async handle({ electionType, topicPartitions, timeoutMs }) {
      const election = elections[electionType];
      if (election === undefined) {
        throw new KafkaError(
          'INVALID_REQUEST',
          `Election type ${electionType} is not supported. Use a preferred or an unclean election.`,
        );
      }

      const results = await services.clusterController.electLeaders({ election, topicPartitions, timeoutMs });
      return {
        replicaElectionResults: results.map(({ topic, partitions }) => ({
          topic,
          partitionResult: partitions.map(({ partitionId, error, message }) => ({
            partitionId,
            errorCode: errorCode(error),
            errorMessage: message,
          })),
        })),
      };
    },

    failed: ({ topicPartitions }, error, message, { apiVersion }) => ({
      // Version 0 has no top-level error code.
      ...(apiVersion === 0 ? {} : { errorCode: errorCode(error) }),
      replicaElectionResults: (topicPartitions ?? []).map(({ topic, partitions }) => ({
        topic,
        partitionResult: partitions.map((partitionId) => ({
          partitionId,
          errorCode: errorCode(error),
          errorMessage: message,
        })),
      })),
    }),
  };
}
