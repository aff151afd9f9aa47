/** The events and counters of the delivery to share consumers. */

import type { BrokerEvent } from '../base/event-log.ts';
import { groupName, partitionName, plain, text } from '../base/event-text.ts';
import { counted } from '../base/phrases.ts';
import type { AcknowledgeType } from './acknowledgements.ts';
import { type OffsetRange, type Run, sizeOf } from './record-runs.ts';

/** Each counter counts offsets. */
export class ShareCounters {
  readonly acknowledged: Record<AcknowledgeType, number> = { gap: 0, accept: 0, release: 0, reject: 0, renew: 0 };
  lockTimeouts = 0;
  archivedAtLimit = 0;
}

export interface SharePartitionName {
  readonly groupId: string;
  readonly topic: string;
  readonly partition: number;
}

function offsetsPhrase({ firstOffset, lastOffset }: OffsetRange): string {
  return firstOffset === lastOffset ? `offset ${firstOffset}` : `offsets ${firstOffset} to ${lastOffset}`;
}

/** `runs` are the expired runs of one member whose locks had one duration, in offset order. */
export function lockExpired({ groupId, topic, partition }: SharePartitionName, runs: readonly Run[]): BrokerEvent {
  const { memberId, durationMs: timeoutMs } = runs[0]!.lock!;
  const range = { firstOffset: runs[0]!.firstOffset, lastOffset: runs.at(-1)!.lastOffset };
  const recordCount = runs.reduce((sum, run) => sum + sizeOf(run), 0);
  return {
    kind: 'lock-expired',
    message: 'released records that a share consumer did not acknowledge in time',
    explanation: text`Member ${plain(memberId)} of share group ${groupName(groupId)} lost ${plain(counted(recordCount, 'record'))} of ${partitionName(topic, partition)} (${plain(offsetsPhrase(range))}), because it sent no acknowledgement within ${timeoutMs} ms.`,
    fields: {
      group: groupId,
      topic,
      partition,
      memberId,
      ...range,
      recordCount,
      timeoutMs,
      setting: 'share.record.lock.duration.ms',
    },
  };
}

export function deliveryLimitReached({ groupId, topic, partition }: SharePartitionName, run: Run): BrokerEvent {
  const { firstOffset, lastOffset, deliveryCount } = run;
  const isDeadLettered = run.state === 'archiving';
  return {
    kind: 'record-archived',
    message: 'archived records that reached the delivery limit of a share group',
    explanation: text`Share group ${groupName(groupId)} ${isDeadLettered ? 'dead-lettered' : 'gave up on'} ${plain(offsetsPhrase(run))} of ${partitionName(topic, partition)}, because none of ${deliveryCount} deliveries was accepted.`,
    fields: {
      group: groupId,
      topic,
      partition,
      firstOffset,
      lastOffset,
      deliveryCount,
      isDeadLettered,
      setting: 'share.delivery.count.limit',
    },
  };
}
