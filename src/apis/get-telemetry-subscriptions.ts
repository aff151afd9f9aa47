/**
 * GetTelemetrySubscriptions, key 71, version 0 (KIP-714): returns which metrics a client should push, and how often. It
 * is advertised only while the metrics endpoint is enabled.
 *
 * Errors: The request fails with THROTTLING_QUOTA_EXCEEDED if the client repeats it within the push interval.
 */

import {
  ACCEPTED_COMPRESSION_TYPES,
  type ClientTelemetry,
  type TelemetryClient,
} from '../metrics/telemetry/client-telemetry.ts';
import { errorCode } from '../wire/errors.ts';
import {
  getTelemetrySubscriptionsRequest,
  getTelemetrySubscriptionsResponse,
} from '../wire/schema/get-telemetry-subscriptions.ts';
import type { Handler, RequestContext } from './handler.ts';

export interface TelemetryServices {
  readonly telemetry: Pick<ClientTelemetry, 'subscriptions' | 'push' | 'maxBytes'>;
}

export function getTelemetrySubscriptionsHandler({
  telemetry,
}: TelemetryServices): Handler<typeof getTelemetrySubscriptionsRequest, typeof getTelemetrySubscriptionsResponse> {
  return {
    request: getTelemetrySubscriptionsRequest,
    response: getTelemetrySubscriptionsResponse,
    access: 'anyone',
    handle({ clientInstanceId }, context) {
      const demand = telemetry.subscriptions(clientInstanceId, telemetryClient(context));
      if ('error' in demand) return { errorCode: errorCode(demand.error) };
      return {
        clientInstanceId: demand.clientInstanceId,
        subscriptionId: demand.subscriptionId,
        acceptedCompressionTypes: ACCEPTED_COMPRESSION_TYPES,
        pushIntervalMs: demand.pushIntervalMs,
        telemetryMaxBytes: telemetry.maxBytes,
        deltaTemporality: true,
        requestedMetrics: demand.metrics,
      };
    },
    failed: (_request, error) => ({ errorCode: errorCode(error) }),
  };
}

export function telemetryClient({ clientId, connection }: RequestContext): TelemetryClient {
  return {
    connectionId: connection.connectionId,
    clientId,
    softwareName: connection.clientSoftwareName,
    softwareVersion: connection.clientSoftwareVersion,
    address: connection.clientAddress,
    port: connection.clientPort,
  };
}
