/**
 * AlterPartitionReassignments, key 45, versions 0-1.
 *
 * A null replica list cancels the reassignment. In version 1, the client can forbid a change of the replication factor
 * (KIP-860).
 * Errors: A partition can fail with UNKNOWN_TOPIC_OR_PARTITION, INVALID_REPLICA_ASSIGNMENT, INVALID_REPLICATION_FACTOR
 * or NO_REASSIGNMENT_IN_PROGRESS.
 */

import { errorCode } from '../wire/errors.ts';
import {
  alterPartitionReassignmentsRequest,
  alterPartitionReassignmentsResponse,
} from '../wire/schema/alter-partition-reassignments.ts';
import type { ClusterController } from './admin/cluster-controller.ts';
import type { Handler } from './handler.ts';
import { onCluster } from './pipeline/access.ts';

export function alterPartitionReassignmentsHandler(services: {
  readonly clusterController: ClusterController;
}): Handler<typeof alterPartitionReassignmentsRequest, typeof alterPartitionReassignmentsResponse> {
  return {
    request: alterPartitionReassignmentsRequest,
    response: alterPartitionReassignmentsResponse,
    access: [onCluster('ALTER')],
    async handle(request) {
      // Apache Kafka skips the controller for an empty request, and leaves the error message at its default.
      if (request.topics.length === 0) return {};
      const results = await services.clusterController.alterPartitionReassignments(request);
      return {
        allowReplicationFactorChange: request.allowReplicationFactorChange,
        errorMessage: null,
        responses: results.map(({ name, partitions }) => ({
          name,
          partitions: partitions.map(({ partitionIndex, error, message }) => ({
            partitionIndex,
            errorCode: errorCode(error),
            errorMessage: message,
          })),
        })),
      };
    },
    failed: ({ topics }, error, message) => ({
      errorCode: errorCode(error),
      errorMessage: message,
      responses: topics.map(({ name, partitions }) => ({
        name,
        partitions: partitions.map(({ partitionIndex }) => ({
          partitionIndex,
          errorCode: errorCode(error),
          errorMessage: message,
        })),
      })),
    }),
  };
}
