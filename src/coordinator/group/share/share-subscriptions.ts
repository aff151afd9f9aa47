/** Compares a share group's subscriptions with the cluster metadata and with the partitions that have share state. */
import type { MetadataImage } from '../../../metadata/metadata-image.ts';
import { type ShareGroup, type ShareMember, subscribedNamesOf } from './share-group.ts';
import type { SharedTopic, ShareTopics } from './share-topics.ts';

export interface SubscribedPartitions {
  /** The partitions that may be assigned. */
  readonly initialized: readonly SharedTopic[];
  readonly uninitialized: readonly SharedTopic[];
}

/** Topics are matched by id, so the state of a deleted topic never applies to a new topic with the same name. */
export function subscribedPartitions(
  members: Iterable<ShareMember>,
  topics: ShareTopics,
  image: MetadataImage,
): SubscribedPartitions {
  const initialized: SharedTopic[] = [];
  const uninitialized: SharedTopic[] = [];
  for (const topicName of [...subscribedNamesOf(members)].sort()) {
    const topic = image.topicsByName.get(topicName);
    if (topic === undefined) continue;
    const { topicId } = topic;
    const known = new Set(topics.initialized.get(topicId)?.partitions);
    const all = [...topic.partitions.keys()].sort((a, b) => a - b);
    const ready = all.filter((partition) => known.has(partition));
    if (ready.length > 0) initialized.push({ topicId, topicName, partitions: ready });
    if (ready.length < all.length) {
      uninitialized.push({ topicId, topicName, partitions: all.filter((partition) => !known.has(partition)) });
    }
  }
  return { initialized, uninitialized };
}

/** Whether the target assignment lacks one of these partitions. */
export function hasUnassigned(group: ShareGroup, topics: readonly SharedTopic[]): boolean {
  const missing = new Map(topics.map(({ topicId, partitions }) => [topicId, new Set(partitions)]));
  for (const { memberId } of group.members()) {
    for (const [topicId, partitions] of group.target(memberId)) {
      for (const partition of partitions) missing.get(topicId)?.delete(partition);
    }
  }
  return [...missing.values()].some((partitions) => partitions.size > 0);
}
