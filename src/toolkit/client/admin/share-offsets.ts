/** Reads and writes the start offsets of share groups, which have no committed offsets. */
import { clampLong } from '../../../base/long.ts';
import { quoted } from '../../../base/phrases.ts';
import type { TopicPartition } from '../../../base/topic-partition.ts';
import { type ErrorName, errorName } from '../../../wire/errors.ts';
import {
  alterShareGroupOffsetsRequest,
  alterShareGroupOffsetsResponse,
} from '../../../wire/schema/alter-share-group-offsets.ts';
import {
  type DescribeShareGroupOffsetsResponse,
  describeShareGroupOffsetsRequest,
  describeShareGroupOffsetsResponse,
} from '../../../wire/schema/describe-share-group-offsets.ts';
import { partitionName } from '../phrases.ts';
import { assertSuccess, requestError } from '../request-errors.ts';
import type { PartitionOffset } from './committed-offsets.ts';
import type { GroupAddress, GroupBatch } from './group-type.ts';

/** How far a group has come in a partition. */
export interface Progress extends TopicPartition {
  /** The committed offset, or a share group's start offset. It is null if there is none, or if it could not be read. */
  readonly offset: number | null;
  /**
   * The number of offsets whose delivery a share group has not completed. Records are acknowledged in any order, so it can
   * be less than the distance from the start offset to the end.
   */
  readonly lagMax?: number;
  readonly error?: ErrorName;
}

type ResponseGroup = DescribeShareGroupOffsetsResponse['groups'][number];

export async function shareProgress({ id, ...address }: GroupAddress): Promise<Progress[]> {
  const [group] = await describeOffsets({ ...address, ids: [id] });
  assertSuccess(`read the offsets of group ${quoted(id)}`, group!);
  return progressIn(group!);
}

/** Returns the progress by group ID, and leaves out the groups that have failed. */
export async function shareProgressOfAll(batch: GroupBatch): Promise<Map<string, Progress[]>> {
  const groups = (await describeOffsets(batch)).filter(({ errorCode }) => errorCode === 0);
  return new Map(groups.map((group) => [group.groupId, progressIn(group)]));
}

async function describeOffsets({ client, ids, coordinator }: GroupBatch): Promise<readonly ResponseGroup[]> {
  const { body } = await client.send(
    coordinator,
    { request: describeShareGroupOffsetsRequest, response: describeShareGroupOffsetsResponse },
    { body: { groups: ids.map((groupId) => ({ groupId, topics: null })) } },
  );
  return body.groups;
}

function progressIn({ topics }: ResponseGroup): Progress[] {
  return topics.flatMap(({ topicName: topic, partitions }) =>
    partitions.map(({ partitionIndex: partition, startOffset, lag, errorCode }): Progress => {
      if (errorCode !== 0) return { topic, partition, offset: null, error: errorName(errorCode) };
      if (startOffset < 0) return { topic, partition, offset: null };
      return { topic, partition, offset: clampLong(startOffset), ...(lag < 0 ? {} : { lagMax: clampLong(lag) }) };
    }),
  );
}

/** Also discards the delivery counts and acknowledgements. The group must be empty, and is created if it is missing. */
export async function alterStartOffsets(
  { client, id, coordinator }: GroupAddress,
  offsets: readonly PartitionOffset[],
): Promise<void> {
  const topics = [...Map.groupBy(offsets, ({ topic }) => topic)].map(([topicName, ofTopic]) => ({
    topicName,
    partitions: ofTopic.map(({ partition, offset }) => ({ partitionIndex: partition, startOffset: offset })),
  }));
  const { body } = await client.send(
    coordinator,
    { request: alterShareGroupOffsetsRequest, response: alterShareGroupOffsetsResponse },
    { body: { groupId: id, topics } },
  );
  const action = `change the offsets of share group ${quoted(id)}`;
  if (errorName(body.errorCode) === 'UNSUPPORTED_VERSION') {
    const advice = 'Share groups are off. They need share.version 1, which is the default from Apache Kafka 4.2.';
    throw requestError(action, 'UNSUPPORTED_VERSION', advice);
  }
  assertSuccess(action, body);
  for (const { topicName: topic, partitions } of body.responses) {
    for (const result of partitions) {
      const name = partitionName({ topic, partition: result.partitionIndex });
      assertSuccess(`change the offset of share group ${quoted(id)} for ${name}`, result);
    }
  }
}
