/**
 * WriteTxnMarkers, key 27, versions 1-2: from transaction coordinators, and from `kafka-transactions abort`, which ends a
 * transaction that hangs in a partition.
 *
 * v1 flexible; v2 the transaction.version of the marker's producer.
 * Errors: INVALID_REQUEST (a marker of no producer); of a partition UNKNOWN_TOPIC_OR_PARTITION, NOT_LEADER_OR_FOLLOWER,
 * NOT_ENOUGH_REPLICAS, REQUEST_TIMED_OUT, INVALID_PRODUCER_EPOCH, TRANSACTION_COORDINATOR_FENCED, KAFKA_STORAGE_ERROR.
 */
import { type ErrorName, errorCode, KafkaError } from '../wire/errors.ts';
import { isSaturated } from '../wire/int64.ts';
import { NO_PRODUCER_ID } from '../wire/records/record-batch.ts';
import { writeTxnMarkersRequest, writeTxnMarkersResponse } from '../wire/schema/write-txn-markers.ts';
import type { Handler } from './handler.ts';

export interface WriteTxnMarkersServices {
  readonly markers: {
    /** Appends the marker as leader of the partition; NONE when it is committed. Never rejects. */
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

    async handle(request) {
      // In the log it would be the end of nobody's transaction, and what the partition knows of that producer.
      if (request.markers.some(({ producerId, producerEpoch }) => producerId === NO_PRODUCER_ID || producerEpoch < 0)) {
        throw new KafkaError('INVALID_REQUEST', 'A transaction marker needs a producer id and a producer epoch');
      }
      if (request.markers.some(({ producerId }) => isSaturated(producerId))) {
        throw new KafkaError('INVALID_REQUEST', 'The producer id of a marker must be below 2^53-1');
      }
      const markers = await Promise.all(
        request.markers.map(async ({ topics, transactionResult: committed, ...producer }) => {
          const end = { ...producer, committed };
          return { producerId: end.producerId, topics: await Promise.all(topics.map((topic) => endIn(topic, end))) };
        }),
      );
      // A marker for no partition at all has no answer, as in Kafka.
      return { markers: markers.filter(({ topics }) => topics.some(({ partitions }) => partitions.length > 0)) };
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

  async function endIn(
    { name, partitionIndexes }: { readonly name: string; readonly partitionIndexes: readonly number[] },
    end: Parameters<WriteTxnMarkersServices['markers']['endTransaction']>[1],
  ) {
    const partitions = await Promise.all(
      partitionIndexes.map(async (partitionIndex) => {
        const error = await services.markers.endTransaction({ topic: name, partition: partitionIndex }, end);
        return { partitionIndex, errorCode: errorCode(error) };
      }),
    );
    return { name, partitions };
  }
}
