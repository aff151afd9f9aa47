/** Turns a ZooKeeper address into the addresses of the brokers that have announced themselves to the stand-in there. */
import { sleep } from '../../base/sleep.ts';
import { systemClock, systemTimer } from '../../base/system.ts';
import { ConfigError } from '../../config/config-key.ts';
import { formatEndpoint, isLoopback, type Listener } from '../../config/listeners.ts';
import { acceptsConnections } from '../../net/text-sockets.ts';
import { type Announcement, parseConnectString } from './protocol.ts';
import { StandInClient } from './stand-in-client.ts';

/** A broker that has announced itself may still be recovering its logs. */
const STARTING_BROKER_WAIT_MS = 60_000;
const FORMING_WAIT_MS = 15_000;
const QUIET_WAIT_MS = 8000;
const RETRY_MS = 250;

export interface FindOptions {
  /** How long to wait for the stand-in and for a first broker. */
  readonly waitMs: number;
  /** The protocol of the caller's connections. The default is PLAINTEXT. */
  readonly securityProtocol?: string | undefined;
  /** The sentence that ends an error. */
  readonly alternative: string;
  /** Called once if the search takes long. */
  readonly onWait?: (sentence: string) => void;
}

/** Resolves with a comma-separated list of `host:port`. Rejects with ConfigError. */
export async function findBrokers(connect: string, options: FindOptions): Promise<string> {
  const { waitMs, securityProtocol = 'PLAINTEXT', alternative } = options;
  const client = new StandInClient(parseConnectString(connect));
  const failure = (reason: string): ConfigError => new ConfigError(`${reason} ${alternative}`);
  let { onWait } = options;
  const startMs = systemClock.monotonicMs();

  try {
    if (!(await client.find(waitMs))) {
      throw failure(
        client.hasFoundZooKeeper
          ? `The server at ${connect} is not Ottla's stand-in, and Ottla does not use a real ZooKeeper.`
          : `Ottla's stand-in for ZooKeeper does not respond at ${connect}.`,
      );
    }

    for (;;) {
      const { brokers, newBrokers } = client;
      if (new Set(brokers.map(({ clusterId }) => clusterId)).size > 1) {
        const list = brokers.map(({ nodeId, clusterId }) => `broker ${nodeId} is in ${clusterId}`).join(', ');
        throw failure(`The brokers at ${connect} belong to different clusters: ${list}.`);
      }

      const candidates = byListener(brokers, securityProtocol, client.isOnLoopback);
      if (brokers.length > 0 && candidates.length === 0) {
        throw failure(
          `The brokers at ${connect} have no ${securityProtocol} listener, and ZooKeeper grants no access to them.`,
        );
      }

      // A script that has just started its brokers expects all of them.
      const isForming = newBrokers > 0 || brokers.some(({ isStarting }) => isStarting);
      const isPatient = systemClock.monotonicMs() - startMs < FORMING_WAIT_MS;
      for (const listeners of isForming && isPatient ? [] : candidates) {
        const isReachable = (
          await Promise.all(listeners.map((each) => acceptsConnections(each, systemTimer)))
        ).includes(true);
        if (isReachable) return listeners.map(formatEndpoint).join(',');
      }

      const hasBrokers = brokers.length + newBrokers > 0;
      const limitMs = hasBrokers ? Math.max(waitMs, STARTING_BROKER_WAIT_MS) : waitMs;
      if (systemClock.monotonicMs() - startMs >= limitMs) {
        throw failure(
          brokers.length === 0
            ? `No broker is running at ${connect}, and Ottla's stand-in for ZooKeeper stores nothing by itself.`
            : `No broker can be reached at ${candidates.flat().map(formatEndpoint).join(', ')}.`,
        );
      }

      if (systemClock.monotonicMs() - startMs >= QUIET_WAIT_MS) {
        onWait?.(`Waiting for the brokers at ${connect} to start. Their logs say what they wait for.`);
        onWait = undefined;
      }
      await sleep(systemTimer, RETRY_MS);
    }
  } finally {
    client.close();
  }
}

/** A caller that reaches ZooKeeper on loopback is on the host, and any other caller is usually in a container. */
function byListener(brokers: readonly Announcement[], protocol: string, isLocal: boolean): Listener[][] {
  const all = brokers.flatMap(({ listeners }) => listeners).filter((each) => each.securityProtocol === protocol);
  const isOtherSide = ([first]: Listener[]): number => Number(isLoopback(first!.host) !== isLocal);
  return [...new Set(all.map(({ name }) => name))]
    .map((name) => all.filter((listener) => listener.name === name))
    .sort((a, b) => isOtherSide(a) - isOtherSide(b));
}
