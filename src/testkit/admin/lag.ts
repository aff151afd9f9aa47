/** Measures how far a group is behind the end of each partition that it subscribes to or has committed an offset for. */
import { errorName } from '../../wire/errors.ts';
import type { GroupPartition } from '../api/groups.ts';
import { quoted } from '../checked-input.ts';
import type { ClusterClient } from '../client/cluster-client.ts';
import { assertSuccess } from '../client/request-errors.ts';
import { committedOffsets } from './committed-offsets.ts';
import { type LocatedPartition, logRanges, partitionsOf } from './log-offsets.ts';
import type { FoundGroup } from './membership.ts';
import { type NextRecord, nextRecords } from './next-record.ts';
import { partitionName } from './phrases.ts';

export interface GroupLag {
  readonly partitions: GroupPartition[];
  /** The sum of the known lags. */
  readonly lag: number;
  /** The next record of each partition with lag, by partition name. */
  readonly next: ReadonlyMap<string, NextRecord>;
  /** The subscribed topics that the caller may not describe, and whose lag is therefore missing. */
  readonly hiddenTopics: readonly string[];
}

export async function lagOf(group: FoundGroup): Promise<GroupLag> {
  const { client } = group;
  const subscribed = group.subscribedTopics ?? new Set();
  // The offsets are read before the ends of the logs, so that the lag is never too low.
  const offsets = await committedOffsets(group);
  const committed = new Map(offsets.map((each) => [partitionName(each), each.offset]));
  const { located, hiddenTopics } = await locate(client, [...subscribed, ...offsets.map(({ topic }) => topic)]);
  const relevant = located.filter((each) => subscribed.has(each.topic) || committed.has(partitionName(each)));
  const ranges = await logRanges(client, relevant);
  const next = await nextRecords(
    client,
    relevant.flatMap((each) => {
      const range = ranges.get(partitionName(each));
      if (range === undefined) return [];
      const offset = Math.max(committed.get(partitionName(each)) ?? 0, range.startOffset);
      return offset < range.endOffset ? [{ ...each, offset, endOffset: range.endOffset }] : [];
    }),
  );
  const owners = ownersOf(group);
  const partitions = relevant.map(({ topic, partition }) => {
    const name = partitionName({ topic, partition });
    const endOffset = ranges.get(name)?.endOffset ?? null;
    return {
      topic,
      partition,
      committedOffset: committed.get(name) ?? null,
      endOffset,
      lag: endOffset === null ? null : endOffset - (next.get(name)?.offset ?? endOffset),
      memberId: owners.get(name) ?? null,
    };
  });
  return { partitions, lag: partitions.reduce((sum, { lag }) => sum + (lag ?? 0), 0), next, hiddenTopics };
}

/** Returns the ID of the member that holds each assigned partition, by partition name. */
export function ownersOf({ members }: FoundGroup): Map<string, string> {
  const owners = new Map<string, string>();
  for (const { memberId, assignment } of members) {
    for (const { topic, partitions } of assignment) {
      for (const partition of partitions) owners.set(partitionName({ topic, partition }), memberId);
    }
  }
  return owners;
}

/** Returns the partitions of those topics that exist, in order. */
export async function locate(
  client: ClusterClient,
  names: Iterable<string>,
): Promise<{ located: LocatedPartition[]; hiddenTopics: string[] }> {
  const { topics } = await client.metadata([...new Set(names)]);
  const hiddenTopics: string[] = [];
  const located = [...topics]
    .sort((a, b) => (a.name! < b.name! ? -1 : 1))
    .flatMap((topic) => {
      const error = errorName(topic.errorCode);
      if (error === 'TOPIC_AUTHORIZATION_FAILED') hiddenTopics.push(topic.name!);
      else if (error !== 'UNKNOWN_TOPIC_OR_PARTITION' && error !== 'INVALID_TOPIC_EXCEPTION') {
        assertSuccess(`find topic ${quoted(topic.name!)}`, topic);
      }
      return partitionsOf(topic);
    });
  return { located, hiddenTopics };
}
