/**
 * AddRaftVoter, key 80, versions 0-1 (KIP-853): only the quorum leader handles it, and a broker forwards it.
 *
 * In version 1, the client may ask to get the response before the change is committed.
 * Errors: The request can fail with INCONSISTENT_CLUSTER_ID, NOT_LEADER_OR_FOLLOWER, INVALID_REQUEST,
 * UNSUPPORTED_VERSION (if kraft.version is 0), DUPLICATE_VOTER or REQUEST_TIMED_OUT.
 */

import { errorCode } from '../wire/errors.ts';
import { addRaftVoterRequest, addRaftVoterResponse } from '../wire/schema/add-raft-voter.ts';
import type { Handler } from './handler.ts';
import { onCluster } from './pipeline/access.ts';
import { clusterProblem, clusterProblemMessage, type QuorumServices } from './shared/quorum-replica.ts';

/** A placeholder for the kraft.version range of a new voter. The leader asks the voter for its actual range. */
const UNKNOWN_KRAFT_VERSIONS = { min: 0, max: 0 };

export function addRaftVoterHandler(
  services: QuorumServices,
): Handler<typeof addRaftVoterRequest, typeof addRaftVoterResponse> {
  return {
    request: addRaftVoterRequest,
    response: addRaftVoterResponse,
    access: [onCluster('ALTER')],
    async handle(request) {
      const problem = clusterProblem(request.clusterId, services);
      if (problem !== 'NONE') {
        const errorMessage = clusterProblemMessage(request.clusterId, services);
        return { errorCode: errorCode(problem), errorMessage };
      }
      const { voterId, voterDirectoryId, listeners, timeoutMs, ackWhenCommitted } = request;
      const { error, message } = await services.quorum.voterChanges.add(
        { voterId, directoryId: voterDirectoryId, endpoints: listeners, kraftVersions: UNKNOWN_KRAFT_VERSIONS },
        { timeoutMs, ackWhenCommitted },
      );
      return { errorCode: errorCode(error), errorMessage: message };
    },
    failed: (_request, error, errorMessage) => ({ errorCode: errorCode(error), errorMessage }),
  };
}
