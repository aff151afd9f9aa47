/** Chooses the partitions of records that are spread. Each write continues where the topic's previous write ended. */
import { TestkitError } from '../../public/errors.ts';
import type { ClusterClient, TopicMetadata } from '../cluster-client.ts';
import { LATEST } from '../log-offsets.ts';
import { partitionOffsets } from './partition-requests.ts';

const TOPIC_COUNT_MAX = 10_000;

export class RoundRobin {
  readonly #counters = new Map<string, { next: number }>();

  /** Returns a function that gives the topic's next partition. */
  async of(
    client: ClusterClient,
    { name, metadata }: { name: string; metadata: TopicMetadata },
  ): Promise<() => number> {
    const key = `${name} ${metadata.topicId}`;
    const start = this.#counters.has(key) ? 0 : await offsetCount(client, name).catch(zeroIfNew);
    // A concurrent write may have added the counter during the request.
    const counter = this.#counters.get(key) ?? { next: start };
    if (this.#counters.size >= TOPIC_COUNT_MAX) this.#counters.clear();
    this.#counters.set(key, counter);
    return () => counter.next++ % metadata.partitions.length;
  }
}

/** Some brokers may not yet know a topic that this write has created. */
function zeroIfNew(error: unknown): number {
  if (error instanceof TestkitError && error.code === 'OTTLA_NOT_FOUND') return 0;
  throw error;
}

/** Starting from this count lets a series of processes that write one record each reach every partition. */
function offsetCount(client: ClusterClient, name: string): Promise<number> {
  return client.retrying(async () => {
    const topic = await client.topic(name);
    const partitions = topic.partitions.map(({ partitionIndex }) => partitionIndex);
    const ends = await partitionOffsets(client, topic, {
      partitions,
      timestamp: LATEST,
      isolation: 'read_uncommitted',
    });
    return [...ends.values()].reduce((sum, offset) => sum + Math.max(0, offset), 0);
  });
}
