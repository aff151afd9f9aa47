/** Refuses an illegal topic name with the rule, which a broker's INVALID_TOPIC_EXCEPTION does not state. */

import { quoted } from '../../base/phrases.ts';
import { topicNameProblem } from '../../base/topic-name.ts';
import { TestkitError } from '../public/errors.ts';

export function assertTopicName(name: string): void {
  if (topicNameProblem(name) === null) return;
  const rule = 'Use 1 to 249 ASCII letters, digits, ".", "_" and "-", other than "." or ".." alone.';
  throw new TestkitError('OTTLA_INVALID_ARGUMENT', `${quoted(name)} is not a valid topic name. ${rule}`);
}
