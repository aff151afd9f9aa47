/**
 * The controller's view of the config definitions. It is an interface because the definitions are in `config/`, which
 * the controller may not import.
 */
import type { ErrorName } from '../wire/errors.ts';

/**
 * The kind of a quota entity, which determines the available quotas. `client` covers users and client ids, and `ip`
 * covers IP addresses.
 */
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
  /** Whether the config is defined. Records that another build of Kafka wrote may contain configs that are not. */
  isKnown(resourceType: number, name: string): boolean;
  /** Whether the config's value is a list, so that the APPEND and SUBTRACT operations can be applied to it. */
  isList(kind: ConfigResourceKind, name: string): boolean;
  /** Returns the config's default value. If the config is not set, APPEND and SUBTRACT start from this value. */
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
  /** Returns every config that a topic would have with these overrides. The CreateTopics response reports them. */
  effectiveTopicConfigs(overrides: ReadonlyMap<string, string>): readonly EffectiveTopicConfig[];
}
