/**
 * ReadShareGroupState, key 84, version 0: sent by a partition's leader to load a share partition (KIP-932). It also
 * records the leader epoch, which fences the writes of earlier leaders.
 *
 * Errors: A partition can fail with INVALID_REQUEST (also if it has no state), FENCED_LEADER_EPOCH,
 * UNKNOWN_TOPIC_OR_PARTITION, or the coordinator errors NOT_COORDINATOR, COORDINATOR_LOAD_IN_PROGRESS and
 * COORDINATOR_NOT_AVAILABLE.
 */

import { readShareGroupStateRequest, readShareGroupStateResponse } from '../wire/schema/read-share-group-state.ts';
import type { Handler } from './handler.ts';
import { onCluster } from './pipeline/access.ts';
import { failEveryPartition, runPerPartition, type ShareStateServices } from './shared/share-state-requests.ts';

export function readShareGroupStateHandler({
  shareCoordinator,
  timeBudget,
}: ShareStateServices): Handler<typeof readShareGroupStateRequest, typeof readShareGroupStateResponse> {
  return {
    request: readShareGroupStateRequest,
    response: readShareGroupStateResponse,
    access: [onCluster('CLUSTER_ACTION')],
    handle: (request) =>
      runPerPartition(request, timeBudget, (key, { leaderEpoch }) =>
        shareCoordinator.run({ kind: 'read', key, leaderEpoch }),
      ),
    failed: failEveryPartition,
  };
}
