/** Creates a node's socket servers, which share a memory limit, connection limits and an event-loop time budget. */

import type { Logger } from '../base/logger.ts';
import { TimeBudget } from '../base/time-budget.ts';
import type { DynamicBrokerConfig } from '../config/dynamic-broker-config.ts';
import type { NodeConfig } from '../config/node-config.ts';
import type { MetadataImage } from '../metadata/metadata-image.ts';
import type { DispatchGate } from '../net/dispatch-gate.ts';
import type { HttpService } from '../net/http-connection.ts';
import type { EventRecorder } from '../net/refusal-events.ts';
import { ServerMemory } from '../net/server-memory.ts';
import { SocketServer } from '../net/socket-server.ts';
import { withConnectionWarning } from './connection-warning.ts';
import type { MemorySizes } from './memory-sizes.ts';
import type { Platform } from './platform.ts';
import type { NodeSasl } from './security/sasl.ts';
import type { NodeTls } from './security/tls.ts';
import { ConnectionSettings } from './settings/connection-settings.ts';

export interface NodeSocketsOptions {
  readonly config: NodeConfig;
  readonly brokerConfig: DynamicBrokerConfig;
  readonly platform: Platform;
  readonly memorySizes: MemorySizes;
  readonly tls: NodeTls;
  readonly sasl: NodeSasl;
  readonly onDisconnected: (connectionId: string) => void;
  readonly logger: Logger;
  readonly events?: EventRecorder;
}

/** The size limit of a Fetch response when many responses are still unsent. */
const FETCH_RESPONSE_BYTES_MIN = 64 * 1024;
/**
 * Requests up to this size are exempt from the limit on large requests. Heartbeats and the fetches of followers must
 * not wait for Produce requests, which may in turn be waiting for them.
 */
const SMALL_REQUEST_BYTES_MAX = 64 * 1024;
/** The time budget for request handling in each event-loop iteration. */
const REQUEST_BUDGET_MS = 4;

export class NodeSockets {
  readonly #options: NodeSocketsOptions;
  readonly #settings: ConnectionSettings;
  readonly #memory: ServerMemory;
  /** The request-handling time budget that all connections share. */
  readonly timeBudget: TimeBudget;

  constructor(options: NodeSocketsOptions) {
    const { config, brokerConfig, platform, memorySizes, logger } = options;
    this.#options = options;
    this.#settings = new ConnectionSettings(brokerConfig, logger);
    const queuedBytesMax = config.number('queued.max.request.bytes');
    this.#memory = new ServerMemory({
      ...(queuedBytesMax > 0 || memorySizes.largeRequestBytes === null
        ? { requestBytesMax: queuedBytesMax }
        : { requestBytesMax: memorySizes.largeRequestBytes, exemptRequestBytes: SMALL_REQUEST_BYTES_MAX }),
      responseBytesMax: memorySizes.unsentResponseBytes,
      clock: platform.clock,
    });
    this.timeBudget = new TimeBudget({
      clock: platform.clock,
      nextIteration: platform.nextIteration,
      limitMs: REQUEST_BUDGET_MS,
    });
  }

  /** Creates a server for the listeners. The caller binds it. */
  server(listeners: NodeConfig['listeners'], { dispatch, closed }: DispatchGate, http?: HttpService): SocketServer {
    const { config, platform, onDisconnected, logger } = this.#options;
    const limits = this.#settings.newLimits(
      listeners.map(({ name }) => name),
      platform.clock,
    );

    const server = new SocketServer({
      listeners: listeners.map(
        ({ name, securityProtocol, bindAddresses, fallbackAddress, hasLoopbackAlias, port }) => ({
          name,
          securityProtocol,
          addresses: bindAddresses.length === 0 ? [''] : bindAddresses,
          fallbackAddress,
          hasLoopbackAlias,
          port,
        }),
      ),
      frameSizeMax: config.number('socket.request.max.bytes'),
      connectionsMaxIdleMs: config.number('connections.max.idle.ms'),
      limits,
      memory: this.#memory,
      timeBudget: this.timeBudget,
      tls: (listenerName) => this.#options.tls.serverOptions(listenerName),
      sasl: (listenerName) => this.#options.sasl.listener(listenerName),
      http,
      listen: withConnectionWarning(platform.listen, platform.descriptors, logger),
      isServed: platform.isServed ?? (async () => false),
      trackConnection: platform.trackConnection,
      buffers: platform.readBuffers,
      dispatch,
      onDisconnected: (peer) => {
        onDisconnected(peer.connectionId);
        closed(peer);
      },
      clock: platform.clock,
      timer: platform.timer,
      logger,
      events: this.#options.events,
    });

    this.#settings.attachServer(limits, server);
    return server;
  }

  /** Applies the current connection limits, quotas, and TLS and SASL settings. */
  update(image: MetadataImage): void {
    const { config, tls, sasl } = this.#options;
    this.#settings.update(image);
    const stored = image.configs.broker(config.nodeId);
    tls.update(stored);
    sasl.update(stored);
  }

  fetchResponseBytesMax(): number {
    return this.#memory.responseSizeLimit(FETCH_RESPONSE_BYTES_MIN, this.#options.memorySizes.fetchResponseBytes);
  }
}
