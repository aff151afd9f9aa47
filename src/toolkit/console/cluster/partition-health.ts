import type { PartitionState } from '../../public/cluster.ts';

/** From the worst to the best. */
export const HEALTH_ORDER = ['no leader', 'under-replicated', 'in sync'] as const;
export type Health = (typeof HEALTH_ORDER)[number];

export function healthOf({ leader, replicas, isr }: PartitionState): Health {
  if (leader === null) return 'no leader';
  return isr.length < replicas.length ? 'under-replicated' : 'in sync';
}

export function severityOf(partition: PartitionState): number {
  return HEALTH_ORDER.indexOf(healthOf(partition));
}
