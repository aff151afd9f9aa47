/**
 * WriteTxnMarkers, key 27, versions 1-2: sent by transaction coordinators, and by `kafka-transactions abort` to end a
 * hanging transaction.
 *
 * Version 1 is flexible. Version 2 adds the transaction.version of each marker's producer.
 * Errors: The request fails with INVALID_REQUEST if a marker has no valid producer id. A partition can fail with
 * UNKNOWN_TOPIC_OR_PARTITION, NOT_LEADER_OR_FOLLOWER, NOT_ENOUGH_REPLICAS, REQUEST_TIMED_OUT, INVALID_PRODUCER_EPOCH,
 * TRANSACTION_COORDINATOR_FENCED or KAFKA_STORAGE_ERROR.
 */

import { allTimeSliced } from '../base/all-time-sliced.ts';
import type { SliceBudget } from '../base/steps.ts';
import { CLUSTER_RESOURCE_NAME } from '../security/authorization/acl-types.ts';
import type { ValueOf } from '../wire/codec.ts';
import { type ErrorName, errorCode, KafkaError } from '../wire/errors.ts';
import { isSaturated } from '../wire/int64.ts';
import { NO_PRODUCER_ID } from '../wire/records/record-batch.ts';
import { writeTxnMarkersRequest, writeTxnMarkersResponse } from '../wire/schema/write-txn-markers.ts';
import type { Handler } from './handler.ts';
import { perItem } from './pipeline/access.ts';
import { holdsOnCluster } from './shared/item-access.ts';

type Marker = ValueOf<typeof writeTxnMarkersRequest>['markers'][number];

export interface WriteTxnMarkersServices {
  readonly timeBudget: SliceBudget;
  readonly markers: {
    /** Appends the marker as the partition's leader. Resolves with NONE once it is committed, and never rejects. */
    endTransaction(
      partition: { readonly topic: string; readonly partition: number },
      end: {
        readonly producerId: number;
        readonly producerEpoch: number;
        readonly coordinatorEpoch: number;
        readonly committed: boolean;
        readonly transactionVersion: number;
      },
    ): Promise<ErrorName>;
  };
}

export function writeTxnMarkersHandler(
  services: WriteTxnMarkersServices,
): Handler<typeof writeTxnMarkersRequest, typeof writeTxnMarkersResponse> {
  return {
    request: writeTxnMarkersRequest,
    exemptFromQuota: true,
    response: writeTxnMarkersResponse,
    access: [perItem('ALTER', 'CLUSTER'), perItem('CLUSTER_ACTION', 'CLUSTER')],

    async handle(request, { permissions }) {
      // Either permission is sufficient: Alter for an operator who aborts a transaction, or ClusterAction for a
      // transaction coordinator.
      if (
        !holdsOnCluster(permissions, 'ALTER') &&
        !permissions.allows('CLUSTER_ACTION', 'CLUSTER', CLUSTER_RESOURCE_NAME)
      ) {
        throw new KafkaError('CLUSTER_AUTHORIZATION_FAILED');
      }
      // A marker without a valid producer id and epoch is rejected. It would not end any transaction, and it would add
      // an invalid entry to the partition's producer state.
      if (request.markers.some(({ producerId, producerEpoch }) => producerId === NO_PRODUCER_ID || producerEpoch < 0)) {
        throw new KafkaError('INVALID_REQUEST', 'A transaction marker needs a producer id and a producer epoch');
      }
      if (request.markers.some(({ producerId }) => isSaturated(producerId))) {
        throw new KafkaError('INVALID_REQUEST', 'The producer id of a marker must be below 2^53-1');
      }
      const ended = await allTimeSliced(request.markers, services.timeBudget, endMarker);
      // As in Kafka, a marker without partitions is omitted from the response.
      return { markers: ended.filter(({ topics }) => topics.some(({ partitions }) => partitions.length > 0)) };
    },

    failed: (request, error) => ({
      markers: request.markers.map(({ producerId, topics }) => ({
        producerId,
        topics: topics.map(({ name, partitionIndexes }) => ({
          name,
          partitions: partitionIndexes.map((partitionIndex) => ({ partitionIndex, errorCode: errorCode(error) })),
        })),
      })),
    }),
  };

  /** Starts one partition after the other, so that a long marker yields to the event loop. */
  async function endMarker({ topics, transactionResult: committed, ...producer }: Marker) {
    const end = { ...producer, committed };
    const all = topics.flatMap(({ name, partitionIndexes }) =>
      partitionIndexes.map((partition) => ({ topic: name, partition })),
    );
    const errors = await allTimeSliced(all, services.timeBudget, async (each) =>
      services.markers.endTransaction(each, end),
    );
    let next = 0;
    const results = topics.map(({ name, partitionIndexes }) => ({
      name,
      partitions: partitionIndexes.map((partitionIndex) => ({ partitionIndex, errorCode: errorCode(errors[next++]!) })),
    }));
    return { producerId: end.producerId, topics: results };
  }
}
