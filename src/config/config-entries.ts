/**
 * Builds a resource's config entries for DescribeConfigs: the effective value, its source and its synonyms. Synonyms
 * are listed in order of precedence, so the first one is in effect. A value from a config provider is reported as
 * sensitive, even when a topic or a group only inherits that value from the broker.
 */

import { effectiveClientMetricsConfigs } from './client-metrics-config.ts';
import { type ConfigKey, type ConfigTable, type ConfigType, findKey, isSensitive } from './config-key.ts';
import { type ConfigSource, configSource } from './config-resource.ts';
import type { ParsedValue } from './config-value.ts';
import { brokerConfigSynonyms, brokerConfigs, dynamicOnlyConfigs } from './definitions/broker-configs.ts';
import { clientMetricsConfigs } from './definitions/client-metrics-configs.ts';
import { type GroupConfigName, groupConfigSynonyms, groupConfigs } from './definitions/group-configs.ts';
import { ottlaConfigs } from './definitions/ottla-configs.ts';
import { baseName } from './definitions/setting-names.ts';
import { allTopicConfigs, type TopicConfigName, topicConfigSynonyms } from './definitions/topic-configs.ts';
import type { DynamicBrokerConfig } from './dynamic-broker-config.ts';
import { effectiveGroupConfigs } from './group-config.ts';
import { shownClusterDefault } from './implied-min-isr.ts';
import { isRemovedTopicConfig } from './stored-topic-configs.ts';
import { effectiveTopicConfigs } from './topic-config.ts';

export interface ConfigSynonym {
  readonly name: string;
  /** Null for a sensitive value. */
  readonly value: string | null;
  readonly source: ConfigSource;
}

export interface ConfigEntry {
  readonly name: string;
  readonly value: string | null;
  /** Undefined for a name that is not in the table. */
  readonly type: ConfigType | undefined;
  readonly source: ConfigSource;
  readonly readOnly: boolean;
  readonly sensitive: boolean;
  readonly synonyms: readonly ConfigSynonym[];
  readonly documentation: string | null;
}

type Configs = ReadonlyMap<string, string>;

/** Returns one broker's entries: every non-internal setting, plus any other name that is set. */
export function brokerEntries(config: DynamicBrokerConfig): ConfigEntry[] {
  const { current } = config;
  // The node needs settings that an emulated release lacks or hides, such as KRaft's. Only dynamic ones are listed.
  const { emulated } = current;
  const isForeign = (name: string) =>
    emulated !== null &&
    (emulated.missing('broker', name) !== null ||
      (emulated.usesZooKeeper && findKey(emulated.tables.broker, name)?.internal === true));
  const isDynamic = (name: string) => config.dynamic.broker.has(name) || config.dynamic.clusterDefault.has(name);
  const shown = new Map<string, string | null>(
    [...current.settings].filter(([name]) => isDynamic(name) || !isForeign(name)),
  );
  for (const [name, configKey] of Object.entries(brokerTable(config))) {
    if (configKey.internal) continue;
    shown.set(name, current.settings.has(name) ? current.parsedFromTable(name).text : configKey.defaultText);
  }
  return [...shown].map(([name, text]) =>
    concealedIf(current.provided.has(name), brokerEntry(config, name, text, brokerSynonyms(config, name))),
  );
}

/** Returns the entries of the cluster-wide default, which include only the settings that are set there. */
export function clusterDefaultEntries(config: DynamicBrokerConfig): ConfigEntry[] {
  return [...config.dynamic.clusterDefault]
    .filter(([name]) => shownClusterDefault(config, name) !== undefined)
    .map(([name, text]) =>
      brokerEntry(
        config,
        name,
        text,
        brokerSynonyms(config, name).filter((synonym) => synonym.source === configSource.DYNAMIC_DEFAULT_BROKER),
      ),
    );
}

export function topicEntries(config: DynamicBrokerConfig, overrides: Configs): ConfigEntry[] {
  const effective = effectiveTopicConfigs(config.current, overrides);
  const { emulated } = config.current;
  const table = emulated?.tables.topic ?? allTopicConfigs;
  const names = shownNames(table, overrides).filter((name) => effective.has(name) || !isRemovedTopicConfig(name));
  return names.map((name) => {
    const brokerName =
      emulated === null ? topicConfigSynonyms[name as TopicConfigName]?.[0]?.name : emulated.brokerSynonym(name);
    const below = brokerName === undefined ? [] : brokerSynonyms(config, brokerName);
    const inherited = overrides.has(name) ? [] : (topicConfigSynonyms[name as TopicConfigName] ?? below);
    const isProvided = inherited.some((synonym) => config.current.provided.has(synonym.name));
    return concealedIf(
      isProvided,
      resourceEntry(
        Object.hasOwn(table, name) ? table : allTopicConfigs,
        name,
        effective,
        overrides,
        configSource.TOPIC,
        below,
      ),
    );
  });
}

export function groupEntries(config: DynamicBrokerConfig, overrides: Configs): ConfigEntry[] {
  const effective = effectiveGroupConfigs(config.current, overrides);
  const table = config.current.emulated?.tables.group ?? groupConfigs;
  // An internal group config is also shown if the broker setting that supplies its default is set.
  const inherited = Object.entries(groupConfigSynonyms).filter(
    ([name, brokerName]) => Object.hasOwn(table, name) && config.current.isSet(brokerName),
  );
  return shownNames(table, new Map([...inherited, ...overrides])).map((name) => {
    const brokerName = groupConfigSynonyms[name as GroupConfigName];
    const defaultText = findKey(groupConfigs, name)?.defaultText ?? null;
    const below =
      brokerName === undefined
        ? [{ name, value: defaultText, source: configSource.DEFAULT }]
        : brokerSynonyms(config, brokerName);
    const isProvided = brokerName !== undefined && !overrides.has(name) && config.current.provided.has(brokerName);
    return concealedIf(isProvided, resourceEntry(groupConfigs, name, effective, overrides, configSource.GROUP, below));
  });
}

export function clientMetricsEntries(overrides: Configs): ConfigEntry[] {
  const effective = effectiveClientMetricsConfigs(overrides);
  return shownNames(clientMetricsConfigs, overrides).map((name) =>
    resourceEntry(clientMetricsConfigs, name, effective, overrides, configSource.CLIENT_METRICS, []),
  );
}

function concealedIf(isProvided: boolean, entry: ConfigEntry): ConfigEntry {
  return isProvided ? { ...entry, value: null, sensitive: true } : entry;
}

function shownNames(table: ConfigTable, overrides: Configs): string[] {
  const names = Object.keys(table).filter((name) => !table[name]!.internal || overrides.has(name));
  return [...names, ...[...overrides.keys()].filter((name) => findKey(table, name) === undefined)];
}

function resourceEntry(
  table: ConfigTable,
  name: string,
  effective: ReadonlyMap<string, ParsedValue>,
  overrides: Configs,
  ownSource: ConfigSource,
  below: readonly ConfigSynonym[],
): ConfigEntry {
  const configKey = findKey(table, name);
  const sensitive = isSensitive(configKey);
  const value = sensitive ? null : (effective.get(name)?.text ?? null);
  const synonyms = overrides.has(name) ? [{ name, value, source: ownSource }, ...below] : below;
  return {
    name,
    value,
    type: configKey?.type,
    source: synonyms[0]?.source ?? configSource.DEFAULT,
    readOnly: false,
    sensitive,
    synonyms,
    documentation: documentationOf(configKey),
  };
}

function brokerEntry(
  config: DynamicBrokerConfig,
  name: string,
  text: string | null,
  synonyms: readonly ConfigSynonym[],
): ConfigEntry {
  const configKey = findBrokerKey(config, name);
  const sensitive = isSensitive(configKey);
  return {
    name,
    value: sensitive ? null : text,
    type: configKey?.type,
    source: synonyms[0]?.source ?? configSource.DEFAULT,
    readOnly: findKey(dynamicOnlyConfigs, name) === undefined && isReadOnly(findKey(brokerTable(config), name)),
    sensitive,
    synonyms,
    documentation: documentationOf(configKey),
  };
}

/** Clients expect a text for every setting that they are shown, but the tables describe only the settings that Ottla acts on. */
function documentationOf(configKey: ConfigKey | undefined): string | null {
  return configKey?.documentation ?? (configKey?.acts === false ? 'Ottla does not act on this setting.' : null);
}

function isReadOnly(configKey: ConfigKey | undefined): boolean {
  return configKey === undefined || configKey.updateMode === 'read-only';
}

function brokerTable({ node }: DynamicBrokerConfig): ConfigTable {
  return node.emulated?.tables.broker ?? brokerConfigs;
}

function findBrokerKey(config: DynamicBrokerConfig, name: string): ConfigKey | undefined {
  const table = brokerTable(config);
  return (
    findKey(table, name) ??
    findKey(dynamicOnlyConfigs, name) ??
    findKey(table, baseName(name)) ??
    findKey(ottlaConfigs, name)
  );
}

/** Returns every value that applies to the broker setting `name`, in order of precedence. */
function brokerSynonyms(config: DynamicBrokerConfig, name: string): ConfigSynonym[] {
  const base = baseName(name);
  const names = base === name ? brokerConfigSynonyms(name) : [name, base];
  const sensitive = isSensitive(findBrokerKey(config, name));
  const found: ConfigSynonym[] = [];
  const add = (source: ConfigSource, textOf: (synonym: string) => string | null | undefined) => {
    for (const synonym of names) {
      const text = textOf(synonym);
      // Values from config providers must not be revealed. A dynamic config still holds the unresolved reference, so it
      // is safe to show. A static config holds the resolved value, so it must be hidden.
      const isHidden = sensitive || (source === configSource.STATIC_BROKER && config.node.provided.has(synonym));
      if (text !== null && text !== undefined) found.push({ name: synonym, value: isHidden ? null : text, source });
    }
  };
  add(configSource.DYNAMIC_BROKER, (synonym) => config.dynamic.broker.get(synonym));
  add(configSource.DYNAMIC_DEFAULT_BROKER, (synonym) => shownClusterDefault(config, synonym));
  add(configSource.STATIC_BROKER, (synonym) => config.node.settings.get(synonym));
  add(configSource.DEFAULT, (synonym) => findKey(brokerTable(config), synonym)?.defaultText);
  // As in Kafka, the list starts at the first entry for `name` itself, and is empty if there is no such entry. For
  // example, `log.retention.ms` has no synonyms if only `log.retention.hours` has an explicit or default value.
  const first = found.findIndex((synonym) => synonym.name === name);
  return first < 0 ? [] : found.slice(first);
}
