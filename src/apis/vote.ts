/**
 * Vote, key 52, versions 0-2.
 *
 * Version 1 adds directory ids and endpoints (KIP-853), and version 2 adds pre-votes (KIP-996).
 * Errors: The request can fail with INCONSISTENT_CLUSTER_ID, or with INVALID_REQUEST if it names a partition other than
 * the metadata log. The partition can fail with FENCED_LEADER_EPOCH, INVALID_VOTER_KEY or INVALID_REQUEST (if the
 * candidate reports an impossible last epoch or offset).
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

/** A candidate's epoch must be higher than the last epoch in its log. In a pre-vote, the two epochs may be equal. */
function isPossible({ preVote, epoch, lastEpoch, lastEpochEndOffset }: VoteRequest): boolean {
  return lastEpoch >= 0 && lastEpochEndOffset >= 0 && (preVote ? lastEpoch <= epoch : lastEpoch < epoch);
}

function refusal({ quorum: { leaderEpoch, leaderId, leaderAddress } }: QuorumServices): RaftResult {
  const facts = { error: 'INVALID_REQUEST', epoch: leaderEpoch, leaderId: leaderId ?? NO_LEADER } as const;
  return { response: { kind: 'vote', ...facts, granted: false }, leaderAddress };
}
