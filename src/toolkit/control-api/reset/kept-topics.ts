/**
 * The topics that a reset leaves alone. A running service that keeps its state in a topic has cached that state, so it
 * would not notice that the topic was emptied, and would lose the state at its next start.
 */
import { assertTopicName } from '../../client/topic-names.ts';

/** The default topic of Confluent's Schema Registry and of Karapace. */
const SCHEMAS_TOPIC = '_schemas';

export const KEEP_TOPICS_MAX = 1000;

export function topicsToKeep(keepTopics: readonly string[] = []): string[] {
  for (const name of keepTopics) assertTopicName(name);
  return [...new Set([SCHEMAS_TOPIC, ...keepTopics])];
}
