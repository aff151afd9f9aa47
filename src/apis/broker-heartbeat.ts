/**
 * BrokerHeartbeat, key 63, versions 0-2 (KIP-631), on the controller listener.
 *
 * Version 1 adds offline log directories (KIP-858), and version 2 adds cordoned log directories (KIP-1066).
 * Errors: The request can fail with NOT_CONTROLLER or STALE_BROKER_EPOCH. An unregistered broker also gets
 * STALE_BROKER_EPOCH.
 */

import { errorCode } from '../wire/errors.ts';
import { brokerHeartbeatRequest, brokerHeartbeatResponse } from '../wire/schema/broker-heartbeat.ts';
import type { ControllerOfBrokers } from './admin/controller-of-brokers.ts';
import type { Handler } from './handler.ts';
import { onCluster } from './pipeline/access.ts';

export function brokerHeartbeatHandler(services: {
  readonly controller: ControllerOfBrokers;
}): Handler<typeof brokerHeartbeatRequest, typeof brokerHeartbeatResponse> {
  return {
    request: brokerHeartbeatRequest,
    response: brokerHeartbeatResponse,
    access: [onCluster('CLUSTER_ACTION')],
    async handle(request) {
      const reply = await services.controller.brokerHeartbeat(request);
      return 'error' in reply ? { errorCode: errorCode(reply.error) } : reply;
    },
    failed: (_request, error) => ({ errorCode: errorCode(error) }),
  };
}
