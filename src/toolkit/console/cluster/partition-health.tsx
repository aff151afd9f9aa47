import type { JSX } from 'preact';
import type { PartitionState } from '../../public/cluster.ts';
import { broker } from '../shell/broker.ts';
import { Badge } from '../ui/layout.tsx';

type Replication = Pick<PartitionState, 'leader' | 'replicas' | 'isr'>;

/** From the worst to the best. */
export const HEALTH_ORDER = ['no leader', 'under-replicated', 'unknown', 'in sync'] as const;
export type Health = (typeof HEALTH_ORDER)[number];

export function healthOf({ leader, replicas, isr }: Replication): Health {
  // Only a controller can replace a dead leader or shrink an ISR.
  if (broker.value?.hasQuorum === false) return 'unknown';
  if (leader === null) return 'no leader';
  return isr.length < replicas.length ? 'under-replicated' : 'in sync';
}

export function severityOf(partition: Replication): number {
  return HEALTH_ORDER.indexOf(healthOf(partition));
}

export function healthCell(partition: Replication): JSX.Element {
  const health = healthOf(partition);
  if (health === 'in sync') return <span class="muted">{health}</span>;
  return <Badge tone={health === 'no leader' ? 'bad' : 'warn'}>{health}</Badge>;
}
