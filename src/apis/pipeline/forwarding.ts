/**
 * Routes requests that only the active controller can handle (KIP-590). A request is handled locally if the active
 * controller is in this process, and forwarded in an Envelope otherwise. If the controller loses its leadership before
 * the result is committed, the request is retried on its successor.
 */

import { errorCode, KafkaError } from '../../wire/errors.ts';
import { describeQuorumRequest } from '../../wire/schema/describe-quorum.ts';
import type { InputOf, MessageSchema, ValueOf } from '../../wire/schema.ts';
import type { Handler, RequestContext } from '../handler.ts';
import { deferredAccess, enforceAccess } from './access.ts';
import { errorCodesOf } from './response-errors.ts';

export interface Forwarding {
  /**
   * Calls `here` if the active controller is in this process, and `elsewhere` otherwise. The call is retried for as
   * long as it rejects with NOT_CONTROLLER. Rejects with REQUEST_TIMED_OUT if no controller responds in time.
   */
  atActiveController<T>(routes: { readonly here: () => Promise<T>; readonly elsewhere: () => Promise<T> }): Promise<T>;
  /**
   * Makes one attempt to send the request to a remote active controller. Rejects with a KafkaError, which is
   * NOT_CONTROLLER if there is no such controller.
   */
  forward<Req extends MessageSchema, Res extends MessageSchema>(
    exchange: { readonly request: Req; readonly response: Res },
    body: ValueOf<Req>,
    context: RequestContext,
  ): Promise<InputOf<Res>>;
}

/** Wraps a handler with forwarding. `beforeResponse` is awaited before a remote controller's response is returned. */
export function forwarded<Req extends MessageSchema, Res extends MessageSchema>(
  handler: Handler<Req, Res>,
  forwarding: Forwarding,
  beforeResponse: (request: ValueOf<Req>, response: InputOf<Res>) => Promise<void> = async () => undefined,
): Handler<Req, Res> {
  const { handle } = ofActiveController(handler);
  return {
    ...handler,
    // As in Kafka, the active controller authorizes the request, because it has the newest ACLs.
    access: deferredAccess(handler.access),
    handle: (request, context) =>
      forwarding.atActiveController<InputOf<Res> | null>({
        here: async () => {
          enforceAccess(handler.access, request, context);
          return handle(request, context);
        },
        elsewhere: async () => {
          const response = await forwarding.forward(handler, request, context);
          await beforeResponse(request, response);
          // The controller tracks the mutation quota, but this broker throttles the client (KIP-599).
          if ('throttleTimeMs' in response) context.usage.throttleTimeMs = Number(response.throttleTimeMs);
          return response;
        },
      }),
  };
}

/**
 * Wraps a handler to detect that the controller is no longer active. If NOT_CONTROLLER appears anywhere in the
 * response, the response is discarded and the whole request fails. The forwarding broker then retries the request, so
 * the client never sees that error.
 */
export function ofActiveController<Req extends MessageSchema, Res extends MessageSchema>(
  handler: Handler<Req, Res>,
): Handler<Req, Res> {
  const errorCodes = errorCodesOf(handler.response);
  // On a standby controller, DescribeQuorum fails with NOT_LEADER_OR_FOLLOWER instead of NOT_CONTROLLER.
  const refusal = errorCode(
    handler.request.apiKey === describeQuorumRequest.apiKey ? 'NOT_LEADER_OR_FOLLOWER' : 'NOT_CONTROLLER',
  );
  return {
    ...handler,
    async handle(request, context) {
      const response = await handler.handle(request, context);
      let isRefused = false;
      errorCodes(response ?? {}, (code) => {
        isRefused ||= code === refusal;
      });
      if (isRefused) throw new KafkaError('NOT_CONTROLLER');
      return response;
    },
    failed: (request, error, message, context) =>
      error === 'NOT_CONTROLLER' ? null : handler.failed(request, error, message, context),
  };
}
