/** Looks up the offsets of many partitions, with one ListOffsets request per leader. */
import { counted, quoted } from '../../base/phrases.ts';
import type { TopicPartition } from '../../base/topic-partition.ts';
import { type ErrorName, errorName } from '../../wire/errors.ts';
import { listOffsetsRequest, listOffsetsResponse } from '../../wire/schema/list-offsets.ts';
import { TestkitError } from '../public/errors.ts';
import type { ClusterClient, TopicMetadata } from './cluster-client.ts';
import { partitionName } from './phrases.ts';
import { assertSuccess, partitionError } from './request-errors.ts';

/** The special timestamps of ListOffsets. */
export const EARLIEST = -2;
export const LATEST = -1;
export const MAX_TIMESTAMP = -3;
/** The first version with each later special timestamp. An older broker would search for it as a time. */
const FIRST_VERSIONS: Readonly<Record<number, number>> = { [-3]: 7, [-4]: 8, [-5]: 9, [-6]: 11 };
const CONSUMER_REPLICA_ID = -1;
export const ISOLATION_LEVELS = { read_uncommitted: 0, read_committed: 1 } as const;

export interface LocatedPartition extends TopicPartition {
  readonly leader: number | null;
}

export interface LogRange {
  readonly startOffset: number;
  /** The high watermark. */
  readonly endOffset: number;
}

export function partitionsOf({ name, partitions }: TopicMetadata): LocatedPartition[] {
  return partitions
    .map(({ partitionIndex, leaderId }) => ({
      topic: name!,
      partition: partitionIndex,
      leader: leaderId < 0 ? null : leaderId,
    }))
    .sort((a, b) => a.partition - b.partition);
}

/** Returns one partition of a topic, or all of them if `partition` is undefined. */
export function chosenPartitions(topic: TopicMetadata, partition: number | undefined): LocatedPartition[] {
  const partitions = partitionsOf(topic);
  if (partition === undefined) return partitions;
  if (partition < partitions.length) return [partitions[partition]!];
  throw new TestkitError(
    'OTTLA_NOT_FOUND',
    `Topic ${quoted(topic.name!)} has no partition ${partition}. It has ${counted(partitions.length, 'partition')}, numbered from 0.`,
  );
}

export interface OffsetQuery {
  readonly timestamp: number;
  readonly isolation: keyof typeof ISOLATION_LEVELS;
  readonly timeoutMs?: number;
}

/** Sends one ListOffsets request, and returns the result of each partition. */
export async function sendListOffsets(
  client: ClusterClient,
  leader: number,
  partitions: readonly LocatedPartition[],
  { timestamp, isolation, ...sendOptions }: OffsetQuery,
): Promise<{ located: LocatedPartition; errorCode: number; offset: number; timestamp: number }[]> {
  const byTopic = Map.groupBy(partitions, ({ topic }) => topic);
  const topics = [...byTopic].map(([name, ofTopic]) => ({
    name,
    partitions: ofTopic.map(({ partition }) => ({ partitionIndex: partition, timestamp })),
  }));
  const min = FIRST_VERSIONS[timestamp];
  const versions = min === undefined ? {} : { versions: { min, max: min } };
  const { body } = await client.send(
    leader,
    { request: listOffsetsRequest, response: listOffsetsResponse },
    {
      ...sendOptions,
      ...versions,
      body: { replicaId: CONSUMER_REPLICA_ID, isolationLevel: ISOLATION_LEVELS[isolation], topics },
    },
  );
  return body.topics.flatMap(({ name, partitions: results }) => {
    const requested = new Map(byTopic.get(name)?.map((each) => [each.partition, each]));
    return results.flatMap(({ partitionIndex, errorCode, offset, timestamp: found }) => {
      const located = requested.get(partitionIndex);
      return located === undefined ? [] : { located, errorCode, offset, timestamp: Number(found) };
    });
  });
}

/** Decides whether a partition with this error is left out of a result. Otherwise the whole lookup fails. */
export type OmitsPartition = (error: ErrorName) => boolean;

/**
 * Returns the first offset at or after a timestamp, by partition name. The result omits a partition that has no leader,
 * or no record that is recent enough.
 */
export async function offsetsAt(
  client: ClusterClient,
  partitions: readonly LocatedPartition[],
  timestamp: number,
  isolation: keyof typeof ISOLATION_LEVELS = 'read_uncommitted',
  omits?: OmitsPartition,
): Promise<Map<string, number>> {
  const offsets = new Map<string, number>();
  const requests = [...Map.groupBy(partitions, ({ leader }) => leader)].map(async ([leader, led]) => {
    if (leader === null) return;
    for (const { located, errorCode, offset } of await sendListOffsets(client, leader, led, { timestamp, isolation })) {
      const name = partitionName(located);
      if (errorCode !== 0) {
        if (omits?.(errorName(errorCode))) continue;
        throw partitionError(`read the offsets of ${name} from broker ${leader}`, errorName(errorCode));
      }
      if (offset >= 0) offsets.set(name, offset);
    }
  });
  await Promise.all(requests);
  return offsets;
}

/** Returns the range of each partition that has a leader, by partition name. */
export async function logRanges(
  client: ClusterClient,
  partitions: readonly LocatedPartition[],
  omitsEnd?: OmitsPartition,
): Promise<Map<string, LogRange>> {
  // The start is read first, so that it cannot have passed the end that is read.
  const starts = await offsetsAt(client, partitions, EARLIEST);
  const ends = await offsetsAt(client, partitions, LATEST, 'read_uncommitted', omitsEnd);
  return new Map([...ends].map(([name, endOffset]) => [name, { startOffset: starts.get(name) ?? 0, endOffset }]));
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
