/** Lists the groups of all coordinators. Unlike FindCoordinator, ListGroups never creates `__consumer_offsets`. */

import { listGroupsRequest, listGroupsResponse } from '../../../wire/schema/list-groups.ts';
import type { GroupSummary } from '../../public/groups.ts';
import { inBatches } from '../batches.ts';
import type { ClusterClient } from '../cluster-client.ts';
import { assertSuccess } from '../request-errors.ts';

interface ListedGroup {
  readonly summary: GroupSummary;
  readonly coordinator: number;
}

export async function listGroups(client: ClusterClient): Promise<GroupSummary[]> {
  const listed = await listGroupsWithCoordinators(client);
  return listed.map(({ summary }) => summary).sort((a, b) => (a.id < b.id ? -1 : 1));
}

/** With `onFailure`, a broker that fails is left out, unless that function throws. */
export async function listGroupsWithCoordinators(
  client: ClusterClient,
  onFailure?: (nodeId: number, error: unknown) => void,
): Promise<ListedGroup[]> {
  // While a coordinator moves, two brokers may list the same group.
  const groups = new Map<string, ListedGroup>();
  const { brokers } = await client.metadata([]);
  const requests = brokers.map(async ({ nodeId }) => {
    const exchange = { request: listGroupsRequest, response: listGroupsResponse };
    const { body } = await client.send(nodeId, exchange, { body: {} });
    assertSuccess(`list the groups of broker ${nodeId}`, body);
    for (const { groupId: id, groupType, groupState, protocolType } of body.groups) {
      // The response has no type before version 5, and no state before version 4.
      const summary = { id, type: groupType.toLowerCase() || 'classic', protocolType, state: groupState || 'Unknown' };
      groups.set(id, { summary, coordinator: nodeId });
    }
  });
  await Promise.all(
    onFailure
      ? requests.map((each, index) => each.catch((error) => onFailure(brokers[index]!.nodeId, error)))
      : requests,
  );
  return [...groups.values()];
}

export interface ListedBatch {
  readonly coordinator: number;
  readonly summaries: readonly GroupSummary[];
}

export function* batchesByCoordinator(listed: readonly ListedGroup[]): Generator<ListedBatch> {
  for (const [coordinator, ofBroker] of Map.groupBy(listed, (each) => each.coordinator))
    for (const summaries of inBatches(ofBroker.map(({ summary }) => summary))) yield { coordinator, summaries };
}
