/**
 * Every option of a start. The flags, the fields of ottla.yaml and the checks of `Broker.start` and `--options` read
 * this table, and `npm run generate` writes `BrokerOptions`, the languages' options and the reference page from it.
 */
import { KAFKA_RELEASE } from '../../base/version.ts';
import { REGISTRY_ENABLE, REGISTRY_PORT } from '../../config/registry-settings.ts';
import { SHORTCUTS_ENABLE } from '../../config/sources/shortcut-defaults.ts';
import { DEFAULT_METADATA_VERSION, metadataVersionLevel, releaseChoices, releaseOf } from '../../metadata/features.ts';
import { EMULATE_RELEASE, expectedRelease, parseRelease } from '../../releases/emulation/emulated-release.ts';
import type { Settings } from '../broker-options.ts';
import { defined, type GivenOptions } from './given-options.ts';

/** An option of one of these types needs no code of its own in any front end. */
export const PLAIN_TYPES = {
  boolean: 'boolean',
  count: 'number',
  brokerCount: 'number',
  port: 'number',
  text: 'string',
  host: 'string',
  path: 'string',
} as const;
/** These hold JavaScript functions, so only `Broker.start` takes them. */
const CALLBACK_TYPES = ['authorizer', 'policies', 'logger'] as const;

export type DataType =
  keyof typeof PLAIN_TYPES | 'paths' | 'texts' | 'settings' | 'topics' | 'schemas' | 'snapshot' | 'users' | 'acls';
type FlagType = 'endpoint' | 'logLevel' | 'chaos' | 'schemaFiles' | 'seeds' | 'partitioner';
export type OptionName = Exclude<keyof GivenOptions, 'propertiesFile' | 'foundProjects' | 'hasDefaultHost'>;

export interface StartOption {
  readonly type: DataType | FlagType | (typeof CALLBACK_TYPES)[number];
  readonly flag?: readonly [usage: string, help: string];
  /** The end of the flag's help that holds for `ottla start` but not for a temporary broker, such as a default. */
  readonly startHelpSuffix?: string;
  /** The help of the flag's `--no-` form, if it has one. */
  readonly negation?: string;
  /** The documentation in every language. */
  readonly description?: string;
  /** It marks an option that only the command line has, and says what to use elsewhere. */
  readonly flagOnly?: string;
  /** How a value combines with that of the project file. By default, it replaces that. */
  readonly merge?: 'by-name' | 'append';
  /** The broker setting for which the option is shorthand. Within one source, the setting wins. */
  readonly setting?: string;
  /** Like `setting`, for a value that the start applies itself, because the brokers of a cluster may each get another. */
  readonly overrules?: string;
  /** Returns what the text must be instead, or null if it is valid. */
  readonly expected?: (text: string) => string | null;
}

export const START_OPTIONS: Readonly<Record<OptionName, StartOption>> = {
  brokers: {
    type: 'brokerCount',
    flag: ['--brokers <count>', 'start a cluster of this many brokers'],
    startHelpSuffix: ', one process each',
    description:
      'The number of brokers, from 1 to 1000. Node IDs start at 1. Brokers 1 to 3 are also the KRaft controllers; in a cluster of one or two brokers, only broker 1 is.',
  },
  port: {
    type: 'port',
    flag: ['--port <port>', 'port to listen on; 0 picks a free port'],
    startHelpSuffix: ' (default 9092)',
    description:
      'The port to listen on. Pass 0 to pick a free port, and read it from `bootstrapServers`. Defaults to 9092.',
  },
  host: {
    type: 'host',
    flag: ['--host <address>', 'address to listen on'],
    startHelpSuffix: ' (default 127.0.0.1 and ::1)',
    description: 'The address to listen on. Defaults to `127.0.0.1` and `::1`.',
  },
  advertise: {
    type: 'endpoint',
    flag: ['--advertise <host:port>', 'address to advertise to clients, for use behind a port mapping'],
    flagOnly: 'A port mapping belongs to one machine. For a single broker, set advertised.listeners in `config`.',
  },
  config: {
    type: 'settings',
    flag: ['--override <name=value>', 'set a Kafka broker setting; repeatable'],
    merge: 'by-name',
    description:
      'Broker settings under their Kafka names, such as `num.partitions`. An unknown name or an invalid value makes the start fail.',
  },
  logLevel: {
    type: 'logLevel',
    flag: ['--log-level <level>', 'trace, debug, info, warn, error'],
    startHelpSuffix: ' (default info)',
    overrules: 'ottla.log.level',
    flagOnly: 'Set ottla.log.level in `config`.',
  },
  dataDir: {
    type: 'path',
    flag: ['--data-dir <folder>', 'data directory'],
    startHelpSuffix: ' (default ./data)',
    overrules: 'log.dirs',
    description:
      'The directory that holds the data. It is created and formatted on first use, and its data survives restarts. Cannot be combined with `ephemeral`. Defaults to `./data`.',
  },
  metricsPort: {
    type: 'port',
    flag: ['--metrics-port <port>', 'serve /metrics, /healthz and /readyz on this port; 0 picks a free port'],
    overrules: 'ottla.metrics.port',
    description:
      "Serves `/metrics`, `/healthz` and `/readyz` over HTTP on this port of `127.0.0.1`. Pass 0 to pick a free port, and read it from the broker's `metricsPort`. By default, no HTTP server is started.",
  },
  ephemeral: {
    type: 'boolean',
    flag: ['--ephemeral', 'keep all data in memory and write no files'],
    description:
      'Keeps all data in memory. No files are written, and the data is discarded by `stop()`. Cannot be combined with `dataDir`. Defaults to `false`.',
  },
  format: {
    type: 'boolean',
    flag: ['--no-format', 'fail instead of formatting an unformatted data directory'],
    flagOnly: 'It is meant for a node with a properties file.',
  },
  releaseVersion: {
    type: 'text',
    flag: ['--release-version <version>', 'Kafka feature levels of new data'],
    startHelpSuffix: ` (default ${releaseOf(DEFAULT_METADATA_VERSION)}; ${KAFKA_RELEASE} if ephemeral)`,
    expected: (text) => (metadataVersionLevel(text) === null ? releaseChoices() : null),
    description:
      'The Apache Kafka release whose feature levels new data gets, such as `4.4`. An ephemeral broker defaults to the newest release. A `dataDir` defaults to `4.3`, so that Apache Kafka 4.3 can take it over. The start fails if `dataDir` already has the levels of another release; `kafka-features.sh upgrade` raises those.',
  },
  topics: {
    type: 'topics',
    flag: ['--topic <name:partitions[:rf[:k=v,…]]>', 'create this topic if it does not exist; repeatable'],
    merge: 'by-name',
    description: 'Topics to create before the start completes.',
  },
  project: {
    type: 'path',
    flag: ['--project <file>', 'read options from this file'],
    startHelpSuffix: ' (default ./ottla.yaml, if it exists)',
    negation: 'ignore ./ottla.yaml',
    description: 'The path of an `ottla.yaml`. The other options win over it, and maps and lists are merged by name.',
  },
  emulate: {
    type: 'text',
    flag: ['--emulate <release>', 'behave like this Kafka release towards clients, such as 3.9'],
    setting: EMULATE_RELEASE,
    expected: (text) => (parseRelease(text) === null ? expectedRelease(text) : null),
    description:
      'The Apache Kafka release whose API versions, features, defaults and validation clients see, from `2.8` to `4.4`. A patch number, as in `3.9.1`, is ignored. Unlike `releaseVersion`, it does not affect the format of the data.',
  },
  shortcuts: {
    type: 'boolean',
    flag: ['--no-shortcuts', "give clients Kafka's waits and transient errors"],
    setting: SHORTCUTS_ENABLE,
    description:
      'Whether the broker spares clients the waits and transient errors of Apache Kafka. Defaults to the variable OTTLA_SHORTCUTS, or else to `true`. `false` is a stress test; the variable can also be `minimal`, which leaves out the rare errors.',
  },
  chaos: {
    type: 'chaos',
    flag: ['--chaos [seed]', 'inject occasional faults that a correct application survives'],
    flagOnly: 'A test starts chaos itself, with `chaos()`.',
  },
  http: {
    type: 'boolean',
    flag: ['--http', 'serve the HTTP API on every broker listener (default: only on loopback)'],
    setting: 'ottla.http.enable',
    flagOnly: 'Set ottla.http.enable in `config`.',
  },
  schemaRegistry: {
    type: 'boolean',
    flag: ['--registry', 'serve the schema registry on every broker listener (default: with the HTTP API)'],
    negation: 'turn the schema registry off',
    setting: REGISTRY_ENABLE,
    description:
      'Whether `schemaRegistryUrl` serves the schema registry. By default it does if the broker listens on loopback. `true` serves it on any `host`, and `false` also turns off the methods that need it.',
  },
  registryPort: {
    type: 'port',
    flag: ['--registry-port <port>', 'also serve the schema registry on this port; 0 picks a free port'],
    setting: REGISTRY_PORT,
    description:
      'Also serves the schema registry on this port, such as 8081, with the same TLS and logins as the Kafka port. Pass 0 to pick a free port, and read it from `schemaRegistryUrl`.',
  },
  schemas: {
    type: 'schemas',
    merge: 'by-name',
    description:
      "Schemas by subject, which are registered before the topics' `records` are written. A schema that imports or names another one gets that reference without listing it. The start fails if one is invalid or incompatible.",
  },
  schemaFiles: {
    type: 'schemaFiles',
    flag: ['--schema <subject=file>', 'register an .avsc, .proto or .json file; repeatable'],
    flagOnly: 'Use `schemas`.',
  },
  schemaExport: {
    type: 'path',
    flag: ['--schema-export <file>', 'load the subjects, IDs and settings that "schemas export" wrote'],
    description:
      'The path of a file from `ottla schemas export`. Its subjects, ids and settings are loaded before other schemas.',
  },
  schemaDir: {
    type: 'path',
    description:
      "A folder whose .avsc, .proto and JSON Schema files are registered with their imports. `orders-value.avsc` gets the subject `orders-value`, and a file that is not named after a topic's key or value gets its path in the folder.",
  },
  schemaDirs: {
    type: 'paths',
    flag: ['--schema-dir <dir>', 'register the schema files of a folder, with their imports; repeatable'],
    description: 'The folders to load like `schemaDir`, and after it. Either option replaces both of a project file.',
  },
  schemaImportDirs: {
    type: 'paths',
    flag: ['--schema-import-dir <dir>', 'also look for imported schemas in this folder; repeatable'],
    merge: 'append',
    description: 'The folders whose files are registered only if another schema imports or names them.',
  },
  schemaExcludes: {
    type: 'texts',
    flag: ['--schema-exclude <glob>', 'leave out these files of the schema folders; repeatable'],
    merge: 'append',
    description: 'The globs of the files and subfolders to leave out of the schema folders, such as `*.example.json`.',
  },
  seeds: {
    type: 'seeds',
    flag: ['--seed <topic=file>', 'load a JSON Lines file into this topic if it is new; repeatable'],
    flagOnly: 'Give a topic `records`, or `seed` in a project file.',
  },
  partitioner: {
    type: 'partitioner',
    flag: ['--partitioner <name>', 'hash the keys of --seed like java (the default), librdkafka or sarama'],
    flagOnly: 'Each topic has a `partitioner` of its own.',
  },
  from: {
    type: 'snapshot',
    flag: ['--from <file>', 'start as a copy of a snapshot that "ottla snapshot export" wrote'],
    description:
      'Starts as a copy of a snapshot, with the same topics, configs, records, offsets and committed group offsets. `reset()` returns to it. Its topics replace those of the same name in `topics`. A `dataDir` must be new. A snapshot has no feature levels, so the copy gets those of `releaseVersion`.',
  },
  tls: {
    type: 'boolean',
    flag: ['--tls', 'encrypt all connections, with certificates from a generated CA'],
    description:
      "Encrypts all connections with TLS. Clients must trust the broker's `caCertificate`, which is generated on first use and kept in `dataDir`. Defaults to `false`.",
  },
  users: {
    type: 'users',
    flag: ['--user <name:password>', 'require a SASL login (PLAIN or SCRAM), and add this user; repeatable'],
    merge: 'by-name',
    description:
      'Requires every client to log in as one of these users, with SASL PLAIN, SCRAM-SHA-256 or SCRAM-SHA-512.',
  },
  kerberos: {
    type: 'boolean',
    flag: ['--kerberos', 'start a test KDC, so that each --user can also log in with GSSAPI'],
    description:
      "Starts a KDC for tests on loopback, so that `users` can also log in with SASL GSSAPI. The broker's `kerberos` names the files that clients need. Defaults to `false`.",
  },
  awsIam: {
    type: 'boolean',
    flag: ['--aws-iam', "accept Amazon MSK's IAM logins, with each --user as an access key"],
    description:
      "Also accepts Amazon MSK's IAM logins, with each of `users` as an access key ID and secret. Defaults to `false`.",
  },
  oidc: {
    type: 'boolean',
    flag: ['--oidc', 'serve test tokens at /oauth/token, with each --user as a client'],
    description:
      'Issues tokens for tests at `oidcTokenUrl`, and accepts them. The `users` are the clients. Defaults to `false`.',
  },
  acl: {
    type: 'boolean',
    flag: ['--acl', 'enforce ACLs, with the first --user as a super user'],
    description:
      'Enforces ACLs. The first of `users` is a super user, and the others can do nothing until an ACL allows it. Defaults to `false`.',
  },
  acls: {
    type: 'acls',
    merge: 'append',
    description:
      'ACLs to add before any client is served. It needs `acl` or `authorizer.class.name`. Other ACLs in `dataDir` remain, and `reset()` changes no ACL.',
  },
  aclFiles: {
    type: 'paths',
    flag: ['--acl-file <file>', 'add the ACLs in this JSON file; repeatable'],
    flagOnly: 'Use `acls`.',
  },
  authorizer: {
    type: 'authorizer',
    description:
      'Decides whether a client may perform an operation. It takes the place of ACLs or of a Java class in `authorizer.class.name`. It is not called for `super.users`, or for the requests that the brokers of a cluster send each other. Cannot be combined with `acl`.',
  },
  policies: {
    type: 'policies',
    description:
      "Functions that validate topic creation and config changes. To reject a request, throw an error: the client receives `POLICY_VIOLATION` with the error's message. They replace Kafka's `create.topic.policy.class.name` and `alter.config.policy.class.name`.",
  },
  logger: {
    type: 'logger',
    description:
      'Receives the log messages. For example, pass `console`. By default, a single broker reports errors with `process.emitWarning` and discards all other messages, and a cluster reports only failures of the `authorizer` function. Both also warn if another program has their port on `::1`.',
  },
};

export const OPTION_ROWS = Object.entries(START_OPTIONS) as [OptionName, StartOption][];

export function flagOf(name: OptionName): string | undefined {
  return START_OPTIONS[name].flag?.[0].split(' ')[0];
}

export function isCallback({ type }: StartOption): boolean {
  return CALLBACK_TYPES.some((each) => each === type);
}

/** Explains why a file or a program cannot give this option. Returns undefined for any other name. */
export function flagOnlyProblem(name: string): string | undefined {
  const [known, { flagOnly } = {}] = OPTION_ROWS.find(([each]) => each === name) ?? [];
  return flagOnly && `'${name}' exists only as the flag ${flagOf(known!)}. ${flagOnly.replaceAll('`', "'")}`;
}

/** Replaces each shorthand with its long form, so that precedence does not depend on which of the two a source uses. */
export function expanded({ schemaDir, ...given }: GivenOptions): GivenOptions {
  const options: Record<string, unknown> = defined({ ...given });
  if (schemaDir !== undefined) options['schemaDirs'] = [schemaDir, ...(given.schemaDirs ?? [])];
  const config: Record<string, unknown> = defined({ ...given.config });
  for (const [name, { setting }] of OPTION_ROWS) {
    if (setting === undefined || !(name in options)) continue;
    config[setting] ??= options[name];
    delete options[name];
  }
  return { ...options, config: config as Settings };
}
