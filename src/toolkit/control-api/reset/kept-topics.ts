/**
 * The topics that a reset leaves alone. A running service that keeps its state in a topic has cached that state, so it
 * would not notice that the topic was emptied, and would lose the state at its next start.
 */
import { closestName } from '../../../base/closest-name.ts';
import { quoted } from '../../../base/phrases.ts';
import { assertTopicName } from '../../client/topic-names.ts';
import { TestkitError } from '../../public/errors.ts';

/** The default topic of Confluent's Schema Registry and of Karapace. */
const SCHEMAS_TOPIC = '_schemas';

export const KEEP_TOPICS_MAX = 1000;

export function topicsToKeep(keepTopics: readonly string[] = []): string[] {
  for (const name of keepTopics) assertTopicName(name);
  return [...new Set([SCHEMAS_TOPIC, ...keepTopics])];
}

/** This is for names that a person has typed. A test may keep a topic that its application creates later. */
export function refuseMisspeltTopics(keepTopics: readonly string[], existing: readonly string[]): void {
  const kept = topicsToKeep(keepTopics);
  const emptied = existing.filter((name) => !kept.includes(name));
  for (const name of keepTopics.filter((each) => !existing.includes(each))) {
    const likely = closestName(name, emptied);
    if (likely === null) continue;
    throw new TestkitError(
      'OTTLA_NOT_FOUND',
      `Nothing was reset, because there is no topic ${quoted(name)} to keep. Did you mean ${quoted(likely)}? If not, leave the name out.`,
    );
  }
}
