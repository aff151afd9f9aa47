/** The events that explain why a dead-letter queue lacks records. */
import type { BrokerEvent } from '../../base/event-log.ts';
import type { Offset } from '../../base/flavor.ts';
import { counted } from '../../base/phrases.ts';
import { DEAD_LETTER_QUEUES_SHARE_VERSION, needsFeatureLevel, SHARE_VERSION } from '../../metadata/features.ts';
import type { DeadLetterRange } from '../dead-letters.ts';
import type { QueueProblem, QueueSettings } from './queue-settings.ts';

export function featureLevelTooLow(groupId: string, topic: string): BrokerEvent {
  const subject = `The dead-letter queue ${topic} of share group ${groupId}`;
  return {
    kind: 'dead-letter-failed',
    message: needsFeatureLevel('A dead-letter queue', SHARE_VERSION, DEAD_LETTER_QUEUES_SHARE_VERSION),
    explanation: `${needsFeatureLevel(subject, SHARE_VERSION, DEAD_LETTER_QUEUES_SHARE_VERSION)} Until then, it gets no records.`,
    fields: { group: groupId, topic, error: 'UNSUPPORTED_VERSION' },
    repeatKey: groupId,
  };
}

export function queueMisconfigured(groupId: string, topic: string, problem: QueueProblem): BrokerEvent {
  const { error, reason, setting } = problem;
  return {
    kind: 'dead-letter-failed',
    message: 'a dead-letter queue is misconfigured, so records will be archived without dead letters',
    explanation: `Share group ${groupId} will archive records without writing to its dead-letter queue ${topic}. ${reason}`,
    fields: { group: groupId, topic, error, setting, reason },
    repeatKey: `${groupId} ${topic} ${setting}`,
  };
}

/** The lost letters are for offsets of `source`, of which `firstOffset` was the first to be archived. */
export function lettersLost(
  source: DeadLetterRange,
  { topic, firstOffset, count }: { readonly topic: string; readonly firstOffset: Offset; readonly count: number },
  { error, reason, setting }: QueueProblem,
): BrokerEvent {
  return {
    kind: 'dead-letter-failed',
    message: 'archived records without writing them to the dead-letter queue',
    explanation:
      `Share group ${source.groupId} archived ${counted(count, 'record')} of ${source.topic}-${source.partition} ` +
      `from offset ${firstOffset} without writing to its dead-letter queue ${topic}. ${reason}`,
    fields: { ...fieldsOf(source, topic), firstOffset, recordCount: count, error, setting, reason },
    // Each loss is an event of its own, so that its records can be found and replayed.
    repeatKey: `${firstOffset} ${source.partition} ${source.topic} ${source.groupId}`,
  };
}

export function payloadTooLarge(source: DeadLetterRange, offset: Offset, queue: QueueSettings): BrokerEvent {
  return {
    kind: 'dead-letter-failed',
    message: 'wrote a dead letter without the key and value of its record, which are too large for the topic',
    explanation:
      `The dead letter of share group ${source.groupId} for offset ${offset} of ${source.topic}-${source.partition} ` +
      `has no key and value, because they exceed the ${queue.batchSizeMax} bytes that ${queue.topic} accepts. ` +
      'Raise max.message.bytes on that topic.',
    fields: { ...fieldsOf(source, queue.topic), offset, error: 'MESSAGE_TOO_LARGE', setting: 'max.message.bytes' },
    repeatKey: `${source.groupId} ${source.topic} ${source.partition} payload`,
  };
}

/** `topic` is the dead-letter topic. The source is in `topics`, which filters and permission checks also read. */
function fieldsOf(source: DeadLetterRange, topic: string) {
  return { group: source.groupId, topic, topics: [source.topic], sourcePartition: source.partition };
}
