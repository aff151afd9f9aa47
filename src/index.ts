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

import { inspect } from 'node:util';
import { type LogSink, loggerTo } from './base/logger.ts';
import { systemTimer } from './base/system.ts';
import { isFormatted } from './cli/start-config.ts';
import { ConfigError } from './config/config-key.ts';
import { likelySetting, unknownNames } from './config/definitions/setting-names.ts';
import { loadNodeConfig } from './config/node-config.ts';
import type { TopicSpec } from './config/sources/topic-spec.ts';
import { localBackend } from './control-api/backend.ts';
import { copySnapshot, hasTopic, topicsOfCopy } from './control-api/copy/copy-snapshot.ts';
import { connectTo } from './control-api/remote/connect.ts';
import type { StartupState } from './control-api/reset/startup-state.ts';
import { type Seed, seedOf } from './control-api/seeds/seed.ts';
import type { Policies } from './controller/policies.ts';
import { providerAccess } from './io/regular-file.ts';
import { checkOptions, invalidOption, type OptionType, typeName } from './local/checked-options.ts';
import { rejectClusterChange, rejectStart } from './local/coded-rejection.ts';
import { LocalCluster } from './local/local-cluster.ts';
import { LocalSecurity, placeOfNode, type SecurityOptions, securityOptionsProblem } from './local/local-security.ts';
import { refuseCopyInto, snapshotOption } from './local/snapshot-option.ts';
import { metadataVersionLevel, releaseChoices } from './metadata/features.ts';
import { rejectSeeds } from './node/startup-seeds.ts';
import { Node } from './node.ts';
import type { NewRecord } from './public/records.ts';
import type { ConnectOptions, RemoteBroker } from './public/remote.ts';
import type { ExportedSnapshot, Snapshot } from './public/snapshots.ts';
import { Testkit } from './public/testkit.ts';
import type { AuthorizerFunction } from './security/authorization/authorization-request.ts';

export type { LogSink } from './base/logger.ts';
export { OttlaError, type OttlaErrorCode } from './base/ottla-error.ts';
export { ConfigError } from './config/config-key.ts';
export type { ChangedConfigs, NewTopic, Policies } from './controller/policies.ts';
export { ClusterError, StartError, WantedTopicError } from './node/public-errors.ts';
export type { ConnectedClient } from './public/clients.ts';
export type * from './public/configs.ts';
export { TestkitError } from './public/errors.ts';
export type { EventFilter, EventKind, EventOptions, KafkaEvent } from './public/events.ts';
export type { Fault, FaultRule, FaultStatus } from './public/faults.ts';
export type * from './public/groups.ts';
export type { KafkaRecord, NewRecord, RecordPosition, RecordsOptions } from './public/records.ts';
export type { ConnectOptions, RemoteBroker } from './public/remote.ts';
export type { ExportedSnapshot, ResetOptions, Snapshot } from './public/snapshots.ts';
export type { Testkit } from './public/testkit.ts';
export type * from './public/topics.ts';
export type { Operation as AclOperation, ResourceType as AclResourceType } from './security/authorization/acl-types.ts';
export type { AuthorizationRequest, AuthorizerFunction } from './security/authorization/authorization-request.ts';

/**
 * Kafka settings by name, such as `{ 'num.partitions': 3 }`. Numbers and booleans are converted to strings, and entries
 * whose value is `undefined` are ignored.
 */
export type Settings = Readonly<Record<string, string | number | boolean | undefined>>;

/** A topic to create during startup. If the topic already exists, it is left unchanged. */
export interface BrokerTopic {
  readonly name: string;
  /** The number of partitions. Defaults to the broker's `num.partitions`. */
  readonly partitions?: number;
  /** The replication factor. Defaults to the broker's `default.replication.factor`. */
  readonly replicas?: number;
  /** Topic-level settings, such as `{ 'cleanup.policy': 'compact' }`. */
  readonly configs?: Settings;
  /**
   * Records to write before `Broker.start` resolves, in the form that `produce` takes. They are written only if the topic
   * has never had a record, so a restart does not repeat them. `reset()` restores them.
   */
  readonly records?: readonly NewRecord[];
}

/** A user who can log in with SASL. It has the same fields as the `sasl` option of kafkajs. */
export interface BrokerUser {
  /** It consists of letters, digits and the characters `_ . @ + -`. */
  readonly username: string;
  /** It may contain any character except NUL. */
  readonly password: string;
}

/** The options of {@link Broker.start} for a single broker. Unknown options are rejected. */
export interface BrokerOptions {
  /** The port to listen on. Pass 0 to pick a free port, and read it from `bootstrapServers`. Defaults to 9092. */
  readonly port?: number;
  /** The address to listen on. Defaults to `127.0.0.1`. */
  readonly host?: string;
  /**
   * Keeps all data in memory. No files are written, and the data is discarded by `stop()`. Cannot be combined with
   * `dataDir`. Defaults to `false`.
   */
  readonly ephemeral?: boolean;
  /**
   * The directory that holds the data. It is created and formatted on first use, and its data survives restarts.
   * Cannot be combined with `ephemeral`. Defaults to `./data`.
   */
  readonly dataDir?: string;
  /**
   * The Apache Kafka release whose feature levels new data gets, such as `'4.4'`. An ephemeral broker defaults to the
   * newest release. A `dataDir` defaults to `'4.3'`, so that Apache Kafka 4.3 can take it over. `Broker.start` rejects
   * if `dataDir` already has the levels of another release; `kafka-features.sh upgrade` raises those.
   */
  readonly releaseVersion?: string;
  /**
   * Broker settings under their Kafka names, such as `{ 'num.partitions': 3 }`. An unknown name or an invalid value
   * makes `Broker.start` reject with a `ConfigError`.
   */
  readonly config?: Settings;
  /**
   * Encrypts all connections with TLS. Clients must trust {@link Broker.caCertificate}, which is generated on first use
   * and kept in `dataDir`. Defaults to `false`.
   */
  readonly tls?: boolean;
  /** Requires every client to log in as one of these users, with SASL PLAIN, SCRAM-SHA-256 or SCRAM-SHA-512. */
  readonly users?: readonly BrokerUser[];
  /**
   * Enforces ACLs. The first of `users` is a super user, and the others can do nothing until an ACL allows it. Defaults
   * to `false`.
   */
  readonly acl?: boolean;
  /**
   * Decides whether a client may perform an operation. It takes the place of ACLs or of a Java class in
   * `authorizer.class.name`. It is not called for `super.users`, or for the requests that the brokers of a cluster send
   * each other. Cannot be combined with `acl`.
   */
  readonly authorizer?: AuthorizerFunction;
  /** Topics to create before `Broker.start` resolves. */
  readonly topics?: readonly BrokerTopic[];
  /**
   * Starts as a copy of a snapshot, with the same topics, configs, records, offsets and committed group offsets.
   * `reset()` returns to it. Its topics replace those of the same name in `topics`. A `dataDir` must be new. A
   * snapshot has no feature levels, so the copy gets those of `releaseVersion`.
   */
  readonly from?: Snapshot | ExportedSnapshot;
  /**
   * Functions that validate topic creation and config changes. To reject a request, throw an error: the client receives
   * `POLICY_VIOLATION` with the error's message. They replace Kafka's `create.topic.policy.class.name` and
   * `alter.config.policy.class.name`.
   */
  readonly policies?: Policies;
  /**
   * Serves `/metrics`, `/healthz` and `/readyz` over HTTP on this port of `127.0.0.1`. Pass 0 to pick a free port, and
   * read it from {@link Broker.metricsPort}. By default, no HTTP server is started.
   */
  readonly metricsPort?: number;
  /**
   * Receives the log messages. For example, pass `console`. By default, a single broker reports errors with
   * `process.emitWarning` and discards all other messages, and a cluster reports only failures of the `authorizer`
   * function.
   */
  readonly logger?: LogSink;
}

/**
 * The options of {@link Broker.start} for a cluster. They have the same meaning as for a single broker, except that:
 *
 * - `port` is the first broker's port, and the others use the ports after it. With 0, each broker picks a free port.
 * - `dataDir` has one subdirectory per broker.
 * - `config` applies to every broker, so it cannot contain per-broker settings such as `node.id` or `listeners`.
 */
export interface ClusterOptions extends Omit<BrokerOptions, 'metricsPort'> {
  /**
   * The number of brokers, from 1 to 1000. Node IDs start at 1. Brokers 1 to 3 are also the KRaft controllers; in a
   * cluster of one or two brokers, only broker 1 is.
   */
  readonly brokers: number;
}

const OPTION_TYPES = {
  brokers: 'number',
  port: 'number',
  host: 'string',
  ephemeral: 'boolean',
  dataDir: 'string',
  releaseVersion: 'string',
  config: 'object',
  tls: 'boolean',
  users: 'object',
  acl: 'boolean',
  authorizer: 'function',
  topics: 'object',
  from: 'object',
  policies: 'object',
  metricsPort: 'number',
  logger: 'object',
} satisfies Record<keyof (BrokerOptions & ClusterOptions), OptionType>;

const TOPIC_OPTION_TYPES = {
  name: 'string',
  partitions: 'number',
  replicas: 'number',
  configs: 'object',
  records: 'object',
} satisfies Record<keyof BrokerTopic, OptionType>;

/**
 * The default logger of a single broker. A cluster does not use it, because tests kill a cluster's brokers on purpose,
 * and the resulting errors should not become process warnings.
 */
const ERRORS_AS_WARNINGS: LogSink = {
  error: (message, fields) =>
    process.emitWarning(message, { type: 'OttlaWarning', detail: fields === undefined ? '' : inspect(fields) }),
};

/** The default logger of a cluster. It reports only the failures of the program's own authorizer function. */
const AUTHORIZER_ERRORS_AS_WARNINGS: LogSink = {
  error: (message, fields) => {
    if (fields !== undefined && 'event' in fields && fields.event === 'access-denied') {
      ERRORS_AS_WARNINGS.error?.(message, fields);
    }
  },
};

/** Assigned in a static block of `Cluster`, because that class's constructor is private. */
let startCluster: (options: ClusterOptions) => Promise<Cluster>;

/**
 * A running Kafka broker in this process. Create one with {@link Broker.start}. Brokers are independent of each other,
 * so a process can run many of them.
 */
export class Broker extends Testkit implements AsyncDisposable {
  readonly #node: Node;
  readonly #caCertificate: string | null;

  private constructor(node: Node, caCertificate: string | null) {
    super(localBackend(() => node.testkit.cluster, 'owner'));
    this.#node = node;
    this.#caCertificate = caCertificate;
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
   * await using broker = await Broker.start({ port: 0, ephemeral: true, topics: [{ name: 'orders' }] });
   * ```
   */
  static start(options?: BrokerOptions): Promise<Broker>;
  static async start(options: BrokerOptions | ClusterOptions = {}): Promise<Broker | Cluster> {
    // `users` and `tls` are checked first. `checkOptions` quotes a value of the wrong type in its error message, and
    // could therefore reveal a password.
    checkUsers(options?.users);
    checkTls(options?.tls);
    checkOptions('Broker.start', options, OPTION_TYPES);
    if (options.ephemeral === true && options.dataDir !== undefined) {
      throw invalidOption('ephemeral and dataDir cannot be combined, because an ephemeral broker writes no files');
    }
    if (options.releaseVersion !== undefined && metadataVersionLevel(options.releaseVersion) === null) {
      throw invalidOption(
        `'releaseVersion' must be ${releaseChoices()}, not ${JSON.stringify(options.releaseVersion)}`,
      );
    }
    if (options.acl === true && options.authorizer !== undefined) {
      throw invalidOption('acl and authorizer cannot be combined, because the authorizer function replaces ACLs');
    }
    if (!('brokers' in options) || options.brokers === undefined) return Broker.#start(options).catch(rejectStart);
    if ('metricsPort' in options && options.metricsPort !== undefined) {
      throw invalidOption('metricsPort cannot be combined with brokers; it is supported only for a single broker');
    }
    return startCluster(options).catch(rejectStart);
  }

  static async #start(options: BrokerOptions): Promise<Broker> {
    const host = options.host ?? '127.0.0.1';
    const flags = new Map([
      ['listeners', `PLAINTEXT://${host.includes(':') ? `[${host}]` : host}:${options.port ?? 9092}`],
    ]);
    if (options.dataDir !== undefined) flags.set('log.dirs', options.dataDir);
    if (options.metricsPort !== undefined) flags.set('ottla.metrics.port', String(options.metricsPort));
    const { ephemeral = false } = options;
    const sources = {
      flags,
      overrides: settingsOf(options),
      providerAccess,
      isFormatted: ephemeral ? undefined : isFormatted,
    };
    const security = await LocalSecurity.prepare(securityOf(options), () => placeOfNode(sources, ephemeral));
    const config = loadNodeConfig({ ...sources, securityFlags: security.flags });
    const logger = loggerTo(options.logger ?? ERRORS_AS_WARNINGS);
    const startup = await startupOf(
      options,
      { count: 1, firstId: config.nodeId },
      ephemeral ? [] : [config.metadataLogDir, ...config.logDirs],
    );
    const node = await Node.start({
      config,
      ephemeral,
      format: true,
      releaseVersion: options.releaseVersion,
      topics: startup.topics,
      seeds: startup.seeds,
      startup,
      logger,
      ...(ephemeral ? {} : { onDirectoriesLocked: () => security.save(config.metadataLogDir, logger) }),
      ...(options.policies === undefined ? {} : { policies: options.policies }),
      authorizer: options.authorizer && { authorize: options.authorizer },
    });
    if (startup.from !== undefined) {
      await copySnapshot(node.testkit.cluster, startup.from).catch(async (error: unknown) => {
        await node.stop();
        throw error;
      });
    }
    return new Broker(node, security.caCertificate);
  }

  /**
   * The broker's address as `host:port`. Pass it to a client as `bootstrap.servers`, or in the kafkajs `brokers` array.
   */
  get bootstrapServers(): string {
    return this.#node.bootstrapServers;
  }

  /** The certificate that TLS clients must trust, in PEM format, or `null` without the `tls` option. */
  get caCertificate(): string | null {
    return this.#caCertificate;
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
    return this.#node.stop();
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
 * `kill`, `restart`, `isolate` and `heal` reject with a {@link ClusterError} if the node ID is unknown
 * (`OTTLA_NO_SUCH_BROKER`) or the cluster has been stopped (`OTTLA_NOT_RUNNING`). Calls for the same broker run one at
 * a time, in the order in which they were made.
 */
export class Cluster extends Testkit implements AsyncDisposable {
  readonly #cluster: LocalCluster;

  /** Use `Broker.start({ brokers })` to create a cluster. */
  private constructor(cluster: LocalCluster) {
    super(localBackend(() => cluster.links, 'owner'));
    this.#cluster = cluster;
  }

  static {
    startCluster = async (options) => {
      const { brokers, port = 9092, host = '127.0.0.1', ephemeral, dataDir = './data', policies } = options;
      const directory = ephemeral === true ? null : dataDir;
      const startup = await startupOf(options, { count: brokers, firstId: 1 }, directory === null ? [] : [directory]);
      const cluster = await LocalCluster.start({
        brokers,
        port,
        host,
        dataDir: directory,
        releaseVersion: options.releaseVersion,
        security: await LocalSecurity.prepare(securityOf(options), () => ({ directory, hosts: [host] })),
        settings: settingsOf(options),
        ...startup,
        policies,
        authorizer: options.authorizer,
        logger: loggerTo(options.logger ?? AUTHORIZER_ERRORS_AS_WARNINGS),
      });
      return new Cluster(cluster);
    };
  }

  /**
   * The addresses of all brokers, including any that are down, as a comma-separated list of `host:port`. Pass it to a
   * client as `bootstrap.servers`. For the kafkajs `brokers` array, use `bootstrapServers.split(',')`.
   */
  get bootstrapServers(): string {
    return this.#cluster.bootstrapServers;
  }

  /** The certificate that TLS clients must trust, in PEM format, or `null` without the `tls` option. */
  get caCertificate(): string | null {
    return this.#cluster.caCertificate;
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
   * The node ID of the active controller, or `null` if there is none, as during an election. Isolated brokers are
   * ignored.
   */
  get controllerId(): number | null {
    return this.#cluster.controllerId;
  }

  /**
   * Returns the node ID of a partition's leader, or `null` if the partition has no leader or does not exist. The result
   * comes from the metadata of a running broker that is not isolated, preferably the active controller.
   */
  leaderOf(topic: string, partition = 0): number | null {
    return this.#cluster.leaderOf(topic, partition);
  }

  /**
   * Simulates a crash, like `kill -9`: the broker stops without a controlled shutdown and without flushing its logs.
   * Its connections close, so the other brokers notice at once and elect new leaders. Resolves when the broker is down,
   * which may be before the new leaders are elected. Does nothing if the broker is already down.
   */
  kill(nodeId: number): Promise<void> {
    return this.#cluster.kill(nodeId).catch(rejectClusterChange);
  }

  /**
   * Restarts a broker on the same port and with its existing data, even in an ephemeral cluster. A running broker is
   * first shut down cleanly; an isolated one is killed and reconnected. Resolves once the broker accepts requests, and
   * can fail for the same reasons as {@link Broker.start}.
   */
  restart(nodeId: number): Promise<void> {
    return this.#cluster.restart(nodeId).catch(rejectClusterChange);
  }

  /**
   * Simulates a network partition. The broker keeps running, but cannot communicate with clients or other brokers until
   * {@link Cluster.heal} is called. The controller fences it when its session expires (`broker.session.timeout.ms`,
   * 3 seconds by default). Rejects with `OTTLA_NOT_RUNNING` if the broker is down.
   */
  isolate(nodeId: number): Promise<void> {
    return this.#cluster.isolate(nodeId).catch(rejectClusterChange);
  }

  /** Reconnects a broker after {@link Cluster.isolate}. Does not wait for the broker to catch up and rejoin the ISR. */
  heal(nodeId: number): Promise<void> {
    return this.#cluster.heal(nodeId).catch(rejectClusterChange);
  }

  /**
   * Shuts all brokers down cleanly, and releases their ports and the data directory. It is safe to call more than once.
   */
  stop(): Promise<void> {
    return this.#cluster.stop().catch(rejectClusterChange);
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
 * calls move to the next address.
 *
 * @example
 * ```ts
 * const kafka = await connect('localhost:9092');
 * await kafka.produce('orders', [{ key: 'a', value: { total: 12 } }]);
 * ```
 */
export function connect(bootstrap: string | readonly string[], options: ConnectOptions = {}): Promise<RemoteBroker> {
  return connectTo(bootstrap, options, systemTimer);
}

function checkUsers(users: unknown): void {
  if (users === undefined) return;
  if (!Array.isArray(users) || users.some((user) => typeof user !== 'object' || user === null)) {
    throw invalidOption("'users' must be an array, such as [{ username: 'alice', password: '…' }]");
  }
  if (users.length === 0) {
    throw invalidOption("'users' is empty. Add a user, or omit the option to start a broker that requires no login");
  }
  for (const [index, user] of users.entries()) {
    for (const field of ['username', 'password']) {
      const value: unknown = user?.[field];
      if (typeof value === 'string') continue;
      const fault = value === undefined || value === null ? `no ${field}` : `a ${field} that is not a string`;
      throw invalidOption(`user ${index + 1} in 'users' has ${fault}`);
    }
  }
}

function checkTls(tls: unknown): void {
  if (tls === undefined || typeof tls === 'boolean') return;
  throw invalidOption(
    `'tls' must be of type boolean, not ${typeName(tls)}. To use your own certificate, omit 'tls' and give 'config' ` +
      'an SSL listener and the ssl.* settings, such as ssl.keystore.key and ssl.keystore.certificate.chain',
  );
}

function securityOf({ tls = false, users = [], acl = false }: BrokerOptions): SecurityOptions {
  const logins = users.map(({ username, password }) => ({ username, password }));
  const security = { tls, users: logins, acl, names: { tls: "'tls'", sasl: "'users'", acl: "'acl'" } };
  const problem = securityOptionsProblem(security);
  if (problem !== null) throw invalidOption(problem);
  return security;
}

/** Returns what the brokers start with. `directories` is empty if they are ephemeral. */
async function startupOf(
  options: Pick<BrokerOptions, 'topics' | 'from'>,
  brokers: { readonly count: number; readonly firstId: number },
  directories: readonly string[],
): Promise<StartupState & { readonly seeds: readonly Seed[] }> {
  const topics = topicsOf(options);
  const seeds = seedsOf(options);
  if (options.from === undefined) return { topics, seeds };
  refuseCopyInto(directories, isFormatted);
  const from = await snapshotOption(options.from, brokers);
  return { from, topics: topicsOfCopy(from, topics), seeds: seeds.filter(({ topic }) => !hasTopic(from, topic)) };
}

function topicsOf({ topics = [] }: Pick<BrokerOptions, 'topics'>): TopicSpec[] {
  if (!Array.isArray(topics)) throw invalidOption("'topics' must be an array, such as [{ name: 'orders' }]");
  return topics.map((topic: BrokerTopic) => {
    if (typeof topic === 'string') {
      throw invalidOption(`a topic takes an object, not ${JSON.stringify(topic)}. Write { name: '${topic}' }`);
    }
    checkOptions('a topic', topic, TOPIC_OPTION_TYPES);
    if (topic.name === undefined) throw invalidOption('a topic needs a name');
    const { name, partitions = -1, replicas = -1, configs } = topic;
    return { name, partitions, replicationFactor: replicas, configs: textOf(configs) };
  });
}

/** Call this after `topicsOf`, which checks the other fields. */
function seedsOf({ topics = [] }: Pick<BrokerOptions, 'topics'>): Seed[] {
  try {
    return topics.flatMap(({ name, records }) => (records === undefined ? [] : [seedOf(name, records)]));
  } catch (error) {
    return rejectSeeds(error);
  }
}

/** Rejects unknown settings. The CLI only logs a warning, as Kafka does, but an embedded broker often has no log. */
function settingsOf({ config }: Pick<BrokerOptions, 'config'>): Map<string, string> {
  const settings = textOf(config);
  const [unknown] = unknownNames(settings.keys());
  if (unknown === undefined) return settings;
  const likely = likelySetting(unknown);
  throw new ConfigError(`Kafka has no setting '${unknown}'${likely === null ? '' : `; did you mean '${likely}'?`}`);
}

function textOf(settings: Settings = {}): Map<string, string> {
  return new Map(
    Object.entries(settings).flatMap(([name, value]) => (value === undefined ? [] : [[name, String(value)]])),
  );
}
