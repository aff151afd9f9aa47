/** Builds the throttles for replication (KIP-73) and for moves between log directories (KIP-113) from the configs. */
import type { Clock } from '../../base/clock.ts';
import type { DynamicBrokerConfig } from '../../config/dynamic-broker-config.ts';
import type { NodeConfig } from '../../config/node-config.ts';
import type { MetadataImage } from '../../metadata/metadata-image.ts';
import { ReplicationThrottle } from '../../replication/replication-throttle.ts';

const MS_PER_SECOND = 1000;

export interface ReplicationThrottlesOptions {
  readonly config: NodeConfig;
  readonly brokerConfig: DynamicBrokerConfig;
  readonly clock: Clock;
}

export class ReplicationThrottles {
  readonly #options: ReplicationThrottlesOptions;
  readonly #image: () => MetadataImage;

  constructor(options: ReplicationThrottlesOptions, image: () => MetadataImage) {
    this.#options = options;
    this.#image = image;
  }

  /** The throttle for replication between brokers, on the leader's or the follower's side. */
  forReplication(role: 'leader' | 'follower'): ReplicationThrottle {
    return this.#newThrottle({
      rate: `${role}.replication.throttled.rate`,
      window: 'replication.quota.window',
      throttledReplicas: (topic) => this.#image().configs.topic(topic).get(`${role}.replication.throttled.replicas`),
    });
  }

  /** The throttle for moves between log directories. */
  forMoves(): ReplicationThrottle {
    return this.#newThrottle({
      rate: 'replica.alter.log.dirs.io.max.bytes.per.second',
      window: 'alter.log.dirs.replication.quota.window',
      throttledReplicas: () => '*',
    });
  }

  #newThrottle(limited: {
    readonly rate: string;
    readonly window: 'replication.quota.window' | 'alter.log.dirs.replication.quota.window';
    readonly throttledReplicas: (topic: string) => string | undefined;
  }): ReplicationThrottle {
    const { config, brokerConfig, clock } = this.#options;
    return new ReplicationThrottle({
      brokerId: config.nodeId,
      bytesPerSecond: () => {
        // The rate is a dynamic-only config, and is unlimited by default.
        const text = brokerConfig.current.settings.get(limited.rate);
        return text === undefined ? Number.POSITIVE_INFINITY : Number(text);
      },
      throttledReplicas: limited.throttledReplicas,
      window: {
        sampleCount: config.number(`${limited.window}.num`),
        sampleMs: config.number(`${limited.window}.size.seconds`) * MS_PER_SECOND,
      },
      nowMs: () => clock.monotonicMs(),
    });
  }
}
