/** The figures of the topic list. They take three requests per broker, however many topics there are. */
import { mapInSteps, runTimeSliced } from '../../../base/steps.ts';
import { timeSlices } from '../../../base/time-slices.ts';
import { CLUSTER_RESOURCE_NAME } from '../../../security/authorization/acl-types.ts';
import { describeLogDirsRequest, describeLogDirsResponse } from '../../../wire/schema/describe-log-dirs.ts';
import type { TopicStatistics } from '../../public/browse.ts';
import type { Input } from '../../public/operations.ts';
import type { ClientSession } from '../client-session.ts';
import type { TopicMetadata } from '../cluster-client.ts';
import { EARLIEST, LATEST, type LocatedPartition, partitionsOf } from '../log-offsets.ts';
import { LEADER_TIMEOUT_MS, leaderOffsets, nullIfRetriable } from './leader-offsets.ts';

export async function topicStatistics(
  session: ClientSession,
  input: Input<'topicStatistics'>,
  cleanupPolicyOf: (topic: string) => string | null,
): Promise<TopicStatistics[]> {
  const { client } = session;
  const topics = await client.retrying(() => topicsOf(session, input));
  const located = new Map(topics.map((topic) => [topic, partitionsOf(topic)]));
  const all = [...located.values()].flat();
  // The start is read first, so that it cannot have passed the end that is read.
  const starts = (await leaderOffsets(client, all, EARLIEST)).offsets;
  const ends = (await leaderOffsets(client, [...starts.keys()], LATEST)).offsets;
  // A denied request would be logged and reported as an event at every poll.
  const maySeeSizes = !client.isDenied('DESCRIBE', 'CLUSTER', CLUSTER_RESOURCE_NAME);
  const sizes = maySeeSizes ? await topicSizes(session, [...ends.keys()]) : null;

  const statisticsOf = (topic: TopicMetadata): TopicStatistics => {
    const name = topic.name!;
    const { partitions } = topic;
    const known = located.get(topic)!.filter((partition) => ends.has(partition));
    const endOffsetSum = known.reduce((sum, partition) => sum + ends.get(partition)!, 0);
    return {
      name,
      id: topic.topicId,
      internal: topic.isInternal || name === client.insight?.home?.registryTopic(),
      partitionCount: partitions.length,
      replicas: partitions[0]?.replicaNodes.length ?? 0,
      cleanupPolicy: cleanupPolicyOf(name),
      records: known.reduce((sum, partition) => sum + Math.max(0, ends.get(partition)! - starts.get(partition)!), 0),
      bytes: sizes === null ? null : (sizes.get(name) ?? 0),
      endOffsetSum: known.length === partitions.length ? endOffsetSum : null,
      underReplicated: partitions.filter(({ isrNodes, replicaNodes }) => isrNodes.length < replicaNodes.length).length,
      leaderless: partitions.filter(({ leaderId }) => leaderId < 0).length,
    };
  };
  const statistics = await runTimeSliced(mapInSteps(topics, statisticsOf), timeSlices(session));
  return statistics.sort((a, b) => (a.name < b.name ? -1 : 1));
}

async function topicsOf({ client }: ClientSession, { topic, internal = false }: Input<'topicStatistics'>) {
  if (topic !== undefined) return [await client.topic(topic)];
  return (await client.metadata(null)).topics.filter(({ isInternal }) => internal || !isInternal);
}

/** Returns the size of the given partitions on their leaders, by topic. */
async function topicSizes(
  { client }: ClientSession,
  partitions: readonly LocatedPartition[],
): Promise<Map<string, number>> {
  const sizes = new Map<string, number>();
  const exchange = { request: describeLogDirsRequest, response: describeLogDirsResponse };
  const requests = [...Map.groupBy(partitions, ({ leader }) => leader!)].map(async ([leader, led]) => {
    const topics = [...Map.groupBy(led, ({ topic }) => topic)].map(([topic, ofTopic]) => ({
      topic,
      partitions: ofTopic.map(({ partition }) => partition),
    }));
    const request = client.send(leader, exchange, { body: { topics }, timeoutMs: LEADER_TIMEOUT_MS });
    const directories = (await nullIfRetriable(request))?.body.results ?? [];
    for (const { name, partitions: logs } of directories.flatMap((directory) => directory.topics)) {
      const bytes = logs.reduce((sum, { partitionSize, isFutureKey }) => sum + (isFutureKey ? 0 : partitionSize), 0);
      sizes.set(name, (sizes.get(name) ?? 0) + bytes);
    }
  });
  await Promise.all(requests);
  return sizes;
}
