/** Deletes the oldest records of a topic with DeleteRecords. */

import { quoted } from '../../../base/phrases.ts';
import { flagWith, ottlaClient, wording } from '../../../base/suggestion.ts';
import { errorName } from '../../../wire/errors.ts';
import { deleteRecordsRequest, deleteRecordsResponse } from '../../../wire/schema/delete-records.ts';
import { TestkitError } from '../../public/errors.ts';
import type { Input } from '../../public/operations.ts';
import type { TrimmedPartition } from '../../public/topics.ts';
import type { Redirect } from '../broker-insight.ts';
import type { ClientSession } from '../client-session.ts';
import type { ClusterClient, TopicMetadata } from '../cluster-client.ts';
import { chosenPartitions, partitionsOf } from '../log-offsets.ts';
import { listed, partitionName } from '../phrases.ts';
import { partitionError, testkitError } from '../request-errors.ts';
import { assertUnprotected, isOnlyCompacted } from './protected-topics.ts';
import { outsideLog, targetOffsets } from './target-offsets.ts';

/** The leader waits this long for its followers to delete the records too. */
export const REPLICATION_TIMEOUT_MS = 5000;

export interface TrimPlan {
  readonly topic: TopicMetadata;
  readonly partitions: TrimmedPartition[];
  /** The offsets up to which consumers are redirected, or null if they are not. */
  readonly redirects: readonly Redirect[] | null;
}

export async function trimTopic(session: ClientSession, input: Input<'trimTopic'>): Promise<TrimmedPartition[]> {
  const plan = await planTrim(session, input);
  return input.dryRun === true ? plan.partitions : applyTrim(session, plan);
}

/** Fixes the offsets, so that a deletion that is retried or confirmed later does not take newer records with it. */
export async function planTrim(session: ClientSession, input: Input<'trimTopic'>): Promise<TrimPlan> {
  const { client } = session;
  const { topic, targets } = await client.retrying(async () => {
    const topic = await client.topic(input.topic);
    await assertUnprotected(session, topic, 'Its records cannot be deleted.');
    if (input.dryRun === true && (await isOnlyCompacted(session, input.topic))) throw compactedError(input.topic);
    return { topic, targets: await targetOffsets(client, chosenPartitions(topic, input.partition), input.to) };
  });
  const outside = targets.find(({ offset, endOffset }) => offset > endOffset);
  if (outside !== undefined) throw outsideLog(outside, targets.length);
  const partitions = targets.map(({ partition, offset, startOffset }) => ({
    partition,
    startOffset: Math.max(offset, startOffset),
    deleted: Math.max(offset - startOffset, 0),
  }));
  // With offset 0, a command prepares for the deletion of all records, which it then requests itself.
  const redirects = targets.map(({ partition, offset, endOffset }) => ({ partition, endOffset: offset || endOffset }));
  return { topic, partitions, redirects: input.redirectConsumers === true ? redirects : null };
}

export async function applyTrim(session: ClientSession, plan: TrimPlan): Promise<TrimmedPartition[]> {
  const { client } = session;
  const { topic, partitions, redirects } = plan;
  const leavesConsumers = redirects !== null && !(await redirectConsumers(client, topic, redirects));
  const pending = new Map(partitions.map(({ partition, startOffset }) => [partition, startOffset]));
  try {
    await client.retrying(() => deleteRecords(client, topic, pending));
  } catch (error) {
    const done = partitions.filter(({ partition }) => !pending.has(partition));
    if (!(error instanceof TestkitError) || done.length === 0) throw error;
    const names = listed(done, ({ partition }) => partitionName({ topic: topic.name!, partition }));
    const kafkaError = error.kafkaError === null ? {} : { kafkaError: error.kafkaError };
    throw new TestkitError(error.code, `${error.message} The records of ${names} were deleted.`, kafkaError);
  }
  if (leavesConsumers && partitions.some(({ deleted }) => deleted > 0)) {
    session.warn?.(
      `A consumer that had not read all of topic ${quoted(topic.name!)} now follows its auto.offset.reset, and with "latest" it ` +
        'skips the records that are written until then. Seek each such group to the earliest offset before you write.',
    );
  }
  return partitions;
}

/** This comes before the deletion, because a busy consumer would otherwise get OFFSET_OUT_OF_RANGE in between. */
async function redirectConsumers(
  client: ClusterClient,
  topic: TopicMetadata,
  redirects: readonly Redirect[],
): Promise<boolean> {
  if (client.insight?.redirectConsumers === undefined) return false;
  // Deleting nothing shows that the caller may delete, and that the topic allows it.
  await client.retrying(() => deleteRecords(client, topic, new Map(redirects.map(({ partition }) => [partition, 0]))));
  return client.insight.redirectConsumers({ name: topic.name!, topicId: topic.topicId }, redirects);
}

/** `pending` has the new start offsets by partition. Each partition that succeeds is removed from it. */
async function deleteRecords(
  client: ClusterClient,
  planned: TopicMetadata,
  pending: Map<number, number>,
): Promise<void> {
  const name = planned.name!;
  const topic = await client.topic(name);
  if (topic.topicId !== planned.topicId) {
    throw new TestkitError('OTTLA_NOT_FOUND', `Topic ${quoted(name)} was deleted and created again.`);
  }
  const action = (partition: number): string => `delete the records of ${partitionName({ topic: name, partition })}`;
  const leaders = partitionsOf(topic).map(({ leader }) => leader);
  const requests = [...Map.groupBy([...pending], ([partition]) => leaders[partition] ?? null)].map(
    async ([leader, led]) => {
      if (leader === null) throw partitionError(action(led[0]![0]), 'LEADER_NOT_AVAILABLE');
      const partitions = led.map(([partitionIndex, offset]) => ({ partitionIndex, offset }));
      const { body } = await client.send(
        leader,
        { request: deleteRecordsRequest, response: deleteRecordsResponse },
        { body: { topics: [{ name, partitions }], timeoutMs: REPLICATION_TIMEOUT_MS } },
      );
      const results = body.topics[0]!.partitions;
      for (const { partitionIndex, errorCode } of results) if (errorCode === 0) pending.delete(partitionIndex);
      const failed = results.find(({ errorCode }) => errorCode !== 0);
      if (failed === undefined) return;
      const error = errorName(failed.errorCode);
      if (error === 'POLICY_VIOLATION') throw compactedError(name);
      const detail = error === 'REQUEST_TIMED_OUT' ? 'The leader has deleted them, but a follower has not yet.' : null;
      throw partitionError(action(failed.partitionIndex), error, detail);
    },
  );
  await Promise.allSettled(requests);
  await Promise.all(requests);
}

/** Changing the policy for the duration of the call would let retention delete records, and for good after a crash. */
function compactedError(topic: string): TestkitError {
  const settings = ['cleanup.policy=compact,delete', 'retention.ms=-1', 'retention.bytes=-1'];
  const command = ottlaClient('configs', 'set', ...flagWith('--topic', topic), ...settings);
  return testkitError(
    'OTTLA_REQUEST_FAILED',
    wording`Topic ${quoted(topic)} is compacted, and Kafka deletes records only if cleanup.policy includes "delete". To allow that without letting records expire, run: ${command}`,
    { kafkaError: 'POLICY_VIOLATION' },
  );
}
