/**
 * Dispatches a request: decodes its header, looks up its API, decodes its body, calls the handler and encodes the
 * response.
 *
 *   frame -> header -> table[apiKey] -> body -> handle() -> response frame
 *                  \-> unknown API, version or undecodable bytes: the connection closes with a reason
 *
 * Invariants:
 * - No exception escapes from this module.
 * - A synchronous handler's response is returned synchronously, unless the message is large enough to be decoded or
 *   encoded in time slices (large-messages.ts).
 * - A request that fails with an unexpected exception is logged with its content.
 * - The throttle time in a response is the larger of the time that the handler set and the time that the request time
 *   quota imposes. The network layer (`net`) mutes the connection for that long.
 */

import { inspect } from 'node:util';
import { AssertionError } from '../../base/assert.ts';
import type { Clock } from '../../base/clock.ts';
import { errorMessage, errorStack } from '../../base/error-text.ts';
import type { Logger } from '../../base/logger.ts';
import { runTimeSliced, type SliceBudget } from '../../base/steps.ts';
import { CLUSTER_RESOURCE_NAME } from '../../security/authorization/acl-types.ts';
import type { Authorizer } from '../../security/authorization/permissions.ts';
import { decodeFrom, decodeInSteps } from '../../wire/codec.ts';
import type { ConnectionContext, Reply } from '../../wire/connection-context.ts';
import { type ErrorName, errorCode, KafkaError } from '../../wire/errors.ts';
import { frameResponse, frameResponseInSteps, readRequestHeader } from '../../wire/message-framing.ts';
import { ElementLimitError, Reader } from '../../wire/reader.ts';
import { apiVersionsRequest, apiVersionsResponse } from '../../wire/schema/api-versions.ts';
import type { InputOf, MessageSchema, ValueOf } from '../../wire/schema.ts';
import { includesVersion, parseVersions, type VersionRange } from '../../wire/versions.ts';
import { unsupportedApiVersionsResponse } from '../api-versions.ts';
import type { ResponseObserver } from '../events/response-observer.ts';
import type { Handler, RequestContext } from '../handler.ts';
import { type Access, enforceAccess } from './access.ts';
import { identifiesClient } from './client-presence.ts';
import type { TimeQuota } from './client-quotas.ts';
import { Interception, ReplacedResponse } from './interception.ts';
import { isLargeRequest, isLargeResponse, mayBeTimeSliced } from './large-messages.ts';
import { loggableMessage } from './loggable-message.ts';
import { elementLimitOf, LongListQueue, SMALL_REQUEST_BYTES } from './request-limits.ts';
import type { RequestMonitor } from './request-monitor.ts';
import { RequestUsage } from './request-usage.ts';
import { errorCodesOf } from './response-errors.ts';

/** A handler with its message types hidden behind `serve`, so that all handlers fit in one table. */
export interface Api {
  readonly apiKey: number;
  /** The name of the API, such as `Produce` or `Fetch`. */
  readonly name: string;
  readonly request: MessageSchema;
  readonly versions: VersionRange;
  readonly advertised: VersionRange;
  /** The ACLs that the handler declares, for the documentation. */
  readonly access: Access<never>;
  readonly handler: Handler<MessageSchema, MessageSchema>;
  serve(reader: Reader, context: RequestContext, dependencies: DispatchDependencies): Reply | Promise<Reply>;
}

/** The APIs by key, in the order in which ApiVersions lists them. */
export type ApiTable = ReadonlyMap<number, Api>;

/** Builds a table in ascending order of API key, which is the order that Kafka lists them in. */
export function apiTableOf(apis: readonly Api[]): ApiTable {
  const table = new Map<number, Api>();
  for (const api of [...apis].sort((a, b) => a.apiKey - b.apiKey)) {
    if (table.has(api.apiKey)) throw new Error(`two handlers for API key ${api.apiKey}`);
    table.set(api.apiKey, api);
  }
  return table;
}

export interface DispatchDependencies {
  readonly quotas: TimeQuota;
  /** Null if requests are not monitored. */
  readonly monitor: RequestMonitor | null;
  /** If null, messages are never decoded or encoded in time slices. */
  readonly timeBudget: SliceBudget | null;
  readonly observers?: ReadonlyMap<number, ResponseObserver> | undefined;
  readonly interception: Interception;
  /** Reports an exception that is not a KafkaError. */
  unexpected(error: unknown, apiName: string, request: unknown, context: RequestContext): void;
}

export interface DispatchOptions {
  readonly table: ApiTable;
  /** Looks up an API that is not in `table`, and that ApiVersions therefore does not list. */
  readonly unlisted?: (apiKey: number) => Api | undefined;
  /** Looks up the API that takes a version outside `api.versions`. */
  readonly otherVersions?: (api: Api, apiVersion: number) => Api | undefined;
  readonly authorizer: Authorizer;
  readonly clock: Clock;
  readonly quotas: TimeQuota;
  readonly logger: Logger;
  readonly monitor?: RequestMonitor;
  /** The observers by API key. Each sees the responses of its API before they are encoded. */
  readonly observers?: ReadonlyMap<number, ResponseObserver> | undefined;
  /** The event-loop time budget for handling requests, which is used to time-slice very large messages. */
  readonly timeBudget?: SliceBudget;
  /** Returns the number of partitions in the cluster, with which the limit on a request's elements grows. */
  readonly partitionCount?: () => number;
  /** Lets the control API intercept the requests. */
  readonly interception?: Interception;
  /** Called when an assertion fails in a handler. The callback should stop the node. */
  readonly onBrokenInvariant?: (error: AssertionError) => void;
}

const UNEXPECTED_ERROR_MESSAGE = "The request failed with an internal error. See the broker's log for the cause.";
const HEADER_START_BYTES = 8;
const LOGGED_REQUEST_LENGTH = 2000;

/** Returns the function that the network layer calls with each frame. That function neither throws nor rejects. */
export function createDispatch(
  options: DispatchOptions,
): (frame: Buffer, connection: ConnectionContext) => Reply | Promise<Reply> {
  const { table, authorizer, clock, partitionCount = () => 0 } = options;
  const monitor = options.monitor ?? null;
  const dependencies: DispatchDependencies = {
    quotas: options.quotas,
    monitor,
    timeBudget: options.timeBudget ?? null,
    observers: options.observers,
    interception: options.interception ?? new Interception(),
    unexpected(error, apiName, request, context) {
      options.logger.error(`${apiName} failed unexpectedly`, {
        apiVersion: context.apiVersion,
        correlationId: context.correlationId,
        clientId: context.clientId,
        connection: context.connection.connectionId,
        request: requestText(loggableMessage(apiName, request)),
        error: errorStack(error),
      });
      if (error instanceof AssertionError) options.onBrokenInvariant?.(error);
    },
  };
  const longLists = new LongListQueue();
  return (frame, connection) => {
    if (monitor !== null) connection.requestTimes = null;
    if (frame.length < HEADER_START_BYTES) {
      return { close: `not a Kafka request: ${frame.length} bytes are too few for a request header` };
    }
    const apiKey = frame.readInt16BE(0);
    const apiVersion = frame.readInt16BE(2);
    const api = table.get(apiKey) ?? options.unlisted?.(apiKey);
    if (api === undefined)
      return { close: `unknown API key ${apiKey} (version ${apiVersion}), perhaps not a Kafka client` };
    const isCurrent = apiVersion >= api.versions.min && apiVersion <= api.versions.max;
    const serving = isCurrent ? api : options.otherVersions?.(api, apiVersion);
    if (serving === undefined) {
      // A client sends ApiVersions in the newest version that it knows, so an unsupported version of this API gets a
      // response instead of a disconnect (KIP-511).
      if (apiKey === apiVersionsRequest.apiKey) {
        const to = { apiVersion: 0, correlationId: frame.readInt32BE(4) };
        return frameResponse(apiVersionsResponse, to, unsupportedApiVersionsResponse(api.versions));
      }
      return {
        close:
          `${api.name} version ${apiVersion} is not supported (supported: ` +
          `${api.versions.min} to ${api.versions.max})`,
      };
    }
    const reader = new Reader(frame);
    const times = monitor === null ? null : monitor.begin(api.name, apiVersion, frame.length);
    if (times !== null) connection.requestTimes = times;
    let context: RequestContext;
    try {
      const header = readRequestHeader(api.request, apiVersion, reader);
      connection.clientId = header.clientId;
      context = {
        apiVersion,
        clientId: header.clientId,
        correlationId: header.correlationId,
        connection,
        permissions: authorizer.permissionsOf(connection, api.name, header.clientId),
        receivedAtMs: clock.nowMs(),
        usage: new RequestUsage(frame.length, options.quotas.measuresTime ? clock : null),
        times,
      };
    } catch (error) {
      return { close: `${api.name} request (version ${apiVersion}) with an unreadable header: ${errorMessage(error)}` };
    }
    if (frame.length > SMALL_REQUEST_BYTES) {
      const isBroker = () => context.permissions.allowsSilently('CLUSTER_ACTION', 'CLUSTER', CLUSTER_RESOURCE_NAME);
      reader.limitElements(elementLimitOf({ apiName: api.name, isBroker, partitionCount: partitionCount() }));
    }
    if (!LongListQueue.applies(api.name, frame.length)) return serving.serve(reader, context, dependencies);
    context.usage.pause();
    return longLists.add(() => {
      context.usage.resume();
      return serving.serve(reader, context, dependencies);
    });
  };
}

/** Hides a handler's message types behind `serve`. `messages` are the schemas for decoding and encoding. */
export function apiOf<Req extends MessageSchema, Res extends MessageSchema>(
  handler: Handler<Req, Res>,
  messages: Pick<Handler<Req, Res>, 'request' | 'response'> = handler,
): Api {
  const { request, response } = messages;
  const name = request.name.replace(/Request$/, '');
  const versions = handler.versions ?? stableVersions(request);
  if (request.apiKey === undefined) throw new Error(`${request.name} has no API key`);
  const apiKey = request.apiKey;

  const errorCodes = errorCodesOf(response);

  const isSliceable = mayBeTimeSliced(apiKey);
  const isIdentifying = identifiesClient(request);

  const respond = (
    body: InputOf<Res> | null,
    context: RequestContext,
    { monitor, quotas, timeBudget }: DispatchDependencies,
  ): Reply | Promise<Reply> => {
    const { times, usage } = context;
    if (body !== null && !handler.exemptFromQuota) {
      usage.throttleTimeMs = Math.max(usage.throttleTimeMs, quotas.chargeTime(context));
    }
    const { throttleTimeMs } = usage;
    if (times !== null && times !== undefined) times.throttleMs = throttleTimeMs;
    if (body === null) return throttleTimeMs === 0 ? null : { throttled: null, throttleTimeMs };
    // The encoder ignores the throttle time if the response has no such field.
    const outgoing = throttleTimeMs === 0 ? body : { ...body, throttleTimeMs };
    if (!isSliceable || timeBudget === null || !isLargeResponse(outgoing, usage)) {
      return replyOf(frameResponse(response, context, outgoing), outgoing, context, monitor);
    }
    const frame = runTimeSliced(frameResponseInSteps(response, context, outgoing), timeBudget);
    return Promise.resolve(frame).then((chunks) => replyOf(chunks, outgoing, context, monitor));
  };

  const replyOf = (
    frame: Buffer[],
    outgoing: InputOf<Res>,
    { times, usage }: RequestContext,
    monitor: RequestMonitor | null,
  ): Reply => {
    if (times !== null && times !== undefined) monitor?.responded(name, outgoing, errorCodes, times);
    const close = handler.reasonToClose?.(outgoing) ?? null;
    if (close !== null) return { close, lastResponse: frame };
    const { throttleTimeMs } = usage;
    return throttleTimeMs === 0 ? frame : { throttled: frame, throttleTimeMs };
  };

  const fail = (
    error: unknown,
    body: ValueOf<Req>,
    context: RequestContext,
    dependencies: DispatchDependencies,
  ): Reply | Promise<Reply> => {
    if (error instanceof ReplacedResponse) return replace(error, body, context, dependencies);
    let errorName: ErrorName = 'UNKNOWN_SERVER_ERROR';
    let message: string | null = UNEXPECTED_ERROR_MESSAGE;
    if (error instanceof KafkaError) {
      errorName = error.error;
      message = error.message === error.error ? null : error.message;
    } else {
      dependencies.unexpected(error, name, body, context);
    }
    const close: Reply = {
      close: `${name} request failed with ${errorName}${message === null ? '' : ` (${message})`} and has no response`,
      error: errorName,
    };
    const failedAgain = (second: unknown): Reply => {
      dependencies.unexpected(second, name, body, context);
      return close;
    };
    try {
      const failed = handler.failed(body, errorName, message, context);
      if (isIdentifying) dependencies.interception.presence?.responded(apiKey, body, failed, context);
      if (failed !== null) dependencies.observers?.get(apiKey)?.(body, failed, context);
      const reply = failed === null ? close : respond(failed, context, dependencies);
      return reply instanceof Promise ? reply.catch(failedAgain) : reply;
    } catch (second) {
      return failedAgain(second);
    }
  };

  const replace = (
    { original, replacement, message }: ReplacedResponse,
    body: ValueOf<Req>,
    context: RequestContext,
    dependencies: DispatchDependencies,
  ): Reply | Promise<Reply> => {
    try {
      if (original !== null) dependencies.observers?.get(apiKey)?.(body, original, context);
      return replacement === null ? { close: message } : respond(replacement as InputOf<Res>, context, dependencies);
    } catch (error) {
      return fail(error, body, context, dependencies);
    }
  };

  const settle = (
    body: InputOf<Res> | null,
    requestBody: ValueOf<Req>,
    context: RequestContext,
    dependencies: DispatchDependencies,
  ): Reply | Promise<Reply> => {
    try {
      if (isIdentifying) dependencies.interception.presence?.responded(apiKey, requestBody, body, context);
      if (body !== null) dependencies.observers?.get(apiKey)?.(requestBody, body, context);
      const reply = respond(body, context, dependencies);
      return reply instanceof Promise
        ? reply.catch((error: unknown) => fail(error, requestBody, context, dependencies))
        : reply;
    } catch (error) {
      return fail(error, requestBody, context, dependencies);
    }
  };

  /** Completes a request whose handler had to wait. */
  const resume = <Outcome>(
    complete: (
      outcome: Outcome,
      body: ValueOf<Req>,
      context: RequestContext,
      dependencies: DispatchDependencies,
    ) => Reply | Promise<Reply>,
    outcome: Outcome,
    body: ValueOf<Req>,
    context: RequestContext,
    dependencies: DispatchDependencies,
  ): Reply | Promise<Reply> => {
    dependencies.interception.pendingCounts[apiKey]!--;
    context.usage.resume();
    const reply = complete(outcome, body, context, dependencies);
    context.times?.answered();
    return reply;
  };

  const handle = (
    body: ValueOf<Req>,
    context: RequestContext,
    dependencies: DispatchDependencies,
  ): Reply | Promise<Reply> => {
    const { times, usage } = context;
    const { interceptor, pendingCounts, presence } = dependencies.interception;
    dependencies.monitor?.decoded({ apiKey, name }, body, context);
    let result: InputOf<Res> | null | Promise<InputOf<Res> | null>;
    try {
      if (context.connection.loginPhase !== undefined) enforceLogin(apiKey, context.connection);
      enforceAccess(handler.access, body, context);
      if (isIdentifying) presence?.saw(apiKey, body, context);
      result = interceptor === null ? handler.handle(body, context) : interceptor.handle(handler, body, context);
    } catch (error) {
      return fail(error, body, context, dependencies);
    }
    if (!(result instanceof Promise)) {
      const reply = settle(result, body, context, dependencies);
      times?.handled();
      return reply;
    }
    times?.handled();
    usage.pause();
    pendingCounts[apiKey]!++;
    return result.then(
      (value) => resume(settle, value, body, context, dependencies),
      (error: unknown) => resume(fail, error, body, context, dependencies),
    );
  };

  const undecodable = (
    error: unknown,
    context: RequestContext,
    dependencies: DispatchDependencies,
  ): Reply | Promise<Reply> => {
    const subject = `${name} request (version ${context.apiVersion})`;
    if (!(error instanceof ElementLimitError))
      return { close: `${subject} that cannot be decoded: ${errorMessage(error)}` };
    // Without the request's items, only a response with an error and a message of its own can say what happened.
    const canExplain = includesVersion(response.fields['errorMessage']?.versions ?? 'none', context.apiVersion);
    if (!canExplain || context.connection.loginPhase !== undefined) {
      return { close: `${subject} that is too large: ${error.message}` };
    }
    const refusal: Readonly<Record<string, unknown>> = {
      errorCode: errorCode('INVALID_REQUEST'),
      errorMessage: `The request is too large: ${error.message}. Split it into smaller ones.`,
    };
    return respond(refusal as InputOf<Res>, context, dependencies); // The response has both fields.
  };

  return {
    apiKey,
    name,
    request,
    versions,
    advertised: handler.advertised ?? versions,
    access: handler.access,
    handler: handler as unknown as Api['handler'], // Its own schemas say which messages it takes.
    serve(reader, context, dependencies) {
      const { apiVersion, usage } = context;
      const { timeBudget } = dependencies;
      let body: ValueOf<Req> | Promise<ValueOf<Req>>;
      try {
        // As in Kafka, any bytes after the body are ignored, because librdkafka sends extra bytes in Metadata requests.
        body =
          isSliceable && timeBudget !== null && isLargeRequest(usage)
            ? runTimeSliced(usage.charged(decodeInSteps(request, apiVersion, reader)), timeBudget)
            : decodeFrom(request, apiVersion, reader);
      } catch (error) {
        return undecodable(error, context, dependencies);
      }
      if (!(body instanceof Promise)) return handle(body, context, dependencies);
      usage.pause();
      return body.then(
        (decoded) => {
          usage.resume();
          return handle(decoded, context, dependencies);
        },
        (error: unknown) => undecodable(error, context, dependencies),
      );
    },
  };
}

/** Before a SASL login has succeeded, only the ApiVersions request that precedes the handshake is served. */
function enforceLogin(apiKey: number, { loginPhase }: ConnectionContext): void {
  if (loginPhase === 'handshake' && apiKey === apiVersionsRequest.apiKey) return;
  throw new KafkaError('ILLEGAL_SASL_STATE', 'Finish the SASL authentication before sending other requests.');
}

/** Returns the versions that Kafka supports when `unstable.api.versions.enable` is off. */
export function stableVersions(schema: MessageSchema): VersionRange {
  const { min, max } = parseVersions(schema.versions);
  return schema.latestVersionUnstable ? { min, max: max - 1 } : { min, max };
}

/** Formats a request for the log, truncating long strings and lists. */
function requestText(request: unknown): string {
  const text = inspect(request, {
    depth: 6,
    maxArrayLength: 10,
    maxStringLength: 200,
    breakLength: Infinity,
    compact: true,
  });
  return text.length <= LOGGED_REQUEST_LENGTH ? text : `${text.slice(0, LOGGED_REQUEST_LENGTH)}…`;
}
