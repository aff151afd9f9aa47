/** The ListOffsets and Fetch requests of a reader. */
import { errorName } from '../../wire/errors.ts';
import { type FetchResponse, fetchRequest, fetchResponse } from '../../wire/schema/fetch.ts';
import { listOffsetsRequest, listOffsetsResponse } from '../../wire/schema/list-offsets.ts';
import type { RecordsOptions } from '../api/records.ts';
import { quoted } from '../checked-input.ts';
import type { ClusterClient, TopicMetadata } from '../client/cluster-client.ts';
import { assertSuccess, partitionError } from '../client/request-errors.ts';

export type Isolation = NonNullable<RecordsOptions['isolation']>;
export type FetchedPartition = FetchResponse['responses'][number]['partitions'][number];

/** The special timestamps of ListOffsets. */
export const LATEST = -1;
export const EARLIEST = -2;
const ISOLATION_LEVELS = { read_uncommitted: 0, read_committed: 1 } as const;
const CONSUMER_REPLICA_ID = -1;
const PARTITION_BYTES = 1024 * 1024;
const RESPONSE_BYTES = 4 * 1024 * 1024;

export function readError(topic: TopicMetadata, partition: number, errorCode: number): Error {
  return partitionError(`read partition ${partition} of topic ${quoted(topic.name ?? '')}`, errorName(errorCode));
}

/** Groups partitions by the ID of their leader, which is -1 if they have none. */
export function byLeader(topic: TopicMetadata, partitions: Iterable<number>): Map<number, number[]> {
  const groups = new Map<number, number[]>();
  for (const partition of partitions) {
    const leaderId = topic.partitions[partition]?.leaderId ?? -1;
    if (groups.get(leaderId)?.push(partition) === undefined) groups.set(leaderId, [partition]);
  }
  return groups;
}

export function leaderless(topic: TopicMetadata, partition: number): Error {
  const action = `read partition ${partition} of topic ${quoted(topic.name ?? '')}`;
  return partitionError(action, 'LEADER_NOT_AVAILABLE', 'No broker that has its records is running.');
}

/** Returns each partition's first offset at or after the timestamp, or -1 if there is none. It does not retry. */
export async function offsetsAt(
  client: ClusterClient,
  topic: TopicMetadata,
  { partitions, timestamp, isolation }: { partitions: readonly number[]; timestamp: number; isolation: Isolation },
): Promise<Map<number, number>> {
  const offsets = new Map<number, number>();
  const requests = [...byLeader(topic, partitions)].map(async ([leaderId, led]) => {
    if (leaderId < 0) throw leaderless(topic, led[0]!);
    const topics = [
      { name: topic.name ?? '', partitions: led.map((partitionIndex) => ({ partitionIndex, timestamp })) },
    ];
    const { body } = await client.send(
      leaderId,
      { request: listOffsetsRequest, response: listOffsetsResponse },
      {
        versions: { min: 2, max: 9 },
        body: { replicaId: CONSUMER_REPLICA_ID, isolationLevel: ISOLATION_LEVELS[isolation], topics },
      },
    );
    for (const { partitionIndex, errorCode, offset } of body.topics[0]?.partitions ?? []) {
      if (errorCode !== 0) throw readError(topic, partitionIndex, errorCode);
      offsets.set(partitionIndex, offset);
    }
  });
  await Promise.all(requests);
  return offsets;
}

export interface FetchOptions {
  readonly leaderId: number;
  /** The offset to fetch from, by partition. */
  readonly offsets: ReadonlyMap<number, number>;
  readonly isolation: Isolation;
  readonly waitMs: number;
}

/** Sends one Fetch request without a session. The result may contain errors of single partitions. */
export async function fetchPartitions(
  client: ClusterClient,
  topic: TopicMetadata,
  { leaderId, offsets, isolation, waitMs }: FetchOptions,
): Promise<readonly FetchedPartition[]> {
  const partitions = [...offsets].map(([partition, fetchOffset]) => ({
    partition,
    fetchOffset,
    partitionMaxBytes: PARTITION_BYTES,
  }));
  const { body } = await client.send(
    leaderId,
    { request: fetchRequest, response: fetchResponse },
    {
      body: {
        maxWaitMs: waitMs,
        minBytes: 1,
        maxBytes: RESPONSE_BYTES,
        isolationLevel: ISOLATION_LEVELS[isolation],
        topics: [{ topic: topic.name ?? '', topicId: topic.topicId, partitions }],
      },
    },
  );
  assertSuccess(`read topic ${quoted(topic.name ?? '')}`, body);
  return body.responses[0]?.partitions ?? [];
}
