/**
 * UpdateRaftVoter, key 82, version 0 (KIP-853): a voter reports its endpoints and its supported kraft.version range to
 * the leader.
 *
 * Errors: The request can fail with INCONSISTENT_CLUSTER_ID, FENCED_LEADER_EPOCH, UNKNOWN_LEADER_EPOCH,
 * NOT_LEADER_OR_FOLLOWER, INVALID_REQUEST, VOTER_NOT_FOUND or REQUEST_TIMED_OUT.
 */

import { type ErrorName, errorCode } from '../wire/errors.ts';
import {
  type UpdateRaftVoterRequest,
  updateRaftVoterRequest,
  updateRaftVoterResponse,
} from '../wire/schema/update-raft-voter.ts';
import type { InputOf } from '../wire/schema.ts';
import type { Handler } from './handler.ts';
import { onCluster } from './pipeline/access.ts';
import { clusterProblem, type QuorumServices } from './shared/quorum-replica.ts';

/** The errors for a caller that is denied, has not logged in, or cannot be authorized until the ACLs are loaded. */
const ACCESS_ERRORS: readonly ErrorName[] = [
  'CLUSTER_AUTHORIZATION_FAILED',
  'ILLEGAL_SASL_STATE',
  'UNKNOWN_SERVER_ERROR',
];

export function updateRaftVoterHandler(
  services: QuorumServices,
): Handler<typeof updateRaftVoterRequest, typeof updateRaftVoterResponse> {
  const { quorum } = services;
  const responseOf = (error: ErrorName): InputOf<typeof updateRaftVoterResponse> => {
    const { leaderId, leaderEpoch, leaderAddress } = quorum;
    const { host, port } = leaderAddress ?? { host: '', port: 0 };
    return { errorCode: errorCode(error), currentLeader: { leaderId: leaderId ?? -1, leaderEpoch, host, port } };
  };
  const problemOf = (request: UpdateRaftVoterRequest): ErrorName => {
    const problem = clusterProblem(request.clusterId, services);
    if (problem !== 'NONE') return problem;
    if (request.currentLeaderEpoch < quorum.leaderEpoch) return 'FENCED_LEADER_EPOCH';
    return request.currentLeaderEpoch > quorum.leaderEpoch ? 'UNKNOWN_LEADER_EPOCH' : 'NONE';
  };
  return {
    request: updateRaftVoterRequest,
    response: updateRaftVoterResponse,
    access: [onCluster('CLUSTER_ACTION')],
    async handle(request) {
      const problem = problemOf(request);
      if (problem !== 'NONE') return responseOf(problem);
      const { minSupportedVersion, maxSupportedVersion } = request.kRaftVersionFeature;
      const { error } = await quorum.voterChanges.update({
        voterId: request.voterId,
        directoryId: request.voterDirectoryId,
        endpoints: request.listeners,
        kraftVersions: { min: minSupportedVersion, max: maxSupportedVersion },
      });
      return responseOf(error);
    },
    // The response to an unauthorized caller must not reveal the leader's address.
    failed: (_request, error) => (ACCESS_ERRORS.includes(error) ? { errorCode: errorCode(error) } : responseOf(error)),
  };
}
