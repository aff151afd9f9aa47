/**
 * ListPartitionReassignments, key 46, version 0 (KIP-455).
 *
 * This API has no errors of its own. Unknown partitions, and those without a reassignment, are omitted.
 */

import { errorCode } from '../wire/errors.ts';
import {
  listPartitionReassignmentsRequest,
  listPartitionReassignmentsResponse,
} from '../wire/schema/list-partition-reassignments.ts';
import type { ClusterController } from './admin/cluster-controller.ts';
import type { Handler } from './handler.ts';
import { onCluster } from './pipeline/access.ts';

export function listPartitionReassignmentsHandler(services: {
  readonly clusterController: ClusterController;
}): Handler<typeof listPartitionReassignmentsRequest, typeof listPartitionReassignmentsResponse> {
  return {
    request: listPartitionReassignmentsRequest,
    response: listPartitionReassignmentsResponse,
    access: [onCluster('DESCRIBE')],
    async handle(request) {
      const topics = await services.clusterController.listPartitionReassignments(request);
      return { errorMessage: null, topics };
    },
    failed: ({ topics }, error, message) => ({
      errorCode: errorCode(error),
      errorMessage: message,
      topics: (topics ?? []).map(({ name, partitionIndexes }) => ({
        name,
        partitions: partitionIndexes.map((partitionIndex) => ({ partitionIndex })),
      })),
    }),
  };
}
