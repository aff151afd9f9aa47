/** The TCP transport of the test KDC (RFC 4120, section 7.2.2). Each message follows its length in four bytes. */
import { createServer, type Server, type Socket } from 'node:net';
import type { Timer } from '../base/clock.ts';
import { errorMessage } from '../base/error-text.ts';
import { frameBytes } from '../wire/message-framing.ts';
import { FrameDecoder, FrameError } from './frame-decoder.ts';

export const KDC_HOST = '127.0.0.1';

export interface KdcServerOptions {
  readonly port: number;
  readonly requestBytesMax: number;
  /** At this limit, a new connection closes the oldest one, so that idle connections cannot keep clients out. */
  readonly connectionsMax: number;
  /** The time that a connection has to send its request and read the response. */
  readonly idleMsMax: number;
  readonly timer: Timer;
  handle(request: Buffer): Buffer;
  onRefusal(cause: string): void;
}

/** Its port does not keep the process alive, because the KDC is of no use without its brokers. */
export class KdcServer {
  readonly #options: KdcServerOptions;
  readonly #server: Server;
  readonly #sockets = new Set<Socket>();

  private constructor(options: KdcServerOptions) {
    this.#options = options;
    this.#server = createServer({ noDelay: true }, (socket) => this.#accept(socket)).unref();
  }

  /** Rejects with Node's error, which has a `code`. */
  static listen(options: KdcServerOptions): Promise<KdcServer> {
    const kdc = new KdcServer(options);
    return new Promise((resolve, reject) => {
      // The listener stays, because a later failure to accept one connection must not end the process.
      kdc.#server.on('error', reject).listen(options.port, KDC_HOST, () => resolve(kdc));
    });
  }

  /** Resolves when the port is free and all connections are closed. */
  close(): Promise<void> {
    for (const socket of this.#sockets) socket.destroy();
    return new Promise((resolve) => this.#server.close(() => resolve()));
  }

  #accept(socket: Socket): void {
    const { connectionsMax, idleMsMax, timer, requestBytesMax, handle, onRefusal } = this.#options;
    const [oldest] = this.#sockets;
    if (oldest !== undefined && this.#sockets.size >= connectionsMax) this.#sockets.delete(oldest.destroy());
    this.#sockets.add(socket);
    const timeout = timer.schedule(idleMsMax, () => socket.destroy());
    socket.on('error', () => socket.destroy());
    socket.on('close', () => {
      timeout.cancel();
      this.#sockets.delete(socket);
    });
    const decoder = new FrameDecoder(requestBytesMax);
    socket.on('data', (chunk: Buffer) => {
      try {
        decoder.push(chunk);
        const request = decoder.next();
        if (request === null) return;
        const response = Buffer.concat(frameBytes(handle(request)));
        // Like MIT's KDC, this serves one request per connection, which bounds the work that a connection can cause.
        socket.pause().end(response, () => socket.destroy());
      } catch (error) {
        socket.destroy();
        onRefusal(
          error instanceof FrameError
            ? `the request is not a Kerberos message of at most ${requestBytesMax} bytes`
            : `the request could not be handled: ${errorMessage(error)}`,
        );
      }
    });
  }
}
