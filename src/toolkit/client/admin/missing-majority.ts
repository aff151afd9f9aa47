/** Without a majority of the controllers, a broker serves its last metadata, and holds the requests that it must forward. */
import {
  listPartitionReassignmentsRequest,
  listPartitionReassignmentsResponse,
} from '../../../wire/schema/list-partition-reassignments.ts';
import { metadataRequest, metadataResponse } from '../../../wire/schema/metadata.ts';
import type { ClientSession } from '../client-session.ts';
import type { ClusterClient } from '../cluster-client.ts';
import { type LocatedPartition, type LogRange, logRanges, type OmitsPartition } from '../log-offsets.ts';
import { isRetriable } from '../request-errors.ts';

/** This is longer than an election takes. */
export const CONTROLLER_WAIT_MS = 5000;
/** A timer may fire slightly early by the monotonic clock. */
const TIMER_SLACK_MS = 100;
export const MISSING_MAJORITY =
  'The broker responds, but no active controller does. A majority of the controllers may be down.';
export const LAST_KNOWN_STATE = `${MISSING_MAJORITY} Leaders and ISRs are the last ones that the broker knows`;
/** Every release forwards this request to the controller, and it changes nothing. */
export const LIST_REASSIGNMENTS = {
  request: listPartitionReassignmentsRequest,
  response: listPartitionReassignmentsResponse,
};

/**
 * Runs a forwarded request that has a limit of CONTROLLER_WAIT_MS. Returns null if it was held although a broker responds.
 * The error does not show that, because it is the one of the last bootstrap address.
 */
export async function unlessControllerSilent<T>(client: ClusterClient, request: () => Promise<T>): Promise<T | null> {
  const { clock } = client.waits;
  const startMs = clock.monotonicMs();
  try {
    return await request();
  } catch (error) {
    const wasHeld = isRetriable(error) && clock.monotonicMs() - startMs >= CONTROLLER_WAIT_MS - TIMER_SLACK_MS;
    if (!wasHeld) throw error;
    const exchange = { request: metadataRequest, response: metadataResponse };
    await client.sendToAny(exchange, { body: { topics: [] }, timeoutMs: CONTROLLER_WAIT_MS });
    return null;
  }
}

export function lacksActiveController(client: ClusterClient): Promise<boolean> {
  const probe = () => client.sendToAny(LIST_REASSIGNMENTS, { body: { topics: [] }, timeoutMs: CONTROLLER_WAIT_MS });
  return unlessControllerSilent(client, probe).then(
    (response) => response === null,
    () => false,
  );
}

/** Like `logRanges`, but omits the partitions of leaders that are down if no controller can replace them. */
export async function reachableLogRanges(
  { client, warn }: ClientSession,
  partitions: readonly LocatedPartition[],
  omitsEnd: OmitsPartition,
): Promise<Map<string, LogRange>> {
  const failures: unknown[] = [];
  const requests = [...Map.groupBy(partitions, ({ leader }) => leader).values()].map((led) =>
    logRanges(client, led, omitsEnd).catch((error: unknown) => {
      if (!isRetriable(error)) throw error;
      failures.push(error);
      return [];
    }),
  );
  const ranges = new Map((await Promise.all(requests)).flatMap((each) => [...each]));
  if (failures.length === 0) return ranges;
  if (!(await lacksActiveController(client))) throw failures[0];
  warn?.(`${LAST_KNOWN_STATE}, and the offsets of leaders that do not serve are unknown.`);
  return ranges;
}
