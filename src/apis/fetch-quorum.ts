/**
 * Fetch on a controller listener, key 1, versions 4-18: voters and observers replicate the metadata log (KIP-595).
 *
 * v12 diverging epoch, snapshot id, current leader; v17 directory ids and endpoints (KIP-853); v18 the sender's high
 * watermark, so that the leader can report a newer one immediately (KIP-1166).
 * Errors: INCONSISTENT_CLUSTER_ID, INVALID_REQUEST (a partition other than the metadata log, or a version before v13,
 * which has no topic ids); per partition NOT_LEADER_OR_FOLLOWER, FENCED_LEADER_EPOCH, UNKNOWN_LEADER_EPOCH,
 * INVALID_REQUEST (a negative offset, epoch or wait time).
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
