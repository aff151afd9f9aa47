/**
 * What only the active controller can decide goes to it, wherever it is (KIP-590): here it is handled where the active
 * controller is of this process, and sent on in an Envelope where it is not. Who ceases to be the active controller before its
 * answer is committed has not answered; the next one is asked.
 */
import { errorCode, KafkaError } from '../../wire/errors.ts';
import { describeQuorumRequest } from '../../wire/schema/describe-quorum.ts';
import type { InputOf, MessageSchema, ValueOf } from '../../wire/schema.ts';
import type { Handler, RequestContext } from '../handler.ts';
import { errorCodesOf } from './response-errors.ts';

export interface Forwarding {
  /**
   * `here` where the active controller is of this process, else `elsewhere`; again while they reject with NOT_CONTROLLER.
   * Rejects with REQUEST_TIMED_OUT when no controller has answered in time.
   */
  atActiveController<T>(ways: { readonly here: () => Promise<T>; readonly elsewhere: () => Promise<T> }): Promise<T>;
  /** Asks the active controller of another process, once. Rejects with KafkaError, NOT_CONTROLLER where there is none. */
  forward<Req extends MessageSchema, Res extends MessageSchema>(
    exchange: { readonly request: Req; readonly response: Res },
    body: ValueOf<Req>,
    context: RequestContext,
  ): Promise<InputOf<Res>>;
}

/** `answered` runs before the client hears the answer of a controller elsewhere. */
export function forwarded<Req extends MessageSchema, Res extends MessageSchema>(
  handler: Handler<Req, Res>,
  forwarding: Forwarding,
  answered: (request: ValueOf<Req>, answer: InputOf<Res>) => Promise<void> = async () => undefined,
): Handler<Req, Res> {
  const { handle } = ofActiveController(handler);
  return {
    ...handler,
    handle: (request, context) =>
      forwarding.atActiveController<InputOf<Res> | null>({
        here: async () => handle(request, context),
        elsewhere: async () => {
          const answer = await forwarding.forward(handler, request, context);
          await answered(request, answer);
          // The controller counts what is changed; the client waits for it here (KIP-599).
          if ('throttleTimeMs' in answer) context.usage.throttleTimeMs = Number(answer.throttleTimeMs);
          return answer;
        },
      }),
  };
}

/**
 * Fails with NOT_CONTROLLER, and then has no answer, where the answer says so of anything in it: that is for whoever sent the
 * request on, not for the client.
 */
export function ofActiveController<Req extends MessageSchema, Res extends MessageSchema>(
  handler: Handler<Req, Res>,
): Handler<Req, Res> {
  const errorCodes = errorCodesOf(handler.response);
  // The quorum's leader is the active controller, and this API has the quorum's words for it.
  const refusal = errorCode(
    handler.request.apiKey === describeQuorumRequest.apiKey ? 'NOT_LEADER_OR_FOLLOWER' : 'NOT_CONTROLLER',
  );
  return {
    ...handler,
    async handle(request, context) {
      const answer = await handler.handle(request, context);
      let isRefused = false;
      errorCodes(answer ?? {}, (code) => {
        isRefused ||= code === refusal;
      });
      if (isRefused) throw new KafkaError('NOT_CONTROLLER');
      return answer;
    },
    failed: (request, error, message, context) =>
      error === 'NOT_CONTROLLER' ? null : handler.failed(request, error, message, context),
  };
}
