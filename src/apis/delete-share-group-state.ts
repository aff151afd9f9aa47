/**
 * DeleteShareGroupState, key 86, version 0: sent by a group coordinator when a share group or its offsets are deleted
 * (KIP-932). Deleting state that does not exist succeeds.
 *
 * Errors: A partition can fail with INVALID_REQUEST, UNKNOWN_TOPIC_OR_PARTITION, or the coordinator errors
 * NOT_COORDINATOR, COORDINATOR_LOAD_IN_PROGRESS and COORDINATOR_NOT_AVAILABLE.
 */

import {
  deleteShareGroupStateRequest,
  deleteShareGroupStateResponse,
} from '../wire/schema/delete-share-group-state.ts';
import type { Handler } from './handler.ts';
import { onCluster } from './pipeline/access.ts';
import { failEveryPartition, runPerPartition, type ShareStateServices } from './shared/share-state-requests.ts';

export function deleteShareGroupStateHandler({
  shareCoordinator,
  timeBudget,
}: ShareStateServices): Handler<typeof deleteShareGroupStateRequest, typeof deleteShareGroupStateResponse> {
  return {
    request: deleteShareGroupStateRequest,
    response: deleteShareGroupStateResponse,
    access: [onCluster('CLUSTER_ACTION')],
    handle: (request) => runPerPartition(request, timeBudget, (key) => shareCoordinator.run({ kind: 'delete', key })),
    failed: failEveryPartition,
  };
}
