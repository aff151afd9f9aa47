/**
 * The controller's view of the config definitions. It is an interface because the definitions are in `config/`, which
 * the controller may not import.
 */
import type { ErrorName } from '../wire/errors.ts';

/** The available quotas depend on the kind of entity: users and client ids, or IP addresses. */
export type QuotaEntityKind = 'client' | 'ip';

export type ConfigResourceKind = 'topic' | 'broker' | 'group' | 'client-metrics';

/** One config of a new topic, as the CreateTopics response reports it. */
export interface EffectiveTopicConfig {
  readonly name: string;
  /** Null if the config is sensitive. */
  readonly value: string | null;
  readonly readOnly: boolean;
  /** The config source, as numbered by DescribeConfigs. */
  readonly source: number;
  readonly sensitive: boolean;
}

export interface ConfigRules {
  /** Validates `configs` as the complete replacement for the resource's `existing` configs. Returns null if valid. */
  validate(
    kind: ConfigResourceKind,
    name: string,
    configs: ReadonlyMap<string, string | null>,
    existing: ReadonlyMap<string, string>,
  ): { readonly error: ErrorName; readonly message: string } | null;
  /** False for an obsolete config that old records may contain, such as a topic's `message.format.version`. */
  isKnown(resourceType: number, name: string): boolean;
  /** Whether APPEND and SUBTRACT make sense for the key. */
  isList(kind: ConfigResourceKind, name: string): boolean;
  /** Returns the default value, to which APPEND and SUBTRACT apply if the config is not set. */
  defaultText(kind: ConfigResourceKind, name: string): string | null;
  /** The type of a client quota, or null if there is no such quota. */
  quotaType(kind: QuotaEntityKind, key: string): 'SHORT' | 'INT' | 'LONG' | 'DOUBLE' | null;
  /** Whether the value must not be logged. */
  isSensitive(kind: ConfigResourceKind, name: string): boolean;
}

/** The current settings of the controller's own node. */
export interface ControllerSettings {
  /** `num.partitions` */
  readonly numPartitions: number;
  /** `default.replication.factor` */
  readonly defaultReplicationFactor: number;
  /** `min.insync.replicas` from the node's static configuration. */
  readonly minInsyncReplicas: number;
  /** `unclean.leader.election.enable` from the node's static configuration. */
  readonly uncleanLeaderElectionEnable: boolean;
  /**
   * Whether one of this node's directories is on a case-insensitive file system. The controller assumes that all
   * brokers use the same kind of file system.
   */
  readonly ignoresCase: boolean;
  /** Returns all configs of a topic with these overrides, for the CreateTopics response. */
  effectiveTopicConfigs(overrides: ReadonlyMap<string, string>): readonly EffectiveTopicConfig[];
}
