import type { Bytes } from './bytes.ts';
import type { Backend } from './operations.ts';
import { Testkit } from './testkit.ts';

export interface ConnectOptions {
  /** Uses HTTPS, which a TLS listener requires. It is implied by `ca`, `cert` and `key`. */
  readonly tls?: boolean;
  /** The certificates to trust, in PEM format, such as `Broker.caCertificate`. Defaults to those that Node.js trusts. */
  readonly ca?: string | Bytes | null;
  /** The client's certificate chain, in PEM format. It requires `key`. */
  readonly cert?: string | Bytes;
  /** The client's private key, in PEM format and not encrypted. */
  readonly key?: string | Bytes;
  /** A PLAIN or SCRAM user of a SASL listener. It requires `password`. */
  readonly username?: string;
  readonly password?: string;
  /** A bearer token that the listener's OAUTHBEARER accepts, or a function that returns one before each call. */
  readonly token?: string | (() => string | Promise<string>);
}

/** A broker or cluster in another process. It holds no connection between calls, so there is nothing to close. */
export class RemoteBroker extends Testkit {
  /** The addresses that were passed to `connect()`, as a comma-separated list of `host:port`. */
  readonly bootstrapServers: string;
  /** The Kafka cluster ID at the time of `connect()`. */
  readonly clusterId: string;
  /** The URL to pass to a client as `schema.registry.url`. It has the address that responded to `connect()`. */
  readonly schemaRegistryUrl: string;
  readonly #backend: Backend;

  /** Use `connect()` to create one. */
  constructor(backend: Backend, identity: Pick<RemoteBroker, 'bootstrapServers' | 'clusterId' | 'schemaRegistryUrl'>) {
    super(backend);
    this.#backend = backend;
    this.bootstrapServers = identity.bootstrapServers;
    this.clusterId = identity.clusterId;
    this.schemaRegistryUrl = identity.schemaRegistryUrl;
  }

  /** Returns the node ID of a partition's leader, or `null` if it has none or does not exist, like `Cluster.leaderOf`. */
  async leaderOf(topic: string, partition = 0): Promise<number | null> {
    const states = await this.#backend('listPartitions', {});
    return states.find((state) => state.topic === topic && state.partition === partition)?.leader ?? null;
  }

  /** Crashes a broker of a local cluster, like `Cluster.kill`. It stays down until it is restarted. */
  async kill(nodeId: number): Promise<void> {
    await this.#backend('killBroker', { broker: nodeId });
  }

  /** Restarts a broker of a local cluster with its data, like `Cluster.restart`. Resolves when it accepts requests. */
  async restart(nodeId: number): Promise<void> {
    await this.#backend('restartBroker', { broker: nodeId });
  }

  /** Freezes a broker of a local cluster until it is healed, like `Cluster.pause`. */
  async pause(nodeId: number): Promise<void> {
    await this.#backend('pauseBroker', { broker: nodeId });
  }

  /** Disconnects a broker of a local cluster until it is healed, like `Cluster.isolate`. */
  async isolate(nodeId: number): Promise<void> {
    await this.#backend('isolateBroker', { broker: nodeId });
  }

  /** Ends a broker's pause or isolation, like `Cluster.heal`. */
  async heal(nodeId: number): Promise<void> {
    await this.#backend('healBroker', { broker: nodeId });
  }
}
