/** Where the config APIs of an emulated release respond differently, apart from its settings. */
import type { EventSink } from '../../base/event-log.ts';
import { ConfigError, findKey } from '../../config/config-key.ts';
import { configResourceType } from '../../config/config-resource.ts';
import { parseConfig } from '../../config/config-value.ts';
import type { DynamicBrokerConfig } from '../../config/dynamic-broker-config.ts';
import { impliedMinIsr, MIN_ISR } from '../../config/implied-min-isr.ts';
import { configOperation } from '../../config/incremental-configs.ts';
import { invalidRequest, type ResourceName } from './alter-configs-preprocess.ts';
import type { Problem } from './logger-levels.ts';

export interface EmulatedConfigServices {
  readonly brokerConfig: DynamicBrokerConfig;
  readonly events?: EventSink;
}

export interface ChangedResource extends ResourceName {
  readonly configs: readonly {
    readonly name: string;
    readonly value: string | null;
    readonly configOperation?: number;
  }[];
}

/** Reports a resource type that the emulated release lacks, and returns the problem. */
export function missingResourceType(
  { brokerConfig, events }: EmulatedConfigServices,
  resource: ResourceName,
): Problem | null {
  const missing = brokerConfig.node.emulated?.missingResourceType(resource.resourceType) ?? null;
  if (missing === null) return null;
  events?.report(missing.event(resource.resourceName));
  return invalidRequest(missing.message);
}

/** In ZooKeeper mode, changing a topic config to an invalid value gives INVALID_REQUEST instead of INVALID_CONFIG. */
export function zooKeeperValueProblem(
  { node: { emulated } }: DynamicBrokerConfig,
  resource: ChangedResource,
): Problem | null {
  if (!emulated?.usesZooKeeper || resource.resourceType !== configResourceType.TOPIC) return null;
  try {
    for (const { name, value, configOperation: operation = configOperation.SET } of resource.configs) {
      const configKey = findKey(emulated.tables.topic, name);
      const addsValue = operation === configOperation.SET || operation === configOperation.APPEND;
      if (configKey !== undefined && addsValue) parseConfig(name, configKey, value);
    }
    return null;
  } catch (error) {
    if (error instanceof ConfigError) return invalidRequest(error.message);
    throw error;
  }
}

/**
 * Replaces a deletion of the cluster-wide `min.insync.replicas` with its implied value. `omitted` is what the API does
 * with a config that the request does not list.
 */
export function keepingMinIsr<Resource extends ChangedResource>(
  brokerConfig: DynamicBrokerConfig,
  resource: Resource,
  omitted: 'deleted' | 'kept',
): Resource {
  if (resource.resourceType !== configResourceType.BROKER || resource.resourceName !== '') return resource;
  const value = impliedMinIsr(brokerConfig);
  const listed = resource.configs.find(({ name }) => name === MIN_ISR);
  const isDeleted = listed === undefined ? omitted === 'deleted' : listed.configOperation === configOperation.DELETE;
  if (value === null || !isDeleted) return resource;
  const others = resource.configs.filter((config) => config !== listed);
  return { ...resource, configs: [...others, { name: MIN_ISR, value, configOperation: configOperation.SET }] };
}
