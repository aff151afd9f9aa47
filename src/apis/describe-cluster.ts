/**
 * DescribeCluster, key 60, versions 0-2.
 *
 * Version 1 adds the endpoint type (KIP-919). Version 2 lists fenced brokers if the client asks for them (KIP-1073).
 * Errors: The request can fail with UNSUPPORTED_ENDPOINT_TYPE or MISMATCHED_ENDPOINT_TYPE. Version 0 returns
 * INVALID_REQUEST in place of either error.
 */
import { errorCode } from '../wire/errors.ts';
import { describeClusterRequest, describeClusterResponse } from '../wire/schema/describe-cluster.ts';
import type { InputOf } from '../wire/schema.ts';
import type { Handler } from './handler.ts';
import { clusterOperations } from './shared/authorized-operations.ts';
import { controllerIdForClients, endpointFor, type MetadataView } from './shared/metadata-view.ts';

const BROKER_ENDPOINT = 1;
const CONTROLLER_ENDPOINT = 2;

type ResponseBroker = NonNullable<InputOf<typeof describeClusterResponse>['brokers']>[number];

export function describeClusterHandler(services: {
  readonly metadata: MetadataView;
}): Handler<typeof describeClusterRequest, typeof describeClusterResponse> {
  const { metadata } = services;
  return {
    request: describeClusterRequest,
    response: describeClusterResponse,
    access: 'anyone',
    handle(request, context) {
      if (request.endpointType !== BROKER_ENDPOINT) {
        const isController = request.endpointType === CONTROLLER_ENDPOINT;
        const error = isController ? 'MISMATCHED_ENDPOINT_TYPE' : 'UNSUPPORTED_ENDPOINT_TYPE';
        return {
          errorCode: errorCode(context.apiVersion === 0 ? 'INVALID_REQUEST' : error),
          errorMessage: isController
            ? 'This is a BROKER listener, but the client expects a CONTROLLER listener. ' +
              'Connect to a controller, or use bootstrap.servers.'
            : `DescribeCluster does not support endpoint type ${request.endpointType}.`,
        };
      }

      const brokers: ResponseBroker[] = [];
      for (const broker of metadata.image.brokers.values()) {
        if (broker.fenced && !request.includeFencedBrokers) continue;
        const endpoint = endpointFor(broker, metadata, context.connection);
        if (endpoint === null) continue;
        brokers.push({
          brokerId: broker.brokerId,
          host: endpoint.host,
          port: endpoint.port,
          rack: broker.rack,
          // Versions 0 and 1 do not have this field, and their responses never include fenced brokers.
          isFenced: broker.fenced,
        });
      }

      const controllerId = controllerIdForClients(metadata);
      return {
        clusterId: metadata.clusterId,
        controllerId: brokers.some((broker) => broker.brokerId === controllerId) ? controllerId : -1,
        clusterAuthorizedOperations: clusterOperations(context.permissions, request.includeClusterAuthorizedOperations),
        brokers,
        endpointType: BROKER_ENDPOINT,
      };
    },
    failed: (_request, error, message) => ({ errorCode: errorCode(error), errorMessage: message }),
  };
}
