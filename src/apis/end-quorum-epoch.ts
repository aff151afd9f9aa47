/**
 * EndQuorumEpoch, key 54, versions 0-1: the quorum leader announces that it has resigned.
 *
 * Version 1 adds directory ids and endpoints (KIP-853).
 * Errors: The request can fail with INCONSISTENT_CLUSTER_ID, or with INVALID_REQUEST if it names a partition other than
 * the metadata log. The partition can fail with FENCED_LEADER_EPOCH.
 */

import { endQuorumEpochFrom } from '../raft/raft-wire.ts';
import { errorCode } from '../wire/errors.ts';
import { endQuorumEpochRequest, endQuorumEpochResponse } from '../wire/schema/end-quorum-epoch.ts';
import type { Handler } from './handler.ts';
import { onCluster } from './pipeline/access.ts';
import { handleLeaderEpoch, type QuorumServices } from './shared/quorum-replica.ts';

export function endQuorumEpochHandler(
  services: QuorumServices,
): Handler<typeof endQuorumEpochRequest, typeof endQuorumEpochResponse> {
  return {
    request: endQuorumEpochRequest,
    response: endQuorumEpochResponse,
    access: [onCluster('CLUSTER_ACTION')],
    handle: (body, context) => handleLeaderEpoch(body, endQuorumEpochFrom, services, context),
    failed: (_body, error) => ({ errorCode: errorCode(error) }),
  };
}
