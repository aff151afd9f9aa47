/** The ListOffsets and Fetch requests of a reader. */

import { quoted } from '../../../base/phrases.ts';
import type { Uuid } from '../../../base/uuid.ts';
import { errorName } from '../../../wire/errors.ts';
import { type FetchResponse, fetchRequest, fetchResponse } from '../../../wire/schema/fetch.ts';
import type { RecordsOptions } from '../../public/records.ts';
import type { ClusterClient, TopicMetadata } from '../cluster-client.ts';
import { ISOLATION_LEVELS, offsetsAt, partitionsOf } from '../log-offsets.ts';
import { partitionName } from '../phrases.ts';
import { assertSuccess, partitionError } from '../request-errors.ts';

export type Isolation = NonNullable<RecordsOptions['isolation']>;
export type FetchedPartition = FetchResponse['responses'][number]['partitions'][number];

const PARTITION_BYTES = 1024 * 1024;
const RESPONSE_BYTES = 4 * 1024 * 1024;
/** Version 13 replaces topic names with IDs. */
const FETCH_BY_NAME_VERSIONS = { min: 4, max: 12 };

export function readError(topic: TopicMetadata, partition: number, errorCode: number): Error {
  return partitionError(`read partition ${partition} of topic ${quoted(topic.name ?? '')}`, errorName(errorCode));
}

export function leaderless(topic: TopicMetadata, partition: number): Error {
  const action = `read partition ${partition} of topic ${quoted(topic.name ?? '')}`;
  return partitionError(action, 'LEADER_NOT_AVAILABLE', 'No broker that has its records is running.');
}

/** Returns each partition's first offset at or after the timestamp, or -1 if there is none. It does not retry. */
export async function partitionOffsets(
  client: ClusterClient,
  topic: TopicMetadata,
  { partitions, timestamp, isolation }: { partitions: readonly number[]; timestamp: number; isolation: Isolation },
): Promise<Map<number, number>> {
  const all = partitionsOf(topic);
  const located = partitions.map((partition) => all[partition]!);
  const orphan = located.find(({ leader }) => leader === null);
  if (orphan !== undefined) throw leaderless(topic, orphan.partition);
  const offsets = await offsetsAt(client, located, timestamp, isolation);
  return new Map(located.map((each) => [each.partition, offsets.get(partitionName(each)) ?? -1]));
}

export interface FetchOptions {
  readonly leaderId: number;
  /** The offset to fetch from, by partition. */
  readonly offsets: ReadonlyMap<number, number>;
  readonly isolation: Isolation;
  readonly waitMs: number;
  /** Lowers the size of each partition's part. The first batch of a response is complete even if it is larger. */
  readonly partitionBytes?: number | undefined;
}

/** Fetches from the partitions of one topic and one leader. The result may contain errors of single partitions. */
export async function fetchPartitions(
  client: ClusterClient,
  topic: TopicMetadata,
  { leaderId, offsets, isolation, waitMs, partitionBytes = PARTITION_BYTES }: FetchOptions,
): Promise<readonly FetchedPartition[]> {
  const body = await sendFetch(client, leaderId, {
    topics: [{ topic: topic.name ?? '', topicId: topic.topicId, offsets }],
    isolation,
    maxWaitMs: waitMs,
    minBytes: 1,
    maxBytes: RESPONSE_BYTES,
    partitionMaxBytes: Math.ceil(Math.min(partitionBytes, PARTITION_BYTES)),
  });
  assertSuccess(`read topic ${quoted(topic.name ?? '')}`, body);
  return body.responses[0]?.partitions ?? [];
}

export interface FetchQuery {
  /** Each item of `offsets` is a partition and the offset to fetch from. */
  readonly topics: readonly { topic: string; topicId?: Uuid; offsets: Iterable<readonly [number, number]> }[];
  readonly isolation: Isolation;
  readonly maxBytes: number;
  readonly partitionMaxBytes: number;
  readonly maxWaitMs?: number;
  readonly minBytes?: number;
  readonly timeoutMs?: number;
}

/** Sends one Fetch request without a session. By default, the broker responds at once. */
export async function sendFetch(client: ClusterClient, leader: number, query: FetchQuery): Promise<FetchResponse> {
  const { topics: wanted, isolation, maxBytes, partitionMaxBytes, maxWaitMs = 0, minBytes = 0, ...sendOptions } = query;
  const topics = wanted.map(({ offsets, ...topic }) => ({
    ...topic,
    partitions: Array.from(offsets, ([partition, fetchOffset]) => ({ partition, fetchOffset, partitionMaxBytes })),
  }));
  const versions = wanted.some(({ topicId }) => topicId === undefined) ? { versions: FETCH_BY_NAME_VERSIONS } : {};
  const body = { maxWaitMs, minBytes, maxBytes, isolationLevel: ISOLATION_LEVELS[isolation], topics };
  const exchange = { request: fetchRequest, response: fetchResponse };
  return (await client.send(leader, exchange, { ...sendOptions, ...versions, body })).body;
}
