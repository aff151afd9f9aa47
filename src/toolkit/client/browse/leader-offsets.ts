/** Looks up the offsets of many partitions, and tolerates the failure of some of them. */

import type { ClusterClient } from '../cluster-client.ts';
import type { LocatedPartition } from '../log-offsets.ts';
import { sendListOffsets } from '../log-offsets.ts';
import type { Isolation } from '../records/partition-requests.ts';
import { isRetriable } from '../request-errors.ts';

/** The wait for a broker that accepts connections but does not respond. */
export const LEADER_TIMEOUT_MS = 5000;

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
  const requests = [...Map.groupBy(partitions, ({ leader }) => leader)].map(async ([leader, led]) => {
    if (leader === null) return;
    const query = { timestamp, isolation, timeoutMs: LEADER_TIMEOUT_MS };
    const results = await nullIfRetriable(sendListOffsets(client, leader, led, query));
    if (results === null) unreachable.push(leader);
    for (const { located, errorCode, offset } of results ?? []) if (errorCode === 0) offsets.set(located, offset);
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
