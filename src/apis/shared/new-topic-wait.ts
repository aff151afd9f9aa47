/**
 * Holds a Produce request briefly for partitions that this broker has not heard of yet.
 *
 * In a cluster, a client can learn of a new topic from one broker before the leader has applied it, and more often than with Apache
 * Kafka, because the Metadata request that creates a topic already returns it. When kafkajs retries the rejected part of a `send`, it
 * partitions keyless records again and drops those that now belong to a broker that has responded.
 */
import type { Timer } from '../../base/clock.ts';
import type { AppendEntry } from '../../replication/append-records.ts';
import type { PartitionLookup } from '../../replication/partition-lookup.ts';

const WAIT_MS = 1000;
const CHECK_INTERVAL_MS = 10;

export interface NewTopicWaitOptions {
  readonly partitions: PartitionLookup;
  /** A broker that is alone knows every topic that it has told a client of. */
  readonly hasPeers: () => boolean;
  readonly timer: Timer;
}

/** Returns undefined if there is nothing to wait for. The promise resolves when all partitions are known or the time is up. */
export function waitForNewTopics(
  { partitions, hasPeers, timer }: NewTopicWaitOptions,
  entries: readonly AppendEntry[],
): Promise<void> | undefined {
  const isUnknown = ({ topic, partition }: AppendEntry): boolean =>
    partitions.find(topic, partition) === 'UNKNOWN_TOPIC_OR_PARTITION';
  if (!hasPeers() || !entries.some(isUnknown)) return undefined;
  const unknown = entries.filter(isUnknown);
  return new Promise((resolve) => {
    const check = (leftMs: number): void => {
      while (unknown.length > 0 && !isUnknown(unknown.at(-1)!)) unknown.pop();
      if (unknown.length === 0 || leftMs <= 0) resolve();
      else timer.schedule(CHECK_INTERVAL_MS, () => check(leftMs - CHECK_INTERVAL_MS));
    };
    check(WAIT_MS);
  });
}
