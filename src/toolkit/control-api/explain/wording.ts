/** The phrases that findings share. */

import { quoted } from '../../../base/phrases.ts';
import { flagWith, operand } from '../../../base/suggestion.ts';
import type { TopicPartition } from '../../../base/topic-partition.ts';
import { type Remedy, remedyWith } from '../../client/findings/finding-text.ts';
import { listed, partitionName } from '../../client/phrases.ts';
import type { GroupCase } from './group-case.ts';

export { mayLackCodec, settingFor } from '../advice/remedies.ts';

/** `condition` begins the sentence that introduces the command. */
export function withSeek({ id }: GroupCase, advice: string, condition: string, flags: readonly string[]): Remedy {
  return remedyWith(advice, `${condition} stop its consumers and run`, ['groups', 'seek', ...operand(id, flags)]);
}

export function partitionFlags({ topic, partition }: TopicPartition): string[] {
  return [...flagWith('--topic', topic), '--partition', String(partition)];
}

export function renameRemedy(similar: string): string {
  return `If you meant ${quoted(similar)}, use that name in both the consumer and the producer.`;
}

export const ASSIGN_REMEDY =
  'Unless another consumer reads those partitions, assign them too, or subscribe to the topic with a group ID.';

export function unreadClause(unread: readonly TopicPartition[]): string {
  return `other partitions have records: ${listed(unread, partitionName)}`;
}

export function duration(durationMs: number): string {
  const seconds = Math.round(durationMs / 1000);
  if (seconds < 120) return `${seconds} s`;
  const minutes = Math.round(seconds / 60);
  return minutes < 120 ? `${minutes} min` : `${Math.round(minutes / 60)} h`;
}

export function clientAt({ clientId, host }: { readonly clientId: string; readonly host: string }): string {
  return `client ${quoted(clientId)} at ${host}`;
}

export function place({ topic, partition }: TopicPartition, offset: number): TopicPartition & { offset: number } {
  return { topic, partition, offset };
}

/** Joins the clauses that apply into one sentence. */
export function sentence(...clauses: (string | false | null | undefined)[]): string {
  return `${clauses.filter(Boolean).join('; ')}.`;
}

/** Joins the sentences that apply. */
export function paragraph(...sentences: (string | false | null | undefined)[]): string {
  return sentences.filter(Boolean).join(' ');
}
