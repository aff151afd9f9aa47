/** Reads the open transactions from the producer state of the partitions' leaders. */
import { clampLong } from '../../../../base/long.ts';
import type { TopicPartition } from '../../../../base/topic-partition.ts';
import { errorName } from '../../../../wire/errors.ts';
import { describeProducersRequest, describeProducersResponse } from '../../../../wire/schema/describe-producers.ts';
import type { ClusterClient } from '../../cluster-client.ts';
import type { LocatedPartition } from '../../log-offsets.ts';
import { partitionName } from '../../phrases.ts';
import { partitionError } from '../../request-errors.ts';

export interface PartitionTransaction extends TopicPartition {
  readonly leader: number;
  readonly producerId: number;
  readonly producerEpoch: number;
  readonly coordinatorEpoch: number;
  readonly startOffset: number;
  readonly lastTimestampMs: number;
}

/** A producer has at most one open transaction in a partition, so this identifies it. */
export function transactionKey(transaction: TopicPartition & { readonly producerId: number }): string {
  return `${transaction.producerId} ${partitionName(transaction)}`;
}

/** With `skipsUnreadable`, a partition that has no leader or that the caller may not read is left out. */
export async function transactionsIn(
  client: ClusterClient,
  partitions: readonly LocatedPartition[],
  { skipsUnreadable = false } = {},
): Promise<PartitionTransaction[]> {
  const action = (partition: TopicPartition): string => `describe the producers of ${partitionName(partition)}`;
  const requests = [...Map.groupBy(partitions, ({ leader }) => leader)].map(async ([leader, led]) => {
    if (leader === null) {
      if (skipsUnreadable) return [];
      throw partitionError(action(led[0]!), 'LEADER_NOT_AVAILABLE');
    }
    const topics = [...Map.groupBy(led, ({ topic }) => topic)].map(([name, ofTopic]) => ({
      name,
      partitionIndexes: [...new Set(ofTopic.map(({ partition }) => partition))],
    }));
    const exchange = { request: describeProducersRequest, response: describeProducersResponse };
    const { body } = await client.send(leader, exchange, { body: { topics } });
    return body.topics.flatMap(({ name: topic, partitions: results }) =>
      results.flatMap(({ partitionIndex: partition, errorCode, activeProducers }) => {
        const error = errorName(errorCode);
        if (skipsUnreadable && error === 'TOPIC_AUTHORIZATION_FAILED') return [];
        if (error !== 'NONE') throw partitionError(action({ topic, partition }), error);
        return activeProducers
          .filter(({ currentTxnStartOffset }) => currentTxnStartOffset >= 0)
          .map(({ producerId, producerEpoch, coordinatorEpoch, currentTxnStartOffset, lastTimestamp }) => ({
            topic,
            partition,
            leader,
            producerId,
            producerEpoch,
            coordinatorEpoch,
            startOffset: currentTxnStartOffset,
            lastTimestampMs: clampLong(lastTimestamp),
          }));
      }),
    );
  });
  return (await Promise.all(requests)).flat();
}
