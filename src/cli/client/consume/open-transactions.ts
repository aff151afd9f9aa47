/** A read of committed records ends at the oldest open transaction, which looks like the end of the topic. */
import { ottlaClient, type Wording, wording } from '../../../base/suggestion.ts';
import type { ClientSession } from '../../../toolkit/client/client-session.ts';
import { blockedPartitions, blockedSentence } from '../../../toolkit/client/records/pending-markers.ts';

/** Returns null if no transaction is open. The read itself reports any failure. */
export async function blockedRecordsNote(
  { client }: ClientSession,
  topic: string,
  partitions?: readonly number[],
): Promise<Wording | null> {
  const all = await client
    .topic(topic)
    .then((metadata) => blockedPartitions(client, metadata))
    .catch(() => []);
  const blocked = all.filter(([partition]) => partitions?.includes(partition) ?? true);
  if (blocked.length === 0) return null;
  return wording`${blockedSentence(topic, blocked)} Run "${ottlaClient('transactions')}" to see it.`;
}
