/** An abstraction of an outgoing socket, so that a simulation can substitute its own network. */
import { connect, isIP, type LookupFunction, type Socket } from 'node:net';
import { coalescedLookup } from './host-lookup.ts';
import { type ClientTls, tlsErrorText, verificationOptions } from './tls-context.ts';
import { explainRefusal } from './tls-refusals.ts';

export interface SocketEvents {
  /**
   * Called when the socket is ready for requests: after the server has been verified (TLS) and after the login (SASL).
   * If the SASL session has a limited lifetime, requests may be sent until `usableUntilMs` on the monotonic clock.
   */
  connected(usableUntilMs?: number): void;
  data(chunk: Buffer): void;
  /**
   * Called once, as the last event. `reason` is text for a log line. `isRefused` means that the host is reachable but
   * no process listens on the port; a slow or paused process does not refuse connections. `error` is the socket's own
   * error, if it had one.
   */
  closed(reason: string, isRefused: boolean, error?: NodeJS.ErrnoException): void;
}

export interface NodeSocket {
  write(chunks: readonly Buffer[]): void;
  /** Closes at once; no event follows. */
  destroy(): void;
  /** Returns both ends of a connected socket. Only a real socket has this method. */
  endpoints?(): { readonly local: SocketAddress; readonly remote: SocketAddress };
}

export interface SocketAddress {
  readonly host: string;
  readonly port: number;
  /** The connection is plaintext if this is omitted. */
  readonly tls?: ClientTls | undefined;
  /** The host that TLS verifies in the certificate, if that is not `host`. */
  readonly verifiedHost?: string | undefined;
  /** Replaces the system's resolver. */
  readonly lookup?: LookupFunction;
}

export type NodeSocketFactory = (address: SocketAddress, events: SocketEvents) => NodeSocket;

/** Opens a real TCP connection. */
export const openNodeSocket: NodeSocketFactory = (address, events) => {
  const { host, port, tls, lookup = coalescedLookup } = address;
  const socket =
    tls === undefined ? connect({ host, port, lookup, noDelay: true, keepAlive: true }) : connectTls(address, tls);
  if (tls !== undefined) explainRefusal(socket, tls.context);
  let failure: Error | null = null;
  let over = false;
  socket.on(tls === undefined ? 'connect' : 'secureConnect', () => events.connected());
  socket.on('data', (chunk: Buffer) => events.data(chunk));
  socket.on('error', (error) => {
    failure ??= error;
    // The socket is destroyed explicitly, because a TLS socket stays open after a fatal alert.
    socket.destroy();
  });
  socket.on('close', () => {
    if (over) return;
    over = true;
    if (failure === null) events.closed('the connection was closed', false);
    else events.closed(attemptsOf(failure).map(tlsErrorText).join('; '), isRefusal(failure), failure);
  });
  return {
    write: (chunks) => {
      socket.cork();
      for (const chunk of chunks) socket.write(chunk);
      socket.uncork();
    },
    destroy: () => {
      over = true;
      socket.destroy();
    },
    endpoints: () => ({
      local: { host: socket.localAddress ?? '', port: socket.localPort ?? 0 },
      remote: { host: socket.remoteAddress ?? '', port: socket.remotePort ?? 0 },
    }),
  };
};

function connectTls(address: SocketAddress, tls: ClientTls): Socket {
  const { host, port, verifiedHost = host, lookup = coalescedLookup } = address;
  // The server name extension must not hold an IP address (RFC 6066).
  const serverName = isIP(verifiedHost) === 0 ? { servername: verifiedHost } : {};
  return process
    .getBuiltinModule('node:tls')
    .connect({ host, port, lookup, ...serverName, ...verificationOptions(tls, verifiedHost) })
    .setNoDelay(true)
    .setKeepAlive(true);
}

/** Whether the connection was refused. If the host name has several addresses, all of them must have refused. */
function isRefusal(error: NodeJS.ErrnoException): boolean {
  return attemptsOf(error).every(({ code }) => code === 'ECONNREFUSED');
}

/** The error for a host with several addresses has no message of its own. */
function attemptsOf(error: NodeJS.ErrnoException): readonly NodeJS.ErrnoException[] {
  return error instanceof AggregateError ? error.errors : [error];
}
