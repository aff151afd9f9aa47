/**
 * Keeps an idle connection from this broker to every other voter of the quorum. Heartbeats reach only the active
 * controller, so a newly elected one would otherwise be unable to tell a killed broker from a live one whose advertised
 * port is down (broker-watch.ts). A connection carries one ApiVersions request, whose client id names this incarnation.
 * Apache Kafka's controllers ignore it.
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

/** A lost connection is reopened after at most this long. */
export const PRESENCE_CHECK_MS = 200;
/** The only voter of a quorum has no connection to keep, and checks for new voters less often. */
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

/** Returns the voter's endpoint for this listener, or else its first one. */
export function controllerEndpoint({ endpoints }: Voter, listenerName: string): VoterEndpoint | null {
  return endpoints.find(({ name }) => name === listenerName) ?? endpoints[0] ?? null;
}

/** `versions` sends nothing while the connection is open. A failed attempt is repeated by the next check. */
function connect(connection: VoterConnection): void {
  if (connection.isConnecting) return;
  connection.isConnecting = true;
  const finished = (): void => {
    connection.isConnecting = false;
  };
  connection.client.versions().then(finished, finished);
}
