/** Dynamic configs of topics, brokers, the cluster, groups and client metrics. */

import { javaSplit } from '../base/java-split.ts';
import { type SnapshotRegistry, TimelineMap } from '../base/timeline-map.ts';
import {
  allows,
  CORDONED_LOG_DIRS_METADATA_VERSION,
  METADATA_VERSION,
  needsFeatureLevel,
} from '../metadata/features.ts';
import { CLUSTER_DEFAULT, configResourceType, resourceKey } from '../metadata/metadata-image.ts';
import { isTieredTopic } from '../metadata/tiered-topics.ts';
import { clearElrRecord } from '../wire/schema/clear-elr-record.ts';
import { type ConfigRecord, configRecord } from '../wire/schema/config-record.ts';
import type { ConfigResourceKind, ConfigRules, ControllerSettings } from './config-rules.ts';
import { type ControlFailure, type ControlRecord, failure, newControlRecord } from './control-record.ts';
import type { FeatureControl } from './feature-control.ts';
import type { Policies } from './policies.ts';
import { refusal } from './policy-refusal.ts';

export const MIN_INSYNC_REPLICAS = 'min.insync.replicas';
const CORDONED_LOG_DIRS = 'cordoned.log.dirs';
/** The maximum length of a string in the Kafka protocol. */
const VALUE_BYTES_MAX = 2 ** 15 - 1;
const UNCLEAN_LEADER_ELECTION = 'unclean.leader.election.enable';

/** The operation codes of IncrementalAlterConfigs. */
export const configOperation = { set: 0, delete: 1, append: 2, subtract: 3 } as const;

export interface ConfigChange {
  readonly name: string;
  readonly configOperation: number;
  /** The new value, or null to delete the config. */
  readonly value: string | null;
}

export interface ConfigResource {
  readonly resourceType: number;
  readonly resourceName: string;
}

export interface ConfigControlOptions {
  readonly registry: SnapshotRegistry;
  readonly nodeId: number;
  readonly features: FeatureControl;
  readonly rules: ConfigRules;
  readonly policies: Policies;
  readonly settings: () => ControllerSettings;
  /** Returns an error if the resource does not exist, or null if it does. */
  readonly missing: (resource: ConfigResource) => ControlFailure | null;
  /** Whether brokers of both Ottla and Apache Kafka are registered. */
  readonly isMixedCluster: () => boolean;
}

const kinds = new Map<number, ConfigResourceKind>([
  [configResourceType.topic, 'topic'],
  [configResourceType.broker, 'broker'],
  [configResourceType.clientMetrics, 'client-metrics'],
  [configResourceType.group, 'group'],
]);

const NO_CONFIGS: ReadonlyMap<string, string> = new Map();

export class ConfigControl {
  readonly #options: ConfigControlOptions;
  /** Keyed by `resourceKey`. The inner maps are never modified in place. */
  readonly #configs: TimelineMap<string, ReadonlyMap<string, string>>;

  constructor(options: ConfigControlOptions) {
    this.#options = options;
    this.#configs = new TimelineMap(options.registry);
  }

  resource(resourceType: number, resourceName: string): ReadonlyMap<string, string> {
    return this.#configs.get(resourceKey(resourceType, resourceName)) ?? NO_CONFIGS;
  }

  /**
   * The topic's effective `min.insync.replicas`, capped at its replica count. The order of precedence is the topic
   * config, this node's dynamic config, the cluster-wide default and the static config.
   */
  minInsyncReplicas(topicName: string, replicaCount: number): number {
    const text = this.#effectiveText(topicName, MIN_INSYNC_REPLICAS);
    const configured = text === undefined ? this.#options.settings().minInsyncReplicas : Number(text);
    return Math.min(configured, replicaCount);
  }

  uncleanLeaderElectionEnabled(topicName: string): boolean {
    const text = this.#effectiveText(topicName, UNCLEAN_LEADER_ELECTION);
    return text === undefined ? this.#options.settings().uncleanLeaderElectionEnable : text.toLowerCase() === 'true';
  }

  #effectiveText(topicName: string, name: string): string | undefined {
    return (
      this.resource(configResourceType.topic, topicName).get(name) ??
      this.resource(configResourceType.broker, String(this.#options.nodeId)).get(name) ??
      this.resource(configResourceType.broker, CLUSTER_DEFAULT).get(name)
    );
  }

  /**
   * Applies the changes to one resource atomically. `isNew` is true if the resource is created in the same batch of
   * records.
   */
  incrementalAlter(
    resource: ConfigResource,
    changes: readonly ConfigChange[],
    isNew: boolean,
  ): ControlFailure | readonly ControlRecord[] {
    const kind = kinds.get(resource.resourceType);
    if (kind === undefined) return unknownResourceType(resource);
    const current = this.resource(resource.resourceType, resource.resourceName);
    const altered = new Map<string, string | null>();
    for (const change of changes) {
      const value = this.#newValue(kind, current, change);
      if (typeof value === 'object' && value !== null) return value;
      // A broker config is written even if its value is unchanged. The record makes the broker reload the config, which
      // is how passwords and key stores are refreshed (KAFKA-14136).
      if (value !== (current.get(change.name) ?? null) || kind === 'broker') altered.set(change.name, value);
    }
    const target = new Map(current);
    for (const [name, value] of altered) {
      if (value === null) target.delete(name);
      else target.set(name, value);
    }
    return this.#validatedRecords(resource, kind, { altered, target, current, isNew, explicit: altered });
  }

  /** Handles AlterConfigs, in which `configs` replaces all dynamic configs of the resource. */
  replaceAll(
    resource: ConfigResource,
    configs: readonly { readonly name: string; readonly value: string | null }[],
  ): ControlFailure | readonly ControlRecord[] {
    const kind = kinds.get(resource.resourceType);
    if (kind === undefined) return unknownResourceType(resource);
    const current = this.resource(resource.resourceType, resource.resourceName);
    const altered = new Map<string, string | null>();
    const target = new Map<string, string>();
    for (const { name, value } of configs) {
      if (value !== (current.get(name) ?? null) || kind === 'broker') altered.set(name, value);
      if (value !== null) target.set(name, value);
    }
    // Configs that the request omits are deleted. The AlterConfig policy is not told about these implicit deletions
    // (KAFKA-14195).
    const explicit = new Map(altered);
    for (const name of current.keys()) if (!configs.some((config) => config.name === name)) altered.set(name, null);
    return this.#validatedRecords(resource, kind, { altered, target, current, isNew: false, explicit });
  }

  #newValue(
    kind: ConfigResourceKind,
    current: ReadonlyMap<string, string>,
    { name, configOperation: operation, value }: ConfigChange,
  ): string | null | ControlFailure {
    switch (operation) {
      case configOperation.set:
        return value;
      case configOperation.delete:
        return null;
      case configOperation.append:
      case configOperation.subtract: {
        const { rules } = this.#options;
        if (!rules.isList(kind, name)) {
          const verb = operation === configOperation.append ? 'APPEND' : 'SUBTRACT';
          return failure('INVALID_CONFIG', `${verb} needs a config of type LIST, which ${name} is not. Use SET.`);
        }
        const elements = (current.get(name) ?? rules.defaultText(kind, name) ?? '')
          .split(',')
          .filter((element) => element !== '');
        const given = javaSplit(value ?? '', ',');
        return (operation === configOperation.append ? appended(elements, given) : subtracted(elements, given)).join(
          ',',
        );
      }
      default:
        return failure(
          'INVALID_REQUEST',
          `Config operation ${operation} is not defined. Use SET, DELETE, APPEND or SUBTRACT.`,
        );
    }
  }

  #validatedRecords(
    resource: ConfigResource,
    kind: ConfigResourceKind,
    change: {
      readonly altered: ReadonlyMap<string, string | null>;
      readonly target: ReadonlyMap<string, string>;
      readonly current: ReadonlyMap<string, string>;
      readonly isNew: boolean;
      /** The entries of `altered` that the request names, as opposed to configs that are deleted implicitly. */
      readonly explicit: ReadonlyMap<string, string | null>;
    },
  ): ControlFailure | readonly ControlRecord[] {
    const problem =
      this.#changeProblem(resource, change.altered) ??
      this.#options.rules.validate(kind, resource.resourceName, change.target, change.current) ??
      (kind === 'topic' ? this.#tieringProblem(change.target, change.current) : null) ??
      (change.isNew ? null : this.#options.missing(resource)) ??
      this.#policyProblem(resource, kind, change.explicit);
    if (problem !== null) return problem;
    const records = [...change.altered].map(([name, value]) =>
      newControlRecord(configRecord, 0, { ...resource, name, value }),
    );
    // The eligible leader replicas (ELR) were computed with the old min.insync.replicas, so they must be cleared
    // (KIP-966).
    if (change.altered.has(MIN_INSYNC_REPLICAS) && this.#options.features.eligibleLeaderReplicasEnabled) {
      const topicName = kind === 'topic' ? resource.resourceName : '';
      records.push(newControlRecord(clearElrRecord, 0, { topicName }));
    }
    return records;
  }

  /** An Ottla replica could not serve or replicate the records that an Apache Kafka leader moves to remote storage. */
  #tieringProblem(target: ReadonlyMap<string, string>, current: ReadonlyMap<string, string>): ControlFailure | null {
    if (!isTieredTopic(target) || isTieredTopic(current) || !this.#options.isMixedCluster()) return null;
    return failure(
      'INVALID_CONFIG',
      'remote.storage.enable must be false while the cluster has brokers of both Ottla and Apache Kafka, because Ottla ' +
        'cannot read remote storage. If a broker has left for good, unregister it.',
    );
  }

  #policyProblem(
    { resourceName }: ConfigResource,
    kind: ConfigResourceKind,
    configs: ReadonlyMap<string, string | null>,
  ): ControlFailure | null {
    const { policies } = this.#options;
    return refusal(
      policies.alterConfig === undefined
        ? null
        : () => policies.alterConfig?.({ resourceType: kind, resourceName, configs: new Map(configs) }),
    );
  }

  #changeProblem(resource: ConfigResource, altered: ReadonlyMap<string, string | null>): ControlFailure | null {
    const invalid = (message: string): ControlFailure => failure('INVALID_CONFIG', message);
    const { features } = this.#options;
    for (const [name, value] of altered) {
      if (resource.resourceType === configResourceType.broker) {
        const isMinimum = name === MIN_INSYNC_REPLICAS && features.eligibleLeaderReplicasEnabled;
        // If ELR is enabled, min.insync.replicas must have a cluster-wide value and must not be set per broker
        // (KIP-966).
        if (isMinimum && resource.resourceName !== CLUSTER_DEFAULT) {
          return invalid(
            'Broker-level values of min.insync.replicas conflict with eligible leader replicas (ELR). ' +
              'Set the cluster-wide default or a topic config instead.',
          );
        }
        if (isMinimum && value === null) {
          return invalid(
            'Cluster-level min.insync.replicas is required by eligible leader replicas (ELR). ' +
              'Change its value instead of deleting it.',
          );
        }
        if (name === CORDONED_LOG_DIRS && !allows.cordonedLogDirs(features.metadataVersion)) {
          return invalid(needsFeatureLevel(name, METADATA_VERSION, CORDONED_LOG_DIRS_METADATA_VERSION));
        }
      }
      // A single request cannot carry a value this long, but repeated APPEND operations can build such a value.
      if (value !== null && Buffer.byteLength(value) > VALUE_BYTES_MAX) {
        return invalid(`The new value of ${name} would be longer than the limit of ${VALUE_BYTES_MAX} bytes.`);
      }
    }
    return null;
  }

  /**
   * Returns the records that make `min.insync.replicas` a cluster-wide config in the metadata log. ELR requires every
   * controller and broker to use the same value (KIP-966).
   */
  eligibleLeaderReplicasRecords(): ControlRecord[] {
    const records: ControlRecord[] = [];
    const set = (resourceName: string, value: string | null): void => {
      const resource = { resourceType: configResourceType.broker, resourceName };
      records.push(newControlRecord(configRecord, 0, { ...resource, name: MIN_INSYNC_REPLICAS, value }));
    };
    if (!this.resource(configResourceType.broker, CLUSTER_DEFAULT).has(MIN_INSYNC_REPLICAS)) {
      set(CLUSTER_DEFAULT, String(this.#options.settings().minInsyncReplicas));
    }
    const prefix = resourceKey(configResourceType.broker, '');
    for (const [key, configs] of this.#configs.entries()) {
      const brokerId = key.startsWith(prefix) ? key.slice(prefix.length) : CLUSTER_DEFAULT;
      if (brokerId !== CLUSTER_DEFAULT && configs.has(MIN_INSYNC_REPLICAS)) set(brokerId, null);
    }
    return records;
  }

  replay({ resourceType, resourceName, name, value }: ConfigRecord): void {
    const key = resourceKey(resourceType, resourceName);
    const configs = new Map(this.#configs.get(key) ?? []);
    if (value === null) configs.delete(name);
    else configs.set(name, value);
    if (configs.size === 0) this.#configs.delete(key);
    else this.#configs.set(key, configs);
  }

  /** Deletes the configs of a deleted topic. */
  replayTopicRemoved(topicName: string): void {
    this.#configs.delete(resourceKey(configResourceType.topic, topicName));
  }
}

function unknownResourceType({ resourceType }: ConfigResource): ControlFailure {
  return failure('INVALID_REQUEST', `Resource type ${resourceType} has no configs that can be changed.`);
}

/** Appends the given elements to the list, skipping any element that the list already contains. */
function appended(elements: readonly string[], given: readonly string[]): string[] {
  const present = new Set(elements);
  return [...elements, ...new Set(given.filter((element) => !present.has(element)))];
}

/** Removes the first remaining occurrence of each given element. */
function subtracted(elements: readonly string[], given: readonly string[]): string[] {
  const left = new Map<string, number>();
  for (const element of given) left.set(element, (left.get(element) ?? 0) + 1);
  return elements.filter((element) => {
    const count = left.get(element) ?? 0;
    left.set(element, count - 1);
    return count <= 0;
  });
}

export function isFailure(result: ControlFailure | readonly ControlRecord[]): result is ControlFailure {
  return !Array.isArray(result);
}
