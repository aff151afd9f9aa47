/** Lets a reset skip its steps for chaos, and the loading of their code, in a cluster that has never run chaos. */
import { type ClusterLinks, callReachable, type NodeOperation } from '../link/cluster-links.ts';
import { STEP_TIMEOUT_MS } from './step-waits.ts';

export class ChaosUse {
  /** Whether this broker has directed a run or taken part in one. */
  isUsed = false;
}

export const readChaosUse: NodeOperation<null, boolean> = {
  name: 'reset.chaosUse',
  worksWhileDown: true,
  run: (node) => node.lasting(ChaosUse).isUsed,
};

export async function hasUsedChaos(cluster: ClusterLinks): Promise<boolean> {
  return (await callReachable(cluster, readChaosUse, null, STEP_TIMEOUT_MS)).includes(true);
}
