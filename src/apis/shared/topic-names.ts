import { topicNameProblem } from '../../base/topic-name.ts';
import type { ErrorName } from '../../wire/errors.ts';

/** Returns the error for a topic that does not exist, which depends on whether its name is valid. */
export function missingTopicError(name: string): ErrorName {
  return topicNameProblem(name) === null ? 'UNKNOWN_TOPIC_OR_PARTITION' : 'INVALID_TOPIC_EXCEPTION';
}
