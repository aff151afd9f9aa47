/**
 * A broker that was paused or cut off may not know that the registry's topic exists, or that it has a new leader. A
 * response that commits nothing would then be stale, so the brokers that could know better must confirm the metadata.
 */
import type { MetadataImage } from '../../../metadata/metadata-image.ts';
import type { ClusterLinks, NodeOperation } from '../link/cluster-links.ts';

const CALL_TIMEOUT_MS = 1000;

interface TopicView {
  readonly topic: string;
  readonly metadataOffset: number;
  readonly leadership: string;
}

export const knowsNewerLeader: NodeOperation<TopicView, boolean> = {
  name: 'registry.knowsNewerLeader',
  run: (node, view) => supersedes(node.image(), view),
};

/** `image` is what the call was routed by, and `startMs` is the time at which the call began. */
export async function freshnessOf(
  cluster: ClusterLinks,
  { image, topic, startMs }: { readonly image: MetadataImage; readonly topic: string; readonly startMs: number },
): Promise<'current' | 'stale' | 'unconfirmed'> {
  const view = { topic, metadataOffset: image.highestOffset, leadership: leadershipOf(image, topic) };
  const partition = image.topicsByName.get(topic)?.partitions.get(0);
  const witnesses = (partition?.replicas ?? [...image.brokers.keys()]).filter(
    (nodeId) => image.brokers.get(nodeId)?.fenced === false || partition?.elr.includes(nodeId),
  );
  const { voters } = cluster.home.quorum.voters;
  const confirmed = new Set<number>();
  return new Promise((resolve) => {
    const calls = witnesses.map(async (nodeId) => {
      if (await cluster.call(nodeId, knowsNewerLeader, view, CALL_TIMEOUT_MS)) return resolve('stale');
      confirmed.add(nodeId);
      // An election needs a majority of the voters, so one silent broker does not delay the response.
      if (2 * voters.filter(({ voterId }) => confirmed.has(voterId)).length > voters.length) resolve('current');
    });
    void Promise.allSettled(calls).then(() => {
      // An Apache Kafka broker never confirms, but a controller's record from after the call began proves as much.
      resolve(confirmed.size === witnesses.length || image.highestTimestampMs > startMs ? 'current' : 'unconfirmed');
    });
  });
}

function supersedes(image: MetadataImage, { topic, metadataOffset, leadership }: TopicView): boolean {
  return image.highestOffset > metadataOffset && leadershipOf(image, topic) !== leadership;
}

function leadershipOf({ topicsByName }: MetadataImage, name: string): string {
  const topic = topicsByName.get(name);
  return topic === undefined ? '' : `${topic.topicId} ${topic.partitions.get(0)?.leaderEpoch}`;
}
