/**
 * WriteShareGroupState, key 85, versions 0-1: sent by a partition's leader to store acknowledgements and other changes
 * of a share partition (KIP-932).
 *
 * Version 1 adds the count of completed deliveries, from which the lag is computed (KIP-1226).
 * Errors: A partition can fail with INVALID_REQUEST (also if it has no state), FENCED_LEADER_EPOCH, FENCED_STATE_EPOCH,
 * UNKNOWN_TOPIC_OR_PARTITION, or the coordinator errors NOT_COORDINATOR, COORDINATOR_LOAD_IN_PROGRESS and
 * COORDINATOR_NOT_AVAILABLE.
 */

import { writeShareGroupStateRequest, writeShareGroupStateResponse } from '../wire/schema/write-share-group-state.ts';
import type { Handler } from './handler.ts';
import { onCluster } from './pipeline/access.ts';
import { failEveryPartition, runPerPartition, type ShareStateServices } from './shared/share-state-requests.ts';

export function writeShareGroupStateHandler({
  shareCoordinator,
  timeBudget,
}: ShareStateServices): Handler<typeof writeShareGroupStateRequest, typeof writeShareGroupStateResponse> {
  return {
    request: writeShareGroupStateRequest,
    response: writeShareGroupStateResponse,
    access: [onCluster('CLUSTER_ACTION')],
    handle: (request) =>
      runPerPartition(request, timeBudget, (key, update) => shareCoordinator.run({ kind: 'write', key, update })),
    failed: failEveryPartition,
  };
}
