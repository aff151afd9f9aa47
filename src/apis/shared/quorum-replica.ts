/** The interface through which the quorum APIs use this node's Raft driver. */

import type { QuorumView } from '../../raft/quorum-view.ts';
import type {
  BeginQuorumEpochRequest,
  EndQuorumEpochRequest,
  RaftRequest,
  ReplicaKey,
} from '../../raft/raft-message.ts';
import type { Address, OwnVoter, RaftResult } from '../../raft/raft-transport.ts';
import { epochBodyOf } from '../../raft/raft-wire.ts';
import type { VoterChangeResult } from '../../raft/voter-changes.ts';
import type { VoterSet } from '../../raft/voter-set.ts';
import type { RequestLimits } from '../../raft/waiting-requests.ts';
import { type ErrorName, errorCode, KafkaError } from '../../wire/errors.ts';
import type { RequestContext } from '../handler.ts';

export interface QuorumReplica {
  readonly clusterId: string;
  /** Rejects if this replica is shutting down. */
  handle(request: RaftRequest, limits: RequestLimits, senderAddress?: Address | null): Promise<RaftResult>;
  /** Returns null if this replica is not the leader. */
  describe(): QuorumView | null;
  readonly voters: VoterSet;
  /** Whether auto-join has yet to make this node a voter. */
  readonly isJoining: boolean;
  readonly leaderId: number | null;
  readonly leaderEpoch: number;
  readonly leaderAddress: Address | null;
  readonly voterChanges: {
    add(
      voter: OwnVoter,
      options: { readonly timeoutMs: number; readonly ackWhenCommitted: boolean },
    ): Promise<VoterChangeResult>;
    remove(replica: ReplicaKey): Promise<VoterChangeResult>;
    update(voter: OwnVoter): Promise<VoterChangeResult>;
  };
}

export interface QuorumServices {
  readonly quorum: QuorumReplica;
}

/** The limits to pass for requests that do not wait and do not return records. */
export const NO_LIMITS: RequestLimits = { maxWaitMs: 0, maxBytes: 0 };

/** Returns INCONSISTENT_CLUSTER_ID if the request names another cluster. A request may omit the cluster id. */
export function clusterProblem(clusterId: string | null, { quorum }: QuorumServices): ErrorName {
  return clusterId === null || clusterId === quorum.clusterId ? 'NONE' : 'INCONSISTENT_CLUSTER_ID';
}

export function clusterProblemMessage(clusterId: string | null, { quorum }: QuorumServices): string {
  return (
    `The request is for cluster "${clusterId}", but this is cluster "${quorum.clusterId}". ` +
    'Check the address and the cluster id.'
  );
}

/** Handles BeginQuorumEpoch and EndQuorumEpoch. `from` returns null for a partition other than the metadata log. */
export async function handleLeaderEpoch<Body extends LeaderEpochBody>(
  body: Body,
  from: (body: Body) => BeginQuorumEpochRequest | EndQuorumEpochRequest | null,
  services: QuorumServices,
  { apiVersion, connection }: RequestContext,
): Promise<ReturnType<typeof epochBodyOf>> {
  const problem = clusterProblem(body.clusterId, services);
  if (problem !== 'NONE') return { errorCode: errorCode(problem) };
  const request = from(body);
  if (request === null) throw new KafkaError('INVALID_REQUEST');
  const sender = body.leaderEndpoints.find(({ name }) => name === connection.listenerName) ?? null;
  const { response, leaderAddress } = await services.quorum.handle(request, NO_LIMITS, sender);
  if (response.kind !== 'epoch') throw new Error(`unexpected ${response.kind} response to ${request.kind}`);
  return epochBodyOf(response, apiVersion >= 1 ? leaderAddress : null);
}

interface LeaderEpochBody {
  readonly clusterId: string | null;
  readonly leaderEndpoints: readonly (Address & { readonly name: string })[];
}
