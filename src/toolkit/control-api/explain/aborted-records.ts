/** Finds out whether a group has caught up only because its topics have nothing but aborted records. */

import { nextRecords } from '../../client/admin/next-record.ts';
import { locate } from '../../client/log-offsets.ts';
import { partitionName } from '../../client/phrases.ts';
import type { Session } from '../session.ts';
import type { PartitionCase } from './group-case.ts';

/** Returns the topics with aborted records, or none if a `read_committed` consumer could get any record from the start. */
export async function topicsWithOnlyAborted(
  { client }: Session,
  partitions: readonly PartitionCase[],
): Promise<string[]> {
  const used = partitions.filter(({ startOffset, endOffset }) => endOffset !== startOffset);
  const readsCommitted = used.some(({ lastRead }) => lastRead?.isReadCommitted);
  if (!readsCommitted || used.some(({ lag }) => lag !== 0)) return [];

  const { located } = await locate(client, [...new Set(used.map(({ topic }) => topic))]);
  const leaders = new Map(located.map((each) => [partitionName(each), each.leader]));
  const positions = used.flatMap(({ name, topic, partition, startOffset: offset, endOffset }) => {
    const leader = leaders.get(name) ?? null;
    return leader === null ? [] : { topic, partition, leader, offset, endOffset: endOffset! };
  });

  const next = await nextRecords(client, positions);
  if (used.some(({ name, endOffset }) => next.get(name)?.offset !== endOffset)) return [];
  return [...new Set(used.flatMap(({ name, topic }) => (next.get(name)!.skipsAborted ? topic : [])))];
}
