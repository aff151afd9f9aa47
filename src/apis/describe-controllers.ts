/**
 * DescribeCluster on a controller listener, key 60, versions 0-2: lists controllers instead of brokers (KIP-919).
 *
 * Errors: The request can fail with UNSUPPORTED_ENDPOINT_TYPE or MISMATCHED_ENDPOINT_TYPE. Version 0 cannot ask for
 * controllers, so it always fails with INVALID_REQUEST. Before metadata.version 3.7-IV0, controllers do not register,
 * and the request fails with UNSUPPORTED_VERSION.
 */

import { allows, METADATA_VERSION } from '../metadata/features.ts';
import type { MetadataImage } from '../metadata/metadata-image.ts';
import { errorCode } from '../wire/errors.ts';
import { describeClusterRequest, describeClusterResponse } from '../wire/schema/describe-cluster.ts';
import type { Handler } from './handler.ts';
import { onCluster } from './pipeline/access.ts';
import { clusterOperations } from './shared/authorized-operations.ts';

const BROKER_ENDPOINT = 1;
const CONTROLLER_ENDPOINT = 2;

/** A controller's view of its quorum. */
export interface ControllerView {
  /** The image is immutable. Read this property once per request. */
  readonly image: MetadataImage;
  readonly clusterId: string;
  /** The id of the active controller, or null if none is known. */
  readonly leaderId: number | null;
}

export function describeControllersHandler(services: {
  readonly controllers: ControllerView;
}): Handler<typeof describeClusterRequest, typeof describeClusterResponse> {
  const { controllers } = services;
  return {
    request: describeClusterRequest,
    response: describeClusterResponse,
    access: [onCluster('ALTER')],
    handle(request, context) {
      // An empty list of controllers would make the client retry until it times out.
      const metadataVersion = controllers.image.features.get(METADATA_VERSION);
      if (metadataVersion !== undefined && !allows.controllerRegistration(metadataVersion)) {
        return {
          errorCode: errorCode('UNSUPPORTED_VERSION'),
          errorMessage:
            'Clients can connect to a controller only from metadata.version 3.7-IV0 on. Use bootstrap.servers instead.',
        };
      }

      if (request.endpointType !== CONTROLLER_ENDPOINT) {
        const isBroker = request.endpointType === BROKER_ENDPOINT;
        const error = isBroker ? 'MISMATCHED_ENDPOINT_TYPE' : 'UNSUPPORTED_ENDPOINT_TYPE';
        return {
          errorCode: errorCode(context.apiVersion === 0 ? 'INVALID_REQUEST' : error),
          errorMessage: isBroker
            ? 'This is a CONTROLLER listener, but the client expects a BROKER listener. Connect to a broker, ' +
              'or use bootstrap.controllers.'
            : `DescribeCluster does not support endpoint type ${request.endpointType}.`,
        };
      }

      const brokers = [...controllers.image.controllers.values()].flatMap(({ controllerId, listeners }) => {
        const endpoint = listeners.find(({ name }) => name === context.connection.listenerName);
        return endpoint === undefined ? [] : [{ brokerId: controllerId, host: endpoint.host, port: endpoint.port }];
      });
      const { leaderId } = controllers;
      return {
        clusterId: controllers.clusterId,
        controllerId: leaderId !== null && brokers.some(({ brokerId }) => brokerId === leaderId) ? leaderId : -1,
        clusterAuthorizedOperations: clusterOperations(context.permissions, request.includeClusterAuthorizedOperations),
        brokers,
        endpointType: CONTROLLER_ENDPOINT,
      };
    },
    failed: (_request, error, message) => ({ errorCode: errorCode(error), errorMessage: message }),
  };
}
