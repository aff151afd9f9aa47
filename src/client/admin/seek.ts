/** Changes the committed offsets, or a share group's start offsets, of a group that has no members. */

import { counted, quoted } from '../../base/phrases.ts';
import { TestkitError } from '../../public/errors.ts';
import type { GroupPartition, SeekOptions } from '../../public/groups.ts';
import type { Input } from '../../public/operations.ts';
import type { ClientSession } from '../client-session.ts';
import type { ClusterClient } from '../cluster-client.ts';
import { requestError } from '../request-errors.ts';
import { commitOffsets, type PartitionOffset } from './committed-offsets.ts';
import { groupInUse } from './groups.ts';
import { lagOf, progressOf } from './lag.ts';
import { type LocatedPartition, locate, logRanges, offsetsAt, partitionsOf } from './log-offsets.ts';
import { existingGroup, type FoundGroup, findGroup } from './membership.ts';
import { partitionName } from './phrases.ts';
import { alterStartOffsets } from './share-offsets.ts';

const ACTION = 'change the offsets of';

/** With a topic, the group need not exist, so that a test can choose where a new consumer starts. */
export async function seekGroup({ client }: ClientSession, input: Input<'seekGroup'>): Promise<GroupPartition[]> {
  const { group: id, topic, partition, to, share } = input;
  if (topic === undefined && partition !== undefined) {
    throw new TestkitError('OTTLA_INVALID_ARGUMENT', 'A partition needs a topic.');
  }
  const changed = await client.retrying(async () => {
    const group = topic === undefined ? await existingGroup(client, id) : await findGroup(client, id);
    if (group !== null && share === true && group.type !== 'share') {
      const message = `Group ${quoted(id)} is a ${group.type} group, not a share group. Delete it, or choose another ID.`;
      throw new TestkitError('OTTLA_INVALID_ARGUMENT', message);
    }
    if (group !== null && group.members.length > 0) throw groupInUse(ACTION, group);
    const partitions =
      topic === undefined ? await committedTopics(group!) : await chosenPartitions(client, topic, partition);
    const offsets = await targetOffsets(client, partitions, to);
    const store = share === true || group?.type === 'share' ? alterStartOffsets : commitOffsets;
    try {
      await store(group ?? { client, id, coordinator: await client.coordinator('group', id) }, offsets);
    } catch (error) {
      const hasBeenJoined =
        error instanceof TestkitError &&
        (error.kafkaError === 'UNKNOWN_MEMBER_ID' || error.kafkaError === 'NON_EMPTY_GROUP');
      throw hasBeenJoined ? groupInUse(ACTION, await existingGroup(client, id)) : error;
    }
    return new Set(offsets.map(partitionName));
  });
  const { partitions } = await client.retrying(async () => lagOf(await existingGroup(client, id)));
  return partitions.filter((each) => changed.has(partitionName(each)));
}

/** Returns every partition of the topics for which the group has committed an offset or has share state. */
async function committedTopics(group: FoundGroup): Promise<LocatedPartition[]> {
  const topics = (await progressOf(group)).map(({ topic }) => topic);
  const { located } = await locate(group.client, topics);
  if (located.length > 0) return located;
  throw new TestkitError('OTTLA_INVALID_ARGUMENT', `Group ${quoted(group.id)} has no committed offsets. Name a topic.`);
}

async function chosenPartitions(client: ClusterClient, topic: string, partition?: number): Promise<LocatedPartition[]> {
  const partitions = partitionsOf(await client.topic(topic));
  if (partition === undefined) return partitions;
  if (partition < partitions.length) return [partitions[partition]!];
  throw new TestkitError(
    'OTTLA_NOT_FOUND',
    `Topic ${quoted(topic)} has no partition ${partition}. It has ${counted(partitions.length, 'partition')}, numbered from 0.`,
  );
}

async function targetOffsets(
  client: ClusterClient,
  partitions: readonly LocatedPartition[],
  to: SeekOptions['to'],
): Promise<PartitionOffset[]> {
  // The ends are read before the search, so that a record that arrives in between is not skipped.
  const ranges = await logRanges(client, partitions);
  const found =
    typeof to === 'object' && 'timestamp' in to ? await offsetsAt(client, partitions, Number(to.timestamp)) : null;
  return partitions.map(({ topic, partition }) => {
    const name = partitionName({ topic, partition });
    const range = ranges.get(name);
    if (range === undefined) throw requestError(`read the offsets of ${name}`, 'LEADER_NOT_AVAILABLE');
    const { startOffset, endOffset } = range;
    if (to === 'earliest') return { topic, partition, offset: startOffset };
    if (to === 'latest' || !('offset' in to)) return { topic, partition, offset: found?.get(name) ?? endOffset };
    if (to.offset >= startOffset && to.offset <= endOffset) return { topic, partition, offset: to.offset };
    // A consumer would silently replace such an offset according to its auto.offset.reset.
    throw new TestkitError(
      'OTTLA_INVALID_ARGUMENT',
      `Offset ${to.offset} is outside ${name}, which starts at ${startOffset} and ends at ${endOffset}. ` +
        `Choose an offset in that range${partitions.length > 1 ? ', or name one partition' : ''}.`,
      { kafkaError: 'OFFSET_OUT_OF_RANGE' },
    );
  });
}
