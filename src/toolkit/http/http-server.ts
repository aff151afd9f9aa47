/** Runs Node's HTTP server on the connections that the Kafka listeners hand over. The server binds no port itself. */
import type { IncomingMessage, Server, ServerResponse } from 'node:http';
import type { Duplex } from 'node:stream';
import type { Timer } from '../../base/clock.ts';
import type { HttpHandler } from '../../net/http-connection.ts';
import type { ConnectionContext } from '../../wire/connection-context.ts';
import type { Exchange } from './http-session.ts';
import { HEADERS_TIMEOUT_MS, HttpSession } from './http-session.ts';
import { type ErrorResponse, HttpError, send } from './responses.ts';

/** It leaves room for a group ID of Kafka's maximum length in the path. */
const HEADER_BYTES_MAX = 64 * 1024;
/** Clients are told a shorter keep-alive time than the real one, so that none sends a request as the server closes. */
const KEEP_ALIVE_MARGIN_MS = 5000;

/** A service behind the server. It brings its own routes, media types and error format. */
export interface ExchangeHandler {
  /** Sends the response, or rejects. */
  serve(exchange: Exchange): Promise<void>;
  /** Formats a rejection of `serve`, or the HttpError for input that is not valid HTTP. It must not throw. */
  errorResponse(error: unknown): ErrorResponse;
}

export class HttpServer {
  readonly #server: Server;
  readonly #timer: Timer;
  readonly #sessions = new WeakMap<Duplex, HttpSession>();

  /** `handlerOf` chooses among several services. `handler` then only formats the errors for input that is not HTTP. */
  constructor(handler: ExchangeHandler, timer: Timer, handlerOf = (_request: IncomingMessage) => handler) {
    const onRequest = (request: IncomingMessage, response: ServerResponse): void =>
      this.#sessions
        .get(request.socket)
        ?.add(request, response, (exchange) => void handle(handlerOf(request), exchange));
    this.#timer = timer;
    this.#server = process.getBuiltinModule('node:http').createServer({
      maxHeaderSize: HEADER_BYTES_MAX,
      keepAliveTimeout: HEADERS_TIMEOUT_MS - KEEP_ALIVE_MARGIN_MS,
      // The guards check the Host header, and their error is JSON.
      requireHostHeader: false,
      insecureHTTPParser: false,
    });
    this.#server.on('request', onRequest);
    // With this listener, Node leaves "100 Continue" to the handler, which sends it only if it will read the body.
    this.#server.on('checkContinue', onRequest);
    this.#server.on('clientError', (error: NodeJS.ErrnoException, stream) =>
      this.#sessions.get(stream)?.refuse(handler.errorResponse(parseFailure(error))),
    );
  }

  serve(stream: Duplex, peer: ConnectionContext): HttpHandler {
    const session = new HttpSession(stream, peer, this.#timer);
    this.#sessions.set(stream, session);
    this.#server.emit('connection', stream);
    return session;
  }
}

async function handle(handler: ExchangeHandler, exchange: Exchange): Promise<void> {
  const { request, response, disconnected } = exchange;
  try {
    await handler.serve(exchange);
  } catch (error) {
    const { status, body, headers } = handler.errorResponse(error);
    if (disconnected.aborted || response.headersSent) {
      response.destroy();
      return;
    }
    // Node would otherwise read the rest of a refused body, however long it is.
    if (!request.complete) response.setHeader('connection', 'close');
    send(response, status, body, headers);
  }
}

function parseFailure({ code, message }: NodeJS.ErrnoException): HttpError {
  const advice = code === 'HPE_INVALID_URL' ? ' Percent-encode the characters of the URL that are not ASCII.' : '';
  return code === 'HPE_HEADER_OVERFLOW'
    ? new HttpError(431, 'OTTLA_LIMIT_EXCEEDED', `The URL and headers are longer than ${HEADER_BYTES_MAX} bytes.`)
    : new HttpError(400, 'OTTLA_INVALID_ARGUMENT', `The request is not valid HTTP/1.1 (${message}).${advice}`);
}
