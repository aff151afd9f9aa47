/**
 * AlterPartition, key 56, versions 2-3 (KIP-497), on the controller listener.
 *
 * Version 2 adds topic ids and INELIGIBLE_REPLICA (KIP-841). Version 3 adds the broker epochs of the in-sync replicas
 * (KIP-903).
 * Errors: The request can fail with NOT_CONTROLLER or STALE_BROKER_EPOCH. An unregistered broker also gets
 * STALE_BROKER_EPOCH. A partition can fail with UNKNOWN_TOPIC_ID, UNKNOWN_TOPIC_OR_PARTITION, NOT_CONTROLLER,
 * FENCED_LEADER_EPOCH, INVALID_UPDATE_VERSION, INVALID_REQUEST, INELIGIBLE_REPLICA or NEW_LEADER_ELECTED.
 */

import { errorCode } from '../wire/errors.ts';
import { alterPartitionRequest, alterPartitionResponse } from '../wire/schema/alter-partition.ts';
import type { ControllerOfBrokers } from './admin/controller-of-brokers.ts';
import type { Handler } from './handler.ts';
import { onCluster } from './pipeline/access.ts';

export function alterPartitionHandler(services: {
  readonly controller: ControllerOfBrokers;
}): Handler<typeof alterPartitionRequest, typeof alterPartitionResponse> {
  return {
    request: alterPartitionRequest,
    response: alterPartitionResponse,
    access: [onCluster('CLUSTER_ACTION')],
    async handle(request) {
      const altered = await services.controller.alterPartition(request);
      return 'error' in altered ? { errorCode: errorCode(altered.error) } : { topics: altered };
    },
    failed: (_request, error) => ({ errorCode: errorCode(error) }),
  };
}
