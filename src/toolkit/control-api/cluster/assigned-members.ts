/** Collects the members' assignments for `ottla.fetch.max.wait.ms`, because any broker may coordinate a reader's group. */
import type { AssignedMember } from '../../../coordinator/group/member-assignments.ts';
import type { NodeOperation, TestkitNode } from '../link/cluster-links.ts';

const TIMEOUT_MS = 1000;

export const listAssignedMembers: NodeOperation<null, AssignedMember[]> = {
  name: 'cluster.assignedMembers',
  run: (node) => node.groups.listAssignedMembers(node.image()),
};

/** Leaves out the members of a broker that does not respond. Their fetches then wait as they do on Kafka. */
export async function assignedMembers({ cluster }: TestkitNode): Promise<AssignedMember[]> {
  const calls = cluster.brokerIds().map((nodeId) => cluster.call(nodeId, listAssignedMembers, null, TIMEOUT_MS));
  return (await Promise.allSettled(calls)).flatMap((call) => (call.status === 'fulfilled' ? call.value : []));
}
