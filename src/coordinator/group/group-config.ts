import type { Ages } from '../../base/ages.ts';
import type { ConsumerGroupConfig } from './consumer/consumer-group-config.ts';
import type { InitialDelayObserver } from './initial-delay.ts';
import type { ShareGroupConfig } from './share/share-group-config.ts';
import type { StreamsGroupConfig } from './streams/streams-group-config.ts';

/** The settings of the group state machine. `src/config` defines their names, ranges and defaults. */
export interface GroupConfig {
  /** `group.min.session.timeout.ms` and `group.max.session.timeout.ms`. */
  readonly minSessionTimeoutMs: number;
  readonly maxSessionTimeoutMs: number;
  /** `group.max.size`. */
  readonly groupSizeMax: number;
  /** `group.initial.rebalance.delay.ms`. */
  readonly initialRebalanceDelayMs: number;
  readonly onInitialDelay?: InitialDelayObserver | undefined;
  /** How long a new member may wait in its first JoinGroup. */
  readonly newMemberJoinTimeoutMs: number;
  /** `offset.metadata.max.bytes`. Like Kafka, Ottla counts UTF-16 code units, not bytes. */
  readonly offsetMetadataSizeMax: number;
  /** `offsets.retention.minutes`, in milliseconds. */
  readonly offsetsRetentionMs: number;
  /** `offsets.retention.check.interval.ms`. */
  readonly offsetsRetentionCheckIntervalMs: number;
  readonly ages?: Ages;
  /** The settings of KIP-848 groups. */
  readonly consumer: ConsumerGroupConfig;
  readonly share: ShareGroupConfig;
  readonly streams: StreamsGroupConfig;
}
