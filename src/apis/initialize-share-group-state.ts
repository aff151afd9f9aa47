/**
 * InitializeShareGroupState, key 83, version 0: sent by a group coordinator before it first assigns a partition to a
 * share group, and when the group's offsets are altered (KIP-932). It replaces any earlier state.
 *
 * Errors: A partition can fail with INVALID_REQUEST, FENCED_STATE_EPOCH, UNKNOWN_TOPIC_OR_PARTITION, or the coordinator
 * errors NOT_COORDINATOR, COORDINATOR_LOAD_IN_PROGRESS and COORDINATOR_NOT_AVAILABLE.
 */

import {
  initializeShareGroupStateRequest,
  initializeShareGroupStateResponse,
} from '../wire/schema/initialize-share-group-state.ts';
import type { Handler } from './handler.ts';
import { onCluster } from './pipeline/access.ts';
import { failEveryPartition, runPerPartition, type ShareStateServices } from './shared/share-state-requests.ts';

export function initializeShareGroupStateHandler({
  shareCoordinator,
  timeBudget,
}: ShareStateServices): Handler<typeof initializeShareGroupStateRequest, typeof initializeShareGroupStateResponse> {
  return {
    request: initializeShareGroupStateRequest,
    response: initializeShareGroupStateResponse,
    access: [onCluster('CLUSTER_ACTION')],
    handle: ({ groupId, topics }) => {
      // This is the only API of the five in which a topic without partitions does not void the request.
      const request = { groupId, topics: topics.filter(({ partitions }) => partitions.length > 0) };
      return runPerPartition(request, timeBudget, (key, { stateEpoch, startOffset }) =>
        shareCoordinator.run({ kind: 'initialize', key, stateEpoch, startOffset }),
      );
    },
    failed: failEveryPartition,
  };
}
