/**
 * Validates configs before the controller stores them. The controller has no knowledge of individual settings, so this
 * object is injected into it.
 *
 * Broker config changes are validated by the affected broker (`DynamicBrokerConfig.validate`) before they reach the
 * controller. As in Kafka, only their resource name is checked here.
 */

import type { EventSink } from '../base/event-log.ts';
import { topicNameProblem } from '../base/topic-name.ts';
import type { BrokerSettings } from './broker-settings.ts';
import { validateClientMetricsConfigs } from './client-metrics-config.ts';
import { type ConfigTable, findKey, isSensitive } from './config-key.ts';
import type { ConfigProblem } from './config-problem.ts';
import { configResourceType } from './config-resource.ts';
import { brokerConfigs } from './definitions/broker-configs.ts';
import { clientMetricsConfigs } from './definitions/client-metrics-configs.ts';
import { groupConfigs } from './definitions/group-configs.ts';
import { ipConfigs, userAndClientQuotaConfigs } from './definitions/quota-configs.ts';
import { allTopicConfigs } from './definitions/topic-configs.ts';
import type { EmulatedKind } from './emulated-settings.ts';
import { validateGroupConfigs } from './group-config.ts';
import type { Profile } from './sources/developer-profile.ts';
import { isRemovedTopicConfig } from './stored-topic-configs.ts';
import { validateTopicConfigs } from './topic-config.ts';

export type ConfigResourceKind = 'topic' | 'broker' | 'group' | 'client-metrics';

export const configTables: Readonly<Record<ConfigResourceKind, ConfigTable>> = {
  topic: allTopicConfigs,
  broker: brokerConfigs,
  group: groupConfigs,
  'client-metrics': clientMetricsConfigs,
};

/**
 * The resource types that allow only known names. Brokers are not listed, because plugins define their own settings.
 */
const closedTables: ReadonlyMap<number, ConfigTable> = new Map<number, ConfigTable>([
  [configResourceType.TOPIC, allTopicConfigs],
  [configResourceType.GROUP, groupConfigs],
  [configResourceType.CLIENT_METRICS, clientMetricsConfigs],
]);

export class ConfigValidator {
  readonly #settings: () => BrokerSettings;
  readonly #profile: Profile;
  readonly #events: EventSink | null;

  /** `settings` returns this node's current effective settings. */
  constructor(settings: () => BrokerSettings, profile: Profile = 'kafka', events: EventSink | null = null) {
    this.#events = events;
    this.#profile = profile;
    this.#settings = settings;
  }

  /** Checks whether `configs` may replace `existing` as the resource's complete set of configs. Returns null if so. */
  validate(
    kind: ConfigResourceKind,
    name: string,
    configs: ReadonlyMap<string, string | null>,
    existing: ReadonlyMap<string, string>,
  ): ConfigProblem | null {
    switch (kind) {
      case 'topic':
        if (name === '')
          return invalidRequest('The topic name is empty. Set defaults for all topics in the broker configs.');
        return (
          invalidTopic(topicNameProblem(name)) ??
          this.#missingSettings(kind, name, configs, existing) ??
          invalidConfig(validateTopicConfigs(this.#settings(), configs, existing, this.#profile))
        );
      case 'broker':
        // Every release accepts unknown broker settings, so these are only reported.
        this.#missingSettings(kind, name, configs, existing);
        return brokerNameProblem(name);
      case 'group':
        if (name === '')
          return invalidRequest('The group name is empty. Set defaults for all groups in the broker configs.');
        return (
          this.#missingSettings(kind, name, configs, existing) ??
          invalidConfig(validateGroupConfigs(this.#settings(), configs))
        );
      case 'client-metrics':
        return validateClientMetricsConfigs(name, configs);
    }
  }

  /** Reports each new value of a setting that the emulated release lacks, and returns the problem of the first. */
  #missingSettings(
    kind: EmulatedKind,
    resourceName: string,
    configs: ReadonlyMap<string, string | null>,
    existing: ReadonlyMap<string, string>,
  ): ConfigProblem | null {
    const { emulated } = this.#settings();
    if (emulated === null) return null;
    const missing = [...configs].flatMap(([name, text]) =>
      existing.get(name) === text ? [] : (emulated.missing(kind, name) ?? []),
    );
    for (const setting of missing) this.#events?.report(setting.event(resourceName));
    return invalidConfig(missing[0]?.message ?? null);
  }

  /**
   * Whether the metadata keeps a config of this name. The result is the same under every emulation, so that no snapshot
   * loses what another run has stored.
   */
  isKnown(resourceType: number, name: string): boolean {
    if (resourceType === configResourceType.TOPIC && isRemovedTopicConfig(name)) return true;
    const table = closedTables.get(resourceType);
    return table === undefined || findKey(table, name) !== undefined;
  }

  /**
   * Whether the config is a list, so that APPEND and SUBTRACT apply to it. This is false for all group configs and
   * client metrics configs, because Kafka's controller does not know their types.
   */
  isList(kind: ConfigResourceKind, name: string): boolean {
    return kind !== 'client-metrics' && kind !== 'group' && findKey(configTables[kind], name)?.type === 'LIST';
  }

  /** Returns the value that APPEND and SUBTRACT start from when the key is not set. */
  defaultText(kind: ConfigResourceKind, name: string): string | null {
    return findKey(configTables[kind], name)?.defaultText ?? null;
  }

  /** Returns the type of a quota for the given kind of entity, or null if there is no such quota. */
  quotaType(kind: 'client' | 'ip', key: string): 'INT' | 'LONG' | 'DOUBLE' | null {
    if (kind === 'client') {
      return Object.hasOwn(userAndClientQuotaConfigs, key)
        ? userAndClientQuotaConfigs[key as keyof typeof userAndClientQuotaConfigs].type
        : null;
    }
    return Object.hasOwn(ipConfigs, key) ? ipConfigs[key as keyof typeof ipConfigs].type : null;
  }

  /** Whether the value must not be logged. */
  isSensitive(kind: ConfigResourceKind, name: string): boolean {
    return isSensitive(findKey(configTables[kind], name));
  }
}

function brokerNameProblem(name: string): ConfigProblem | null {
  if (name === '') return null;
  if (!/^[+-]?[0-9]+$/.test(name) || Math.abs(Number(name)) > 2 ** 31 - 1) {
    return invalidRequest('The name of a broker resource must be a broker ID, or empty for the cluster default.');
  }
  return Number(name) < 0 ? invalidRequest('A broker ID cannot be negative.') : null;
}

function invalidRequest(message: string): ConfigProblem {
  return { error: 'INVALID_REQUEST', message };
}

function invalidTopic(message: string | null): ConfigProblem | null {
  return message === null ? null : { error: 'INVALID_TOPIC_EXCEPTION', message };
}

function invalidConfig(message: string | null): ConfigProblem | null {
  return message === null ? null : { error: 'INVALID_CONFIG', message };
}
