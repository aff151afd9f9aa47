/** The settings of share groups. `src/config` defines their names, ranges and defaults. */
import type { MetadataImage } from '../../../metadata/metadata-image.ts';
import type { GroupTimes } from '../modern/group-times.ts';

export interface ShareGroupConfig {
  /** `group.share.max.size`. */
  readonly groupSizeMax: number;
  /** Whether a member of a group that does not exist is asked to rejoin. See `ConsumerGroupConfig`. */
  readonly rejoinsLostGroups: boolean;
  /**
   * Whether a member that is waiting for partitions is asked to send its next heartbeat early, and gets its first
   * partitions regardless of the assignment interval. In Apache Kafka they arrive one heartbeat interval after the join.
   */
  readonly assignsEagerly: boolean;
  readonly timesOf: (groupId: string) => GroupTimes;
  /** Returns the current cluster metadata. */
  readonly image: () => MetadataImage;
}
