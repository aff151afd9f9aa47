/** An abstraction of a listening port, so that a simulation can substitute its own network. */
import { connect, createServer, type Socket } from 'node:net';
import type { Duplex } from 'node:stream';

/** The parts of a TCP socket that the server uses. */
export type ClientSocket = Duplex &
  Pick<Socket, 'remoteAddress' | 'remotePort' | 'localAddress' | 'localPort'> & { resetAndDestroy(): void };

export interface ListenEvents {
  connected(socket: ClientSocket): void;
  /** Called when accepting a connection fails. Existing connections are not affected. */
  failed(error: Error): void;
}

export interface ListeningSocket {
  readonly port: number;
  /** Resolves when the port is free and all its connections are closed. */
  close(): Promise<void>;
}

/** An empty host binds all addresses, and port 0 selects a free port. Rejects with Node's error, which has a `code`. */
export type Listen = (
  address: { readonly host: string; readonly port: number; readonly backlog: number },
  events: ListenEvents,
) => Promise<ListeningSocket>;

/**
 * The stream buffer size of an accepted socket, for both reading and writing. When more output than this is buffered,
 * the connection waits for the client to read.
 */
const SOCKET_HIGH_WATER_MARK = 64 * 1024;

const WILDCARD_HOSTS: ReadonlySet<string> = new Set(['', '0.0.0.0', '::']);
/** A port of this machine responds at once, unless a firewall drops the packets. */
const CONNECT_TIMEOUT_MS = 1000;

/** Whether a server accepts connections at this address of this machine. */
export function isServed(host: string, port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = connect({ host: WILDCARD_HOSTS.has(host) ? '127.0.0.1' : host, port, timeout: CONNECT_TIMEOUT_MS });
    const finish = (served: boolean): void => {
      socket.destroy();
      resolve(served);
    };
    socket.once('error', () => finish(false));
    socket.once('timeout', () => finish(false));
    socket.once('connect', () => {
      // If the kernel picks the same port for the client's end, the socket connects to itself. A reset frees that port.
      const isItself = socket.localPort === port;
      if (isItself) socket.resetAndDestroy();
      finish(!isItself);
    });
  });
}

/** Listens on a real TCP port. */
export const listenTcp: Listen = async ({ host, port, backlog }, events) => {
  const isLoopback = host === '127.0.0.1' || host === '::1';
  // Another server may listen on the wildcard address with the same port. On Linux, binding a specific address then
  // fails. Other systems allow the bind, so without this check the new listener would take over that server's clients.
  if (process.platform !== 'linux' && isLoopback && port !== 0 && (await isServed(host, port))) {
    // The error has the fields of Node's own, by which callers find the port's holder and the way out.
    throw Object.assign(new Error(`address already in use ${host}:${port}`), {
      code: 'EADDRINUSE',
      syscall: 'listen',
      address: host,
      port,
    });
  }
  const server = createServer(
    { allowHalfOpen: true, noDelay: true, keepAlive: true, highWaterMark: SOCKET_HIGH_WATER_MARK },
    (socket) => events.connected(socket),
  );
  return new Promise((resolve, reject) => {
    server.once('error', reject);
    server.listen({ ...(host === '' ? {} : { host }), port, backlog }, () => {
      server.off('error', reject);
      server.on('error', (error) => events.failed(error));
      try {
        const address = server.address();
        resolve({
          port: address !== null && typeof address === 'object' ? address.port : 0,
          close: () => new Promise((closed) => server.close(() => closed())),
        });
      } catch (error) {
        server.close(() => reject(error));
      }
    });
  });
};
