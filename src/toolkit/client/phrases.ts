/** Parts of the messages about topics and groups. */
import { counted, quoted } from '../../base/phrases.ts';
import type { TopicPartition } from '../../base/topic-partition.ts';
import type { GroupMember } from '../public/groups.ts';

const LISTED_MAX = 5;

/** Joins the first few items, and counts the rest. */
export function listed<Item>(items: readonly Item[], phraseOf: (item: Item) => string, separator = ', '): string {
  const shown = items.slice(0, LISTED_MAX).map(phraseOf).join(separator);
  return items.length > LISTED_MAX ? `${shown}${separator}and ${items.length - LISTED_MAX} more` : shown;
}

/** Kafka's notation, such as `orders-0`. It is unique, so it also serves as the key of a map. */
export function partitionName({ topic, partition }: TopicPartition): string {
  return `${topic}-${partition}`;
}

export function membersPhrase(members: readonly GroupMember[]): string {
  if (members.length === 0) return 'no members';
  return `${counted(members.length, 'member')} (${listed(members, ({ clientId }) => `client ${quoted(clientId)}`)})`;
}
