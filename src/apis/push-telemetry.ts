/**
 * PushTelemetry, key 72, version 0 (KIP-714): receives a client's metrics in OpenTelemetry format. The metrics endpoint
 * exposes these metrics, so the API is advertised only while that endpoint is enabled.
 *
 * Errors: The request fails with INVALID_REQUEST if the instance id is reserved, or if the client has already sent its
 * terminating push. It fails with THROTTLING_QUOTA_EXCEEDED if the push interval has not passed.
 * UNKNOWN_SUBSCRIPTION_ID means that the client must fetch its subscriptions again. The other errors are
 * UNSUPPORTED_COMPRESSION_TYPE, TELEMETRY_TOO_LARGE and INVALID_RECORD (if the metrics cannot be decoded).
 */
import { errorCode } from '../wire/errors.ts';
import { pushTelemetryRequest, pushTelemetryResponse } from '../wire/schema/push-telemetry.ts';
import { type TelemetryServices, telemetryClient } from './get-telemetry-subscriptions.ts';
import type { Handler } from './handler.ts';

export function pushTelemetryHandler({
  telemetry,
}: TelemetryServices): Handler<typeof pushTelemetryRequest, typeof pushTelemetryResponse> {
  return {
    request: pushTelemetryRequest,
    response: pushTelemetryResponse,
    access: 'anyone',
    handle: (request, context) => ({ errorCode: errorCode(telemetry.push(request, telemetryClient(context))) }),
    failed: (_request, error) => ({ errorCode: errorCode(error) }),
  };
}
