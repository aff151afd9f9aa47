/** An abstraction of an outgoing socket, so that a simulation can substitute its own network. */
import { connect } from 'node:net';

export interface SocketEvents {
  connected(): void;
  data(chunk: Buffer): void;
  /**
   * Called once, as the last event. `reason` is text for a log line. `isRefused` means that the host is reachable but
   * no process listens on the port; a slow or paused process does not refuse connections.
   */
  closed(reason: string, isRefused: boolean): void;
}

export interface NodeSocket {
  write(chunks: readonly Buffer[]): void;
  /** Closes at once; no event follows. */
  destroy(): void;
}

export type NodeSocketFactory = (
  address: { readonly host: string; readonly port: number },
  events: SocketEvents,
) => NodeSocket;

/** Opens a real TCP connection. */
export const openNodeSocket: NodeSocketFactory = ({ host, port }, events) => {
  const socket = connect({ host, port, noDelay: true, keepAlive: true });
  let failure: Error | null = null;
  let over = false;
  socket.on('connect', () => events.connected());
  socket.on('data', (chunk: Buffer) => events.data(chunk));
  socket.on('error', (error) => {
    failure = error;
  });
  socket.on('close', () => {
    if (over) return;
    over = true;
    events.closed(failure?.message ?? 'the connection was closed', failure !== null && isRefusal(failure));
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
  };
};

/** Whether the connection was refused. If the host name has several addresses, all of them must have refused. */
function isRefusal(error: NodeJS.ErrnoException): boolean {
  const errors: readonly NodeJS.ErrnoException[] = error instanceof AggregateError ? error.errors : [error];
  return errors.every(({ code }) => code === 'ECONNREFUSED');
}
