/**
 * Redirects a consumer to an in-sync replica that is in the consumer's rack and has the fetch offset (KIP-392, Kafka's
 * RackAwareReplicaSelector). The leader serves the consumer itself if the leader is in that rack or there is no such
 * replica.
 */
import type { Offset } from '../base/flavor.ts';
import type { Partition } from './partition.ts';

export interface NearestReplicaQuery {
  /** The consumer's rack. */
  readonly rack: string;
  readonly fetchOffset: Offset;
  /** Returns a broker's rack, or null if the broker has no rack or this consumer cannot reach the broker. */
  readonly rackOf: (brokerId: number) => string | null;
}

/** Returns null if the leader should serve the fetch. */
export function nearestReplica(partition: Partition, query: NearestReplicaQuery): number | null {
  const { rack, fetchOffset, rackOf } = query;
  if (!partition.isLeader || rackOf(partition.state.leader) === rack) return null;
  let nearest: { readonly replica: number; readonly logEndOffset: Offset } | null = null;
  for (const replica of partition.state.isr) {
    const follower = partition.follower(replica);
    if (follower === undefined || rackOf(replica) !== rack) continue;
    const { logStartOffset, logEndOffset } = follower;
    if (logEndOffset < fetchOffset || logStartOffset > fetchOffset) continue;
    if (nearest === null || logEndOffset > nearest.logEndOffset) nearest = { replica, logEndOffset };
  }
  return nearest?.replica ?? null;
}
