/**
 * Routes transaction markers. A marker for a partition that this broker leads is appended locally, and the others are
 * sent to their leaders. Markers for `__consumer_offsets` go through the group coordinator, which commits or discards
 * the transaction's offsets.
 */

import type { Clock } from '../base/clock.ts';
import type { Logger } from '../base/logger.ts';
import { RETRY_WARNING_MS, RetryWatch } from '../base/retry-watch.ts';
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
  readonly remote: Pick<RemoteMarkers, 'endTransaction' | 'networkErrorOf'>;
  readonly image: () => MetadataImage;
  readonly clock: Clock;
  readonly logger: Logger;
}

export class TransactionMarkers implements MarkerWriter {
  readonly #options: TransactionMarkersOptions;
  readonly #retries = new RetryWatch();
  /** When each transaction's first marker failed. All of its markers begin together, and are retried until written. */
  readonly #failingSinceMs = new WeakMap<TransactionEnd, number>();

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
    const { image, brokerId, remote } = this.#options;
    const leaderId =
      image().topicsByName.get(partition.topic)?.partitions.get(partition.partition)?.leader ?? NO_LEADER;
    const isRemote = leaderId !== brokerId && leaderId !== NO_LEADER;
    const error = await (isRemote
      ? remote.endTransaction(leaderId, partition, end)
      : this.endTransaction(partition, end));

    if (error === 'NONE') return 'written';
    if (error === 'INVALID_PRODUCER_EPOCH' || error === 'TRANSACTION_COORDINATOR_FENCED') return 'fenced';
    // If the partition exists in the metadata, its leader may not have opened it yet, so the marker is retried.
    if (error === 'UNKNOWN_TOPIC_OR_PARTITION' && !this.#exists(partition)) return 'gone';
    this.#failed({ ...partition, leaderId }, end, leaderId === NO_LEADER ? 'LEADER_NOT_AVAILABLE' : error);
    return 'retry';
  }

  #failed(target: TopicPartition & { readonly leaderId: number }, end: TransactionEnd, error: ErrorName): void {
    const { clock, logger, remote } = this.#options;
    const nowMs = clock.monotonicMs();
    const sinceMs = this.#failingSinceMs.getOrInsert(end, nowMs);
    if (!this.#retries.shouldWarn(`${target.leaderId} ${error}`, { sinceMs, nowMs })) return;

    logger.warn(`writing a transaction marker has failed for ${RETRY_WARNING_MS / 1000} s; still retrying`, {
      ...target,
      producerId: end.producerId,
      error: (error === 'NETWORK_EXCEPTION' ? remote.networkErrorOf(target.leaderId) : undefined) ?? error,
    });
  }

  #exists({ topic, partition }: TopicPartition): boolean {
    return this.#options.image().topicsByName.get(topic)?.partitions.has(partition) === true;
  }
}
