/**
 * Dynamic broker configuration (KIP-226). The per-broker and cluster-default values from the metadata log override the
 * static configuration:
 *
 *     dynamic, this broker  >  dynamic, cluster default  >  static  >  default
 *
 * `current` is replaced whenever the metadata changes. A stored value may be invalid, for example if another release
 * wrote it. Such a value is ignored, because the broker has to start before the value can be corrected.
 */

import { BrokerSettings, logRetentionMs, withOverrides } from './broker-settings.ts';
import { assertLowerCasePrefix } from './checks/listener-prefixes.ts';
import { assertSettingsConsistent } from './checks/node-consistency.ts';
import { assertNotStartupOnly } from './checks/unused-security.ts';
import { ConfigError, type ConfigKey, type ConfigTable, findKey } from './config-key.ts';
import { elementsOf, listText, parseConfig } from './config-value.ts';
import { brokerConfigs, dynamicOnlyConfigs } from './definitions/broker-configs.ts';
import { baseName, isProviderSetting } from './definitions/setting-names.ts';
import { withinBounds } from './group-config.ts';
import type { NodeConfig } from './node-config.ts';
import {
  DynamicReferences,
  providedInEffect,
  type Resolve,
  type ResolvedConfigs,
  resolveRequested,
} from './providers/dynamic-references.ts';
import { judgeStored, noteRequested, type StoredVerdict } from './providers/found-configs.ts';
import { ProvidedValues } from './providers/provided-values.ts';

export interface DynamicConfigs {
  readonly broker: ReadonlyMap<string, string>;
  readonly clusterDefault: ReadonlyMap<string, string>;
}

export interface ChangedConfigs {
  /** The names of the settings whose effective value changed. */
  readonly changed: readonly string[];
  /** The stored values that were ignored, each with a reason to log. */
  readonly ignored: readonly { readonly name: string; readonly reason: string }[];
  /** Set when a client has just stored a config with which a found data directory will not open again. */
  readonly warning?: string;
}

/**
 * Checks settings that refer to an external resource, such as a key store file. `names` lists the settings that the
 * request changes. Rejects with ConfigError.
 */
export type ResourceCheck = (next: BrokerSettings, names: readonly string[]) => Promise<void>;

type Scope = keyof DynamicConfigs;
type ResolvedScopes = Readonly<Record<Scope, ResolvedConfigs>>;

const none: ReadonlyMap<string, string> = new Map();
const noneResolved: ResolvedConfigs = { configs: none, provided: new ProvidedValues() };

export class DynamicBrokerConfig {
  readonly node: NodeConfig;
  #written: DynamicConfigs = { broker: none, clusterDefault: none };
  #resolved: ResolvedScopes = { broker: noneResolved, clusterDefault: noneResolved };
  readonly #references = { broker: new DynamicReferences(), clusterDefault: new DynamicReferences() };
  readonly #checks: ((next: BrokerSettings) => void)[] = [];
  readonly #resourceChecks: ResourceCheck[] = [];
  #current: BrokerSettings;
  /** The configs of the last update, including those that were ignored. */
  #stored: DynamicConfigs = this.#written;
  #lastWarning: string | null = null;

  constructor(node: NodeConfig) {
    this.node = node;
    this.#current = node;
  }

  /** The current effective settings. */
  get current(): BrokerSettings {
    return this.#current;
  }

  /** The dynamic values that have taken effect. References to config providers appear as they were written. */
  get dynamic(): DynamicConfigs {
    return this.#written;
  }

  /** Applies the dynamic configs from the current metadata. */
  update(stored: DynamicConfigs): ChangedConfigs {
    this.#stored = stored;
    const { refused = [], warning = null } = this.judge(stored) ?? {};
    const isNews = warning !== null && warning !== this.#lastWarning;
    this.#lastWarning = warning;
    const allowed = (scope: Scope) =>
      new Map([...stored[scope]].filter(([name]) => !refused.some((each) => each.name === name)));
    const configs = { broker: allowed('broker'), clusterDefault: allowed('clusterDefault') };
    return { ...this.#apply(configs, [...refused]), ...(isNews && { warning }) };
  }

  /** Applies the rule for found sources. Returns null if the user named the directory, or if it stores no configs. */
  judge({ broker, clusterDefault }: DynamicConfigs): StoredVerdict | null {
    const { origins, table } = this.node;
    if (!origins?.metadataDirectory || broker.size + clusterDefault.size === 0) return null;
    const changeable = (configs: ReadonlyMap<string, string>) =>
      new Map([...configs].filter(([name]) => !isReadOnly(table, name)));
    return judgeStored(origins, [broker, clusterDefault].map(changeable));
  }

  #apply(configs: DynamicConfigs, ignored: { name: string; reason: string }[]): ChangedConfigs {
    const resolve = this.#resolverOfStored(configs);
    const accept = (scope: Scope): ResolvedConfigs => {
      const stored = this.#references[scope].resolveStored(configs[scope], resolve, ignored);
      return withinStaticBounds(this.node, acceptable(this.node.table, stored, scope === 'broker', ignored));
    };
    const resolved = { broker: accept('broker'), clusterDefault: accept('clusterDefault') };
    const before = this.#current.settings;
    try {
      this.#current = this.#checked(resolved, assertSettingsConsistent);
    } catch (error) {
      if (!(error instanceof ConfigError)) throw error;
      return { changed: [], ignored: [...ignored, { name: '*', reason: error.message }] };
    }
    const written = (scope: Scope) =>
      new Map([...configs[scope]].filter(([name]) => resolved[scope].configs.has(name)));
    this.#resolved = resolved;
    this.#written = { broker: written('broker'), clusterDefault: written('clusterDefault') };
    const { settings } = this.#current;
    const names = new Set([...before.keys(), ...settings.keys()]);
    return { changed: [...names].filter((name) => before.get(name) !== settings.get(name)), ignored };
  }

  /**
   * Throws ConfigError unless `configs` is valid as the complete set of dynamic values for the scope. Returns the
   * settings that would be in effect.
   */
  validate(configs: ReadonlyMap<string, string>, scope: Scope): BrokerSettings {
    for (const [name, text] of configs) {
      if (this.#written[scope].get(name) === text) continue;
      assertLowerCasePrefix(name, this.node.securityProtocols);
      assertNotStartupOnly(name);
    }
    const requested = resolveRequested(configs, this.#resolver({ ...this.#written, [scope]: configs }));
    concealing(requested.provided, () => assertDynamic(this.node.table, requested.configs, scope === 'broker'));
    for (const [name, text] of requested.configs) {
      const isNew = this.#written[scope].get(name) !== configs.get(name);
      if (isNew && !this.node.emulated?.allowsDuplicateElements) assertNoDuplicates(name, text);
    }
    const settings = this.#checked({ ...this.#resolved, [scope]: requested }, (next) => {
      assertSettingsConsistent(next);
      assertReconfigurable(this.#current, next);
      for (const check of this.#checks) check(next);
    });
    this.#noteRequested(configs, scope);
    return settings;
  }

  /** A client that sets a value has named it. A value that merely stays in the set still counts as its directory does. */
  #noteRequested(configs: ReadonlyMap<string, string>, scope: Scope): void {
    const { origins } = this.node;
    if (!origins?.metadataDirectory) return;
    const changed = [...configs].filter(([name, text]) => this.#stored[scope].get(name) !== text);
    noteRequested(origins, changed, [this.#stored.broker, this.#stored.clusterDefault]);
  }

  /** Adds a check that `validate` runs. The check must throw ConfigError if its component cannot apply the settings. */
  addCheck(check: (next: BrokerSettings) => void): void {
    this.#checks.push(check);
  }

  addResourceCheck(check: ResourceCheck): void {
    this.#resourceChecks.push(check);
  }

  /** Runs the checks from `addResourceCheck` on the settings that `validate` returned. Rejects with ConfigError. */
  async checkResources(next: BrokerSettings, names: readonly string[]): Promise<void> {
    try {
      for (const check of this.#resourceChecks) await check(next, names);
    } catch (error) {
      throw error instanceof ConfigError ? new ConfigError(next.provided.concealFromClient(error.message)) : error;
    }
  }

  /** Layers the dynamic values over the static ones, and runs `check` on the result. Throws ConfigError. */
  #checked({ broker, clusterDefault }: ResolvedScopes, check: (next: BrokerSettings) => void): BrokerSettings {
    const { node } = this;
    const provided = providedInEffect([{ configs: node.settings, provided: node.provided }, clusterDefault, broker]);
    const settings = withOverrides(withOverrides(node.settings, clusterDefault.configs), broker.configs);
    // An error message may quote both the new and the current value, so values from providers are concealed in both.
    return concealing(new ProvidedValues([...this.#current.provided.bySetting, ...provided.bySetting]), () => {
      const next = new BrokerSettings(settings, provided, node.emulated, node.dataPath);
      check(next);
      return next;
    });
  }

  /**
   * Returns a function that resolves references to config providers. As in Kafka, a provider may be declared in the
   * static configuration, in the cluster default or in this broker's dynamic configs. Throws ConfigError if a
   * declaration is invalid.
   */
  #resolver({ broker, clusterDefault }: DynamicConfigs): Resolve {
    const providers = this.node.providers.forDynamicConfigs(
      new Map([...this.node.settings, ...clusterDefault, ...broker]),
    );
    return (name, written) => providers.resolve(name, written);
  }

  /**
   * Like `#resolver`, but an invalid provider declaration does not make this method throw. Instead, the returned
   * function throws for values that contain a reference, so that all other stored values remain usable.
   */
  #resolverOfStored(configs: DynamicConfigs): Resolve {
    try {
      return this.#resolver(configs);
    } catch (error) {
      if (!(error instanceof ConfigError)) throw error;
      return (name, written) => {
        if (written.includes('${') && !isProviderSetting(name)) throw error;
        return { text: written, values: [] };
      };
    }
  }
}

function concealing<Result>(provided: ProvidedValues, check: () => Result): Result {
  try {
    return check();
  } catch (error) {
    throw error instanceof ConfigError ? new ConfigError(provided.concealFromClient(error.message)) : error;
  }
}

/** The TLS keystore and truststore settings, which can be updated only as `listener.name.<listener>.<key>`. */
const perListenerOnly: ReadonlySet<string> = new Set([
  'ssl.keystore.type',
  'ssl.keystore.location',
  'ssl.keystore.password',
  'ssl.key.password',
  'ssl.truststore.type',
  'ssl.truststore.location',
  'ssl.truststore.password',
  'ssl.keystore.certificate.chain',
  'ssl.keystore.key',
  'ssl.truststore.certificates',
]);

/** The per-listener limits that can also be set in the cluster default. */
const clusterLevelListenerConfigs: ReadonlySet<string> = new Set([
  'max.connections',
  'max.connection.creation.rate',
  'num.network.threads',
]);

function findDynamicKey(table: ConfigTable, name: string): ConfigKey | undefined {
  return findKey(table, name) ?? findKey(dynamicOnlyConfigs, name);
}

function isReadOnly(table: ConfigTable, name: string): boolean {
  // A dynamic change to a read-only authentication setting is rejected even if the name has a listener prefix. Kafka
  // accepts such a change but never applies it, so its users do not notice that the change had no effect.
  const base = baseName(name);
  const isAuthentication = /^(sasl\.|connections\.max\.reauth\.ms$|connection\.failed\.authentication\.)/.test(base);
  return findKey(table, isAuthentication ? base : name)?.updateMode === 'read-only';
}

function isPerBroker(name: string): boolean {
  const base = baseName(name);
  if (base !== name) return !clusterLevelListenerConfigs.has(base);
  return findKey(brokerConfigs, name)?.updateMode === 'per-broker';
}

/** Checks names and types in the same order as Kafka. Unknown names are allowed, because a plugin may read them. */
function assertDynamic(table: ConfigTable, configs: ReadonlyMap<string, string>, perBroker: boolean): void {
  const names = [...configs.keys()];
  refuse(
    names.filter((name) => isReadOnly(table, name)),
    // The tests of kafkactl match the first five words.
    'Cannot update these configs dynamically, as they need a restart with a changed static configuration',
  );
  refuse(
    names.filter((name) => perListenerOnly.has(name)),
    'Prefix these TLS settings with the name of a listener to change them at run time',
  );
  for (const [name, text] of configs) assertType(table, name, text);
  if (!perBroker) {
    refuse(
      names.filter(isPerBroker),
      'These settings have no cluster-wide default, so set them for a specific broker ID',
    );
  }
}

function refuse(names: readonly string[], message: string): void {
  if (names.length > 0) throw new ConfigError(`${message}: ${listText(names)}`);
}

function assertType(table: ConfigTable, name: string, text: string): void {
  const base = baseName(name);
  const configKey = findDynamicKey(table, base);
  if (configKey !== undefined) parseConfig(base, configKey, text);
}

/**
 * Kafka drops duplicates from a static list, but refuses them in a dynamic one and ignores a stored list that has any.
 * Only new values are checked, so that a list which is already stored stays in effect.
 */
function assertNoDuplicates(name: string, text: string): void {
  const base = baseName(name);
  if (findDynamicKey(brokerConfigs, base)?.type !== 'LIST') return;
  const elements = elementsOf(text);
  if (new Set(elements).size === elements.length) return;
  throw new ConfigError(`${base} has a duplicate element. List each element once.`);
}

/** Returns the stored values that are valid, and adds the others to `ignored`. */
function acceptable(
  table: ConfigTable,
  { configs, provided }: ResolvedConfigs,
  perBroker: boolean,
  ignored: { name: string; reason: string }[],
): ResolvedConfigs {
  const accepted = new Map<string, string>();
  for (const [name, text] of configs) {
    try {
      concealing(provided, () => assertDynamic(table, new Map([[name, text]]), perBroker));
      accepted.set(name, text);
    } catch (error) {
      if (!(error instanceof ConfigError)) throw error;
      ignored.push({ name, reason: error.message });
    }
  }
  return {
    configs: accepted,
    provided: new ProvidedValues([...provided.bySetting].filter(([name]) => accepted.has(name))),
  };
}

/**
 * Clamps the stored assignment intervals, whose static bounds may have changed since they were stored. An interval
 * outside its bounds would otherwise make the broker ignore every dynamic value.
 */
function withinStaticBounds(node: BrokerSettings, { configs, provided }: ResolvedConfigs): ResolvedConfigs {
  const clamped = new Map(configs);
  for (const kind of ['consumer', 'share', 'streams'] as const) {
    const name = `${kind}.assignment.interval.ms` as const;
    const text = configs.get(`group.${name}`);
    if (text === undefined) continue;
    const nearest = withinBounds(node, name, Number(text));
    if (nearest !== Number(text)) clamped.set(`group.${name}`, String(nearest));
  }
  return { configs: clamped, provided };
}

/**
 * The settings that size Kafka's thread pools. Ottla has no such pools, but it enforces Kafka's rule that one update
 * can at most halve or double each value.
 */
const threadCounts = [
  'num.io.threads',
  'num.network.threads',
  'num.replica.fetchers',
  'num.recovery.threads.per.data.dir',
  'background.threads',
  'remote.log.manager.copier.thread.pool.size',
  'remote.log.manager.expiration.thread.pool.size',
  'remote.log.manager.follower.thread.pool.size',
  'remote.log.reader.threads',
] as const;

function assertReconfigurable(current: BrokerSettings, next: BrokerSettings): void {
  for (const name of threadCounts) {
    const [before, after] = [current.number(name), next.number(name)];
    if (before === after) continue;
    if (after < Math.floor(before / 2) || after > before * 2) throw threadCountError(name, before, after);
  }
  const [threadsBefore, threads] = [current.number('log.cleaner.threads'), next.number('log.cleaner.threads')];
  if (threads !== threadsBefore) {
    if (threads < 1) throw new ConfigError('log.cleaner.threads must be at least 1.');
    if (threads < Math.floor(threadsBefore / 2) || threads > threadsBefore * 2) {
      throw threadCountError('log.cleaner.threads', threadsBefore, threads);
    }
  }
  assertRemoteCopyLag(current, next);
  for (const name of ['listeners', 'listener.security.protocol.map'] as const) {
    if (current.parsed(name).text !== next.parsed(name).text) {
      throw new ConfigError(
        `${name} cannot change at run time. Change the static configuration and restart the broker.`,
      );
    }
  }
}

/** Kafka checks the copy lag of tiered storage only in dynamic changes, and even if tiered storage is off. */
function assertRemoteCopyLag(current: BrokerSettings, next: BrokerSettings): void {
  for (const unit of ['ms', 'bytes'] as const) {
    const [lagName, localName] = [`log.remote.copy.lag.${unit}`, `log.local.retention.${unit}`] as const;
    const localRetention = (settings: BrokerSettings): number => {
      const local = settings.number(localName);
      if (local !== SAME_AS_RETENTION) return local;
      return unit === 'ms' ? logRetentionMs(settings) : settings.number('log.retention.bytes');
    };
    const [lag, limit] = [next.number(lagName), localRetention(next)];
    const isUnchanged = lag === current.number(lagName) && limit === localRetention(current);
    if (isUnchanged || limit < 0 || lag <= limit) continue;
    throw ConfigError.invalid(lagName, next.parsed(lagName).text, `Use at most ${limit}, the effective ${localName}.`);
  }
}

const SAME_AS_RETENTION = -2;

function threadCountError(name: string, before: number, after: number): ConfigError {
  const limit = after < before ? 'halve' : 'double';
  return new ConfigError(
    `${name} cannot change from ${before} to ${after}. One update can at most ${limit} it, so change it in steps.`,
  );
}
