/** Measures how far a group is behind the end of each partition that it reads or has committed an offset for. */

import { quoted } from '../../../base/phrases.ts';
import type { TopicPartition } from '../../../base/topic-partition.ts';
import type { GroupPartition } from '../../public/groups.ts';
import { locate, logRanges } from '../log-offsets.ts';
import { partitionName } from '../phrases.ts';
import { partitionError } from '../request-errors.ts';
import { committedOffsets } from './committed-offsets.ts';
import { holdersOf } from './holders.ts';
import { maySelfAssign, readTopicsOf } from './last-subscription.ts';
import type { FoundGroup } from './membership.ts';
import { type LogPosition, type NextRecord, nextRecords } from './next-record.ts';
import { type Progress, shareProgress } from './share-offsets.ts';
import { uncommittedStart } from './uncommitted-start.ts';

export interface GroupLag {
  readonly partitions: GroupPartition[];
  /** The sum of the known lags. */
  readonly lag: number;
  /** The next record of each partition with lag, by partition name. */
  readonly next: ReadonlyMap<string, NextRecord>;
  /** Where each log starts, by partition name. */
  readonly ranges: ReadonlyMap<string, { readonly startOffset: number }>;
  /** The subscribed topics that the caller may not describe, and whose lag is therefore missing. */
  readonly hiddenTopics: readonly string[];
  /** The topics that the members have chosen to give up, and which are listed only for their offsets. */
  readonly unsubscribed: readonly string[];
}

export function progressOf(group: FoundGroup): Promise<Progress[]> {
  return group.type === 'share' ? shareProgress(group) : committedOffsets(group);
}

/**
 * A wait must not pass by mistake, so by default a partition without a commit counts from the log's start. With `fromStarts`,
 * it counts from where the group started.
 */
export async function lagOf(group: FoundGroup, { fromStarts = false } = {}): Promise<GroupLag> {
  const { client } = group;

  // The offsets are read before the ends of the logs, so that the lag is never too low.
  const offsets = await progressOf(group);
  const readTopics = await readTopicsOf(group, [group]);
  const { subscribed, unsubscribed } = readTopics(
    group,
    offsets.map(({ topic }) => topic),
  );
  const progress = new Map(offsets.map((each) => [partitionName(each), each]));

  const assigned = (maySelfAssign(group) && (await client.insight?.selfAssigned([group.id]))?.get(group.id)) || [];
  const single = [...offsets, ...assigned];
  const singleNames = new Set(single.map(partitionName));

  const { located, hiddenTopics } = await locate(client, [...subscribed, ...single.map(({ topic }) => topic)]);
  const relevant = located.filter((each) => subscribed.has(each.topic) || singleNames.has(partitionName(each)));
  const ranges = await logRanges(client, relevant);

  const isUncommitted = (each: TopicPartition): boolean => (progress.get(partitionName(each))?.offset ?? null) === null;
  const usesStarts = fromStarts && group.type !== 'share' && relevant.some(isUncommitted);
  const starts = usesStarts ? (await client.insight?.groupStarts([group.id]))?.get(group.id) : undefined;
  const unknown = new Set<string>();

  const next = await nextRecordsOf(
    group,
    relevant.flatMap((each) => {
      const range = ranges.get(partitionName(each));
      if (range === undefined) return [];
      const { offset: stored, lagMax, error } = progress.get(partitionName(each)) ?? {};
      if (error !== undefined) {
        throw partitionError(`read the offset of group ${quoted(group.id)} for ${partitionName(each)}`, error);
      }
      const start =
        usesStarts && isUncommitted(each)
          ? uncommittedStart(group, starts?.get(partitionName(each)), range)
          : (stored ?? 0);
      if (start === null) unknown.add(partitionName(each));
      const offset = Math.max(start ?? 0, range.startOffset);
      return offset < range.endOffset && lagMax !== 0 ? [{ ...each, offset, endOffset: range.endOffset }] : [];
    }),
  );

  const holders = holdersOf(group.members);
  const partitions = relevant.map(({ topic, partition }) => {
    const name = partitionName({ topic, partition });
    const endOffset = ranges.get(name)?.endOffset ?? null;
    const { offset = null, lagMax = Number.POSITIVE_INFINITY } = progress.get(name) ?? {};
    return {
      topic,
      partition,
      committedOffset: offset,
      endOffset,
      lag: endOffset === null ? null : Math.min(endOffset - (next.get(name)?.offset ?? endOffset), lagMax),
      memberId: holders({ topic, partition })[0] ?? null,
    };
  });

  return {
    partitions: partitions.map((each) => (unknown.has(partitionName(each)) ? { ...each, lag: null } : each)),
    lag: partitions.reduce((sum, { lag }) => sum + (lag ?? 0), 0),
    next,
    ranges,
    hiddenTopics,
    unsubscribed,
  };
}

/** Aborted records are skipped, unless the group is known to get them. */
async function nextRecordsOf(group: FoundGroup, positions: readonly LogPosition[]): Promise<Map<string, NextRecord>> {
  const { client } = group;
  const next = await nextRecords(client, positions);
  const afterAborted = positions.filter((each) => next.get(partitionName(each))!.skipsAborted);
  if (afterAborted.length === 0) return next;
  const skipped = afterAborted.map((each) => ({ ...each, offset: next.get(partitionName(each))!.offset }));
  if ((await client.insight?.readsUncommitted(group, skipped)) !== true) return next;
  return new Map([...next, ...(await nextRecords(client, afterAborted, 'read_uncommitted'))]);
}
