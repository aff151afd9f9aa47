/** Reads and writes the committed offsets of a group. */
import { groupedBy } from '../../../base/grouped-by.ts';
import { clampLong } from '../../../base/long.ts';
import { quoted } from '../../../base/phrases.ts';
import type { TopicPartition } from '../../../base/topic-partition.ts';
import { offsetCommitRequest, offsetCommitResponse } from '../../../wire/schema/offset-commit.ts';
import { offsetFetchRequest, offsetFetchResponse } from '../../../wire/schema/offset-fetch.ts';
import { assertSuccess } from '../request-errors.ts';
import type { GroupAddress } from './group-type.ts';
import { partitionName } from './phrases.ts';

export interface PartitionOffset extends TopicPartition {
  readonly offset: number;
}

interface CommittedOffset extends PartitionOffset {
  /** It is -1 if the commit had none. */
  readonly leaderEpoch: number;
}

/** Version 10 of both requests replaces topic names with IDs. OffsetFetch can fetch all topics from version 2. */
const VERSIONS = { min: 2, max: 9 };

/** An offset that an open transaction has sent is not committed yet, so the result has the offset before it. */
export async function committedOffsets({ client, id, coordinator }: GroupAddress): Promise<CommittedOffset[]> {
  const { body } = await client.send(
    coordinator,
    { request: offsetFetchRequest, response: offsetFetchResponse },
    {
      versions: VERSIONS,
      body: (version) => (version >= 8 ? { groups: [{ groupId: id, topics: null }] } : { groupId: id, topics: null }),
    },
  );
  const result = body.groups[0] ?? body;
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
  const topics = [...groupedBy(offsets, ({ topic }) => topic)].map(([name, ofTopic]) => ({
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
