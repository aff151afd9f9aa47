/** Finds the topics that `--topic` or `--topic-id` names. */
import { compileExpression, ExpressionError } from '../../../base/re2.ts';
import { isUuid, ZERO_UUID } from '../../../base/uuid.ts';
import type { ClusterClient, TopicMetadata } from '../../../toolkit/client/cluster-client.ts';
import { ToolError } from '../tool-error.ts';
import type { ToolOptions } from '../tool-options.ts';

/** Returns the ID that takes the place of `--topic`, if there is one. */
export function selectedId(options: ToolOptions): string | undefined {
  const id = options.has('describe') ? options.get('topic-id') : undefined;
  if (id !== undefined && !isUuid(id))
    throw new ToolError(`"${id}" is not a topic ID, which has 22 base64 characters.`);
  return id === ZERO_UUID ? undefined : id;
}

/** The topics are sorted by name. */
export async function selectedTopics(client: ClusterClient, options: ToolOptions): Promise<TopicMetadata[]> {
  const id = selectedId(options);
  const pattern = options.get('topic');
  const matches = matcherOf(pattern ?? '.*');
  const topics = (await client.retrying(() => client.metadata(null))).topics
    .filter(({ name, topicId }) => (id === undefined ? matches(name!) : topicId === id))
    .filter(({ isInternal }) => !(isInternal && options.has('exclude-internal')));
  if (topics.length === 0 && (id ?? pattern) && !options.has('list') && !options.has('if-exists')) {
    throw new ToolError(`${id === undefined ? 'Topic' : 'TopicId'} '${id ?? pattern}' does not exist as expected`);
  }
  return topics.sort((a, b) => (a.name! < b.name! ? -1 : 1));
}

/** Kafka reads a comma as an alternative, and drops spaces and enclosing quotes. */
export function matcherOf(pattern: string): (name: string) => boolean {
  const source = pattern
    .trim()
    .replaceAll(',', '|')
    .replaceAll(' ', '')
    .replace(/^["']+|["']+$/g, '');
  // Both engines would give these forms of Java another meaning, which could delete the wrong topics.
  if (/\[[^\]]*(&&|\[)/.test(source))
    throw new ToolError(
      `Ottla does not implement nested character classes: ${source}. List the characters in one class.`,
    );
  // JavaScript has Java's lookarounds, and RE2 has its escapes and inline flags.
  try {
    const whole = new RegExp(`^(?:${new RegExp(source, 'u').source})$`, 'u');
    return (name) => whole.test(name);
  } catch {
    try {
      return compileExpression(source);
    } catch (error) {
      throw error instanceof ExpressionError ? new ToolError(`${source} is an invalid regex.`) : error;
    }
  }
}
