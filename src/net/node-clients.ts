/** Creates factories for connections to other nodes. All connections from one factory share their settings. */
import type { Clock, Timer } from '../base/clock.ts';
import type { Logger } from '../base/logger.ts';
import type { Random } from '../base/random.ts';
import { version } from '../base/version.ts';
import type { NodeClients } from '../wire/node-client.ts';
import { NodeConnection, type NodeConnectionOptions } from './node-connection.ts';
import type { NodeSocketFactory } from './node-socket.ts';

/** The injected dependencies of a connection, which a simulation replaces. */
export interface NodeClientEnvironment extends Pick<NodeConnectionOptions, 'onDenied'> {
  readonly openSocket: NodeSocketFactory;
  readonly clock: Clock;
  readonly timer: Timer;
  readonly random: Random;
  readonly logger: Logger;
}

export interface NodeClientSettings extends Pick<NodeConnectionOptions, 'setupTimeout'> {
  /** Identifies this node and the connection's purpose in the remote node's log. */
  readonly clientId: string;
  readonly requestTimeoutMs: number;
  readonly reconnectBackoffMs: number;
  readonly reconnectBackoffMaxMs: number;
  /** Kafka processes a connection's requests in order, so a request that waits blocks those pipelined after it. */
  readonly requestsInFlightMax: number;
}

const REQUESTS_WAITING_MAX = 1000;

export function nodeClients(environment: NodeClientEnvironment, settings: NodeClientSettings): NodeClients {
  return ({ host, port }) =>
    new NodeConnection({
      ...environment,
      ...settings,
      host,
      port,
      softwareVersion: version,
      requestsWaitingMax: REQUESTS_WAITING_MAX,
    });
}
