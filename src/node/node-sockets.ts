/** Creates a node's socket servers, which share a memory limit, connection limits and an event-loop time budget. */
import type { Logger } from '../base/logger.ts';
import { TurnBudget } from '../base/turn-budget.ts';
import type { DynamicBrokerConfig } from '../config/dynamic-broker-config.ts';
import type { NodeConfig } from '../config/node-config.ts';
import type { MetadataImage } from '../metadata/metadata-image.ts';
import { RequestGathering } from '../net/request-gathering.ts';
import { ServerMemory } from '../net/server-memory.ts';
import { SocketServer } from '../net/socket-server.ts';
import type { DispatchGate } from './dispatch-gate.ts';
import type { Platform } from './platform.ts';
import { ConnectionSettings } from './settings/connection-settings.ts';

export interface NodeSocketsOptions {
  readonly config: NodeConfig;
  readonly brokerConfig: DynamicBrokerConfig;
  readonly platform: Platform;
  readonly onDisconnected: (connectionId: string) => void;
  readonly logger: Logger;
}

/** The limit on unsent response bytes across all connections. Above it, clients that are not reading are closed. */
const UNSENT_RESPONSE_BYTES_MAX = 256 * 1024 * 1024;
/** The time budget for request handling in each event-loop iteration. */
const REQUESTS_TURN_MS = 4;

export class NodeSockets {
  readonly #options: NodeSocketsOptions;
  readonly #settings: ConnectionSettings;
  readonly #memory: ServerMemory;
  readonly #gathering: RequestGathering | null;
  /** The request-handling time budget that all connections share. */
  readonly turns: TurnBudget;

  constructor(options: NodeSocketsOptions) {
    const { config, brokerConfig, platform, logger } = options;
    this.#options = options;
    this.#settings = new ConnectionSettings(brokerConfig, logger);
    this.#memory = new ServerMemory({
      requestBytesMax: config.number('queued.max.request.bytes'),
      responseBytesMax: UNSENT_RESPONSE_BYTES_MAX,
      clock: platform.clock,
    });
    this.turns = new TurnBudget({
      clock: platform.clock,
      nextTurn: platform.nextTurn,
      limitMs: REQUESTS_TURN_MS,
    });
    const { machine, clock, nextTurn } = platform;
    this.#gathering = machine === undefined ? null : new RequestGathering({ machine, clock, nextTurn });
  }

  /** Creates a server for the listeners. The caller binds it. */
  server(listeners: NodeConfig['listeners'], { dispatch, closed }: DispatchGate): SocketServer {
    const { config, platform, onDisconnected, logger } = this.#options;
    const limits = this.#settings.newLimits(
      listeners.map(({ name }) => name),
      platform.clock,
    );
    const server = new SocketServer({
      listeners: listeners.map(({ name, securityProtocol, bindAddresses, fallbackAddress, port }) => ({
        name,
        securityProtocol,
        addresses: bindAddresses.length === 0 ? [''] : bindAddresses,
        fallbackAddress,
        port,
      })),
      frameSizeMax: config.number('socket.request.max.bytes'),
      connectionsMaxIdleMs: config.number('connections.max.idle.ms'),
      limits,
      memory: this.#memory,
      turns: this.turns,
      listen: platform.listen,
      buffers: platform.readBuffers,
      dispatch: this.#gathering === null ? dispatch : this.#gathering.before(dispatch),
      gather: this.#gathering?.gather,
      onDisconnected: (peer) => {
        onDisconnected(peer.connectionId);
        closed(peer);
      },
      clock: platform.clock,
      timer: platform.timer,
      logger,
    });
    this.#settings.attachServer(limits, server);
    return server;
  }

  /** Applies the current connection limits and quotas. */
  update(image: MetadataImage): void {
    this.#settings.update(image);
  }

  roomForResponse(bytesMin: number, bytesMax: number): number {
    return this.#memory.roomForResponse(bytesMin, bytesMax);
  }
}
