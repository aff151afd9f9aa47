/**
 * Resolves each topic's log config from the topic's overrides and the broker's defaults. The result is cached until the
 * overrides or the defaults change.
 */
import type { DynamicBrokerConfig } from '../../config/dynamic-broker-config.ts';
import { resolveTopicConfig, type TopicConfig } from '../../config/topic-config.ts';
import type { MetadataImage } from '../../metadata/metadata-image.ts';

export class TopicSettings {
  readonly #brokerConfig: DynamicBrokerConfig;
  readonly #image: () => MetadataImage;
  readonly #resolved = new Map<string, TopicConfig>();
  /** The config shared by all topics without overrides, which is most of them. */
  #plain: TopicConfig | null = null;

  constructor(brokerConfig: DynamicBrokerConfig, image: () => MetadataImage) {
    this.#brokerConfig = brokerConfig;
    this.#image = image;
  }

  of(topic: string): TopicConfig {
    const overrides = this.#image().configs.topic(topic);
    if (overrides.size === 0) {
      this.#plain ??= resolveTopicConfig(this.#brokerConfig.current, overrides);
      return this.#plain;
    }
    let config = this.#resolved.get(topic);
    if (config === undefined) {
      config = resolveTopicConfig(this.#brokerConfig.current, overrides);
      this.#resolved.set(topic, config);
    }
    return config;
  }

  /** Call this when the topic's configs change or the topic is deleted. */
  forget(topic: string): void {
    this.#resolved.delete(topic);
  }

  /** Call this when the broker's settings change. */
  forgetAll(): void {
    this.#resolved.clear();
    this.#plain = null;
  }
}
