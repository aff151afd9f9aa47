/**
 * Keeps the list of replicated partitions that have no leader, and starts their recovery on the active controller.
 * Unclean recovery is loaded when a partition first needs it, which never happens on a single broker.
 */
import type { MetadataChanges } from '../metadata/metadata-delta.ts';
import { NO_LEADER, type PartitionImage, type TopicImage } from '../metadata/metadata-image.ts';
import type { LeaderlessPartition, UncleanRecovery } from '../peers/unclean-recovery.ts';
import type { MetadataQuorum } from '../quorum/metadata-quorum.ts';
import type { StartedParts } from './started-parts.ts';

export class LeaderlessWatch {
  readonly #partitions = new Map<string, LeaderlessPartition>();
  #recovery: UncleanRecovery | undefined;

  get partitions(): LeaderlessPartition[] {
    return [...this.#partitions.values()];
  }

  get recovery(): UncleanRecovery | undefined {
    return this.#recovery;
  }

  start(quorum: MetadataQuorum, started: StartedParts, newRecovery: () => UncleanRecovery): void {
    let isStopped = false;
    const check = (): void => {
      if (isStopped || !quorum.controller.active || this.#partitions.size === 0) return;
      this.#recovery ??= newRecovery();
      this.#recovery.check();
    };
    const stop = (): void => {
      isStopped = true;
      this.#recovery?.close();
    };
    started.push({ name: 'unclean recovery', stop });

    for (const topic of quorum.image.topicsById.values()) {
      for (const [partition, state] of topic.partitions) if (isLeaderless(state)) this.#set(topic, partition, state);
    }
    check();
    quorum.onActivation(check);
    quorum.onImage((changes) => {
      this.#apply(changes);
      const { changedBrokers, changedPartitions, featuresChanged } = changes;
      const isAnyLeaderless = changedPartitions.some(({ current }) => isLeaderless(current));
      if (isAnyLeaderless || changedBrokers.length > 0 || featuresChanged) check();
    });
  }

  #apply({ deletedTopics, changedPartitions }: MetadataChanges): void {
    for (const topic of deletedTopics)
      for (const partition of topic.partitions.keys()) this.#set(topic, partition, null);
    for (const { topic, partition, current } of changedPartitions) this.#set(topic, partition, current);
  }

  #set({ name: topic, topicId }: TopicImage, partition: number, state: PartitionImage | null): void {
    const key = `${topicId} ${partition}`;
    if (state !== null && isLeaderless(state)) this.#partitions.set(key, { topic, topicId, partition, state });
    else this.#partitions.delete(key);
  }
}

function isLeaderless({ leader, replicas }: PartitionImage): boolean {
  return leader === NO_LEADER && replicas.length > 1;
}
