/** Changes the committed offsets, or a share group's start offsets, of a group that has no members. */

import { quoted } from '../../../base/phrases.ts';
import { TestkitError } from '../../public/errors.ts';
import type { GroupPartition } from '../../public/groups.ts';
import type { Input } from '../../public/operations.ts';
import type { ClientSession } from '../client-session.ts';
import type { ClusterClient } from '../cluster-client.ts';
import { chosenPartitions, type LocatedPartition, locate } from '../log-offsets.ts';
import { listed, partitionName } from '../phrases.ts';
import { partitionError } from '../request-errors.ts';
import { commitOffsets } from './committed-offsets.ts';
import { awaitDepartedMembers } from './departed-members.ts';
import { groupInUse } from './groups.ts';
import { lagOf, progressOf } from './lag.ts';
import { readTopicsOf } from './last-subscription.ts';
import { existingGroup, type FoundGroup, findGroup } from './membership.ts';
import { nextRecords } from './next-record.ts';
import { alterStartOffsets } from './share-offsets.ts';
import { clampedTargets, outsideLog, type TargetOffset, targetOffsets } from './target-offsets.ts';

const ACTION = 'change the offsets of';

/** With a topic or another group's offsets, the group need not exist, so that a test can choose where a new consumer starts. */
export async function seekGroup(session: ClientSession, input: Input<'seekGroup'>): Promise<GroupPartition[]> {
  const { client } = session;
  const { group: id, topic, partition, to, share, dryRun, waitMs } = input;
  if (topic === undefined && partition !== undefined) {
    throw new TestkitError('OTTLA_INVALID_ARGUMENT', 'A partition needs a topic.');
  }
  if (waitMs !== undefined) await awaitDepartedMembers(session, id, waitMs);
  const mustExist =
    typeof to === 'object' && 'group' in to ? false : topic === undefined || (typeof to === 'object' && 'shift' in to);
  let planned: TargetOffset[] | undefined;
  const previewed = await client.retrying(async () => {
    const group = mustExist ? await existingGroup(client, id) : await findGroup(client, id);
    if (group !== null && share === true && group.type !== 'share') {
      const message = `Group ${quoted(id)} is a ${group.type} group, not a share group. Delete it, or choose another ID.`;
      throw new TestkitError('OTTLA_INVALID_ARGUMENT', message);
    }
    if (group !== null && group.members.length > 0) throw groupInUse(ACTION, group);
    if (dryRun === true) return preview(client, await plannedOffsets(client, group, input));
    // A failed attempt may have stored some offsets, which a retry must not shift again.
    planned ??= await plannedOffsets(client, group, input);
    const store = share === true || group?.type === 'share' ? alterStartOffsets : commitOffsets;
    try {
      await store(group ?? { client, id, coordinator: await client.coordinator('group', id) }, planned);
    } catch (error) {
      const hasBeenJoined =
        error instanceof TestkitError &&
        (error.kafkaError === 'UNKNOWN_MEMBER_ID' || error.kafkaError === 'NON_EMPTY_GROUP');
      throw hasBeenJoined ? groupInUse(ACTION, await existingGroup(client, id)) : error;
    }
    return null;
  });
  if (previewed !== null) return previewed;
  const changed = new Set(planned!.map(partitionName));
  const { partitions } = await client.retrying(async () => lagOf(await existingGroup(client, id)));
  return partitions.filter((each) => changed.has(partitionName(each)));
}

/** Returns every partition of the topics that the group subscribed to, has committed an offset for, or has share state for. */
async function allPartitions(group: FoundGroup): Promise<LocatedPartition[]> {
  const committed = (await progressOf(group)).map(({ topic }) => topic);
  const { subscribed } = (await readTopicsOf(group, [group]))(group, committed);
  const { located } = await locate(group.client, [...new Set([...committed, ...subscribed])]);
  if (located.length > 0) return located;
  throw new TestkitError('OTTLA_INVALID_ARGUMENT', `Group ${quoted(group.id)} has no committed offsets. Name a topic.`);
}

async function plannedOffsets(
  client: ClusterClient,
  group: FoundGroup | null,
  { topic, partition, to }: Input<'seekGroup'>,
): Promise<TargetOffset[]> {
  const chosen = topic === undefined ? null : chosenPartitions(await client.topic(topic), partition);
  if (typeof to === 'object' && 'shift' in to) return shiftedOffsets(group!, chosen, to.shift);
  if (typeof to === 'object' && 'group' in to) return shiftedOffsets(await existingGroup(client, to.group), chosen, 0);
  const targets = await targetOffsets(client, chosen ?? (await allPartitions(group!)), to);
  // A consumer would silently replace such an offset according to its auto.offset.reset.
  const outside = targets.find(({ offset, startOffset, endOffset }) => offset < startOffset || offset > endOffset);
  if (outside !== undefined) throw outsideLog(outside, targets.length);
  return targets;
}

/** Leaves out the partitions for which `source` has no offset. As in Kafka's tool, the results stay within the logs. */
async function shiftedOffsets(
  source: FoundGroup,
  chosen: readonly LocatedPartition[] | null,
  shift: number,
): Promise<TargetOffset[]> {
  const { client, id } = source;
  const stored = await progressOf(source);
  const progress = new Map(stored.map((each) => [partitionName(each), each]));
  const topics = stored.map(({ topic }) => topic);
  const wanted = (chosen ?? (await locate(client, topics)).located).flatMap((each) => {
    const { offset = null, error } = progress.get(partitionName(each)) ?? {};
    if (error !== undefined)
      throw partitionError(`read the offset of group ${quoted(id)} for ${partitionName(each)}`, error);
    return offset === null ? [] : { ...each, offset: offset + shift };
  });
  if (wanted.length > 0) return clampedTargets(client, wanted);
  const scope = chosen === null ? '' : ` for ${listed(chosen, partitionName)}`;
  const message = `Group ${quoted(id)} has no committed offsets${scope}. Seek to earliest, latest, an offset or a time instead.`;
  throw new TestkitError('OTTLA_INVALID_ARGUMENT', message);
}

async function preview(client: ClusterClient, targets: readonly TargetOffset[]): Promise<GroupPartition[]> {
  const behind = targets.filter(({ offset, endOffset }) => offset < endOffset);
  const next = await nextRecords(client, behind);
  return targets.map(({ topic, partition, offset, endOffset }) => {
    const lag = endOffset - (next.get(partitionName({ topic, partition }))?.offset ?? endOffset);
    return { topic, partition, committedOffset: offset, endOffset, lag, memberId: null };
  });
}
