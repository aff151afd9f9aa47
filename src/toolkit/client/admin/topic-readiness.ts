/** Checks that a change of a topic has reached every broker, since a client may take its metadata from any of them. */
import { type Uuid, ZERO_UUID } from '../../../base/uuid.ts';
import { metadataRequest, metadataResponse } from '../../../wire/schema/metadata.ts';
import { TestkitError } from '../../public/errors.ts';
import type { ClusterClient, TopicMetadata } from '../cluster-client.ts';
import { LATEST, offsetsAt, partitionsOf } from '../log-offsets.ts';
import { listed, partitionName } from '../phrases.ts';

/**
 * Returns null if every partition has a leader that serves requests and that all brokers agree on, and otherwise what is
 * missing. `topicId` tells a new topic from a deleted one of the same name. Partitions below `firstPartition` are ignored.
 */
export async function leadersProblem(
  client: ClusterClient,
  name: string,
  topicId: Uuid = ZERO_UUID,
  firstPartition = 0,
): Promise<string | null> {
  const topic = await client.topic(name);
  const partitions = partitionsOf(topic).slice(firstPartition);
  if (partitions.length === 0) return 'The metadata does not list the partitions yet.';
  const leaderless = partitions.filter(({ leader }) => leader === null);
  if (leaderless.length > 0) {
    const nodeIds = new Set(leaderless.flatMap(({ partition }) => topic.partitions[partition]?.replicaNodes ?? []));
    const brokers = listed([...nodeIds], (nodeId) => `broker ${nodeId}`);
    return `There is no leader for ${listed(leaderless, partitionName)}. The replicas are on ${brokers}.`;
  }
  const expectedId = topicId === ZERO_UUID ? topic.topicId : topicId;
  for (const [nodeId, view] of await viewsOf(client, name)) {
    if (view === null || view.topicId !== expectedId) return `Broker ${nodeId} does not know the topic yet.`;
    const seen = partitionsOf(view).slice(firstPartition);
    if (seen.length !== partitions.length || seen.some(({ leader }, index) => leader !== partitions[index]!.leader)) {
      return 'The brokers do not agree on the leaders yet.';
    }
  }
  // The metadata also names a leader that has died and is not fenced yet, or that is still opening its log.
  await offsetsAt(client, partitions, LATEST);
  return null;
}

/** Returns null if no broker has the topic. A connected client may already have created another of the same name. */
export async function deletionProblem(client: ClusterClient, { name, topicId }: TopicMetadata): Promise<string | null> {
  for (const [nodeId, view] of await viewsOf(client, name!)) {
    if (view?.topicId === topicId) return `Broker ${nodeId} still has the topic.`;
  }
  return null;
}

/** Returns each reachable broker's metadata of the topic, which is null if the broker does not know it. */
async function viewsOf(client: ClusterClient, name: string): Promise<Map<number, TopicMetadata | null>> {
  const views = new Map<number, TopicMetadata | null>();
  const { brokers } = await client.metadata([]);
  const requests = brokers.map(async ({ nodeId }) => {
    try {
      const { body } = await client.send(
        nodeId,
        { request: metadataRequest, response: metadataResponse },
        { body: { topics: [{ name }], allowAutoTopicCreation: false } },
      );
      views.set(nodeId, body.topics.find(({ errorCode }) => errorCode === 0) ?? null);
    } catch (error) {
      if (!(error instanceof TestkitError && error.code === 'OTTLA_UNREACHABLE')) throw error;
    }
  });
  await Promise.all(requests);
  return views;
}
