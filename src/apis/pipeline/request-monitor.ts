/**
 * Observes the requests that are dispatched, and feeds the request metrics and the request log. Like Kafka's
 * `kafka.request.logger`, the log has one DEBUG line per completed request. If both the metrics and the log are
 * disabled, the cost per request is a single check.
 */
import type { Clock } from '../../base/clock.ts';
import type { Logger } from '../../base/logger.ts';
import { type RequestMetrics, type RequestMetricsTable, RequestTimes } from '../../metrics/request-metrics.ts';
import { errorName } from '../../wire/errors.ts';
import type { RequestContext } from '../handler.ts';
import { loggableMessage } from './loggable-message.ts';
import type { ErrorCodes } from './response-errors.ts';

export interface RequestMonitorOptions {
  readonly clock: Clock;
  /** Null while metrics are off. */
  readonly metrics: RequestMetricsTable | null;
  /** The logger named `request`. */
  readonly logger: Logger;
  /** Whether the request log is currently enabled. */
  readonly logs: () => boolean;
}

const none: readonly RequestMetrics[] = [];

export class RequestMonitor {
  readonly #options: RequestMonitorOptions;

  constructor(options: RequestMonitorOptions) {
    this.#options = options;
  }

  /** Starts timing a request. Returns null if both the metrics and the request log are disabled. */
  begin(apiName: string, apiVersion: number, requestBytes: number): RequestTimes | null {
    const { metrics, clock, logs } = this.#options;
    if (metrics === null && !logs()) return null;
    return new RequestTimes({
      clock,
      metrics: metrics === null ? none : [metrics.of(apiName)],
      apiVersion,
      requestBytes,
    });
  }

  /** Counts the request under a second metric name, such as FetchConsumer, in addition to the name of its API. */
  alsoAs(name: string, context: RequestContext): void {
    const { metrics } = this.#options;
    if (metrics !== null) context.times?.alsoAs(metrics.of(name));
  }

  /** Captures the request for the request log before the handler runs, because a handler may modify it. */
  decoded(api: { readonly apiKey: number; readonly name: string }, request: unknown, context: RequestContext): void {
    const { times } = context;
    if (times === null || times === undefined || !this.#options.logs()) return;
    const loggableRequest = loggableMessage(api.name, request);
    times.onFinished = (finished) => {
      const { connection } = context;
      const { phases } = finished;
      this.#options.logger.debug('Completed request', {
        requestHeader: {
          requestApiKey: api.apiKey,
          requestApiKeyName: api.name,
          requestApiVersion: context.apiVersion,
          correlationId: context.correlationId,
          clientId: context.clientId,
        },
        request: loggableRequest,
        response: finished.response,
        connection: connection.connectionId,
        totalTimeMs: rounded(phases.totalMs),
        requestQueueTimeMs: rounded(phases.queueMs),
        localTimeMs: rounded(phases.localMs),
        remoteTimeMs: rounded(phases.remoteMs),
        throttleTimeMs: finished.throttleMs,
        responseQueueTimeMs: rounded(phases.responseQueueMs),
        sendTimeMs: rounded(phases.responseSendMs),
        securityProtocol: connection.securityProtocol,
        principal: connection.principal,
        listener: connection.listenerName,
        clientInformation: {
          softwareName: connection.clientSoftwareName,
          softwareVersion: connection.clientSoftwareVersion,
        },
      });
    };
  }

  responded(apiName: string, response: object, codes: ErrorCodes, times: RequestTimes): void {
    if ('throttleTimeMs' in response && typeof response.throttleTimeMs === 'number') {
      times.throttleMs = response.throttleTimeMs;
    }
    if (times.onFinished !== null) times.response = loggableMessage(apiName, response);
    if (times.metrics.length === 0) return;
    codes(response, (code) => {
      const error = errorName(code);
      for (const metrics of times.metrics) metrics.countError(error);
    });
  }
}

/** Rounds to microseconds, the precision of Kafka's request log. */
function rounded(ms: number): number {
  return Math.round(ms * 1000) / 1000;
}
