/** The settings of a group's dead-letter queue (KIP-1191), and the rules that its topic must meet. */
import { topicNameProblem } from '../../base/topic-name.ts';
import type { ErrorName } from '../../wire/errors.ts';

export const TOPIC_NAME_CONFIG = 'errors.deadletterqueue.topic.name';
export const COPY_RECORD_CONFIG = 'errors.deadletterqueue.copy.record.enable';
export const TOPIC_ENABLE_CONFIG = 'errors.deadletterqueue.group.enable';
export const PREFIX_CONFIG = 'errors.deadletterqueue.topic.name.prefix';
export const AUTO_CREATE_CONFIG = 'errors.deadletterqueue.auto.create.topics.enable';

export interface QueueSettings {
  readonly topic: string;
  readonly copiesRecords: boolean;
  /** The prefix that the broker requires of the topic's name. */
  readonly prefix: string;
  readonly createsTopic: boolean;
  /** Whether the topic accepts dead letters. It is false if the topic does not exist. */
  readonly isTopicEnabled: boolean;
  /** The topic's `max.message.bytes`, or the broker's default if the topic does not exist. */
  readonly batchSizeMax: number;
}

/** Why dead letters cannot be written. */
export interface QueueProblem {
  readonly error: ErrorName;
  /** Complete sentences that give the cause and the way out. */
  readonly reason: string;
  readonly setting?: string;
}

/**
 * The broker writes dead letters with its own permissions. These rules keep a client that may only configure its group
 * from making the broker write to a topic that has not opted in. As in Kafka, any group may use a topic that has.
 */
export function misconfigurationOf(settings: QueueSettings, topicExists: boolean): QueueProblem | null {
  const { topic, prefix } = settings;
  const problem = (setting: string, reason: string): QueueProblem => ({ error: 'INVALID_CONFIG', setting, reason });
  if (topic.startsWith('__')) {
    const reason = `Names that start with "__" are reserved. Choose another name in the group's ${TOPIC_NAME_CONFIG}.`;
    return { error: 'INVALID_CONFIG', reason };
  }
  const nameProblem = topicNameProblem(topic);
  if (nameProblem !== null) {
    return { error: 'INVALID_CONFIG', reason: `${nameProblem} Change the group's ${TOPIC_NAME_CONFIG}.` };
  }
  if (!topic.startsWith(prefix)) {
    return problem(
      PREFIX_CONFIG,
      `The name must start with "${prefix}". Change the group's ${TOPIC_NAME_CONFIG}, or the broker's ${PREFIX_CONFIG}.`,
    );
  }
  if (topicExists && !settings.isTopicEnabled) {
    return problem(TOPIC_ENABLE_CONFIG, `The topic accepts no dead letters. Set ${TOPIC_ENABLE_CONFIG}=true on it.`);
  }
  if (!topicExists && !settings.createsTopic) {
    return problem(
      AUTO_CREATE_CONFIG,
      `The topic does not exist. Create it with ${TOPIC_ENABLE_CONFIG}=true, or set ${AUTO_CREATE_CONFIG}=true on the broker.`,
    );
  }
  return null;
}
