/** The text form of a share partition's key, which FindCoordinator carries and which selects the coordinator. */
import { javaSplit } from '../../base/java-split.ts';
import type { SharePartitionKey } from './share-state.ts';

export function coordinatorKeyOf({ groupId, topicId, partition }: SharePartitionKey): string {
  return `${groupId}:${topicId}:${partition}`;
}

/**
 * Returns null if Apache Kafka rejects the text. A group id may contain colons, so the text is read from its end. Kafka
 * also accepts trailing colons, a padded topic id and a partition such as `+07`, and hashes the canonical form.
 */
export function parseCoordinatorKey(text: string): SharePartitionKey | null {
  const parts = javaSplit(text, ':');
  const partitionText = parts.pop() ?? '';
  const topicText = parts.pop() ?? '';
  const groupId = parts.join(':');
  const isBlank = ![...groupId].some((character) => character > ' ');
  if (isBlank || !/^[\w-]{22}(==)?$/.test(topicText) || !/^[+-]?\d+$/.test(partitionText)) return null;
  const partition = Number(partitionText);
  if (partition !== (partition | 0)) return null;
  return { groupId, topicId: Buffer.from(topicText, 'base64url').toString('base64url'), partition: partition | 0 };
}
