/**
 * BrokerRegistration, key 62, versions 0-4 (KIP-631), on the controller listener.
 *
 * Version 1 supports migration from ZooKeeper. Version 2 adds log directories (KIP-858), and version 3 adds the
 * previous broker epoch (KIP-966). Version 4 allows features whose minimum level is 0.
 * Errors: The request can fail with NOT_CONTROLLER, INCONSISTENT_CLUSTER_ID, DUPLICATE_BROKER_REGISTRATION,
 * INVALID_REGISTRATION, BROKER_ID_NOT_REGISTERED (for a broker in ZooKeeper mode) or UNSUPPORTED_VERSION.
 */

import { errorCode, KafkaError } from '../wire/errors.ts';
import { brokerRegistrationRequest, brokerRegistrationResponse } from '../wire/schema/broker-registration.ts';
import type { ControllerOfBrokers } from './admin/controller-of-brokers.ts';
import type { Handler } from './handler.ts';
import { onCluster } from './pipeline/access.ts';

export function brokerRegistrationHandler(services: {
  readonly controller: ControllerOfBrokers;
}): Handler<typeof brokerRegistrationRequest, typeof brokerRegistrationResponse> {
  return {
    request: brokerRegistrationRequest,
    response: brokerRegistrationResponse,
    access: [onCluster('CLUSTER_ACTION')],
    async handle(request) {
      if (request.isMigratingZkBroker) {
        throw new KafkaError(
          'BROKER_ID_NOT_REGISTERED',
          'A broker in ZooKeeper mode cannot join this cluster. Migrate it to KRaft first.',
        );
      }
      const { brokerId, clusterId, incarnationId, listeners, rack, logDirs, previousBrokerEpoch } = request;
      const supportedFeatures = Object.fromEntries(
        request.features.map(({ name, minSupportedVersion, maxSupportedVersion }) => [
          name,
          { min: minSupportedVersion, max: maxSupportedVersion },
        ]),
      );
      const registered = await services.controller.registerBroker(
        { brokerId, clusterId, incarnationId, listeners, supportedFeatures, rack, logDirs, previousBrokerEpoch },
        { replaces: false },
      );
      return 'error' in registered ? { errorCode: errorCode(registered.error) } : registered;
    },
    failed: (_request, error) => ({ errorCode: errorCode(error) }),
  };
}
