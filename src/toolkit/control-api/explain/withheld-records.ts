/** Below `min.insync.replicas`, a leader still accepts records with `acks=1`, but its high watermark stops (KIP-966). */

import { partitionName } from '../../client/phrases.ts';
import { unlessUnreachable } from '../../client/request-errors.ts';
import type { NodeOperation } from '../link/cluster-links.ts';
import type { Session } from '../session.ts';
import { CALL_TIMEOUT_MS } from './evidence.ts';
import type { PartitionCase, WithheldRecords } from './group-case.ts';

export const readWithheld: NodeOperation<null, WithheldRecords[]> = {
  name: 'explain.withheld',
  run: (node) =>
    [...node.partitions.online()].flatMap((partition) => {
      if (!partition.isLeader || partition.hasEnoughInSyncReplicas) return [];
      const count = partition.log.logEndOffset - partition.highWatermark;
      const minIsr = partition.effectiveMinInsyncReplicas;
      return count > 0 ? { name: partitionName(partition), isrSize: partition.state.isr.length, minIsr, count } : [];
    }),
};

export async function withheldRecords(
  { cluster }: Session,
  partitions: readonly PartitionCase[],
): Promise<WithheldRecords[]> {
  const { topicsByName } = cluster.home.image();
  const leaders = new Set(
    partitions.flatMap(({ topic, partition, endOffset }) => {
      const state = topicsByName.get(topic)?.partitions.get(partition);
      return endOffset !== null && state && state.isr.length < state.replicas.length ? state.leader : [];
    }),
  );
  const results = await Promise.all(
    [...leaders].map((leader) => cluster.call(leader, readWithheld, null, CALL_TIMEOUT_MS).catch(unlessUnreachable)),
  );
  const withheld = new Map(results.flatMap((result) => result ?? []).map((each) => [each.name, each]));
  return partitions.flatMap(({ name }) => withheld.get(name) ?? []);
}
