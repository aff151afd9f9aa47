/**
 * Fetch on a controller listener, key 1, versions 4-18: voters and observers replicate the metadata log (KIP-595).
 *
 * Version 12 adds the diverging epoch, the snapshot id and the current leader. Version 17 adds directory ids and
 * endpoints (KIP-853). Version 18 adds the sender's high watermark, so that the leader can respond immediately if its
 * own high watermark is newer (KIP-1166).
 * Errors: The request can fail with INCONSISTENT_CLUSTER_ID. It fails with INVALID_REQUEST if it names a partition
 * other than the metadata log, or if it is older than version 13 and therefore has no topic ids. The partition can fail
 * with NOT_LEADER_OR_FOLLOWER, FENCED_LEADER_EPOCH, UNKNOWN_LEADER_EPOCH or INVALID_REQUEST (if the offset, epoch or
 * wait time is negative).
 */

import { fetchBodyOf, fetchFrom } from '../raft/raft-wire.ts';
import { errorCode, KafkaError } from '../wire/errors.ts';
import { fetchRequest, fetchResponse } from '../wire/schema/fetch.ts';
import type { Handler } from './handler.ts';
import { onCluster } from './pipeline/access.ts';
import { clusterProblem, type QuorumServices } from './shared/quorum-replica.ts';

export interface FetchQuorumServices extends QuorumServices {
  /** `controller.quorum.fetch.max.bytes` */
  readonly quorumFetchMaxBytes: number;
}

/** The longest time that a fetch may wait for new records, whatever its request says. */
const MAX_WAIT_MS = 30_000;

export function fetchQuorumHandler(services: FetchQuorumServices): Handler<typeof fetchRequest, typeof fetchResponse> {
  return {
    request: fetchRequest,
    response: fetchResponse,
    access: [onCluster('CLUSTER_ACTION')],
    async handle(body, { apiVersion }) {
      const problem = clusterProblem(body.clusterId, services);
      if (problem !== 'NONE') return { errorCode: errorCode(problem) };
      const request = fetchFrom(body, apiVersion);
      if (request === null) throw new KafkaError('INVALID_REQUEST');
      // A negative wait time gets the same error as a negative offset.
      const checked = body.maxWaitMs < 0 ? { ...request, fetchOffset: -1 } : request;
      const maxBytes = Math.max(1, Math.min(body.maxBytes, services.quorumFetchMaxBytes));
      const limits = { maxWaitMs: Math.min(body.maxWaitMs, MAX_WAIT_MS), maxBytes };
      const { response, leaderAddress } = await services.quorum.handle(checked, limits);
      if (response.kind !== 'fetch') throw new Error(`unexpected ${response.kind} response to Fetch`);
      return fetchBodyOf(response, apiVersion >= 17 ? leaderAddress : null);
    },
    failed: (_body, error) => ({ errorCode: errorCode(error) }),
  };
}
