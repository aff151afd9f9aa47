import { type ClusterLinks, callAll, type NodeOperation } from '../link/cluster-links.ts';
import { ClientGate } from './client-gate.ts';

export const clearFaults: NodeOperation<null, null> = {
  name: 'faults.clear',
  run(node) {
    node.service(ClientGate).faults = null;
    return null;
  },
};

/**
 * Removes all faults of the cluster. The requests that they held or delayed continue at once. A reset must therefore
 * call this before it holds the clients, or those requests would be applied after the reset.
 */
export async function removeAllFaults(cluster: ClusterLinks): Promise<void> {
  await callAll(cluster, clearFaults, null);
}
