/** What the delivery to share consumers needs from the rest of the broker. */

import type { BufferPool } from '../base/buffer-pool.ts';
import type { Clock, Timer } from '../base/clock.ts';
import type { EventSink } from '../base/event-log.ts';
import type { Logger } from '../base/logger.ts';
import type { SliceBudget } from '../base/steps.ts';
import type { ShareStateStore } from '../coordinator/share-state/share-state.ts';
import type { ContinuedTopics } from '../replication/continued-topics.ts';
import type { PartitionLookup } from '../replication/partition-lookup.ts';
import type { DeadLetters } from './dead-letters.ts';
import type { ShareSettings } from './share-settings.ts';

export interface ShareDependencies {
  readonly partitions: PartitionLookup;
  readonly store: Pick<ShareStateStore, 'read' | 'write' | 'readSummary'>;
  readonly deadLetters: DeadLetters;
  readonly settingsOf: (groupId: string) => ShareSettings;
  /** `group.share.max.share.sessions` */
  readonly sessionsMax: number;
  readonly continuedTopics?: Pick<ContinuedTopics, 'startOf'>;
  /** Reports where a group continues. The offset is -1 if it has none yet. */
  readonly onStart?: (
    start: { groupId: string; topicId: string; partition: number; offset: number },
    isAtLatest: boolean,
  ) => void;
  readonly clock: Clock;
  readonly timer: Timer;
  /** The time budget for request handling in each event-loop iteration. */
  readonly timeBudget: SliceBudget;
  readonly readBuffers: BufferPool | undefined;
  readonly events: EventSink;
  readonly logger: Logger;
}
