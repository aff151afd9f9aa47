/** The requests of one HTTP connection: their order, the time limit for their headers, and their end at shutdown. */
import type { IncomingMessage, ServerResponse } from 'node:http';
import type { Duplex } from 'node:stream';
import type { Timer, TimerHandle } from '../../base/clock.ts';
import { type ClientMessage, clientChannel } from '../../net/client-channel.ts';
import type { HttpHandler } from '../../net/http-connection.ts';
import type { ConnectionContext } from '../../wire/connection-context.ts';
import { TestkitError } from '../public/errors.ts';
import { type ErrorResponse, rawErrorResponse } from './responses.ts';

/** One request with its response. */
export interface Exchange {
  readonly request: IncomingMessage;
  readonly response: ServerResponse;
  readonly peer: ConnectionContext;
  /** Aborts when the client has disconnected. The reason is a TestkitError. */
  readonly disconnected: AbortSignal;
  /** Aborts at the same time, and also when the broker begins to stop. The reason is a TestkitError. */
  readonly interrupted: AbortSignal;
}

/**
 * The time from the start of the connection, or from the previous response, to the end of a request's headers. Node's
 * own limit applies only to a server that listens, and does not use the broker's timer.
 */
export const HEADERS_TIMEOUT_MS = 30_000;
const PIPELINED_REQUESTS_MAX = 16;

export class HttpSession implements HttpHandler {
  readonly #stream: Duplex;
  readonly #peer: ConnectionContext;
  readonly #timer: Timer;
  readonly #disconnected = new AbortController();
  readonly #interrupted = new AbortController();
  /** The requests without a complete response, oldest first. Only the first one is being served. */
  readonly #queue: { readonly response: ServerResponse; readonly start: () => void }[] = [];
  #deadline: TimerHandle | null = null;
  /** The error for invalid input, which waits for the responses to the complete requests before it. */
  #refusal: ErrorResponse | null = null;

  constructor(stream: Duplex, peer: ConnectionContext, timer: Timer) {
    this.#stream = stream;
    this.#peer = peer;
    this.#timer = timer;
    stream.once('close', () => {
      const reason = new TestkitError('OTTLA_NOT_RUNNING', 'The client has disconnected.');
      this.#deadline?.cancel();
      this.#disconnected.abort(reason);
      this.#interrupted.abort(reason);
    });
    this.#next();
  }

  isBusy(): boolean {
    return this.#queue.length > 0;
  }

  drain(): void {
    this.#interrupted.abort(new TestkitError('OTTLA_NOT_RUNNING', 'The broker has been stopped.'));
    if (!this.isBusy()) this.#stream.end();
  }

  /** Calls `serve` when all earlier requests have their responses, so that pipelined writes keep their order. */
  add(request: IncomingMessage, response: ServerResponse, serve: (exchange: Exchange) => void): void {
    if (this.#queue.length >= PIPELINED_REQUESTS_MAX) {
      this.#stream.destroy();
      return;
    }
    clientChannel.publish({ peer: this.#peer, request } satisfies ClientMessage);
    this.#deadline?.cancel();
    response.once('finish', () => {
      this.#queue.shift();
      this.#next();
    });
    const signals = { disconnected: this.#disconnected.signal, interrupted: this.#interrupted.signal };
    this.#queue.push({ response, start: () => serve({ request, response, peer: this.#peer, ...signals }) });
    if (this.#queue.length === 1) this.#next();
  }

  /** Closes the connection after input that is not valid HTTP. */
  refuse(error: ErrorResponse): void {
    if (!this.#stream.writable) return;
    const response = this.#queue[0]?.response;
    // A complete request is applied, so the client must not take the error for its response.
    if (response?.req.complete === true) this.#refusal ??= error;
    else if (response?.headersSent === true) this.#stream.destroy();
    else this.#stream.end(rawErrorResponse(error));
  }

  #next(): void {
    if (!this.#stream.writable) return;
    if (this.#interrupted.signal.aborted) this.#stream.end();
    else if (this.#refusal !== null && this.#queue[0]?.response.req.complete !== true) this.refuse(this.#refusal);
    else if (this.isBusy()) this.#queue[0]!.start();
    else this.#deadline = this.#timer.schedule(HEADERS_TIMEOUT_MS, () => this.#stream.end());
  }
}
