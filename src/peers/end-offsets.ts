/** Finds the high watermark of a partition on its leader, which may be this broker. */
import type { Offset } from '../base/flavor.ts';
import type { TopicPartition } from '../base/topic-partition.ts';
import type { Outcome } from '../coordinator/shard.ts';
import { type MetadataImage, NO_LEADER } from '../metadata/metadata-image.ts';
import type { HostedPartitions } from '../replication/hosted-partitions.ts';
import { latestTimestamp } from '../replication/partition-offsets.ts';
import { type ErrorName, errorName } from '../wire/errors.ts';
import { listOffsetsRequest, listOffsetsResponse } from '../wire/schema/list-offsets.ts';
import type { BrokerPeers } from './broker-peers.ts';
import { CoalescedRequests } from './coalesced-requests.ts';

export interface EndOffsetsOptions {
  readonly brokerId: number;
  readonly partitions: Pick<HostedPartitions, 'listOffset'>;
  readonly peers: Pick<BrokerPeers, 'clientOf'>;
  readonly image: () => MetadataImage;
}

const VERSIONS = { min: 5, max: 9 };
/** With this replica id, the latest offset is the high watermark and not the log end offset. */
const CONSUMER_REPLICA_ID = -1;

export class EndOffsets {
  readonly #options: EndOffsetsOptions;
  readonly #requests = new CoalescedRequests<TopicPartition, Outcome<Offset>>({
    keyOf,
    // Lookups of the same partition can share a request, because `#send` names each partition once.
    unitOf: () => this,
    send: (brokerId, partitions) => this.#send(brokerId, partitions),
    noResponse: () => outcomeOf('NETWORK_EXCEPTION'),
  });

  constructor(options: EndOffsetsOptions) {
    this.#options = options;
  }

  /** Never rejects. */
  find(partition: TopicPartition): Promise<Outcome<Offset>> {
    const { image, brokerId } = this.#options;
    const leader = image().topicsByName.get(partition.topic)?.partitions.get(partition.partition)?.leader ?? NO_LEADER;
    if (leader === NO_LEADER) return Promise.resolve(outcomeOf('LEADER_NOT_AVAILABLE'));
    return leader === brokerId ? this.#findLocal(partition) : this.#requests.send(leader, partition);
  }

  async #findLocal(partition: TopicPartition): Promise<Outcome<Offset>> {
    const { error, offset } = await this.#options.partitions.listOffset({
      ...partition,
      timestamp: latestTimestamp,
      currentLeaderEpoch: -1,
      visibility: 'uncommitted',
      leaderOnly: true,
    });
    return outcomeOf(error, offset);
  }

  async #send(
    brokerId: number,
    partitions: readonly TopicPartition[],
  ): Promise<(partition: TopicPartition) => Outcome<Offset>> {
    const client = this.#options.peers.clientOf(brokerId, 'end-offsets');
    if (client === null) return () => outcomeOf('LEADER_NOT_AVAILABLE');
    const byTopic = new Map<string, Set<number>>();
    for (const { topic, partition } of partitions) byTopic.getOrInsertComputed(topic, () => new Set()).add(partition);
    const topics = [...byTopic].map(([name, indexes]) => ({
      name,
      partitions: [...indexes].map((partitionIndex) => ({ partitionIndex, timestamp: latestTimestamp })),
    }));
    const { body } = await client.send(
      { request: listOffsetsRequest, response: listOffsetsResponse },
      { versions: VERSIONS, body: { replicaId: CONSUMER_REPLICA_ID, topics } },
    );
    const results = new Map<string, Outcome<Offset>>();
    for (const { name: topic, partitions: listed } of body.topics) {
      for (const { partitionIndex: partition, errorCode, offset } of listed) {
        results.set(keyOf({ topic, partition }), outcomeOf(errorName(errorCode), offset));
      }
    }
    return (partition) => results.get(keyOf(partition)) ?? outcomeOf('UNKNOWN_SERVER_ERROR');
  }
}

function keyOf({ topic, partition }: TopicPartition): string {
  return `${partition} ${topic}`;
}

function outcomeOf(error: ErrorName, offset: Offset = -1): Outcome<Offset> {
  return error === 'NONE' ? { kind: 'done', value: offset } : { kind: 'failed', error };
}
