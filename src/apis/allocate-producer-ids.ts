/**
 * AllocateProducerIds, key 67, version 0 (KIP-730), on the controller listener.
 *
 * Errors: The request can fail with NOT_CONTROLLER or STALE_BROKER_EPOCH. An unregistered broker also gets
 * STALE_BROKER_EPOCH.
 */

import { errorCode } from '../wire/errors.ts';
import { allocateProducerIdsRequest, allocateProducerIdsResponse } from '../wire/schema/allocate-producer-ids.ts';
import type { ControllerOfBrokers } from './admin/controller-of-brokers.ts';
import type { Handler } from './handler.ts';
import { onCluster } from './pipeline/access.ts';

export function allocateProducerIdsHandler(services: {
  readonly controller: ControllerOfBrokers;
}): Handler<typeof allocateProducerIdsRequest, typeof allocateProducerIdsResponse> {
  return {
    request: allocateProducerIdsRequest,
    response: allocateProducerIdsResponse,
    access: [onCluster('CLUSTER_ACTION')],
    async handle(request) {
      const block = await services.controller.allocateProducerIds(request);
      if ('error' in block) return { errorCode: errorCode(block.error) };
      return { producerIdStart: block.firstProducerId, producerIdLen: block.count };
    },
    failed: (_request, error) => ({ errorCode: errorCode(error) }),
  };
}
