/**
 * BeginQuorumEpoch, key 53, versions 0-1: a new quorum leader announces itself to a voter.
 *
 * Version 1 adds directory ids and endpoints (KIP-853).
 * Errors: The request can fail with INCONSISTENT_CLUSTER_ID, or with INVALID_REQUEST if it names a partition other than
 * the metadata log. The partition can fail with FENCED_LEADER_EPOCH or INVALID_VOTER_KEY.
 */

import { beginQuorumEpochFrom } from '../raft/raft-wire.ts';
import { errorCode } from '../wire/errors.ts';
import { beginQuorumEpochRequest, beginQuorumEpochResponse } from '../wire/schema/begin-quorum-epoch.ts';
import type { Handler } from './handler.ts';
import { onCluster } from './pipeline/access.ts';
import { handleLeaderEpoch, type QuorumServices } from './shared/quorum-replica.ts';

export function beginQuorumEpochHandler(
  services: QuorumServices,
): Handler<typeof beginQuorumEpochRequest, typeof beginQuorumEpochResponse> {
  return {
    request: beginQuorumEpochRequest,
    response: beginQuorumEpochResponse,
    access: [onCluster('CLUSTER_ACTION')],
    handle: (body, context) => handleLeaderEpoch(body, beginQuorumEpochFrom, services, context),
    failed: (_body, error) => ({ errorCode: errorCode(error) }),
  };
}
