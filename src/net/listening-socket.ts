/** A port that is listened on, behind functions, so that a simulation can put its own network there. */
import { connect, createServer, type Socket } from 'node:net';
import type { Duplex } from 'node:stream';
import { type ShortCuts, withShortCuts } from './socket-fast-path.ts';

/** What the server's side uses of a TCP socket. */
export type ClientSocket = Duplex &
  Partial<ShortCuts> &
  Pick<Socket, 'remoteAddress' | 'remotePort' | 'localAddress' | 'localPort'> & { resetAndDestroy(): void };

export interface ListenEvents {
  connected(socket: ClientSocket): void;
  /** While accepting; those who are connected go on. */
  failed(error: Error): void;
}

export interface ListeningSocket {
  readonly port: number;
  /** Resolves when the port is free and all its connections are closed. */
  close(): Promise<void>;
}

/** An empty host is every address; port 0 any free one. Rejects with an error of Node's, with its `code`. */
export type Listen = (
  address: { readonly host: string; readonly port: number; readonly backlog: number },
  events: ListenEvents,
) => Promise<ListeningSocket>;

/** Both directions of a socket; above it a reply waits for the client to read. */
const SOCKET_HIGH_WATER_MARK = 64 * 1024;

/**
 * Whether somebody accepts connections there. Who listens on all addresses has this one, too: Linux says so when it is to be bound, others
 * let both listen, and the newcomer gets the other's clients.
 */
export function isServed(host: string, port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = connect({ host, port });
    socket.once('error', () => resolve(false));
    socket.once('connect', () => {
      socket.destroy();
      resolve(true);
    });
  });
}

/** TCP. */
export const listenTcp: Listen = async ({ host, port, backlog }, events) => {
  const isLoopback = host === '127.0.0.1' || host === '::1';
  if (process.platform !== 'linux' && isLoopback && port !== 0 && (await isServed(host, port))) {
    throw Object.assign(new Error(`address already in use ${host}:${port}`), { code: 'EADDRINUSE' });
  }
  const server = createServer(
    { allowHalfOpen: true, noDelay: true, keepAlive: true, highWaterMark: SOCKET_HIGH_WATER_MARK },
    (socket) => events.connected(withShortCuts(socket)),
  );
  return new Promise((resolve, reject) => {
    server.once('error', reject);
    server.listen({ ...(host === '' ? {} : { host }), port, backlog }, () => {
      server.off('error', reject);
      server.on('error', (error) => events.failed(error));
      const address = server.address();
      resolve({
        port: address !== null && typeof address === 'object' ? address.port : 0,
        close: () => new Promise((closed) => server.close(() => closed())),
      });
    });
  });
};
