/** Wraps a node's network so that tests can disconnect it instantly in both directions, and restore it. */

import { microtask } from '../base/microtask.ts';
import type { ClientSocket, Listen } from './listening-socket.ts';
import type { NodeSocket, NodeSocketFactory, SocketEvents } from './node-socket.ts';

const REASON = 'the network is disconnected';
const ENDPOINT_FIELDS = ['remotePort', 'remoteAddress', 'localPort', 'localAddress'] as const;

export class SeverableNetwork {
  readonly #listen: Listen;
  readonly #openSocket: NodeSocketFactory;
  readonly #incoming = new Set<ClientSocket>();
  readonly #spared = new Set<ClientSocket>();
  /** One function per outgoing connection, which closes it. */
  readonly #outgoing = new Set<() => void>();
  #isSevered = false;

  constructor(underlying: { readonly listen: Listen; readonly openSocket: NodeSocketFactory }) {
    this.#listen = underlying.listen;
    this.#openSocket = underlying.openSocket;
  }

  /** Breaks all connections. Until `mend` is called, incoming connections are reset and outgoing ones fail. */
  cut(): void {
    this.#isSevered = true;
    for (const socket of [...this.#incoming]) socket.resetAndDestroy();
    for (const sever of [...this.#outgoing]) sever();
  }

  mend(): void {
    this.#isSevered = false;
  }

  /** Exempts an incoming connection from `cut`. `stream` is its socket, or a TLS socket on top of that. */
  spare(stream: ClientSocket): void {
    for (const socket of this.#incoming) {
      if (!ENDPOINT_FIELDS.every((field) => socket[field] === stream[field])) continue;
      this.#incoming.delete(socket);
      this.#spared.add(socket);
      socket.once('close', () => this.#spared.delete(socket));
    }
  }

  readonly listen: Listen = async (address, events) => {
    const listening = await this.#listen(address, {
      failed: (error) => events.failed(error),
      connected: (socket) => {
        if (this.#isSevered) {
          socket.on('error', () => undefined);
          // Reset the connection, because kafkajs hangs if a graceful close arrives before it has written its first
          // request.
          socket.resetAndDestroy();
          return;
        }
        this.#incoming.add(socket);
        socket.once('close', () => this.#incoming.delete(socket));
        events.connected(socket);
      },
    });
    return {
      port: listening.port,
      close: async () => {
        const closed = listening.close();
        // The port is free at once. A spared connection may stay open until the node has stopped and started again.
        if (this.#spared.size === 0) await closed;
      },
    };
  };

  readonly openSocket: NodeSocketFactory = (address, events) => {
    if (this.#isSevered) return severed(events);
    const socket = this.#openSocket(address, {
      connected: () => events.connected(),
      data: (chunk) => events.data(chunk),
      closed: (...how) => {
        this.#outgoing.delete(sever);
        events.closed(...how);
      },
    });
    const sever = (): void => {
      this.#outgoing.delete(sever);
      socket.destroy();
      events.closed(REASON, false);
    };
    this.#outgoing.add(sever);
    return {
      write: (chunks) => socket.write(chunks),
      destroy: () => {
        this.#outgoing.delete(sever);
        socket.destroy();
      },
    };
  };
}

/**
 * Returns a socket that fails asynchronously, like a real one, so that the caller has the socket before `closed` is
 * called.
 */
function severed(events: SocketEvents): NodeSocket {
  let isDestroyed = false;
  microtask(() => {
    if (!isDestroyed) events.closed(REASON, false);
  });
  return {
    write: () => undefined,
    destroy: () => {
      isDestroyed = true;
    },
  };
}
