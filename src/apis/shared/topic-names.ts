import { topicNameProblem } from '../../base/topic-name.ts';
import type { ErrorName } from '../../wire/errors.ts';

/** Why a topic that is not there is not there. */
export function missingTopicError(name: string): ErrorName {
  return topicNameProblem(name) === null ? 'UNKNOWN_TOPIC_OR_PARTITION' : 'INVALID_TOPIC_EXCEPTION';
}
