import type { MetadataImage } from '../metadata/metadata-image.ts';

/**
 * Returns a function that gives the number of partitions over which a coordinator spreads its keys. This is
 * `configured` until the internal topic exists, and then the topic's partition count when it is first used.
 *
 * Ottla's controller refuses to add partitions to an internal topic, but Apache Kafka's does not. Kafka's brokers then
 * keep the old count until they restart, and all brokers of a cluster must agree on each key's coordinator.
 */
export function coordinatorPartitionCount(image: () => MetadataImage, name: string, configured: number): () => number {
  let known: { readonly topicId: string; readonly count: number } | null = null;
  return () => {
    const topic = image().topicsByName.get(name);
    if (topic === undefined) return configured;
    if (known?.topicId !== topic.topicId) known = { topicId: topic.topicId, count: topic.partitions.size };
    return known.count;
  };
}
