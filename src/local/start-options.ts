/** Checks the options of `Broker.start`, and converts them to what a node or a cluster starts with. */
import { ConfigError } from '../config/config-key.ts';
import { likelySetting, unknownNames } from '../config/definitions/setting-names.ts';
import { REGISTRY_ENABLE, REGISTRY_PORT } from '../config/registry-settings.ts';
import type { TopicSpec } from '../config/sources/topic-spec.ts';
import { metadataVersionLevel, releaseChoices } from '../metadata/features.ts';
import { rejectSeeds } from '../node/startup-seeds.ts';
import { EMULATE_RELEASE, expectedRelease, parseRelease } from '../releases/emulation/emulated-release.ts';
import { mappingIn } from '../toolkit/client/schemas/topic-mapping.ts';
import type { StartupState } from '../toolkit/control-api/reset/startup-state.ts';
import type { StoredSnapshot } from '../toolkit/control-api/reset/stored-snapshot.ts';
import { hasSchema, type Seed, seedOf } from '../toolkit/control-api/seeds/seed.ts';
import { hasTopic, topicsOfCopy } from '../toolkit/control-api/snapshots/copy-snapshot.ts';
import type { BrokerOptions, BrokerTopic, ClusterOptions, Settings } from './broker-options.ts';
import { checkOptions, invalidOption, type OptionType, typeName } from './checked-options.ts';
import { type SecurityOptions, securityOptionsProblem } from './local-security.ts';
import { readSchemaExport } from './schema-export-file.ts';
import { checkEncoding, schemasOption, withSchemaDir } from './schemas-option.ts';
import { refuseCopyInto, snapshotOption } from './snapshot-option.ts';

const OPTION_TYPES = {
  brokers: 'number',
  port: 'number',
  host: 'string',
  ephemeral: 'boolean',
  dataDir: 'string',
  releaseVersion: 'string',
  emulate: 'string',
  config: 'object',
  tls: 'boolean',
  users: 'object',
  kerberos: 'boolean',
  awsIam: 'boolean',
  oidc: 'boolean',
  acl: 'boolean',
  acls: 'object',
  authorizer: 'function',
  topics: 'object',
  schemas: 'object',
  schemaExport: 'string',
  schemaDir: 'string',
  from: 'object',
  policies: 'object',
  metricsPort: 'number',
  schemaRegistry: 'boolean',
  registryPort: 'number',
  logger: 'object',
  project: 'string',
} satisfies Record<keyof (BrokerOptions & ClusterOptions), OptionType>;

const TOPIC_OPTION_TYPES = {
  name: 'string',
  partitions: 'number',
  replicas: 'number',
  configs: 'object',
  records: 'object',
  keySchema: 'string or number',
  valueSchema: 'string or number',
  keyMessage: 'string',
  valueMessage: 'string',
  schemaIdIn: 'string',
  partitioner: 'string',
} satisfies Record<keyof BrokerTopic, OptionType>;

export function isCluster(options: BrokerOptions | ClusterOptions): options is ClusterOptions {
  return 'brokers' in options && options.brokers !== undefined;
}

/** Throws StartError if an option is unknown, has the wrong type, or conflicts with another. */
export function checkStartOptions(options: BrokerOptions | ClusterOptions): void {
  // `users` and `tls` are checked first. `checkOptions` quotes a value of the wrong type in its error message, and
  // could therefore reveal a password.
  checkUsers(options?.users);
  checkTls(options?.tls);
  checkOptions('Broker.start', options, OPTION_TYPES);
  if (options.ephemeral === true && options.dataDir !== undefined) {
    throw invalidOption('ephemeral and dataDir cannot be combined, because an ephemeral broker writes no files');
  }
  if (options.releaseVersion !== undefined && metadataVersionLevel(options.releaseVersion) === null) {
    throw invalidOption(`'releaseVersion' must be ${releaseChoices()}, not ${JSON.stringify(options.releaseVersion)}`);
  }
  if (options.emulate !== undefined && parseRelease(options.emulate) === null) {
    throw invalidOption(
      `'emulate' must be ${expectedRelease(options.emulate)}, not ${JSON.stringify(options.emulate)}`,
    );
  }
  if (options.acl === true && options.authorizer !== undefined) {
    throw invalidOption('acl and authorizer cannot be combined, because the authorizer function replaces ACLs');
  }
  if (options.schemaRegistry === false && options.registryPort !== undefined) {
    throw invalidOption('registryPort cannot be combined with schemaRegistry: false');
  }
  if (isCluster(options) && 'metricsPort' in options && options.metricsPort !== undefined) {
    throw invalidOption('metricsPort cannot be combined with brokers; it is supported only for a single broker');
  }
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

export function securityOf({
  tls = false,
  users = [],
  kerberos = false,
  awsIam = false,
  oidc = false,
  acl = false,
}: BrokerOptions): SecurityOptions {
  const logins = users.map(({ username, password }) => ({ username, password }));
  const security = {
    tls,
    users: logins,
    kerberos,
    awsIam,
    oidc,
    acl,
    names: { tls: "'tls'", sasl: "'users'", kerberos: "'kerberos'", awsIam: "'awsIam'", oidc: "'oidc'", acl: "'acl'" },
  };
  const problem = securityOptionsProblem(security);
  if (problem !== null) throw invalidOption(problem);
  return security;
}

/** Returns what the brokers start with. `directories` is empty if they are ephemeral. */
export async function startupOf(
  options: Pick<BrokerOptions, 'topics' | 'schemaExport' | 'schemas' | 'schemaDir' | 'from'>,
  brokers: { readonly count: number; readonly firstId: number },
  directories: readonly string[],
): Promise<StartupState & { readonly seeds: readonly Seed[] }> {
  const topics = topicsOf(options);
  const schemaExport = options.schemaExport === undefined ? undefined : readSchemaExport(options.schemaExport);
  const schemas = withSchemaDir(options.schemaDir, schemasOption(options.schemas));
  const seeds = seedsOf(options);
  if (options.from === undefined) return { topics, schemaExport, schemas, seeds };
  refuseCopyInto(directories);
  const from = await snapshotOption(options.from, brokers);
  return startupOfCopy(from, { topics, schemaExport, schemas, seeds });
}

/** The snapshot's topics replace the given topics of the same name, and their seeds. */
export function startupOfCopy(
  from: StoredSnapshot,
  { topics, schemaExport, schemas, seeds }: StartupState & { readonly seeds: readonly Seed[] },
): StartupState & { readonly seeds: readonly Seed[] } {
  return {
    from,
    schemaExport,
    schemas,
    topics: topicsOfCopy(from, topics),
    seeds: seeds.filter(({ topic }) => !hasTopic(from, topic)),
  };
}

export function topicsOf({ topics = [] }: Pick<BrokerOptions, 'topics'>): TopicSpec[] {
  if (!Array.isArray(topics)) throw invalidOption("'topics' must be an array, such as [{ name: 'orders' }]");
  return topics.map((topic: BrokerTopic) => {
    if (typeof topic === 'string') {
      throw invalidOption(`a topic takes an object, not ${JSON.stringify(topic)}. Write { name: '${topic}' }`);
    }
    checkOptions('a topic', topic, TOPIC_OPTION_TYPES);
    if (topic.name === undefined) throw invalidOption('a topic needs a name');
    const { name, partitions = -1, replicas = -1, configs } = topic;
    return {
      name,
      partitions,
      replicationFactor: replicas,
      configs: textOf({ ...mappingSettings(topic), ...configs }),
    };
  });
}

function mappingSettings(topic: BrokerTopic): Settings {
  if (topic.schemaIdIn !== 'none') return {};
  return {
    'ottla.key.schema': topic.keySchema,
    'ottla.key.message': topic.keyMessage,
    'ottla.value.schema': topic.valueSchema,
    'ottla.value.message': topic.valueMessage,
  };
}

/** Call this after `topicsOf`, which checks the other fields. */
export function seedsOf({ topics = [] }: Pick<BrokerOptions, 'topics'>): Seed[] {
  try {
    return topics.flatMap(({ name, partitions, replicas, configs, records, ...encoding }) => {
      checkEncoding(name, encoding, records !== undefined);
      if (records === undefined) return [];
      const { schemaIdIn, ...mapped } = mappingIn(textOf(configs));
      // With a schema of its own, the encoder decides for each field whether it gets a prefix.
      return [
        seedOf(name, records, { ...mapped, ...(schemaIdIn && !hasSchema(encoding) && { schemaIdIn }), ...encoding }),
      ];
    });
  } catch (error) {
    return rejectSeeds(error);
  }
}

/** Rejects unknown settings. The CLI only logs a warning, as Kafka does, but an embedded broker often has no log. */
export function settingsOf(
  options: Pick<BrokerOptions, 'config' | 'schemaRegistry' | 'registryPort' | 'emulate'>,
): Map<string, string> {
  const ofOptions = textOf({
    [REGISTRY_ENABLE]: options.schemaRegistry,
    [REGISTRY_PORT]: options.registryPort,
    [EMULATE_RELEASE]: options.emulate,
  });
  const settings = new Map([...ofOptions, ...textOf(options.config)]);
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
