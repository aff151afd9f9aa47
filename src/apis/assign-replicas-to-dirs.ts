/**
 * AssignReplicasToDirs, key 73, version 0 (KIP-858), on the controller listener.
 *
 * Errors: The request can fail with NOT_CONTROLLER, STALE_BROKER_EPOCH or UNSUPPORTED_VERSION (if metadata.version is
 * older than 3.7-IV2). An unregistered broker also gets STALE_BROKER_EPOCH. A partition can fail with UNKNOWN_TOPIC_ID,
 * UNKNOWN_TOPIC_OR_PARTITION or NOT_LEADER_OR_FOLLOWER.
 */

import { errorCode } from '../wire/errors.ts';
import { assignReplicasToDirsRequest, assignReplicasToDirsResponse } from '../wire/schema/assign-replicas-to-dirs.ts';
import type { ControllerOfBrokers } from './admin/controller-of-brokers.ts';
import type { Handler } from './handler.ts';
import { onCluster } from './pipeline/access.ts';

export function assignReplicasToDirsHandler(services: {
  readonly controller: ControllerOfBrokers;
}): Handler<typeof assignReplicasToDirsRequest, typeof assignReplicasToDirsResponse> {
  return {
    request: assignReplicasToDirsRequest,
    response: assignReplicasToDirsResponse,
    access: [onCluster('CLUSTER_ACTION')],
    async handle(request) {
      const assigned = await services.controller.assignReplicasToDirs(request);
      return 'error' in assigned ? { errorCode: errorCode(assigned.error) } : { directories: assigned };
    },
    failed: (_request, error) => ({ errorCode: errorCode(error) }),
  };
}
