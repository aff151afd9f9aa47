/** Looks up the offsets of many partitions, and tolerates the failure of some of them. */
import { groupedBy } from '../../base/grouped-by.ts';
import { errorName } from '../../wire/errors.ts';
import { listOffsetsRequest, listOffsetsResponse } from '../../wire/schema/list-offsets.ts';
import { ISOLATION_LEVELS, type LocatedPartition } from '../admin/log-offsets.ts';
import type { ClusterClient } from '../cluster-client.ts';
import type { Isolation } from '../records/partition-requests.ts';
import { isRetriable } from '../request-errors.ts';

/** The wait for a broker that accepts connections but does not respond. */
export const LEADER_TIMEOUT_MS = 5000;
const CONSUMER_REPLICA_ID = -1;

export interface LeaderOffsets {
  /** The offset is -1 if no record is recent enough. A partition that failed is absent. */
  readonly offsets: ReadonlyMap<LocatedPartition, number>;
  readonly unreachable: readonly number[];
}

export async function leaderOffsets(
  client: ClusterClient,
  partitions: readonly LocatedPartition[],
  timestamp: number,
  isolation: Isolation = 'read_uncommitted',
): Promise<LeaderOffsets> {
  const offsets = new Map<LocatedPartition, number>();
  const unreachable: number[] = [];
  const requests = [...groupedBy(partitions, ({ leader }) => leader)].map(async ([leader, led]) => {
    if (leader === null) return;
    const byTopic = groupedBy(led, ({ topic }) => topic);
    const topics = [...byTopic].map(([name, ofTopic]) => ({
      name,
      partitions: ofTopic.map(({ partition }) => ({ partitionIndex: partition, timestamp })),
    }));
    const body = { replicaId: CONSUMER_REPLICA_ID, isolationLevel: ISOLATION_LEVELS[isolation], topics };
    const exchange = { request: listOffsetsRequest, response: listOffsetsResponse };
    const response = await nullIfRetriable(client.send(leader, exchange, { body, timeoutMs: LEADER_TIMEOUT_MS }));
    if (response === null) unreachable.push(leader);
    for (const { name, partitions: results } of response?.body.topics ?? []) {
      const located = new Map(byTopic.get(name)?.map((each) => [each.partition, each]));
      for (const { partitionIndex, errorCode, offset } of results) {
        if (errorName(errorCode) === 'NONE') offsets.set(located.get(partitionIndex)!, offset);
      }
    }
  });
  await Promise.all(requests);
  return { offsets, unreachable };
}

export function nullIfRetriable<Result>(request: Promise<Result>): Promise<Result | null> {
  return request.catch((error: unknown) => {
    if (isRetriable(error)) return null;
    throw error;
  });
}
