/**
 * ReadShareGroupStateSummary, key 87, versions 0-1: sent by a group coordinator to describe a share group's offsets
 * (KIP-932). A share partition without state has the start offset -1. The request's leader epoch is ignored.
 *
 * Version 1 adds the count of completed deliveries, from which the lag is computed (KIP-1226).
 * Errors: A partition can fail with INVALID_REQUEST, UNKNOWN_TOPIC_OR_PARTITION, or the coordinator errors
 * NOT_COORDINATOR, COORDINATOR_LOAD_IN_PROGRESS and COORDINATOR_NOT_AVAILABLE.
 */

import {
  readShareGroupStateSummaryRequest,
  readShareGroupStateSummaryResponse,
} from '../wire/schema/read-share-group-state-summary.ts';
import type { Handler } from './handler.ts';
import { onCluster } from './pipeline/access.ts';
import { failEveryPartition, runPerPartition, type ShareStateServices } from './shared/share-state-requests.ts';

export function readShareGroupStateSummaryHandler({
  shareCoordinator,
  timeBudget,
}: ShareStateServices): Handler<typeof readShareGroupStateSummaryRequest, typeof readShareGroupStateSummaryResponse> {
  return {
    request: readShareGroupStateSummaryRequest,
    response: readShareGroupStateSummaryResponse,
    access: [onCluster('CLUSTER_ACTION')],
    handle: (request) =>
      runPerPartition(request, timeBudget, (key) => shareCoordinator.run({ kind: 'read-summary', key })),
    failed: failEveryPartition,
  };
}
