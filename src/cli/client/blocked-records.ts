/** A read of committed records ends at the oldest open transaction, which looks like the end of the topic. */
import type { ClientSession } from '../../toolkit/client/client-session.ts';
import { blockedPartitions, blockedSentence } from '../../toolkit/client/records/pending-markers.ts';

/** Returns null if no transaction is open. The read itself reports any failure. */
export async function blockedRecordsNote(
  { client }: ClientSession,
  topic: string,
  partitions?: readonly number[],
): Promise<string | null> {
  const all = await client
    .topic(topic)
    .then((metadata) => blockedPartitions(client, metadata))
    .catch(() => []);
  const blocked = all.filter(([partition]) => partitions?.includes(partition) ?? true);
  if (blocked.length === 0) return null;
  return `${blockedSentence(topic, blocked)} Run "ottla transactions" to see it.`;
}
