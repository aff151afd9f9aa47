/** Lists the open transactions. The number of requests depends only on the number of brokers. */
import type { OpenTransaction, TransactionPartition } from '../../../public/transactions.ts';
import type { ClientSession } from '../../client-session.ts';
import type { ClusterClient } from '../../cluster-client.ts';
import { LATEST, type LocatedPartition, offsetsAt, partitionsOf } from '../../log-offsets.ts';
import { partitionName } from '../../phrases.ts';
import { coordinatedTransactions, isOpen, OPEN_STATES, STATE_TOPIC } from './coordinators.ts';
import { coordinatedKeys, diagnose } from './hanging.ts';
import { transactionKey, transactionsIn } from './partition-transactions.ts';

export function listTransactions({ client, clock }: ClientSession): Promise<OpenTransaction[]> {
  return client.retrying(async () => {
    const written = await transactionsIn(client, await blockedPartitions(client), { skipsUnreadable: true });
    const open = (await coordinatedTransactions(client, { stateFilters: OPEN_STATES })).filter(isOpen);
    const keys = coordinatedKeys(open);
    const suspects = written.filter((each) => !keys.has(transactionKey(each)));
    const orphans = (await diagnose(client, suspects)).filter(({ verdict }) => verdict === 'hanging');

    const nowMs = clock.nowMs();
    const ageSince = (timeMs: number): number | null => (timeMs < 0 ? null : Math.max(0, nowMs - timeMs));
    const starts = new Map(written.map((each) => [transactionKey(each), each.startOffset]));
    const coordinated = open.map(({ transactionalId, producerId, producerEpoch, topics, ...described }) => ({
      transactionalId,
      producerId,
      producerEpoch,
      state: described.transactionState,
      ageMs: ageSince(described.transactionStartTimeMs),
      timeoutMs: described.transactionTimeoutMs,
      partitions: topics
        .flatMap(({ topic, partitions }) => partitions.map((partition) => ({ topic, partition })))
        .map((each) => ({ ...each, startOffset: starts.get(transactionKey({ ...each, producerId })) ?? null }))
        .sort(byPartition),
    }));
    const byProducer = Map.groupBy(orphans, ({ producerId, producerEpoch }) => `${producerId} ${producerEpoch}`);
    const hanging = [...byProducer.values()].map((parts) => {
      const { transactionalId, producerId, producerEpoch } = parts[0]!;
      const ageMs = ageSince(parts.reduce((latest, { lastTimestampMs }) => Math.max(latest, lastTimestampMs), -1));
      const partitions = parts
        .map(({ topic, partition, startOffset }) => ({ topic, partition, startOffset }))
        .sort(byPartition);
      return { transactionalId, producerId, producerEpoch, state: 'Hanging', ageMs, timeoutMs: null, partitions };
    });
    return [...coordinated, ...hanging].sort(
      (a, b) => (b.ageMs ?? -1) - (a.ageMs ?? -1) || a.producerId - b.producerId,
    );
  });
}

/**
 * Returns the partitions whose last stable offset is below the high watermark. DescribeProducers for all partitions would
 * return every idempotent producer of the last day.
 */
async function blockedPartitions(client: ClusterClient): Promise<LocatedPartition[]> {
  const { topics } = await client.metadata(null);
  const partitions = topics
    .filter(({ name }) => name !== STATE_TOPIC && !client.isDenied('READ', 'TOPIC', name!))
    .flatMap(partitionsOf);
  // The ends are read first, so that a record that arrives in between does not make its partition look blocked.
  const ends = await offsetsAt(client, partitions, LATEST);
  const used = partitions.filter((each) => (ends.get(partitionName(each)) ?? 0) > 0);
  const stable = await offsetsAt(client, used, LATEST, 'read_committed');
  return used.filter((each) => (stable.get(partitionName(each)) ?? 0) < ends.get(partitionName(each))!);
}

function byPartition(a: TransactionPartition, b: TransactionPartition): number {
  return a.topic === b.topic ? a.partition - b.partition : a.topic < b.topic ? -1 : 1;
}
