/**
 * Keeps an idle "presence" connection from this broker to every other voter of the quorum. The open connection shows
 * the voter that this broker is alive.
 *
 * Heartbeats cannot serve this purpose, because they go only to the active controller. Without presence connections, a
 * newly elected controller could not tell a killed broker from a live broker whose advertised port is unreachable
 * (broker-watch.ts).
 *
 * Each connection carries one ApiVersions request, whose client id identifies this broker incarnation. Apache Kafka's
 * controllers ignore the client id.
 */
import type { Timer, TimerHandle } from '../base/clock.ts';
import type { Voter, VoterEndpoint } from '../raft/voter-set.ts';
import type { NodeClient, NodeClients } from '../wire/node-client.ts';

export interface BrokerPresenceOptions {
  readonly nodeId: number;
  readonly voters: () => readonly Voter[];
  /** The first of `controller.listener.names`. */
  readonly listenerName: string;
  /** These clients must use `presenceClientId` as their client id. */
  readonly clients: NodeClients;
  readonly timer: Timer;
}

/** The interval between connection checks. A lost connection is reopened at the next check. */
export const PRESENCE_CHECK_MS = 200;
/**
 * The check interval if this node is the only voter. There are then no connections to maintain, and the check only
 * looks for new voters.
 */
const ALONE_CHECK_MS = 2000;

interface VoterConnection {
  readonly client: NodeClient;
  isConnecting: boolean;
}

export class BrokerPresence {
  readonly #options: BrokerPresenceOptions;
  /** Keyed by `host:port`. */
  #connections = new Map<string, VoterConnection>();
  #timer: TimerHandle | null = null;

  constructor(options: BrokerPresenceOptions) {
    this.#options = options;
    this.#check();
  }

  close(): void {
    this.#timer?.cancel();
    for (const { client } of this.#connections.values()) client.close();
    this.#connections.clear();
  }

  #check(): void {
    const { nodeId, voters, listenerName, clients, timer } = this.#options;
    const wanted = new Map<string, VoterConnection>();
    for (const voter of voters()) {
      const endpoint = controllerEndpoint(voter, listenerName);
      if (voter.voterId === nodeId || endpoint === null) continue;
      const { host, port } = endpoint;
      const key = `${host}:${port}`;
      if (wanted.has(key)) continue;
      wanted.set(key, this.#connections.get(key) ?? { client: clients({ host, port }), isConnecting: false });
    }
    for (const [key, { client }] of this.#connections) if (!wanted.has(key)) client.close();
    this.#connections = wanted;
    for (const connection of wanted.values()) connect(connection);
    this.#timer = timer.schedule(wanted.size > 0 ? PRESENCE_CHECK_MS : ALONE_CHECK_MS, () => this.#check());
  }
}

/** Returns the voter's endpoint for this listener. If there is none, returns the voter's first endpoint. */
export function controllerEndpoint({ endpoints }: Voter, listenerName: string): VoterEndpoint | null {
  return endpoints.find(({ name }) => name === listenerName) ?? endpoints[0] ?? null;
}

/**
 * Reconnects to the voter if necessary. `versions` opens the connection, and sends nothing if the connection is already
 * open. If connecting fails, the next periodic check tries again.
 */
function connect(connection: VoterConnection): void {
  if (connection.isConnecting) return;
  connection.isConnecting = true;
  const finished = (): void => {
    connection.isConnecting = false;
  };
  connection.client.versions().then(finished, finished);
}
