/**
 * Resolves each topic's log config from the topic's overrides and the broker's defaults. The result is cached until the
 * overrides or the defaults change.
 */
import type { NewTopicDefaults } from '../../apis/admin/cluster-changes.ts';
import type { BrokerSettings } from '../../config/broker-settings.ts';
import type { DynamicBrokerConfig } from '../../config/dynamic-broker-config.ts';
import { resolveTopicConfig, type TopicConfig } from '../../config/topic-config.ts';
import { SHARE_STATE_TOPIC } from '../../coordinator/share-state/share-state.ts';
import type { MetadataImage } from '../../metadata/metadata-image.ts';

/**
 * The share coordinator prunes its own log. Retention would delete snapshots that are still current, so the broker's
 * retention limits do not apply to that topic. Kafka creates it with an override for `retention.ms` only.
 */
const SHARE_STATE_DEFAULTS = [
  ['retention.bytes', '-1'],
  ['retention.ms', '-1'],
] as const;

/** Returns the defaults that this broker's configuration sets. As in Kafka, the controller supplies the others. */
export function newTopicDefaults(broker: BrokerSettings): NewTopicDefaults {
  const ifSet = (name: 'num.partitions' | 'default.replication.factor') =>
    broker.isSet(name) ? broker.number(name) : null;
  return { numPartitions: ifSet('num.partitions'), replicationFactor: ifSet('default.replication.factor') };
}

export class TopicSettings {
  readonly #brokerConfig: DynamicBrokerConfig;
  readonly #image: () => MetadataImage;
  readonly #resolved = new Map<string, TopicConfig>();
  /** The config shared by all topics without overrides, which is most of them. */
  #plain: TopicConfig | null = null;
  /** The topics of `#uncheckedImage` that are known to have no schema validation. */
  readonly #unchecked = new Set<string>();
  #uncheckedImage: MetadataImage | null = null;

  constructor(brokerConfig: DynamicBrokerConfig, image: () => MetadataImage) {
    this.#brokerConfig = brokerConfig;
    this.#image = image;
  }

  of(topic: string): TopicConfig {
    const overrides = this.#image().configs.topic(topic);
    const isShareState = topic === SHARE_STATE_TOPIC;
    if (overrides.size === 0 && !isShareState) {
      this.#plain ??= resolveTopicConfig(this.#brokerConfig.current, overrides);
      return this.#plain;
    }
    let config = this.#resolved.get(topic);
    if (config === undefined) {
      const own = isShareState ? new Map([...SHARE_STATE_DEFAULTS, ...overrides]) : overrides;
      config = resolveTopicConfig(this.#brokerConfig.current, own);
      this.#resolved.set(topic, config);
    }
    return config;
  }

  /** Every produced batch needs this, so the usual result avoids `of`, which builds and hashes a key. */
  validatesSchemas(topic: string): boolean {
    const image = this.#image();
    if (image !== this.#uncheckedImage) {
      this.#uncheckedImage = image;
      this.#unchecked.clear();
    }
    if (this.#unchecked.has(topic)) return false;
    if (this.of(topic).schemaValidation !== undefined) return true;
    if (image.topicsByName.has(topic)) this.#unchecked.add(topic);
    return false;
  }

  /** Call this when the topic's configs change or the topic is deleted. */
  forget(topic: string): void {
    this.#resolved.delete(topic);
    this.#unchecked.delete(topic);
  }

  /** Call this when the broker's settings change. */
  forgetAll(): void {
    this.#resolved.clear();
    this.#unchecked.clear();
    this.#plain = null;
  }
}
