/** The settings of streams groups. `src/config` defines their names, ranges and defaults. */
import type { MetadataImage } from '../../../metadata/metadata-image.ts';
import type { InitialDelayObserver } from '../initial-delay.ts';

/** The settings of one group. The group's dynamic configuration overrides the broker's settings. */
export interface StreamsGroupSettings {
  readonly sessionTimeoutMs: number;
  /** Whether the session timeout comes from the group's config, and not from the broker's. */
  readonly hasOwnSessionTimeout?: boolean | undefined;
  readonly heartbeatIntervalMs: number;
  /** The minimum time between two target assignments. */
  readonly assignmentIntervalMs: number;
  /** How long an empty group waits for more members before its first assignment. */
  readonly initialRebalanceDelayMs: number;
  readonly hasOwnInitialDelay?: boolean | undefined;
  readonly numStandbyReplicas: number;
  /** The client tags that every member should send. */
  readonly rackAwareTags: readonly string[];
  /** This and the next setting are only passed on to the members. */
  readonly taskOffsetIntervalMs: number;
  readonly acceptableRecoveryLag: number;
  /** Whether members are asked for heartbeats more often than `heartbeatIntervalMs`. See heartbeat-pace.ts. */
  readonly hasFastHeartbeats: boolean;
}

export interface StreamsGroupConfig {
  /** Whether `group.coordinator.rebalance.protocols` includes `streams` and the cluster's `streams.version` is 1. */
  readonly enabled: () => boolean;
  /** `group.streams.max.size`. */
  readonly groupSizeMax: number;
  /** Has the same meaning as for KIP-848 groups. */
  readonly rejoinsLostGroups: boolean;
  readonly settingsOf: (groupId: string) => StreamsGroupSettings;
  readonly onInitialDelay?: InitialDelayObserver | undefined;
  /** Returns the current cluster metadata. */
  readonly image: () => MetadataImage;
}
