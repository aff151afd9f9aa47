/**
 * Finds the transactions that are open in a partition although no coordinator will end them (KIP-664).
 *
 * A coordinator knows of a partition from before a transaction's first record until after its marker. So if a transaction
 * is open at the same offset both before and after its coordinator denies it, it hangs, however young it is.
 */

import type { ClusterClient } from '../../cluster-client.ts';
import { type CoordinatedTransaction, isOpen } from './coordinators.ts';
import { type PartitionTransaction, transactionKey, transactionsIn } from './partition-transactions.ts';
import { lookUpProducers } from './producer-lookup.ts';

export interface Diagnosis extends PartitionTransaction {
  readonly transactionalId: string | null;
  /** It is `unknown` if the producer may belong to a coordinator that is down, or to an ID that the caller cannot see. */
  readonly verdict: 'hanging' | 'coordinated' | 'ended' | 'unknown';
}

/** Returns the keys of the partitions in which the coordinators will write a marker. */
export function coordinatedKeys(transactions: readonly CoordinatedTransaction[]): Set<string> {
  const keysOf = ({ producerId, topics }: CoordinatedTransaction): string[] =>
    topics.flatMap(({ topic, partitions }) =>
      partitions.map((partition) => transactionKey({ producerId, topic, partition })),
    );
  return new Set(transactions.filter(isOpen).flatMap(keysOf));
}

export async function diagnose(client: ClusterClient, suspects: readonly PartitionTransaction[]): Promise<Diagnosis[]> {
  if (suspects.length === 0) return [];
  const { known, isComplete } = await lookUpProducers(client, new Set(suspects.map(({ producerId }) => producerId)));
  const ids = new Map(known.map(({ producerId, transactionalId }) => [producerId, transactionalId]));
  const coordinated = coordinatedKeys(known);
  const starts = new Map(
    (await transactionsIn(client, suspects)).map((each) => [transactionKey(each), each.startOffset]),
  );
  const verdictOf = (suspect: PartitionTransaction): Diagnosis['verdict'] => {
    if (starts.get(transactionKey(suspect)) !== suspect.startOffset) return 'ended';
    if (coordinated.has(transactionKey(suspect))) return 'coordinated';
    return ids.has(suspect.producerId) || isComplete ? 'hanging' : 'unknown';
  };
  return suspects.map((each) => ({
    ...each,
    transactionalId: ids.get(each.producerId) ?? null,
    verdict: verdictOf(each),
  }));
}
