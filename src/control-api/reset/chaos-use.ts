/** Lets a reset skip its steps for chaos, and the loading of their code, in a cluster that has never run chaos. */
import { type ClusterLinks, callReachable, type NodeOperation } from '../link/cluster-links.ts';
import { STEP_TIMEOUT_MS } from './step-waits.ts';

export class ChaosUse {
  /** Whether this broker has directed a run or taken part in one. */
  isUsed = false;

  close(): void {}
}

export const readChaosUse: NodeOperation<null, boolean> = {
  name: 'reset.chaosUse',
  worksWhilePaused: true,
  run: (node) => node.service(ChaosUse).isUsed,
};

export async function hasUsedChaos(cluster: ClusterLinks): Promise<boolean> {
  return (await callReachable(cluster, readChaosUse, null, STEP_TIMEOUT_MS)).includes(true);
}
