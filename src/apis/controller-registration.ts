/**
 * ControllerRegistration, key 70, version 0 (KIP-919): a controller reports its endpoints and supported features to the
 * active controller.
 *
 * Errors: The request can fail with NOT_CONTROLLER, UNSUPPORTED_VERSION (if metadata.version is older than 3.7-IV0) or
 * INVALID_REGISTRATION (if a security protocol is unknown).
 */

import type { ControllerRegistration } from '../controller/broker-control.ts';
import type { ControlFailure } from '../controller/control-record.ts';
import { errorCode } from '../wire/errors.ts';
import {
  controllerRegistrationRequest,
  controllerRegistrationResponse,
} from '../wire/schema/controller-registration.ts';
import type { Handler } from './handler.ts';
import { onCluster } from './pipeline/access.ts';

export interface ControllerRegistrar {
  /** Rejects with a KafkaError if this controller is not the active one. */
  registerController(registration: ControllerRegistration): Promise<ControlFailure>;
}

export function controllerRegistrationHandler(services: {
  readonly controller: ControllerRegistrar;
}): Handler<typeof controllerRegistrationRequest, typeof controllerRegistrationResponse> {
  return {
    request: controllerRegistrationRequest,
    response: controllerRegistrationResponse,
    access: [onCluster('CLUSTER_ACTION')],
    async handle(request) {
      const { error, message } = await services.controller.registerController({
        controllerId: request.controllerId,
        incarnationId: request.incarnationId,
        listeners: request.listeners,
        supportedFeatures: Object.fromEntries(
          request.features.map(({ name, minSupportedVersion, maxSupportedVersion }) => [
            name,
            { min: minSupportedVersion, max: maxSupportedVersion },
          ]),
        ),
      });
      return { errorCode: errorCode(error), errorMessage: message ?? '' };
    },
    failed: (_request, error, message) => ({ errorCode: errorCode(error), errorMessage: message }),
  };
}
