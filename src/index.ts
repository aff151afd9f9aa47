/**
 * Runs a Kafka broker, or a cluster of brokers, inside the current process. It is meant for tests and tools, and works
 * with any Kafka client.
 *
 * @example Start one broker in memory, on a free port.
 * ```ts
 * const broker = await Broker.start({ port: 0, ephemeral: true });
 * try {
 *   const kafka = new Kafka({ brokers: [broker.bootstrapServers] });
 *   // Produce and consume as usual.
 * } finally {
 *   await broker.stop();
 * }
 * ```
 *
 * @example Start three brokers and kill a partition's leader.
 * ```ts
 * await using cluster = await Broker.start({
 *   brokers: 3,
 *   port: 0,
 *   ephemeral: true,
 *   topics: [{ name: 'orders', replicas: 3 }],
 * });
 * await cluster.kill(cluster.leaderOf('orders') ?? 1);
 * ```
 *
 * @module
 */
/// <reference lib="esnext.disposable" preserve="true" />

import { systemClock, systemTimer } from './base/system.ts';
import { BlockedClientWatch } from './local/blocked-clients.ts';
import type { BrokerOptions, ClusterOptions } from './local/broker-options.ts';
import { rejectClusterChange, rejectStart } from './local/coded-rejection.ts';
import { startBroker, startCluster } from './local/embedded-start.ts';
import type { LocalCluster } from './local/local-cluster.ts';
import type { LocalSecurity } from './local/local-security.ts';
import { FRONT_ENDS, fixtureOptions } from './local/start/front-ends.ts';
import { withPlan } from './local/start/plan.ts';
import { checkSource, withTopicDefinitions } from './local/start-options.ts';
import type { Node } from './node/node.ts';
import { localBackend } from './toolkit/control-api/backend.ts';
import { connectTo } from './toolkit/control-api/remote/connect.ts';
import { EmbeddedTestkit } from './toolkit/public/embedded.ts';
import type { KerberosFiles } from './toolkit/public/kerberos.ts';
import { namingPauses } from './toolkit/public/paused-calls.ts';
import type { ConnectOptions, RemoteBroker } from './toolkit/public/remote.ts';

export type { LogSink } from './base/logger.ts';
export { OttlaError, type OttlaErrorCode } from './base/ottla-error.ts';
export { ConfigError } from './config/config-key.ts';
export type { ChangedConfigs, NewTopic, Policies } from './controller/policies.ts';
export type { BrokerOptions, BrokerTopic, BrokerUser, ClusterOptions, Settings } from './local/broker-options.ts';
export { ClusterError, StartError, WantedTopicError } from './node/public-errors.ts';
export type { Operation as AclOperation, ResourceType as AclResourceType } from './security/authorization/acl-types.ts';
export type { AuthorizationRequest, AuthorizerFunction } from './security/authorization/authorization-request.ts';
export type * from './toolkit/public/chaos.ts';
export type {
  ClientConfigOptions,
  KafkajsConfig,
  PlatformaticConfig,
  RdkafkaConfig,
} from './toolkit/public/client-configs.ts';
export type { ConnectedClient } from './toolkit/public/clients.ts';
export type { BrokerStatus, ClusterStatus } from './toolkit/public/cluster.ts';
export type * from './toolkit/public/configs.ts';
export type { CopyOptions, CopyResult } from './toolkit/public/copy.ts';
export type * from './toolkit/public/delivery.ts';
export { type RecordRange, TestkitError, type WriteOutcome } from './toolkit/public/errors.ts';
export type { EventFilter, EventKind, EventOptions, KafkaEvent } from './toolkit/public/events.ts';
export type * from './toolkit/public/explain.ts';
export type { FaultApi, FaultError } from './toolkit/public/fault-names.ts';
export type { Fault, FaultRule, FaultStatus } from './toolkit/public/faults.ts';
export type * from './toolkit/public/filters.ts';
export type * from './toolkit/public/groups.ts';
export type * from './toolkit/public/kerberos.ts';
export type * from './toolkit/public/logins.ts';
export type * from './toolkit/public/overview.ts';
export type { KafkaRecord, NewRecord, RecordPosition, RecordsOptions } from './toolkit/public/records.ts';
export type { ConnectOptions, RemoteBroker } from './toolkit/public/remote.ts';
export type {
  CompatibilityLevel,
  DeleteSubjectOptions,
  NewSchema,
  Partitioner,
  ProduceOptions,
  RecordSchema,
  RegisteredSchema,
  SchemaCheck,
  SchemaDetails,
  SchemaExample,
  SchemaReference,
  SchemaType,
  SubjectSummary,
} from './toolkit/public/schemas.ts';
export type * from './toolkit/public/security.ts';
export type { ExportedSnapshot, ResetOptions, Snapshot } from './toolkit/public/snapshots.ts';
export type { Testkit } from './toolkit/public/testkit.ts';
export type * from './toolkit/public/topics.ts';
export type * from './toolkit/public/transactions.ts';

/** Assigned in a static block of `Cluster`, because that class's constructor is private. */
let newCluster: (cluster: LocalCluster) => Cluster;

/**
 * A running Kafka broker in this process. Create one with {@link Broker.start}. Brokers are independent of each other,
 * so a process can run many of them.
 */
export class Broker extends EmbeddedTestkit implements AsyncDisposable {
  readonly #node: Node;
  readonly #security: LocalSecurity;
  readonly #blockedClients: BlockedClientWatch;

  private constructor(node: Node, security: LocalSecurity) {
    super(
      namingPauses(
        localBackend(() => node.testkit.cluster, 'owner'),
        systemClock,
        systemTimer,
      ),
      security.flags?.sasl,
    );
    this.#node = node;
    this.#security = security;
    this.#blockedClients = new BlockedClientWatch(node.bootstrapServers);
  }

  /**
   * Starts a cluster of `options.brokers` brokers in this process. Resolves once every broker accepts requests and
   * `options.topics` exist.
   *
   * @throws {OttlaError} The promise rejects if the cluster cannot start. The error's `code` identifies the cause, such
   * as `OTTLA_PORT_IN_USE`, `OTTLA_DIRECTORY_LOCKED` or `OTTLA_INVALID_CONFIG`.
   */
  static start(options: ClusterOptions): Promise<Cluster>;
  /**
   * Starts a single broker in this process. Resolves once the broker accepts requests and `options.topics` exist.
   *
   * @throws {OttlaError} The promise rejects if the broker cannot start. The error's `code` identifies the cause, such
   * as `OTTLA_PORT_IN_USE`, `OTTLA_DIRECTORY_LOCKED` or `OTTLA_INVALID_CONFIG`.
   *
   * @example
   * ```ts
   * await using broker = await Broker.start({ port: 0, ephemeral: true, topics: ['orders'] });
   * ```
   */
  static start(options?: BrokerOptions): Promise<Broker>;
  static async start(given: BrokerOptions = {}): Promise<Broker | Cluster> {
    const options = withTopicDefinitions(given);
    checkSource(options);
    return withPlan(options, fixtureOptions.get(given) ?? FRONT_ENDS.library, async (plan) => {
      if (plan.cluster) return newCluster(await startCluster(plan).catch(rejectStart));
      const { node, security } = await startBroker(plan).catch(rejectStart);
      return new Broker(node, security);
    });
  }

  /**
   * The broker's address as `host:port`. Pass it to a client as `bootstrap.servers`, or in the kafkajs `brokers` array.
   */
  get bootstrapServers(): string {
    return this.#node.bootstrapServers;
  }

  /** The URL to pass to a client as `schema.registry.url`. It has the Kafka port, or `registryPort` if that is set. */
  get schemaRegistryUrl(): string {
    return this.#node.schemaRegistryUrl;
  }

  /** The certificate that TLS clients must trust, in PEM format, or `null` without the `tls` option. */
  get caCertificate(): string | null {
    return this.#security.caCertificate;
  }

  /** The test KDC and the files for its clients, or `null` without the `kerberos` option. */
  get kerberos(): KerberosFiles | null {
    return this.#security.kerberos;
  }

  /** The URL of the token endpoint, or `null` without the `oidc` option. */
  get oidcTokenUrl(): string | null {
    return this.#security.oidcTokenUrl(this.bootstrapServers);
  }

  /** The broker's `node.id`, which is 1 unless `config` sets it. */
  get nodeId(): number {
    return this.#node.nodeId;
  }

  /** The port that serves `/metrics`, `/healthz` and `/readyz`, or `null` if the HTTP server is disabled. */
  get metricsPort(): number | null {
    return this.#node.metricsPort;
  }

  /** The Kafka cluster ID, a base64url string of 22 characters. */
  get clusterId(): string {
    return this.#node.clusterId;
  }

  /**
   * Shuts the broker down cleanly: it completes in-flight requests, flushes its logs, and releases its ports and data
   * directory. It is safe to call more than once.
   */
  stop(): Promise<void> {
    return this.#blockedClients.endBefore(() => this.#node.stop());
  }

  /** Calls {@link Broker.stop}, so that `await using` stops the broker at the end of the scope. */
  [Symbol.asyncDispose](): Promise<void> {
    return this.stop();
  }
}

/**
 * A running cluster of brokers in this process, which talk to each other over TCP. Create one with
 * `Broker.start({ brokers })`, and use its methods to test how an application handles broker failures.
 *
 * `kill`, `restart`, `pause`, `isolate` and `heal` reject with a {@link ClusterError} if the node ID is unknown
 * (`OTTLA_NO_SUCH_BROKER`) or the cluster has been stopped (`OTTLA_NOT_RUNNING`). Calls for the same broker run one at
 * a time, in the order in which they were made.
 */
export class Cluster extends EmbeddedTestkit implements AsyncDisposable {
  readonly #cluster: LocalCluster;
  readonly #blockedClients: BlockedClientWatch;

  /** Use `Broker.start({ brokers })` to create a cluster. */
  private constructor(cluster: LocalCluster) {
    super(
      namingPauses(
        localBackend(() => cluster.links, 'owner'),
        systemClock,
        systemTimer,
      ),
      cluster.security.flags?.sasl,
    );
    this.#cluster = cluster;
    this.#blockedClients = new BlockedClientWatch(cluster.bootstrapServers);
  }

  static {
    newCluster = (cluster) => new Cluster(cluster);
  }

  /**
   * The addresses of all brokers, including any that are down, as a comma-separated list of `host:port`. Pass it to a
   * client as `bootstrap.servers`. For the kafkajs `brokers` array, use `bootstrapServers.split(',')`.
   */
  get bootstrapServers(): string {
    return this.#cluster.bootstrapServers;
  }

  /**
   * The URL to pass to a client as `schema.registry.url`. Every broker serves the registry, and this is the URL of the
   * first one that is running. It has the Kafka port, or the broker's `registryPort` if that is set.
   */
  get schemaRegistryUrl(): string {
    return this.#cluster.schemaRegistryUrl;
  }

  /** The certificate that TLS clients must trust, in PEM format, or `null` without the `tls` option. */
  get caCertificate(): string | null {
    return this.#cluster.security.caCertificate;
  }

  /** The test KDC and the files for its clients, or `null` without the `kerberos` option. */
  get kerberos(): KerberosFiles | null {
    return this.#cluster.security.kerberos;
  }

  /** The URL of the first broker's token endpoint, or `null` without the `oidc` option. */
  get oidcTokenUrl(): string | null {
    return this.#cluster.security.oidcTokenUrl(this.bootstrapServers);
  }

  /** The node IDs of all brokers in ascending order, such as `[1, 2, 3]`. */
  get nodeIds(): readonly number[] {
    return this.#cluster.nodeIds;
  }

  /** The Kafka cluster ID, a base64url string of 22 characters. */
  get clusterId(): string {
    return this.#cluster.clusterId;
  }

  /**
   * The node ID of the active controller, or `null` if there is none, as during an election. Isolated and paused
   * brokers are ignored.
   */
  get controllerId(): number | null {
    return this.#cluster.controllerId;
  }

  /**
   * Returns the node ID of a partition's leader, or `null` if the partition has no leader or does not exist. The result
   * comes from the metadata of a running broker that is not isolated or paused, preferably the active controller.
   */
  leaderOf(topic: string, partition = 0): number | null {
    return this.#cluster.leaderOf(topic, partition);
  }

  /**
   * Simulates a crash, like `kill -9`: the broker stops without a controlled shutdown and without flushing its logs.
   * Its connections close, so the other brokers elect new leaders at once, or without shortcuts when its session
   * expires. Resolves when the broker is down, which may be before the new leaders are elected. Does nothing if the
   * broker is already down.
   */
  kill(nodeId: number): Promise<void> {
    return this.#cluster.change(nodeId, 'kill').catch(rejectClusterChange);
  }

  /**
   * Restarts a broker on the same port and with its existing data, even in an ephemeral cluster. A running broker is
   * first shut down cleanly; an isolated or paused one is killed. Resolves once the broker accepts requests, and
   * can fail for the same reasons as {@link Broker.start}.
   */
  restart(nodeId: number): Promise<void> {
    return this.#cluster.change(nodeId, 'restart').catch(rejectClusterChange);
  }

  /**
   * Freezes a broker, like SIGSTOP or a long GC pause. Its connections stay open, but it responds to nothing and its timers
   * do not run until {@link Cluster.heal} is called. The controller fences it when its session expires. Rejects with
   * `OTTLA_NOT_RUNNING` if the broker is down.
   */
  pause(nodeId: number): Promise<void> {
    return this.#cluster.change(nodeId, 'pause').catch(rejectClusterChange);
  }

  /**
   * Simulates a network partition. The broker keeps running, but cannot communicate with clients or other brokers until
   * {@link Cluster.heal} is called. The controller fences it when its session expires (`broker.session.timeout.ms`,
   * 3 seconds by default). Rejects with `OTTLA_NOT_RUNNING` if the broker is down.
   */
  isolate(nodeId: number): Promise<void> {
    return this.#cluster.change(nodeId, 'isolate').catch(rejectClusterChange);
  }

  /** Ends a broker's pause or isolation. Does not wait for the broker to catch up and rejoin the ISR. */
  heal(nodeId: number): Promise<void> {
    return this.#cluster.change(nodeId, 'heal').catch(rejectClusterChange);
  }

  /**
   * Shuts all brokers down cleanly, and releases their ports and the data directory. It is safe to call more than once.
   */
  stop(): Promise<void> {
    return this.#blockedClients.endBefore(() => this.#cluster.stop()).catch(rejectClusterChange);
  }

  /** Calls {@link Cluster.stop}, so that `await using` stops the cluster at the end of the scope. */
  [Symbol.asyncDispose](): Promise<void> {
    return this.stop();
  }
}

/**
 * Connects to a broker or cluster in another process, through the HTTP API on its Kafka port. The result has the same
 * testing methods as {@link Broker}. Rejects with a {@link TestkitError} if no address serves the API.
 *
 * @param bootstrap One `host:port` or HTTP URL, or several as an array or a comma-separated list. If a broker is down,
 * calls move to the next address. The default is `OTTLA_BOOTSTRAP`, which `ottla run` sets.
 *
 * @example
 * ```ts
 * const kafka = await connect('localhost:9092');
 * await kafka.produce('orders', [{ key: 'a', value: { total: 12 } }]);
 * ```
 */
export function connect(bootstrap?: string | readonly string[], options: ConnectOptions = {}): Promise<RemoteBroker> {
  return connectTo(bootstrap, options, { clock: systemClock, timer: systemTimer, environment: process.env });
}
