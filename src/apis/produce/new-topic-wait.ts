/**
 * Briefly delays a Produce request for partitions that this broker does not know yet.
 *
 * In a cluster, a client can learn of a new topic from one broker before the partition's leader knows the topic. This
 * happens more often than with Apache Kafka, because Ottla returns an auto-created topic in the response to the same
 * Metadata request that created it.
 *
 * Rejecting the Produce request could make kafkajs lose records. When kafkajs retries the rejected part of a `send`, it
 * assigns keyless records to partitions again. It then drops any record whose new partition is on a broker that has
 * already responded.
 */
import type { Timer } from '../../base/clock.ts';
import type { AppendEntry } from '../../replication/append-records.ts';
import type { PartitionLookup } from '../../replication/partition-lookup.ts';

const WAIT_MS = 1000;
const CHECK_INTERVAL_MS = 10;

export interface NewTopicWaitOptions {
  readonly partitions: PartitionLookup;
  /**
   * Whether the cluster has other brokers. A single broker never needs to wait, because it knows every topic that it
   * has reported to a client.
   */
  readonly hasPeers: () => boolean;
  readonly timer: Timer;
}

/**
 * Returns undefined if there is nothing to wait for. Otherwise the promise resolves when all partitions are known or
 * the wait times out.
 */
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
