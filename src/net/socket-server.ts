/**
 * The broker's listeners. The server binds addresses, accepts connections within the limits, closes idle ones and shuts
 * down gracefully.
 *
 *   new -> reserve() -> bind() -> open() -> stop()
 *
 * `reserve` binds the listeners with port 0, so that their ports are known before the broker registers. Fixed ports
 * refuse connections until `bind`, so that clients try another broker while this one starts. Between `bind` and `open`,
 * connections are accepted but not read. All connections share one idle timer, which runs only while there are
 * connections.
 *
 * A new connection passes these stages:  accept queue -> connection limits -> TLS handshake, if any -> Connection
 */

import type { BufferPool } from '../base/buffer-pool.ts';
import type { Clock, Timer, TimerHandle } from '../base/clock.ts';
import { errorMessage } from '../base/error-text.ts';
import type { Logger } from '../base/logger.ts';
import type { TimeBudget } from '../base/time-budget.ts';
import type { SaslListener } from '../security/sasl/sasl-session.ts';
import type { ConnectionContext } from '../wire/connection-context.ts';
import { AcceptQueue, discard } from './accept-queue.ts';
import { type ClientMessage, clientChannel } from './client-channel.ts';
import { Connection, type Dispatch } from './connection.ts';
import type { ConnectionLimits } from './connection-limits.ts';
import type { HttpService } from './http-connection.ts';
import {
  type ClientSocket,
  isServed as isServedOverTcp,
  type Listen,
  type ListeningSocket,
  listenTcp,
} from './listening-socket.ts';
import { PendingHandshakes } from './pending-handshakes.ts';
import { type EventRecorder, loginDenied } from './refusal-events.ts';
import type { ServerMemory } from './server-memory.ts';
import type { ServerTls } from './tls-context.ts';
import { NOT_TLS } from './tls-handshake.ts';

export interface ListenerOptions {
  /** Kafka's listener name, upper case. */
  readonly name: string;
  readonly securityProtocol: ConnectionContext['securityProtocol'];
  /** The addresses to bind. `''` means all addresses, like Kafka's empty host. The first address must be bindable. */
  readonly addresses: readonly string[];
  /** The address to bind instead if the first address does not resolve or does not belong to this machine. */
  readonly fallbackAddress?: string | undefined;
  /**
   * Whether to bind ::1 too, if that is possible. A connection there counts as one from and to 127.0.0.1, so that no
   * ACL or limit for that address can be avoided.
   */
  readonly hasLoopbackAlias?: boolean | undefined;
  /** With 0, the kernel picks a port, which is then used for all addresses. */
  readonly port: number;
}

export interface BoundListener {
  readonly name: string;
  readonly securityProtocol: ConnectionContext['securityProtocol'];
  /** The addresses that were bound, as configured. */
  readonly addresses: readonly string[];
  readonly port: number;
}

export interface SocketServerOptions {
  readonly listeners: readonly ListenerOptions[];
  /** socket.request.max.bytes */
  readonly frameSizeMax: number;
  /** `connections.max.idle.ms`. A negative value disables the idle timeout. */
  readonly connectionsMaxIdleMs: number;
  readonly limits: ConnectionLimits;
  readonly memory: ServerMemory;
  /** The time budget per event-loop iteration that all connections share. */
  readonly timeBudget: TimeBudget;
  readonly dispatch: Dispatch;
  /**
   * Returns the current TLS state of a listener. If this option is omitted or returns null, a TLS listener refuses
   * connections.
   */
  readonly tls?: (listenerName: string) => ServerTls | null;
  /**
   * Returns the SASL state of a listener. If this option is omitted or returns undefined, a SASL listener serves no
   * clients.
   */
  readonly sasl?: (listenerName: string) => SaslListener | undefined;
  /** Serves the connections that begin with an HTTP method. If it is omitted, they are closed. */
  readonly http?: HttpService | undefined;
  /** Defaults to TCP. */
  readonly listen?: Listen;
  /** Whether a server accepts connections at an address of this machine. It belongs to the same network as `listen`. */
  readonly isServed?: (host: string, port: number) => Promise<boolean>;
  /** See `Platform.trackConnection`. Only with this option can a connection be detached. */
  readonly trackConnection?: ((socket: ClientSocket) => () => void) | undefined;
  /** The pool to which response buffers are returned once they have been written to the kernel. */
  readonly buffers?: BufferPool | undefined;
  /** Called when a connection has closed. */
  readonly onDisconnected?: (peer: ConnectionContext) => void;
  readonly clock: Clock;
  readonly timer: Timer;
  readonly logger: Logger;
  readonly events?: EventRecorder | undefined;
}

export interface ListenerConnections {
  readonly listener: string;
  readonly open: number;
  /** The number of connections accepted since startup. */
  readonly accepted: number;
}

export type OpenConnection = Pick<Connection, 'peer' | 'connectedTimeMs' | 'lastActiveMs'>;

/** A listener that cannot be bound; the message is a sentence for the user. */
export class BindError extends Error {
  override name = 'BindError';
}

const BACKLOG = 512;
const LIMIT_WARNING_INTERVAL_MS = 10_000;
const ANONYMOUS = 'User:ANONYMOUS';
const FREE_PORT_ATTEMPTS = 20;

export class SocketServer {
  readonly #options: SocketServerOptions;
  readonly #servers = new Map<ListenerOptions, readonly ListeningSocket[]>();
  readonly #connections = new Set<Connection>();
  readonly #queues: AcceptQueue[] = [];
  /** The sockets that were refused but are not closed yet, each with the timer that will close it. */
  readonly #refused = new Map<ClientSocket, TimerHandle>();
  readonly #acceptedByListener = new Map<string, number>();
  readonly #handshakes: PendingHandshakes;
  #open = false;
  #stopping = false;
  #nextIndex = 0;
  #idleTimer: TimerHandle | null = null;
  #whenEmpty: (() => void) | null = null;

  constructor(options: SocketServerOptions) {
    this.#options = options;
    this.#handshakes = new PendingHandshakes(options.timer, options.connectionsMaxIdleMs);
  }

  get connectionCount(): number {
    return this.#connections.size;
  }

  openConnections(): OpenConnection[] {
    return [...this.#connections];
  }

  /** Returns the connection counts of each listener. */
  connections(): ListenerConnections[] {
    const open = new Map<string, number>();
    for (const { peer } of this.#connections) open.set(peer.listenerName, (open.get(peer.listenerName) ?? 0) + 1);
    return this.#options.listeners.map(({ name }) => ({
      listener: name,
      open: open.get(name) ?? 0,
      accepted: this.#acceptedByListener.get(name) ?? 0,
    }));
  }

  /**
   * Binds the listeners with port 0, and checks that the others can be bound later. The check does not listen on a free
   * port, because a health check would take the open port for a broker that is ready. Throws BindError.
   */
  async reserve(): Promise<BoundListener[]> {
    const { listeners, isServed = isServedOverTcp } = this.#options;
    const early: ListenerOptions[] = [];
    for (const listener of listeners) {
      if (listener.port !== 0) {
        const { servers, addresses } = await this.#bindListener(listener, discard, 0);
        await closeAll(servers);
        const served = await Promise.all(addresses.map((address) => isServed(address, listener.port)));
        // If another server responds on the port, binding it now fails with the reason.
        if (!served.includes(true)) continue;
      }
      early.push(listener);
    }
    return this.#bindAll(early);
  }

  /** Binds every listener that is not bound yet. If one fails, this closes all listeners and throws BindError. */
  bind(): Promise<BoundListener[]> {
    return this.#bindAll(this.#options.listeners.filter((listener) => !this.#servers.has(listener)));
  }

  async #bindAll(listeners: readonly ListenerOptions[]): Promise<BoundListener[]> {
    const bound: BoundListener[] = [];
    try {
      for (const listener of listeners) {
        const queue = this.#newQueue(listener);
        const { servers, ...addresses } = await this.#bindListener(listener, (socket) => queue.push(socket));
        this.#servers.set(listener, servers);
        bound.push(addresses);
      }
      // The node was stopped during startup.
      if (this.#stopping) await this.#closeServers();
    } catch (error) {
      const serversClosed = this.#closeServers();
      this.#handshakes.abortAll();
      for (const connection of [...this.#connections]) connection.destroy();
      await serversClosed;
      throw error;
    }
    return bound;
  }

  /** Begins to read requests. */
  open(): void {
    this.#open = true;
    for (const connection of this.#connections) connection.open();
    this.#handshakes.open();
  }

  /**
   * Stops accepting connections, gives requests in flight up to `graceMs` to finish, and then closes the remaining
   * connections.
   */
  async stop(graceMs: number): Promise<void> {
    this.#stopping = true;
    this.#idleTimer?.cancel();
    this.#idleTimer = null;
    const serversClosed = this.#closeServers();
    for (const queue of this.#queues) queue.close();
    this.#handshakes.abortAll();
    for (const [socket, timer] of this.#refused) {
      timer.cancel();
      discard(socket);
    }
    this.#refused.clear();
    for (const connection of [...this.#connections]) connection.drain();
    if (this.#connections.size > 0) {
      await new Promise<void>((resolve) => {
        const deadline = this.#options.timer.schedule(graceMs, resolve);
        this.#whenEmpty = () => {
          deadline.cancel();
          resolve();
        };
      });
    }
    for (const connection of [...this.#connections]) {
      connection.destroy();
      this.#forget(connection);
    }
    await serversClosed;
  }

  async #bindListener(
    listener: ListenerOptions,
    connected: (socket: ClientSocket) => void,
    wantedPort = listener.port,
  ): Promise<BoundListener & { readonly servers: readonly ListeningSocket[] }> {
    for (let attempt = 1; ; attempt++) {
      const servers: ListeningSocket[] = [];
      const addresses: string[] = [];
      let port = wantedPort;
      try {
        for (const address of listener.addresses) {
          let server: ListeningSocket;
          try {
            server = await this.#listen(listener, { host: address, port }, connected);
          } catch (error) {
            if (servers.length > 0 && isAddressMissing(error)) {
              this.#options.logger.debug(
                `listener ${listener.name}: skipping ${address}, which is not an address of this machine`,
              );
              continue;
            }
            throw error;
          }
          servers.push(server);
          addresses.push(address);
          port = server.port;
        }

        if (listener.hasLoopbackAlias) {
          const alias = await this.#listen(listener, { host: '::1', port }, connected).catch((error: unknown) => {
            if (wantedPort === 0 && attempt < FREE_PORT_ATTEMPTS && isInUse(error)) throw error;
            const { logger } = this.#options;
            if (isInUse(error)) {
              logger.warn(
                `another program listens on [::1]:${port}, so clients of localhost may reach it instead; stop it, or use 127.0.0.1`,
                { listener: listener.name, takenAlias: '::1' },
              );
            } else logger.debug(`listener ${listener.name}: skipping ::1`, { error: errorMessage(error) });
            return null;
          });
          if (alias !== null) servers.push(alias);
        }
      } catch (error) {
        await closeAll(servers);
        // The port that the kernel picked for one address may be in use on the next address, so retry with a new port.
        if (wantedPort === 0 && servers.length > 0 && attempt < FREE_PORT_ATTEMPTS && isInUse(error)) continue;

        const { fallbackAddress, ...rest } = listener;
        if (fallbackAddress === undefined || !isForeignHost(error))
          throw bindError(listener, listener.port || port, error);
        this.#options.logger.warn(
          `listener ${listener.name} cannot be bound to ${listener.addresses[0]}, which is not this machine; using ${fallbackAddress} instead`,
        );
        return this.#bindListener({ ...rest, addresses: [fallbackAddress] }, connected, wantedPort);
      }

      return { name: listener.name, securityProtocol: listener.securityProtocol, addresses, port, servers };
    }
  }

  #listen(
    listener: ListenerOptions,
    address: { readonly host: string; readonly port: number },
    connected: (socket: ClientSocket) => void,
  ): Promise<ListeningSocket> {
    const { listen = listenTcp, logger } = this.#options;
    return listen(
      { ...address, backlog: BACKLOG },
      {
        connected,
        // Accepting a connection failed, for example with EMFILE. New clients wait or fail, and existing connections
        // are not affected.
        failed: (error) => logger.error(`listener ${listener.name}: ${error.message}`),
      },
    );
  }

  #newQueue(listener: ListenerOptions): AcceptQueue {
    const { limits, clock, timer, logger } = this.#options;
    let warnedMs = Number.NEGATIVE_INFINITY;
    const queue = new AcceptQueue({
      timer,
      lengthMax: BACKLOG,
      delayMs: () => limits.delayOf(listener.name),
      hasCapacity: () => {
        const limit = limits.reachedLimit(listener.name);
        if (limit !== null && clock.monotonicMs() - warnedMs >= LIMIT_WARNING_INTERVAL_MS) {
          warnedMs = clock.monotonicMs();
          logger.warn(`${limit} is reached: new connections wait until others close`, { listener: listener.name });
        }
        return limit === null;
      },
      accept: (socket) => this.#accept(listener, socket),
      overflowed: () =>
        logger.warn(
          'refusing a connection: too many connections are queued because of max.connections or max.connection.creation.rate',
          {
            listener: listener.name,
          },
        ),
    });
    this.#queues.push(queue);
    return queue;
  }

  /** Applies changed limits. If there are too many connections, those that have been idle longest are closed first. */
  limitsChanged(): void {
    const { limits, logger } = this.#options;
    const longestFirst = [...this.#connections].sort((a, b) => a.lastActiveMs() - b.lastActiveMs());
    for (const connection of longestFirst) {
      if (!limits.isExceeded(connection.peer.listenerName)) continue;
      logger.warn('closing a connection: max.connections was lowered', { client: connection.peer.clientAddress });
      connection.destroy();
      this.#forget(connection);
    }
    for (const queue of this.#queues) queue.resume();
  }

  #accept(listener: ListenerOptions, socket: ClientSocket): void {
    if (this.#stopping || socket.remoteAddress === undefined) {
      discard(socket);
      return;
    }

    const isAliased = listener.hasLoopbackAlias === true && socket.localAddress === '::1';
    const clientAddress = isAliased ? '127.0.0.1' : plainAddress(socket.remoteAddress);
    const refusal = this.#options.limits.admit(listener.name, clientAddress);
    if (refusal !== null) {
      this.#options.logger.warn(`refusing a connection: ${refusal.reason}`, {
        listener: listener.name,
        client: clientAddress,
      });
      this.#refuse(socket, refusal.delayMs);
      return;
    }

    const localHost = isAliased ? '127.0.0.1' : plainAddress(socket.localAddress);
    const localPort = socket.localPort ?? 0;
    const clientPort = socket.remotePort ?? 0;
    const peer: ConnectionContext = {
      connectionId: `${localHost}:${localPort}-${clientAddress}:${clientPort}-0-${this.#nextIndex++}`,
      listenerName: listener.name,
      securityProtocol: listener.securityProtocol,
      principal: ANONYMOUS,
      clientAddress,
      clientPort,
      localHost,
      localPort,
      isAliased,
      clientId: undefined,
      clientSoftwareName: 'unknown',
      clientSoftwareVersion: 'unknown',
      requestTimes: null,
      fate: { closedBy: null },
    };

    this.#acceptedByListener.set(listener.name, (this.#acceptedByListener.get(listener.name) ?? 0) + 1);
    const { securityProtocol } = listener;
    if (securityProtocol === 'PLAINTEXT' || securityProtocol === 'SASL_PLAINTEXT') this.#serve(socket, peer);
    else this.#secure(socket, peer);
  }

  #secure(socket: ClientSocket, peer: ConnectionContext): void {
    const { tls, logger, events } = this.#options;
    const failed = (cause: string | null): void => {
      const fields = { listener: peer.listenerName, client: `${peer.clientAddress}:${peer.clientPort}` };
      if (cause === NOT_TLS) clientChannel.publish({ peer, lacksTls: true } satisfies ClientMessage);
      if (cause !== null) {
        const event = loginDenied(peer, `TLS handshake failed: ${cause}`);
        events?.record(event);
        logger.warn(event.message, { event: event.kind, ...fields });
      }
      this.#release(peer);
    };
    if (tls === undefined) {
      discard(socket);
      failed('the listener has no TLS settings');
      return;
    }
    this.#handshakes.add({
      socket,
      tls: () => tls(peer.listenerName),
      plainHttpResponse: this.#options.http?.tlsRequired,
      secured: (secureSocket, user) => {
        if (user !== null) peer.principal = `User:${user}`;
        this.#serve(secureSocket, peer);
      },
      failed,
    });
  }

  #serve(socket: ClientSocket, peer: ConnectionContext): void {
    const connection = new Connection({
      socket,
      peer,
      frameSizeMax: this.#options.frameSizeMax,
      dispatch: this.#options.dispatch,
      sasl: this.#options.sasl?.(peer.listenerName),
      http: this.#options.http,
      clock: this.#options.clock,
      timer: this.#options.timer,
      timeBudget: this.#options.timeBudget,
      memory: this.#options.memory,
      logger: this.#options.logger,
      events: this.#options.events,
      isOpen: this.#open,
      onClosed: (closed) => this.#forget(closed),
      buffers: this.#options.buffers,
    });
    this.#connections.add(connection);
    clientChannel.publish({ peer } satisfies ClientMessage);
    const exempt = this.#options.trackConnection?.(socket);
    if (exempt !== undefined) {
      peer.detach = () => {
        this.#forget(connection);
        exempt();
      };
    }
    this.#scheduleIdleSweep();
  }

  #refuse(socket: ClientSocket, delayMs: number): void {
    if (delayMs === 0) {
      discard(socket);
      return;
    }
    socket.pause();
    socket.on('error', () => {});
    const closing = this.#options.timer.schedule(delayMs, () => {
      this.#refused.delete(socket);
      discard(socket);
    });
    this.#refused.set(socket, closing);
  }

  #forget(connection: Connection): void {
    if (!this.#connections.delete(connection)) return;
    this.#options.onDisconnected?.(connection.peer);
    this.#release(connection.peer);
    if (this.#connections.size === 0) {
      this.#idleTimer?.cancel();
      this.#idleTimer = null;
      this.#whenEmpty?.();
    }
  }

  /** Stops counting a connection towards the connection limits. */
  #release({ listenerName, clientAddress }: ConnectionContext): void {
    this.#options.limits.closed(listenerName, clientAddress);
    for (const queue of this.#queues) queue.resume();
  }

  #scheduleIdleSweep(): void {
    const idleMs = this.#options.connectionsMaxIdleMs;
    if (idleMs < 0 || this.#idleTimer !== null || this.#stopping) return;
    this.#idleTimer = this.#options.timer.schedule(idleMs, () => this.#closeIdle());
  }

  /**
   * Closes idle connections and schedules the next check for the earliest expiry. Checks are at least 1/20 of the
   * timeout apart.
   */
  #closeIdle(): void {
    this.#idleTimer = null;
    const idleMs = this.#options.connectionsMaxIdleMs;
    const nowMs = this.#options.clock.monotonicMs();
    let oldestMs = nowMs;
    for (const connection of [...this.#connections]) {
      const lastActiveMs = connection.lastActiveMs();
      if (nowMs - lastActiveMs >= idleMs) {
        this.#options.logger.debug('closing an idle connection', { connection: connection.peer.connectionId });
        connection.destroy();
      } else if (lastActiveMs < oldestMs) oldestMs = lastActiveMs;
    }
    if (this.#connections.size === 0 || this.#stopping) return;
    const delayMs = Math.ceil(Math.max(oldestMs + idleMs - nowMs, idleMs / 20, 1));
    this.#idleTimer = this.#options.timer.schedule(delayMs, () => this.#closeIdle());
  }

  async #closeServers(): Promise<void> {
    const servers = [...this.#servers.values()].flat();
    this.#servers.clear();
    await closeAll(servers);
  }
}

async function closeAll(servers: readonly ListeningSocket[]): Promise<void> {
  await Promise.all(servers.map((server) => server.close()));
}

function codeOf(error: unknown): string {
  return error instanceof Error && 'code' in error ? String(error.code) : '';
}

function isInUse(error: unknown): boolean {
  return codeOf(error) === 'EADDRINUSE';
}

function isAddressMissing(error: unknown): boolean {
  return ['EADDRNOTAVAIL', 'EAFNOSUPPORT', 'EINVAL'].includes(codeOf(error));
}

/**
 * Whether a bind failed because the host is unknown or is not this machine. EAI_AGAIN is included, because a resolver
 * without a name server reports it for every unknown name.
 */
function isForeignHost(error: unknown): boolean {
  return ['ENOTFOUND', 'EAI_AGAIN', 'EADDRNOTAVAIL'].includes(codeOf(error));
}

const USE_OWN_ADDRESS = 'If it belongs to a container or another machine, put an address of this one in listeners.';
const RESERVED = 'Windows has reserved the port; see `netsh int ipv4 show excludedportrange tcp`.';

function bindError(listener: ListenerOptions, port: number, error: unknown): BindError {
  const where = `port ${port} for listener ${listener.name} (${listener.addresses.join(', ') || 'all addresses'})`;
  switch (codeOf(error)) {
    case 'EADDRINUSE':
      return new BindError(`Cannot listen on ${where}: the port is already in use. Is another broker running?`, {
        cause: error,
      });
    case 'EACCES':
      return new BindError(
        `Cannot listen on ${where}: ${process.platform === 'win32' ? RESERVED : 'this user may not use the port.'}`,
        { cause: error },
      );
    case 'EADDRNOTAVAIL':
      return new BindError(`Cannot listen on ${where}: this machine has no such address. ${USE_OWN_ADDRESS}`, {
        cause: error,
      });
    case 'ENOTFOUND':
    case 'EAI_AGAIN':
      return new BindError(`Cannot listen on ${where}: the host name is not known. ${USE_OWN_ADDRESS}`, {
        cause: error,
      });
    default:
      return new BindError(`Cannot listen on ${where}: ${errorMessage(error)}`, { cause: error });
  }
}

/** Converts an IPv4-mapped IPv6 address to plain IPv4. */
function plainAddress(address: string | undefined): string {
  if (address === undefined) return '';
  return address.startsWith('::ffff:') && address.includes('.') ? address.slice('::ffff:'.length) : address;
}
