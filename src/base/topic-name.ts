/** The rules for topic names. They are in `base` because every folder needs them. */

const TOPIC_NAME_LENGTH_MAX = 249;

/** The KRaft metadata log. Clients can neither create nor read it. */
export const CLUSTER_METADATA_TOPIC = '__cluster_metadata';

const INTERNAL_TOPICS: ReadonlySet<string> = new Set([
  '__consumer_offsets',
  '__transaction_state',
  '__share_group_state',
]);

/** Whether a coordinator stores its state in this topic. Clients cannot write to such a topic or delete its records. */
export function isInternalTopic(name: string): boolean {
  return INTERNAL_TOPICS.has(name);
}

/** Returns null for a valid topic name, and otherwise a message that says what is wrong with it. */
export function topicNameProblem(name: string): string | null {
  const reason = reasonInvalid(name);
  return reason === null ? null : `Cannot use this topic name: ${reason}`;
}

function reasonInvalid(name: string): string | null {
  if (name === '') return 'it is empty.';
  if (name === '.') return "'.' is reserved. Choose another name.";
  if (name === '..') return "'..' is reserved. Choose another name.";
  if (name.length > TOPIC_NAME_LENGTH_MAX) {
    return `'${name}' is too long. Use at most ${TOPIC_NAME_LENGTH_MAX} characters.`;
  }
  if (!/^[a-zA-Z0-9._-]+$/.test(name)) {
    return `'${name}' has an illegal character. Use only ASCII letters, digits, '.', '_' and '-'.`;
  }
  return null;
}

/**
 * Returns a key that is equal for topic names that differ only by having '.' in place of '_'. Returns null if the name
 * contains neither character.
 */
export function collisionName(name: string): string | null {
  return /[._]/.test(name) ? name.replaceAll('.', '_') : null;
}
