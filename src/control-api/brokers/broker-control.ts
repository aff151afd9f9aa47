/** What the control API needs from the owner of a local cluster, which is the embedding program or the supervisor. */
import type { LocalState } from '../../public/cluster.ts';

export type BrokerAction = 'kill' | 'restart' | 'pause' | 'isolate' | 'heal';

export interface BrokerControl {
  /** Resolves when the change is complete. Rejects with an OttlaError. */
  change(nodeId: number, action: BrokerAction): Promise<void>;
  /** Returns null if the cluster has no such broker. */
  stateOf(nodeId: number): LocalState | null;
}
