/** The settings of KIP-848 groups. `src/config` defines their names, ranges and defaults. */
import type { MetadataImage } from '../../../metadata/metadata-image.ts';
import type { GroupTimes } from '../modern/group-times.ts';
import type { AssignorName } from './assignors.ts';

export type MigrationPolicy = 'disabled' | 'downgrade' | 'upgrade' | 'bidirectional';

/** Compiles an RE2 expression to a function that tests whether a whole name matches. Throws on a syntax error. */
export type RegexCompiler = (expression: string) => (name: string) => boolean;

export interface ConsumerGroupConfig {
  /** Whether `group.coordinator.rebalance.protocols` includes `consumer` and the cluster's `group.version` is 1. */
  readonly enabled: () => boolean;
  /** `group.consumer.assignors`; the first is the default. */
  readonly assignors: readonly AssignorName[];
  /** `group.consumer.max.size`. */
  readonly groupSizeMax: number;
  /** `group.consumer.migration.policy`. */
  readonly migrationPolicy: MigrationPolicy;
  /** `group.consumer.regex.refresh.interval.ms`. */
  readonly regexRefreshIntervalMs: number;
  /**
   * Whether a member of a group that does not exist is asked to rejoin. Apache Kafka returns GROUP_ID_NOT_FOUND, which
   * stops a consumer for good. On a developer's machine the usual cause is a broker that restarted without its data.
   */
  readonly rejoinsLostGroups?: boolean;
  readonly timesOf: (groupId: string) => GroupTimes;
  readonly compileRegex: RegexCompiler;
  /** Returns the current cluster metadata. */
  readonly image: () => MetadataImage;
}
