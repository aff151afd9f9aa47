/**
 * A connection to a Kafka listener that began with an HTTP method.
 *
 *   socket <-> HttpConnection <-> stream <-> HTTP server
 *
 * The HTTP server gets a stream of its own and never the socket. Given a TCP socket, Node's HTTP parser would read from
 * its handle directly, which would bypass the bytes that were already read, the idle timeout and the accounting of
 * response memory. The stream also works for TLS and for simulated sockets.
 */
import { Duplex } from 'node:stream';
import type { Timer, TimerHandle } from '../base/clock.ts';
import type { ConnectionContext } from '../wire/connection-context.ts';
import type { ClientSocket } from './listening-socket.ts';

/** The HTTP server's side of one connection. */
export interface HttpHandler {
  /** Whether a request is being served, in which case the connection is not idle. */
  isBusy(): boolean;
  /** Ends the stream once the request in flight has its response. */
  drain(): void;
}

export interface HttpService {
  serve(stream: Duplex, peer: ConnectionContext): HttpHandler;
  /** Returns the whole response for a client that sends plain HTTP to a TLS listener. */
  tlsRequired(): string;
}

export interface HttpConnectionOptions {
  readonly socket: ClientSocket;
  readonly peer: ConnectionContext;
  /** The bytes that have already been read from the socket. */
  readonly head: Buffer;
  readonly isInputEnded: boolean;
  readonly service: Pick<HttpService, 'serve'>;
  readonly timer: Timer;
  /** Called after every read and write. */
  readonly onActivity: () => void;
}

/**
 * How long input is discarded after the last response. Closing a socket with unread input resets the connection, and a
 * client that is still sending a refused body would then lose the response.
 */
const LINGER_MS = 1000;

export class HttpConnection {
  readonly #socket: ClientSocket;
  readonly #timer: Timer;
  readonly #handler: HttpHandler;
  #isEnding = false;
  #isDraining = false;
  #linger: TimerHandle | null = null;

  constructor({ socket, peer, head, isInputEnded, service, timer, onActivity }: HttpConnectionOptions) {
    this.#socket = socket;
    this.#timer = timer;
    const stream = new Duplex({
      read: () => void socket.resume(),
      writev: (chunks, done) => {
        socket.cork();
        for (const { chunk } of chunks) socket.write(chunk);
        socket.uncork();
        onActivity();
        if (socket.writableNeedDrain) socket.once('drain', () => done());
        else done();
      },
      final: () => this.#end(),
      destroy: (_error, done) => {
        socket.destroy();
        done(null);
      },
    });
    socket.on('data', (chunk: Buffer) => {
      onActivity();
      if (!this.#isEnding && !stream.push(chunk)) socket.pause();
    });
    socket.on('end', () => stream.push(null));
    socket.on('close', () => {
      this.#linger?.cancel();
      stream.destroy();
    });
    stream.push(head);
    if (isInputEnded) stream.push(null);
    this.#handler = service.serve(stream, peer);
  }

  get isBusy(): boolean {
    return this.#handler.isBusy();
  }

  drain(): void {
    this.#isDraining = true;
    if (this.#linger === null) this.#handler.drain();
    else this.#socket.destroy();
  }

  #end(): void {
    const socket = this.#socket;
    this.#isEnding = true;
    socket.resume();
    socket.end(() => {
      if (this.#isDraining || socket.readableEnded || socket.destroyed) socket.destroy();
      else this.#linger = this.#timer.schedule(LINGER_MS, () => socket.destroy());
    });
  }
}
