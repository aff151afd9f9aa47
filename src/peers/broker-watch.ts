/**
 * Detects the end of a broker's process without waiting for its session to expire. Each controller keeps an idle
 * connection to every broker's advertised port. When a process ends, the kernel closes all its sockets and refuses new
 * connections, so a broker counts as down only when both of these hold:
 *
 * 1. The broker's port refuses a connection, although it accepted one earlier.
 * 2. All connections that this broker incarnation opened to this controller have closed (broker-connections.ts). If the
 *    broker has not opened any yet and its node is a voter, that node's controller port must refuse connections too.
 *
 * Either condition alone can have a harmless cause, such as a restart of a proxy in front of the port, or a connection
 * reset. Neither condition holds if a broker is slow, paused or partitioned, or if its machine has lost power. Such a
 * broker is fenced only when its session expires.
 *
 * A listener that requires authentication closes connections that do not authenticate in time. A node that is both
 * broker and controller authenticates with its broker credentials. A controller-only node has no credentials for that
 * listener, so it sends nothing and replaces its connection before the listener would close it.
 */
import type { Clock, Timer, TimerHandle } from '../base/clock.ts';
import type { BrokerConnection, BrokerConnections } from '../controller/broker-connections.ts';
import type { BrokerOfEpoch } from '../controller/commands.ts';
import type { ListenerImage, MetadataImage } from '../metadata/metadata-image.ts';
import type { NodeSocket, NodeSocketFactory } from '../net/node-socket.ts';
import { PRESENCE_CHECK_MS } from './broker-presence.ts';
import type { NodeAddress } from './controller-channel.ts';

export interface BrokerWatchOptions {
  /** The id of this node, which does not watch itself. */
  readonly nodeId: number;
  /** The name of the inter-broker listener. */
  readonly listenerName: string;
  /** Opens a connection to the inter-broker listener. */
  readonly openSocket: NodeSocketFactory;
  /** Whether the connections of `openSocket` authenticate if the listener requires it. */
  readonly isAuthenticating: boolean;
  /** Opens a connection to the controller listener. */
  readonly openVoterSocket: NodeSocketFactory;
  readonly connections: Pick<BrokerConnections, 'isConnected' | 'onClosed'>;
  /** Returns the address of a node's controller listener, or null if the node is not a voter. */
  readonly voterAddress: (nodeId: number) => NodeAddress | null;
  readonly isDown: (broker: BrokerOfEpoch) => void;
  readonly clock: Clock;
  readonly timer: Timer;
}

const RETRY_MS = 20;
const RETRY_MAX_MS = 1000;
/**
 * How long to wait before reporting a broker as down. A live Ottla broker reopens its presence connection within this
 * time.
 */
const RECONNECT_GRACE_MS = 2 * PRESENCE_CHECK_MS;
/**
 * How long an unauthenticated connection is kept before it is replaced. This is well below the time that a listener
 * allows for authentication.
 */
const UNAUTHENTICATED_MS = 3000;
const PLAINTEXT_PROTOCOL_ID = 0;

export class BrokerWatch {
  readonly #options: BrokerWatchOptions;
  readonly #watched = new Map<number, WatchedBroker>();
  #closed = false;

  constructor(options: BrokerWatchOptions) {
    this.#options = options;
    options.connections.onClosed(({ brokerId, brokerEpoch, kind }) => {
      const watched = this.#watched.get(brokerId);
      if (watched?.broker.brokerEpoch === brokerEpoch) watched.connectionClosed(kind);
    });
  }

  update({ brokers }: MetadataImage): void {
    if (this.#closed) return;
    for (const [brokerId, watched] of this.#watched) {
      const broker = brokers.get(brokerId);
      if (broker !== undefined && !broker.fenced && broker.brokerEpoch === watched.broker.brokerEpoch) continue;
      watched.close();
      this.#watched.delete(brokerId);
    }
    const { nodeId, listenerName } = this.#options;
    for (const { brokerId, brokerEpoch, fenced, listeners } of brokers.values()) {
      const address = listeners.find(({ name }) => name === listenerName);
      if (fenced || brokerId === nodeId || address === undefined || this.#watched.has(brokerId)) continue;
      this.#watched.set(brokerId, new WatchedBroker({ brokerId, brokerEpoch }, address, this.#options));
    }
  }

  /** Whether the broker's port refuses connections, which means that the broker cannot take over a partition. */
  isRefusing(brokerId: number): boolean {
    return this.#watched.get(brokerId)?.isRefusing === true;
  }

  /** Reports the brokers that went down while this controller was a standby. */
  controllerActivated(): void {
    for (const watched of [...this.#watched.values()]) watched.controllerActivated();
  }

  close(): void {
    this.#closed = true;
    for (const watched of this.#watched.values()) watched.close();
    this.#watched.clear();
  }
}

class WatchedBroker {
  readonly broker: BrokerOfEpoch;
  isRefusing = false;
  readonly #address: NodeAddress;
  readonly #options: BrokerWatchOptions;
  readonly #needsRenewal: boolean;
  #wasUp = false;
  #lostHeartbeats = false;
  #lostPresence = false;
  #grace: TimerHandle | null = null;
  /** The pending check of the node's controller port. */
  #probe: TimerHandle | null = null;
  #retryMs = RETRY_MS;
  #socket: NodeSocket | null = null;
  /** The pending retry or renewal of the connection. */
  #retry: TimerHandle | null = null;

  constructor(broker: BrokerOfEpoch, { host, port, securityProtocol }: ListenerImage, options: BrokerWatchOptions) {
    this.broker = broker;
    this.#address = { host, port };
    this.#options = options;
    this.#needsRenewal = securityProtocol !== PLAINTEXT_PROTOCOL_ID && !options.isAuthenticating;
    this.#connect();
  }

  close(): void {
    this.#retry?.cancel();
    this.#grace?.cancel();
    this.#probe?.cancel();
    this.#socket?.destroy();
  }

  /**
   * Called when a connection from the broker to this controller closes. If the broker's port was already refusing
   * connections, the two events may be unrelated, so the broker gets time to reconnect before it is reported as down.
   *
   * A broker without a presence connection reconnects only for its next heartbeat. This controller does not know that
   * broker's heartbeat interval, so it cannot tell how long to wait. In this case, the broker is fenced only if its
   * session expires.
   */
  connectionClosed(kind: BrokerConnection['kind']): void {
    if (kind === 'presence') this.#lostPresence = true;
    else this.#lostHeartbeats = !this.isRefusing;
    if (!this.isRefusing) return;
    this.#grace?.cancel();
    this.#grace = this.#options.timer.schedule(RECONNECT_GRACE_MS, () => {
      this.#grace = null;
      this.#reportIfDown();
    });
  }

  controllerActivated(): void {
    // Disregard heartbeat connections that closed earlier. A live broker closes its heartbeat connection whenever a
    // different controller becomes active.
    this.#lostHeartbeats = false;
    this.#reportIfDown();
  }

  get #isSuspect(): boolean {
    return this.isRefusing && this.#grace === null && !this.#options.connections.isConnected(this.broker);
  }

  #reportIfDown(): void {
    if (!this.#isSuspect) return;
    if (this.#lostHeartbeats || this.#lostPresence) this.#options.isDown(this.broker);
    else this.#probeControllerPort();
  }

  /**
   * Reports the broker as down if its node's controller port also refuses connections. This check is needed if this
   * controller has just started or joined the quorum, because the broker may have died before ever connecting to it.
   */
  #probeControllerPort(): void {
    const { voterAddress, openVoterSocket, timer, isDown } = this.#options;
    const address = voterAddress(this.broker.brokerId);
    if (address === null || this.#probe !== null) return;
    this.#probe = timer.schedule(RECONNECT_GRACE_MS, () => {
      const socket = openVoterSocket(address, {
        connected: () => {
          this.#probe = null;
          socket.destroy();
        },
        data: () => undefined,
        closed: (_reason, isRefused) => {
          this.#probe = null;
          if (isRefused && this.#isSuspect) isDown(this.broker);
        },
      });
      this.#probe = { cancel: () => socket.destroy() };
    });
  }

  #connect(): void {
    const { openSocket, clock, timer } = this.#options;
    let upMs = Number.POSITIVE_INFINITY;
    this.#socket = openSocket(this.#address, {
      connected: () => {
        upMs = clock.monotonicMs();
        this.#wasUp = true;
        this.isRefusing = false;
        if (!this.#needsRenewal) return;
        this.#retry = timer.schedule(UNAUTHENTICATED_MS, () => {
          this.#socket?.destroy();
          this.#connect();
        });
      },
      data: () => undefined,
      closed: (_reason, isRefused) => {
        // Back off exponentially if connections to this port fail or are closed quickly.
        this.#retryMs =
          clock.monotonicMs() - upMs >= RETRY_MAX_MS ? RETRY_MS : Math.min(RETRY_MAX_MS, 2 * this.#retryMs);
        this.#retry?.cancel();
        this.#retry = timer.schedule(this.#retryMs, () => this.#connect());
        if (!isRefused || !this.#wasUp || this.isRefusing) return;
        this.isRefusing = true;
        this.#reportIfDown();
      },
    });
  }
}
