/**
 * A reassignment in progress is described by three lists of brokers:
 *
 *     replicas            the target replicas, followed by those being removed
 *     addingReplicas      the new replicas, which must catch up first
 *     removingReplicas    the replicas that are removed once the new ones are in the ISR
 */
import type { PartitionImage } from '../metadata/metadata-image.ts';

export interface Reassignment {
  readonly replicas: readonly number[];
  readonly addingReplicas: readonly number[];
  readonly removingReplicas: readonly number[];
}

/**
 * Starts a reassignment to `target`, replacing any reassignment that is in progress. If `target` includes a replica
 * that the old reassignment was adding, that replica stays in `addingReplicas`. A later cancellation therefore still
 * restores the original assignment.
 *
 * Apache Kafka differs: if the new `addingReplicas` or `removingReplicas` is empty, Kafka keeps the old list. As a
 * result, Kafka may remove a replica that is in the target, or wait for a replica to catch up although that replica is
 * being removed.
 */
export function newReassignment(current: Reassignment, target: readonly number[]): Reassignment {
  const ascending = (a: number, b: number): number => a - b;
  const isNew = (replica: number): boolean =>
    current.addingReplicas.includes(replica) || !current.replicas.includes(replica);
  const removingReplicas = current.replicas.filter((replica) => !target.includes(replica)).sort(ascending);
  const addingReplicas = target.filter(isNew).sort(ascending);
  return { replicas: [...target, ...removingReplicas], addingReplicas, removingReplicas };
}

export function isReassigning({
  addingReplicas,
  removingReplicas,
}: Pick<Reassignment, 'addingReplicas' | 'removingReplicas'>): boolean {
  return addingReplicas.length > 0 || removingReplicas.length > 0;
}

/**
 * Returns the final replicas and ISR if a reassignment is in progress and can complete, and otherwise null. To
 * complete, all new replicas must be in the ISR. If the replication factor decreases, all remaining replicas must be in
 * the ISR.
 */
export function completedReassignment(
  reassignment: Reassignment,
  isr: readonly number[],
): { readonly replicas: readonly number[]; readonly isr: readonly number[] } | null {
  if (!isReassigning(reassignment)) return null;
  const { addingReplicas, removingReplicas } = reassignment;
  const stays = (replica: number): boolean => !removingReplicas.includes(replica);
  const replicas = reassignment.replicas.filter(stays);
  const remaining = isr.filter(stays);
  if (replicas.length === 0 || remaining.length === 0) return null;
  const awaited = addingReplicas.length < removingReplicas.length ? replicas : addingReplicas;
  return awaited.every((replica) => remaining.includes(replica)) ? { replicas, isr: remaining } : null;
}

/**
 * Returns the replicas and ISR after the reassignment is cancelled. If no original replica is in the ISR, one of them
 * is put into the ISR. That replica may lack acknowledged records, so `unclean` is true. The exception is an empty ISR
 * with an original replica in the ELR (KIP-966): that replica stays eligible, and the cancellation is clean.
 */
export function revertedReassignment(partition: PartitionImage): {
  readonly replicas: readonly number[];
  readonly isr: readonly number[];
  readonly unclean: boolean;
} {
  const isOld = (replica: number): boolean => !partition.addingReplicas.includes(replica);
  const replicas = partition.replicas.filter(isOld);
  const isr = partition.isr.filter(isOld);
  const isEligible = partition.isr.length === 0 && partition.elr.some(isOld);
  return isr.length > 0 || isEligible
    ? { replicas, isr, unclean: false }
    : { replicas, isr: replicas.slice(0, 1), unclean: true };
}
