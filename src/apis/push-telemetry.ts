/**
 * PushTelemetry, key 72, version 0 (KIP-714): receives a client's metrics in OpenTelemetry format. It is advertised
 * only while the metrics endpoint, which exposes them, is enabled.
 *
 * Errors: INVALID_REQUEST (a reserved instance id, or a push after the terminating one), THROTTLING_QUOTA_EXCEEDED (a
 * push before the interval has passed), UNKNOWN_SUBSCRIPTION_ID (the client must fetch its subscriptions again),
 * UNSUPPORTED_COMPRESSION_TYPE, TELEMETRY_TOO_LARGE, INVALID_RECORD (the metrics cannot be decoded).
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
