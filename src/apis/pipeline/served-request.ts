/**
 * The steps of one request after its header has been read:
 *
 *   decode -> authorize -> handle -> observe -> throttle -> encode
 *                 \-----------\-> fail: the handler builds an error response, or the connection closes
 *
 * The steps return a promise only if they have to wait, because most responses are ready at once.
 */

import { errorMessage } from '../../base/error-text.ts';
import { PackageLoadError } from '../../base/packages.ts';
import { runTimeSliced, type SliceBudget } from '../../base/steps.ts';
import { decodeFrom, decodeInSteps } from '../../wire/codec.ts';
import type { ConnectionContext, Reply } from '../../wire/connection-context.ts';
import { type ErrorName, errorCode, KafkaError } from '../../wire/errors.ts';
import { frameResponse, frameResponseInSteps } from '../../wire/message-framing.ts';
import { ElementLimitError, type Reader } from '../../wire/reader.ts';
import { apiVersionsRequest } from '../../wire/schema/api-versions.ts';
import type { InputOf, MessageSchema, ValueOf } from '../../wire/schema.ts';
import { includesVersion } from '../../wire/versions.ts';
import type { ResponseObserver } from '../events/response-observer.ts';
import type { Handler, RequestContext } from '../handler.ts';
import { enforceAccess } from './access.ts';
import type { TimeQuota } from './client-quotas.ts';
import { type Interception, ReplacedResponse } from './interception.ts';
import { isLargeRequest, isLargeResponse } from './large-messages.ts';
import type { RequestMonitor } from './request-monitor.ts';
import type { errorCodesOf } from './response-errors.ts';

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

/** What all requests of one API have in common. */
export interface ServedApi<Req extends MessageSchema, Res extends MessageSchema> {
  readonly apiKey: number;
  readonly name: string;
  readonly request: Req;
  readonly response: Res;
  readonly handler: Handler<Req, Res>;
  readonly errorCodes: ReturnType<typeof errorCodesOf>;
  readonly isSliceable: boolean;
  readonly isIdentifying: boolean;
}

type PendingReply = Reply | Promise<Reply>;

const UNEXPECTED_ERROR_MESSAGE = "The request failed with an internal error. See the broker's log for the cause.";

export class ServedRequest<Req extends MessageSchema, Res extends MessageSchema> {
  readonly #api: ServedApi<Req, Res>;
  readonly #context: RequestContext;
  readonly #dependencies: DispatchDependencies;

  constructor(api: ServedApi<Req, Res>, context: RequestContext, dependencies: DispatchDependencies) {
    this.#api = api;
    this.#context = context;
    this.#dependencies = dependencies;
  }

  serve(reader: Reader): PendingReply {
    let request: ValueOf<Req> | Promise<ValueOf<Req>>;
    try {
      request = this.#decode(reader);
    } catch (error) {
      return this.#refuseUndecodable(error);
    }
    if (!(request instanceof Promise)) return this.#handle(request);

    const { usage } = this.#context;
    usage.pause();
    return request.then(
      (decoded) => {
        usage.resume();
        return this.#handle(decoded);
      },
      (error: unknown) => this.#refuseUndecodable(error),
    );
  }

  /** As in Kafka, any bytes after the body are ignored, because librdkafka sends extra bytes in Metadata requests. */
  #decode(reader: Reader): ValueOf<Req> | Promise<ValueOf<Req>> {
    const { request: schema, isSliceable } = this.#api;
    const { apiVersion, usage } = this.#context;
    const { timeBudget } = this.#dependencies;
    if (!isSliceable || timeBudget === null || !isLargeRequest(usage)) return decodeFrom(schema, apiVersion, reader);
    return runTimeSliced(usage.charged(decodeInSteps(schema, apiVersion, reader)), timeBudget);
  }

  #handle(request: ValueOf<Req>): PendingReply {
    const context = this.#context;
    const { apiKey, handler, isIdentifying } = this.#api;
    const { interceptor, presence } = this.#dependencies.interception;
    this.#dependencies.monitor?.decoded(this.#api, request, context);

    let response: InputOf<Res> | null | Promise<InputOf<Res> | null>;
    try {
      this.#authorize(request);
      if (isIdentifying) presence?.saw(apiKey, request, context);
      handler.received?.(request, context);
      response =
        interceptor === null ? handler.handle(request, context) : interceptor.handle(handler, request, context);
    } catch (error) {
      return this.#fail(request, error);
    }

    if (response instanceof Promise) return this.#awaitHandler(request, response);
    const reply = this.#succeed(request, response);
    context.times?.handled();
    return reply;
  }

  #authorize(request: ValueOf<Req>): void {
    const { connection } = this.#context;
    if (connection.loginPhase !== undefined) enforceLogin(this.#api.apiKey, connection);
    enforceAccess(this.#api.handler.access, request, this.#context);
  }

  /** The time that a handler waits, such as for replication, does not count towards the client's quota. */
  #awaitHandler(request: ValueOf<Req>, pending: Promise<InputOf<Res> | null>): Promise<Reply> {
    this.#context.times?.handled();
    this.#context.usage.pause();
    this.#dependencies.interception.pendingCounts[this.#api.apiKey]!++;

    return pending.then(
      (response) => this.#resume(() => this.#succeed(request, response)),
      (error: unknown) => this.#resume(() => this.#fail(request, error)),
    );
  }

  #resume(complete: () => PendingReply): PendingReply {
    this.#dependencies.interception.pendingCounts[this.#api.apiKey]!--;
    this.#context.usage.resume();
    const reply = complete();
    this.#context.times?.answered();
    return reply;
  }

  /** `response` is null if the client expects none, as with acks=0. */
  #succeed(request: ValueOf<Req>, response: InputOf<Res> | null): PendingReply {
    try {
      this.#observe(request, response);
      const reply = this.#respond(response);
      return reply instanceof Promise ? reply.catch((error: unknown) => this.#fail(request, error)) : reply;
    } catch (error) {
      return this.#fail(request, error);
    }
  }

  #observe(request: ValueOf<Req>, response: InputOf<Res> | null): void {
    const { apiKey, isIdentifying } = this.#api;
    const { interception, observers } = this.#dependencies;
    if (isIdentifying) interception.presence?.responded(apiKey, request, response, this.#context);
    if (response !== null) observers?.get(apiKey)?.(request, response, this.#context);
  }

  #respond(response: InputOf<Res> | null): PendingReply {
    const { times, usage } = this.#context;
    if (response !== null && !this.#api.handler.exemptFromQuota) {
      usage.throttleTimeMs = Math.max(usage.throttleTimeMs, this.#dependencies.quotas.chargeTime(this.#context));
    }
    const { throttleTimeMs } = usage;
    if (times !== null && times !== undefined) times.throttleMs = throttleTimeMs;

    if (response === null) return throttleTimeMs === 0 ? null : { throttled: null, throttleTimeMs };
    // The encoder ignores the throttle time if the response has no such field.
    return this.#encode(throttleTimeMs === 0 ? response : { ...response, throttleTimeMs });
  }

  #encode(response: InputOf<Res>): PendingReply {
    const context = this.#context;
    const { response: schema, isSliceable } = this.#api;
    const { timeBudget } = this.#dependencies;
    if (!isSliceable || timeBudget === null || !isLargeResponse(response, context.usage)) {
      return this.#replyOf(frameResponse(schema, context, response), response);
    }

    const frame = runTimeSliced(frameResponseInSteps(schema, context, response), timeBudget);
    return Promise.resolve(frame).then((chunks) => this.#replyOf(chunks, response));
  }

  /** Says what the connection does after it has sent the frame: continue, close, or wait for the throttle time. */
  #replyOf(frame: Buffer[], response: InputOf<Res>): Reply {
    const { name, handler, errorCodes } = this.#api;
    const { times, usage } = this.#context;
    if (times !== null && times !== undefined) this.#dependencies.monitor?.responded(name, response, errorCodes, times);

    const close = handler.reasonToClose?.(response) ?? null;
    if (close !== null) return { close, lastResponse: frame };
    const { throttleTimeMs } = usage;
    return throttleTimeMs === 0 ? frame : { throttled: frame, throttleTimeMs };
  }

  #fail(request: ValueOf<Req>, error: unknown): PendingReply {
    if (error instanceof ReplacedResponse) return this.#replace(request, error);
    if (error instanceof KafkaError) {
      return this.#respondWithError(request, error.error, error.message === error.error ? null : error.message);
    }
    if (error instanceof PackageLoadError)
      return this.#respondWithError(request, 'UNKNOWN_SERVER_ERROR', error.message);
    this.#dependencies.unexpected(error, this.#api.name, request, this.#context);
    return this.#respondWithError(request, 'UNKNOWN_SERVER_ERROR', UNEXPECTED_ERROR_MESSAGE);
  }

  /** Closes the connection if there is no error response, so that the client still notices the failure. */
  #respondWithError(request: ValueOf<Req>, error: ErrorName, message: string | null): PendingReply {
    const { name, handler } = this.#api;
    const cause = message === null ? error : `${error} (${message})`;
    const close: Reply = { close: `${name} request failed with ${cause} and has no response`, error };
    const failedAgain = (second: unknown): Reply => {
      this.#dependencies.unexpected(second, name, request, this.#context);
      return close;
    };

    try {
      const response = handler.failed(request, error, message, this.#context);
      this.#observe(request, response);
      const reply = response === null ? close : this.#respond(response);
      return reply instanceof Promise ? reply.catch(failedAgain) : reply;
    } catch (second) {
      return failedAgain(second);
    }
  }

  /** A fault has replaced or dropped the response. The observers still see what the handler did. */
  #replace(request: ValueOf<Req>, { original, replacement, message }: ReplacedResponse): PendingReply {
    try {
      if (original !== null) this.#dependencies.observers?.get(this.#api.apiKey)?.(request, original, this.#context);
      return replacement === null ? { close: message } : this.#respond(replacement as InputOf<Res>);
    } catch (error) {
      return this.#fail(request, error);
    }
  }

  #refuseUndecodable(error: unknown): PendingReply {
    const { apiVersion, connection } = this.#context;
    const subject = `${this.#api.name} request (version ${apiVersion})`;
    if (!(error instanceof ElementLimitError)) {
      return { close: `${subject} that cannot be decoded: ${errorMessage(error)}` };
    }

    // Without the request's items, only a response with an error and a message of its own can say what happened.
    const canExplain = includesVersion(this.#api.response.fields['errorMessage']?.versions ?? 'none', apiVersion);
    if (!canExplain || connection.loginPhase !== undefined) {
      return { close: `${subject} that is too large: ${error.message}` };
    }

    const refusal: Readonly<Record<string, unknown>> = {
      errorCode: errorCode('INVALID_REQUEST'),
      errorMessage: `The request is too large: ${error.message}. Split it into smaller ones.`,
    };
    return this.#respond(refusal as InputOf<Res>); // The response has both fields.
  }
}

/** Before a SASL login has succeeded, only the ApiVersions request that precedes the handshake is served. */
function enforceLogin(apiKey: number, { loginPhase }: ConnectionContext): void {
  if (loginPhase === 'handshake' && apiKey === apiVersionsRequest.apiKey) return;
  throw new KafkaError('ILLEGAL_SASL_STATE', 'Finish the SASL authentication before sending other requests.');
}
