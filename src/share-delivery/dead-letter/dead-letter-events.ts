/** The events that explain why a dead-letter queue lacks records. */

import type { BrokerEvent } from '../../base/event-log.ts';
import { groupName, namingTopics, partitionName, plain, text, topicName, unchecked } from '../../base/event-text.ts';
import type { Offset } from '../../base/flavor.ts';
import { counted } from '../../base/phrases.ts';
import { DEAD_LETTER_QUEUES_SHARE_VERSION, needsFeatureLevel, SHARE_VERSION } from '../../metadata/features.ts';
import type { DeadLetterRange } from '../dead-letters.ts';
import type { QueueProblem, QueueSettings } from './queue-settings.ts';

export function featureLevelTooLow(groupId: string, topic: string): BrokerEvent {
  const subject = text`The dead-letter queue ${topicName(topic)} of share group ${groupName(groupId)}`;
  const predicate = plain(needsFeatureLevel('', SHARE_VERSION, DEAD_LETTER_QUEUES_SHARE_VERSION));
  return {
    kind: 'dead-letter-failed',
    message: needsFeatureLevel('A dead-letter queue', SHARE_VERSION, DEAD_LETTER_QUEUES_SHARE_VERSION),
    explanation: text`${subject}${predicate} Until then, it gets no records.`,
    fields: { group: groupId, topic, error: 'UNSUPPORTED_VERSION' },
    repeatKey: groupId,
  };
}

export function queueMisconfigured(groupId: string, topic: string, problem: QueueProblem): BrokerEvent {
  const { error, reason, setting } = problem;
  return {
    kind: 'dead-letter-failed',
    message: 'a dead-letter queue is misconfigured, so records will be archived without dead letters',
    explanation: text`Share group ${groupName(groupId)} will archive records without writing to its dead-letter queue ${topicName(topic)}. ${namingTopics(reason, new Set([topic]))}`,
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
    explanation: text`Share group ${groupName(source.groupId)} archived ${plain(counted(count, 'record'))} of ${partitionName(source.topic, source.partition)} from offset ${firstOffset} without writing to its dead-letter queue ${topicName(topic)}. ${unchecked(reason)}`,
    fields: { ...fieldsOf(source, topic), firstOffset, recordCount: count, error, setting, reason },
    // Each loss is an event of its own, so that its records can be found and replayed.
    repeatKey: `${firstOffset} ${source.partition} ${source.topic} ${source.groupId}`,
  };
}

export function payloadTooLarge(source: DeadLetterRange, offset: Offset, queue: QueueSettings): BrokerEvent {
  return {
    kind: 'dead-letter-failed',
    message: 'wrote a dead letter without the key and value of its record, which are too large for the topic',
    explanation: text`The dead letter of share group ${groupName(source.groupId)} for offset ${offset} of ${partitionName(source.topic, source.partition)} has no key and value, because with them its batch would exceed the ${queue.batchSizeMax} bytes that ${topicName(queue.topic)} accepts. Raise max.message.bytes on that topic.`,
    fields: {
      ...fieldsOf(source, queue.topic),
      offset,
      error: 'MESSAGE_TOO_LARGE',
      setting: 'max.message.bytes',
      limit: queue.batchSizeMax,
    },
    repeatKey: `${source.groupId} ${source.topic} ${source.partition} payload`,
  };
}

/** `topic` is the dead-letter topic. The source is in `topics`, which filters and permission checks also read. */
function fieldsOf(source: DeadLetterRange, topic: string) {
  return { group: source.groupId, topic, topics: [source.topic], sourcePartition: source.partition };
}
