/**
 * Routes transaction markers. A marker for a partition that this broker leads is appended locally, and the others are
 * sent to their leaders. Markers for `__consumer_offsets` go through the group coordinator, which commits or discards
 * the transaction's offsets.
 */

import type { TopicPartition } from '../base/topic-partition.ts';
import type { GroupCoordinatorEvents } from '../coordinator/group/group-coordinator.ts';
import type { TransactionEnd } from '../coordinator/shard.ts';
import type { MarkerResult, MarkerWriter } from '../coordinator/transaction/transaction-coordinator.ts';
import { type MetadataImage, NO_LEADER } from '../metadata/metadata-image.ts';
import type { HostedPartitions } from '../replication/hosted-partitions.ts';
import type { ErrorName } from '../wire/errors.ts';
import type { RemoteMarkers } from './remote-markers.ts';

export interface TransactionMarkersOptions {
  readonly groupTopic: string;
  readonly groups: Pick<GroupCoordinatorEvents, 'endTransaction'>;
  readonly partitions: Pick<HostedPartitions, 'endTransaction'>;
  readonly brokerId: number;
  /** Sends a marker to another broker. */
  readonly remote: Pick<RemoteMarkers, 'endTransaction'>;
  readonly image: () => MetadataImage;
}

export class TransactionMarkers implements MarkerWriter {
  readonly #options: TransactionMarkersOptions;

  constructor(options: TransactionMarkersOptions) {
    this.#options = options;
  }

  /** Writes the marker to a partition that this broker leads. Resolves with NONE once it is committed. */
  async endTransaction(partition: TopicPartition, end: TransactionEnd): Promise<ErrorName> {
    const { groupTopic, groups, partitions } = this.#options;
    if (!this.#exists(partition)) return 'UNKNOWN_TOPIC_OR_PARTITION';
    if (partition.topic !== groupTopic) return partitions.endTransaction(partition, end);
    const error = await groups.endTransaction(partition.partition, end);
    switch (error) {
      case 'COORDINATOR_NOT_AVAILABLE':
      case 'COORDINATOR_LOAD_IN_PROGRESS':
      case 'NOT_COORDINATOR':
        return 'NOT_LEADER_OR_FOLLOWER';
      default:
        return error;
    }
  }

  async write(partition: TopicPartition, end: TransactionEnd): Promise<MarkerResult> {
    const error = await this.#end(partition, end);
    switch (error) {
      case 'NONE':
        return 'written';
      case 'INVALID_PRODUCER_EPOCH':
      case 'TRANSACTION_COORDINATOR_FENCED':
        return 'fenced';
      case 'UNKNOWN_TOPIC_OR_PARTITION':
        // If the partition exists in the metadata, its leader may not have opened it yet, so the marker is retried.
        return this.#exists(partition) ? 'retry' : 'gone';
      default:
        return 'retry';
    }
  }

  #end(partition: TopicPartition, end: TransactionEnd): Promise<ErrorName> {
    const { image, brokerId, remote } = this.#options;
    const leader = image().topicsByName.get(partition.topic)?.partitions.get(partition.partition)?.leader ?? NO_LEADER;
    if (leader === brokerId || leader === NO_LEADER) return this.endTransaction(partition, end);
    return remote.endTransaction(leader, partition, end);
  }

  #exists({ topic, partition }: TopicPartition): boolean {
    return this.#options.image().topicsByName.get(topic)?.partitions.has(partition) === true;
  }
}
