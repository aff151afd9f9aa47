/** Checks the options of `Broker.start`, of `--options` and of a project file. */
import { settingError } from '../config/config-key.ts';
import { likelySetting, unknownNames } from '../config/definitions/setting-names.ts';
import type { BrokerOptions, BrokerTopic } from './broker-options.ts';
import { checkOptions, invalidOption, type OptionType, typeName } from './checked-options.ts';
import type { GivenOptions } from './start/given-options.ts';
import { flagOnlyProblem, OPTION_ROWS, PLAIN_TYPES } from './start/option-table.ts';

const TYPES: Partial<Record<string, OptionType>> = { ...PLAIN_TYPES, authorizer: 'function' };
const OPTION_TYPES = Object.fromEntries(
  OPTION_ROWS.flatMap(([name, { type, flagOnly }]) => (flagOnly ? [] : [[name, TYPES[type] ?? 'object']])),
);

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

export interface DefinedOptions extends BrokerOptions {
  readonly topics?: readonly BrokerTopic[];
}

/** Replaces each name in `topics` with a definition. Anything invalid is left for `checkSource`. */
export function withTopicDefinitions(options: { readonly topics?: unknown }): DefinedOptions {
  const topics = options?.topics;
  if (!Array.isArray(topics) || !topics.some((each) => typeof each === 'string')) return options as DefinedOptions;
  return { ...options, topics: topics.map((each) => (typeof each === 'string' ? { name: each } : each)) };
}

/** Throws StartError if an option is unknown, has the wrong type, or contradicts another of the same source. */
export function checkSource(options: GivenOptions): void {
  // `users` and `tls` are checked first. `checkOptions` quotes a value of the wrong type in its error message, and
  // could therefore reveal a password.
  checkUsers(options?.users);
  checkTls(options?.tls);
  const flagOnly = Object.keys(options ?? {})
    .map(flagOnlyProblem)
    .find(Boolean);
  if (flagOnly) throw invalidOption(flagOnly);
  checkLists(options ?? {});
  checkOptions('Broker.start', options, OPTION_TYPES);
  checkTopics(options);
  if (options.ephemeral === true && options.dataDir !== undefined) {
    throw invalidOption('ephemeral and dataDir cannot be combined, because an ephemeral broker writes no files');
  }
  for (const [name, { expected }] of OPTION_ROWS) {
    const wanted = options[name] !== undefined && expected?.(String(options[name]));
    if (wanted) throw invalidOption(`'${name}' must be ${wanted}, not ${JSON.stringify(options[name])}`);
  }
  if (options.schemaRegistry === false && options.registryPort !== undefined) {
    throw invalidOption('registryPort cannot be combined with schemaRegistry: false');
  }
}

/** Throws StartError if the merged options of a program conflict. */
export function checkCombination(options: GivenOptions): void {
  if (options.acl === true && options.authorizer !== undefined) {
    throw invalidOption('acl and authorizer cannot be combined, because the authorizer function replaces ACLs');
  }
  if (options.brokers !== undefined && options.metricsPort !== undefined) {
    throw invalidOption(
      'metricsPort cannot be combined with brokers, because the brokers of this cluster share a process',
    );
  }
}

function checkLists(options: GivenOptions): void {
  if (Array.isArray(options.schemaDir)) throw invalidOption("'schemaDir' is one folder. For several, use 'schemaDirs'");
  for (const [name, { type }] of OPTION_ROWS) {
    const value: unknown = options[name];
    if (value === undefined || (type !== 'paths' && type !== 'texts')) continue;
    if (!Array.isArray(value) || value.some((each) => typeof each !== 'string'))
      throw invalidOption(`'${name}' must be an array of strings`);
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

function checkTopics({ topics = [] }: GivenOptions): void {
  if (!Array.isArray(topics)) throw invalidOption("'topics' must be an array, such as [{ name: 'orders' }]");
  for (const topic of topics) {
    checkOptions('a topic', topic, TOPIC_OPTION_TYPES);
    if (topic.name === undefined) throw invalidOption('a topic needs a name');
  }
}

export function refuseUnknownSettings(names: Iterable<string>): void {
  const [unknown] = unknownNames(names);
  if (unknown === undefined) return;
  const likely = likelySetting(unknown);
  throw settingError(
    `Kafka has no setting '${unknown}'${likely === null ? '' : `; did you mean '${likely}'?`}`,
    unknown,
  );
}
