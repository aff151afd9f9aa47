/**
 * Vote, key 52, versions 0-2.
 *
 * v1 directory ids and endpoints (KIP-853); v2 pre-vote (KIP-996).
 * Errors: INCONSISTENT_CLUSTER_ID, INVALID_REQUEST (a partition other than the metadata log); per partition
 * FENCED_LEADER_EPOCH, INVALID_VOTER_KEY, INVALID_REQUEST (a last epoch or offset that the candidate cannot have).
 */

import type { VoteRequest } from '../raft/raft-message.ts';
import type { RaftResult } from '../raft/raft-transport.ts';
import { voteBodyOf, voteFrom } from '../raft/raft-wire.ts';
import { errorCode, KafkaError } from '../wire/errors.ts';
import { voteRequest, voteResponse } from '../wire/schema/vote.ts';
import type { Handler } from './handler.ts';
import { onCluster } from './pipeline/access.ts';
import { clusterProblem, NO_LIMITS, type QuorumServices } from './shared/quorum-replica.ts';

const NO_LEADER = -1;

export function voteHandler(services: QuorumServices): Handler<typeof voteRequest, typeof voteResponse> {
  return {
    request: voteRequest,
    response: voteResponse,
    access: [onCluster('CLUSTER_ACTION')],
    async handle(body, { apiVersion }) {
      const problem = clusterProblem(body.clusterId, services);
      if (problem !== 'NONE') return { errorCode: errorCode(problem) };
      const request = voteFrom(body);
      if (request === null) throw new KafkaError('INVALID_REQUEST');
      const { response, leaderAddress } = isPossible(request)
        ? await services.quorum.handle(request, NO_LIMITS)
        : refusal(services);
      if (response.kind !== 'vote') throw new Error(`unexpected ${response.kind} response to Vote`);
      return voteBodyOf(response, apiVersion >= 1 ? leaderAddress : null);
    },
    failed: (_body, error) => ({ errorCode: errorCode(error) }),
  };
}

/** A candidate's epoch is higher than the last epoch in its log. In a pre-vote the two may be equal. */
function isPossible({ preVote, epoch, lastEpoch, lastEpochEndOffset }: VoteRequest): boolean {
  return lastEpoch >= 0 && lastEpochEndOffset >= 0 && (preVote ? lastEpoch <= epoch : lastEpoch < epoch);
}

function refusal({ quorum: { leaderEpoch, leaderId, leaderAddress } }: QuorumServices): RaftResult {
  const facts = { error: 'INVALID_REQUEST', epoch: leaderEpoch, leaderId: leaderId ?? NO_LEADER } as const;
  return { response: { kind: 'vote', ...facts, granted: false }, leaderAddress };
}
