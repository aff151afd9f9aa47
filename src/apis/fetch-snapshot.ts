/**
 * FetchSnapshot, key 59, versions 0-1: a replica downloads a metadata snapshot in chunks (KIP-630).
 *
 * Version 1 adds directory ids and endpoints (KIP-853).
 * Errors: The request can fail with INCONSISTENT_CLUSTER_ID, or with UNKNOWN_TOPIC_OR_PARTITION if it names a partition
 * other than the metadata log. The partition can fail with NOT_LEADER_OR_FOLLOWER, FENCED_LEADER_EPOCH,
 * UNKNOWN_LEADER_EPOCH, SNAPSHOT_NOT_FOUND or POSITION_OUT_OF_RANGE.
 */

import { fetchSnapshotBodyOf, fetchSnapshotFrom } from '../raft/raft-wire.ts';
import { errorCode } from '../wire/errors.ts';
import { fetchSnapshotRequest, fetchSnapshotResponse } from '../wire/schema/fetch-snapshot.ts';
import type { Handler } from './handler.ts';
import { onCluster } from './pipeline/access.ts';
import { clusterProblem, type QuorumServices } from './shared/quorum-replica.ts';

export interface FetchSnapshotServices extends QuorumServices {
  /** `controller.quorum.fetch.snapshot.max.bytes` */
  readonly quorumFetchSnapshotMaxBytes: number;
}

export function fetchSnapshotHandler(
  services: FetchSnapshotServices,
): Handler<typeof fetchSnapshotRequest, typeof fetchSnapshotResponse> {
  return {
    request: fetchSnapshotRequest,
    response: fetchSnapshotResponse,
    access: [onCluster('CLUSTER_ACTION')],
    async handle(body, { apiVersion }) {
      const problem = clusterProblem(body.clusterId, services);
      if (problem !== 'NONE') return { errorCode: errorCode(problem) };
      const request = fetchSnapshotFrom(body);
      if (request === null) return { errorCode: errorCode('UNKNOWN_TOPIC_OR_PARTITION') };
      const maxBytes = Math.max(1, Math.min(body.maxBytes, services.quorumFetchSnapshotMaxBytes));
      const { response, leaderAddress } = await services.quorum.handle(request, { maxWaitMs: 0, maxBytes });
      if (response.kind !== 'fetchSnapshot') throw new Error(`unexpected ${response.kind} response to FetchSnapshot`);
      return fetchSnapshotBodyOf(response, apiVersion >= 1 ? leaderAddress : null);
    },
    failed: (_body, error) => ({ errorCode: errorCode(error) }),
  };
}
