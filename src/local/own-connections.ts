/**
 * Recognizes the connections that the nodes of an embedded cluster open to each other. They use the same listener and
 * principal as clients do, but both ends are in this process, so their TCP endpoints identify them. No other program can
 * have the same endpoints while the connection is open.
 */
import type { NodeSocketFactory, SocketAddress } from '../net/node-socket.ts';
import { javaHost } from '../security/authorization/java-host.ts';
import type { ConnectionContext } from '../wire/connection-context.ts';

export class OwnConnections {
  readonly #open = new Set<string>();
  /**
   * Recognized connections are remembered, because a node's last requests may be handled after the node has closed its
   * socket.
   */
  readonly #recognized = new WeakSet<ConnectionContext>();

  /** Returns a factory that opens the same sockets as `openSocket`, and remembers them. */
  track(openSocket: NodeSocketFactory): NodeSocketFactory {
    return (address, events) => {
      let key: string | null = null;
      const forget = (): void => {
        if (key !== null) this.#open.delete(key);
        key = null;
      };
      const socket = openSocket(address, {
        ...events,
        connected: (...session) => {
          const ends = socket.endpoints?.();
          if (ends !== undefined) {
            key = keyOf(ends.local, ends.remote);
            this.#open.add(key);
          }
          events.connected(...session);
        },
        closed: (...cause) => {
          forget();
          events.closed(...cause);
        },
      });
      return {
        ...socket,
        destroy: () => {
          forget();
          socket.destroy();
        },
      };
    };
  }

  readonly has = (connection: ConnectionContext): boolean => {
    if (this.#recognized.has(connection)) return true;
    // On ::1, another program can have the same ports as a node has on 127.0.0.1.
    if (connection.isAliased) return false;
    const { clientAddress, clientPort, localHost, localPort } = connection;
    const key = keyOf({ host: clientAddress, port: clientPort }, { host: localHost, port: localPort });
    if (!this.#open.has(key)) return false;
    this.#recognized.add(connection);
    return true;
  };
}

/** The two ends may spell an IPv4 address differently, so both are normalized. */
function keyOf(client: SocketAddress, server: SocketAddress): string {
  return `${javaHost(client.host)} ${client.port} ${javaHost(server.host)} ${server.port}`;
}
