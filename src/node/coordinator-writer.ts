/** The partitions of the internal topics as the coordinators write to them, with a warning when too few replicas are in sync. */

import type { Clock } from '../base/clock.ts';
import type { EventSink } from '../base/event-log.ts';
import { TRANSACTION_STATE_TOPIC } from '../coordinator/transaction/transaction-coordinator.ts';
import type { MetadataImage } from '../metadata/metadata-image.ts';
import { CoordinatorPartitions } from '../replication/coordinator-partitions.ts';
import type { PartitionLookup } from '../replication/partition-lookup.ts';

export function newCoordinatorWriter(
  { partitions, image }: { readonly partitions: PartitionLookup; readonly image: () => MetadataImage },
  { clock, events }: { readonly clock: Clock; readonly events: EventSink },
): CoordinatorPartitions {
  return new CoordinatorPartitions(partitions, clock, ({ topic, partition, state, effectiveMinInsyncReplicas }) => {
    const liveCount = state.replicas.filter((brokerId) => image().brokers.get(brokerId)?.fenced === false).length;
    // Replicas on live brokers are catching up, as after every restart of a cluster, and clients retry meanwhile.
    if (liveCount >= effectiveMinInsyncReplicas) return;
    const isrSize = state.isr.length;
    // The broker's setting is copied into this topic's config when the topic is created, and has no effect afterwards.
    const [users, forNewCluster] =
      topic === TRANSACTION_STATE_TOPIC
        ? ['transactions', ` (transaction.state.log.min.isr=${isrSize} for a new cluster)`]
        : ['consumer groups', ''];
    events.report({
      kind: 'internal-topic-unavailable',
      message:
        `${users} cannot work: ${topic} needs ${effectiveMinInsyncReplicas} in-sync replicas, but has ${isrSize}. ` +
        `Start the missing brokers, or set min.insync.replicas=${isrSize} on the topic${forNewCluster}`,
      fields: { topic, partition, error: 'NOT_ENOUGH_REPLICAS', setting: 'min.insync.replicas' },
      repeatKey: topic,
    });
  });
}
