/**
 * Hooks that let a program which embeds a broker validate new topics and config changes. They correspond to Apache
 * Kafka's CreateTopicPolicy (KIP-108) and AlterConfigPolicy (KIP-133). A policy rejects a request by throwing. The
 * client then gets POLICY_VIOLATION with the error's message.
 */
import type { ConfigResourceKind } from './config-rules.ts';

export interface NewTopic {
  readonly name: string;
  /** The number of partitions, or null if the client assigns the replicas itself. */
  readonly partitions: number | null;
  readonly replicationFactor: number | null;
  /** The broker ids of each partition, or null if the controller places the replicas. */
  readonly assignments: ReadonlyMap<number, readonly number[]> | null;
  /** The configs that the client set, without defaults. */
  readonly configs: ReadonlyMap<string, string>;
}

export interface ChangedConfigs {
  readonly resourceType: ConfigResourceKind;
  /** The name of the resource, such as a topic name or a broker id. '' means the default for all brokers. */
  readonly resourceName: string;
  /** The configs that the client changes. A null value deletes the config. */
  readonly configs: ReadonlyMap<string, string | null>;
}

/**
 * Policies must be synchronous, and their return values are ignored. They are also called for validate-only requests
 * and for internal topics.
 */
export interface Policies {
  createTopic?(topic: NewTopic): void;
  alterConfig?(change: ChangedConfigs): void;
}
