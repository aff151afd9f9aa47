/**
 * The point at which the control API intercepts requests, in order to inject faults and to hold clients during a reset.
 * It lies after the login and the authorization of the whole request, and directly before the handler.
 */
import type { InputOf, MessageSchema, ValueOf } from '../../wire/schema.ts';
import type { Handler, RequestContext } from '../handler.ts';
import type { ClientPresence } from './client-presence.ts';

export interface Interceptor {
  /** Runs in place of `handler.handle`. It may also throw a ReplacedResponse. */
  handle<Req extends MessageSchema, Res extends MessageSchema>(
    handler: Handler<Req, Res>,
    request: ValueOf<Req>,
    context: RequestContext,
  ): InputOf<Res> | null | Promise<InputOf<Res> | null>;
  /** Called when the listeners close. The interceptor must not make any request wait from then on. */
  close(): void;
}

/** All of Kafka's API keys are below this number. */
const API_KEY_LIMIT = 256;

export class Interception {
  interceptor: Interceptor | null = null;
  /** It sees a request before the interceptor, so a client counts as connected while its request is held. */
  presence: ClientPresence | null = null;
  /**
   * The number of requests whose response is outstanding, by API key. It is kept even without an interceptor, because a
   * reset must wait for requests that began before it did.
   */
  readonly pendingCounts = new Int32Array(API_KEY_LIMIT);
}

/** Makes dispatch send a response other than the handler's. Observers see only what the handler really did. */
export class ReplacedResponse extends Error {
  /** The handler's response, or null if it has none or did not run. */
  readonly original: object | null;
  /** Null closes the connection, with `reason` in the log. */
  readonly replacement: object | null;

  constructor(reason: string, responses: { original?: object | null; replacement?: object | null } = {}) {
    super(reason);
    this.original = responses.original ?? null;
    this.replacement = responses.replacement ?? null;
  }
}
