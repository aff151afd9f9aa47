/** The options of `Broker.start`. The package publishes this module's declarations, so it imports only published types. */
import type { LogSink } from '../base/logger.ts';
import type { Policies } from '../controller/policies.ts';
import type { AuthorizerFunction } from '../security/authorization/authorization-request.ts';
import type { NewRecord } from '../toolkit/public/records.ts';
import type { NewSchema, ProduceOptions } from '../toolkit/public/schemas.ts';
import type { AclRule } from '../toolkit/public/security.ts';
import type { ExportedSnapshot, Snapshot } from '../toolkit/public/snapshots.ts';

/**
 * Kafka settings by name, such as `{ 'num.partitions': 3 }`. Numbers and booleans are converted to strings, and entries
 * whose value is `undefined` are ignored.
 */
export type Settings = Readonly<Record<string, string | number | boolean | undefined>>;

/**
 * A topic to create during startup. If the topic already exists, it is left unchanged. `valueSchema` and the other
 * options of `produce` apply to its `records`. With `schemaIdIn: 'none'`, the topic's settings keep them for readers.
 */
export interface BrokerTopic extends Omit<ProduceOptions, 'compression' | 'spread'> {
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

/**
 * The options of `Broker.start` for a cluster. They have the same meaning as for a single broker, except that:
 *
 * - `port` and `registryPort` are the first broker's, and the others use the ports after them. With 0, each broker
 *   picks a free port.
 * - `dataDir` has one subdirectory per broker.
 * - `config` applies to every broker, so it cannot contain per-broker settings such as `node.id` or `listeners`.
 *   The exception is a `node.id` of 0, which numbers the brokers of an ephemeral cluster from 0.
 */
export interface ClusterOptions extends Omit<BrokerOptions, 'metricsPort'> {
  /**
   * The number of brokers, from 1 to 1000. Node IDs start at 1. Brokers 1 to 3 are also the KRaft controllers; in a
   * cluster of one or two brokers, only broker 1 is.
   */
  readonly brokers: number;
}

// "npm run generate" writes the rest of this file from start/option-table.ts.

/** The options of `Broker.start` for a single broker. Unknown options are rejected. */
export interface BrokerOptions {
  /**
   * The port to listen on. Pass 0 to pick a free port, and read it from `bootstrapServers`. Defaults to 9092.
   */
  readonly port?: number;
  /**
   * The address to listen on. Defaults to `127.0.0.1` and `::1`.
   */
  readonly host?: string;
  /**
   * Broker settings under their Kafka names, such as `num.partitions`. An unknown name or an invalid value makes the
   * start fail.
   */
  readonly config?: Settings;
  /**
   * The directory that holds the data. It is created and formatted on first use, and its data survives restarts. Cannot
   * be combined with `ephemeral`. Defaults to `./data`.
   */
  readonly dataDir?: string;
  /**
   * Serves `/metrics`, `/healthz` and `/readyz` over HTTP on this port of `127.0.0.1`. Pass 0 to pick a free port, and
   * read it from the broker's `metricsPort`. By default, no HTTP server is started.
   */
  readonly metricsPort?: number;
  /**
   * Keeps all data in memory. No files are written, and the data is discarded by `stop()`. Cannot be combined with
   * `dataDir`. Defaults to `false`.
   */
  readonly ephemeral?: boolean;
  /**
   * The Apache Kafka release whose feature levels new data gets, such as `4.4`. An ephemeral broker defaults to the
   * newest release. A `dataDir` defaults to `4.3`, so that Apache Kafka 4.3 can take it over. The start fails if
   * `dataDir` already has the levels of another release; `kafka-features.sh upgrade` raises those.
   */
  readonly releaseVersion?: string;
  /**
   * Topics to create before the start completes.
   */
  readonly topics?: readonly (string | BrokerTopic)[];
  /**
   * The path of an `ottla.yaml`. The other options win over it, and maps and lists are merged by name.
   */
  readonly project?: string;
  /**
   * The Apache Kafka release whose API versions, features, defaults and validation clients see, from `2.8` to `4.4`. A
   * patch number, as in `3.9.1`, is ignored. Unlike `releaseVersion`, it does not affect the format of the data.
   */
  readonly emulate?: string;
  /**
   * Whether the broker spares clients the waits and transient errors of Apache Kafka. Defaults to the variable
   * OTTLA_SHORTCUTS, or else to `true`. `false` is a stress test; the variable can also be `minimal`, which leaves out
   * the rare errors.
   */
  readonly shortcuts?: boolean;
  /**
   * Whether `schemaRegistryUrl` serves the schema registry. By default it does if the broker listens on loopback.
   * `true` serves it on any `host`, and `false` also turns off the methods that need it.
   */
  readonly schemaRegistry?: boolean;
  /**
   * Also serves the schema registry on this port, such as 8081, with the same TLS and logins as the Kafka port. Pass 0
   * to pick a free port, and read it from `schemaRegistryUrl`.
   */
  readonly registryPort?: number;
  /**
   * Schemas by subject, which are registered before the topics' `records` are written. A schema that imports or names
   * another one gets that reference without listing it. The start fails if one is invalid or incompatible.
   */
  readonly schemas?: Readonly<Record<string, NewSchema>>;
  /**
   * The path of a file from `ottla schemas export`. Its subjects, ids and settings are loaded before other schemas.
   */
  readonly schemaExport?: string;
  /**
   * A folder whose .avsc, .proto and JSON Schema files are registered with their imports. `orders-value.avsc` gets the
   * subject `orders-value`, and a file that is not named after a topic's key or value gets its path in the folder.
   */
  readonly schemaDir?: string;
  /**
   * The folders to load like `schemaDir`, and after it. Either option replaces both of a project file.
   */
  readonly schemaDirs?: readonly string[];
  /**
   * The folders whose files are registered only if another schema imports or names them.
   */
  readonly schemaImportDirs?: readonly string[];
  /**
   * The globs of the files and subfolders to leave out of the schema folders, such as `*.example.json`.
   */
  readonly schemaExcludes?: readonly string[];
  /**
   * Starts as a copy of a snapshot, with the same topics, configs, records, offsets and committed group offsets.
   * `reset()` returns to it. Its topics replace those of the same name in `topics`. A `dataDir` must be new. A snapshot
   * has no feature levels, so the copy gets those of `releaseVersion`.
   */
  readonly from?: Snapshot | ExportedSnapshot;
  /**
   * Encrypts all connections with TLS. Clients must trust the broker's `caCertificate`, which is generated on first use
   * and kept in `dataDir`. Defaults to `false`.
   */
  readonly tls?: boolean;
  /**
   * Requires every client to log in as one of these users, with SASL PLAIN, SCRAM-SHA-256 or SCRAM-SHA-512.
   */
  readonly users?: readonly BrokerUser[];
  /**
   * Starts a KDC for tests on loopback, so that `users` can also log in with SASL GSSAPI. The broker's `kerberos` names
   * the files that clients need. Defaults to `false`.
   */
  readonly kerberos?: boolean;
  /**
   * Also accepts Amazon MSK's IAM logins, with each of `users` as an access key ID and secret. Defaults to `false`.
   */
  readonly awsIam?: boolean;
  /**
   * Issues tokens for tests at `oidcTokenUrl`, and accepts them. The `users` are the clients. Defaults to `false`.
   */
  readonly oidc?: boolean;
  /**
   * Enforces ACLs. The first of `users` is a super user, and the others can do nothing until an ACL allows it. Defaults
   * to `false`.
   */
  readonly acl?: boolean;
  /**
   * ACLs to add before any client is served. It needs `acl` or `authorizer.class.name`. Other ACLs in `dataDir` remain,
   * and `reset()` changes no ACL.
   */
  readonly acls?: readonly AclRule[];
  /**
   * Decides whether a client may perform an operation. It takes the place of ACLs or of a Java class in
   * `authorizer.class.name`. It is not called for `super.users`, or for the requests that the brokers of a cluster send
   * each other. Cannot be combined with `acl`.
   */
  readonly authorizer?: AuthorizerFunction;
  /**
   * Functions that validate topic creation and config changes. To reject a request, throw an error: the client receives
   * `POLICY_VIOLATION` with the error's message. They replace Kafka's `create.topic.policy.class.name` and
   * `alter.config.policy.class.name`.
   */
  readonly policies?: Policies;
  /**
   * Receives the log messages. For example, pass `console`. By default, a single broker reports errors with
   * `process.emitWarning` and discards all other messages, and a cluster reports only failures of the `authorizer`
   * function. Both also warn if another program has their port on `::1`.
   */
  readonly logger?: LogSink;
}
