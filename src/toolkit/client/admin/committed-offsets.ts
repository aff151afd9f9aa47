/** Reads and writes the committed offsets of a group. */
import { clampLong } from '../../../base/long.ts';
import { quoted } from '../../../base/phrases.ts';
import type { TopicPartition } from '../../../base/topic-partition.ts';
import { offsetCommitRequest, offsetCommitResponse } from '../../../wire/schema/offset-commit.ts';
import {
  type OffsetFetchResponse,
  offsetFetchRequest,
  offsetFetchResponse,
} from '../../../wire/schema/offset-fetch.ts';
import { partitionName } from '../phrases.ts';
import { assertSuccess, nullIfUnsupported } from '../request-errors.ts';
import type { GroupAddress, GroupBatch } from './group-type.ts';

export interface PartitionOffset extends TopicPartition {
  readonly offset: number;
}

export interface CommittedOffset extends PartitionOffset {
  /** It is -1 if the commit had none. */
  readonly leaderEpoch: number;
}

/** Version 10 of both requests replaces topic names with IDs. OffsetFetch can fetch all topics from version 2. */
const VERSIONS = { min: 2, max: 9 };
const BATCHED_VERSIONS = { ...VERSIONS, min: 8 };
const OFFSET_FETCH = { request: offsetFetchRequest, response: offsetFetchResponse };

type FetchedOffsets = OffsetFetchResponse | OffsetFetchResponse['groups'][number];

/** An offset that an open transaction has sent is not committed yet, so the result has the offset before it. */
export async function committedOffsets(group: GroupAddress): Promise<CommittedOffset[]> {
  return offsetsIn(group.id, await fetchOffsets(group));
}

/** Returns the offsets by group ID, and leaves out the groups that have failed. */
export async function committedOffsetsOfAll({
  client,
  coordinator,
  ids,
}: GroupBatch): Promise<Map<string, CommittedOffset[]>> {
  const body = { groups: ids.map((groupId) => ({ groupId, topics: null })) };
  const response = await client
    .send(coordinator, OFFSET_FETCH, { versions: BATCHED_VERSIONS, body })
    .catch(nullIfUnsupported);
  const results = new Map<string, FetchedOffsets>(response?.body.groups.map((group) => [group.groupId, group]));
  // Before Apache Kafka 3.0, a request has only one group.
  if (response === null)
    await Promise.all(ids.map(async (id) => results.set(id, await fetchOffsets({ client, coordinator, id }))));
  return new Map(
    [...results].filter(([, result]) => hasSucceeded(result)).map(([id, result]) => [id, offsetsIn(id, result)]),
  );
}

function hasSucceeded({ errorCode, topics }: FetchedOffsets): boolean {
  return errorCode === 0 && topics.every(({ partitions }) => partitions.every((each) => each.errorCode === 0));
}

async function fetchOffsets({ client, id, coordinator }: GroupAddress): Promise<FetchedOffsets> {
  const { body } = await client.send(coordinator, OFFSET_FETCH, {
    versions: VERSIONS,
    body: (version) => (version >= 8 ? { groups: [{ groupId: id, topics: null }] } : { groupId: id, topics: null }),
  });
  return body.groups[0] ?? body;
}

function offsetsIn(id: string, result: FetchedOffsets): CommittedOffset[] {
  const action = `read the offsets of group ${quoted(id)}`;
  assertSuccess(action, result);
  return result.topics.flatMap(({ name: topic, partitions }) =>
    partitions.flatMap(
      ({ partitionIndex: partition, committedOffset, committedLeaderEpoch: leaderEpoch, errorCode }) => {
        assertSuccess(action, { errorCode });
        return committedOffset < 0 ? [] : [{ topic, partition, offset: clampLong(committedOffset), leaderEpoch }];
      },
    ),
  );
}

/** Commits from outside the group, which the coordinator accepts only while the group has no members. */
export async function commitOffsets(
  { client, id, coordinator }: GroupAddress,
  offsets: readonly (PartitionOffset & { readonly metadata?: string })[],
): Promise<void> {
  const topics = [...Map.groupBy(offsets, ({ topic }) => topic)].map(([name, ofTopic]) => ({
    name,
    partitions: ofTopic.map(({ partition, offset, metadata = '' }) => ({
      partitionIndex: partition,
      committedOffset: offset,
      committedMetadata: metadata,
    })),
  }));
  const { body } = await client.send(
    coordinator,
    { request: offsetCommitRequest, response: offsetCommitResponse },
    { versions: VERSIONS, body: { groupId: id, topics } },
  );
  for (const { name: topic, partitions } of body.topics) {
    for (const result of partitions) {
      const name = partitionName({ topic, partition: result.partitionIndex });
      assertSuccess(`commit the offset of group ${quoted(id)} for ${name}`, result);
    }
  }
}
