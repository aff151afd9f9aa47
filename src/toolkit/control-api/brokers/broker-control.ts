/** What the control API needs from the owner of a local cluster, which is the embedding program or the supervisor. */

import type { LocalState } from '../../public/cluster.ts';
import type { SnapshotChange } from '../reset/startup-state.ts';

/** `recover` starts a broker that is down, and heals any other. Unlike `restart`, it can be repeated without effect. */
export type BrokerAction = 'kill' | 'restart' | 'pause' | 'isolate' | 'heal' | 'recover';

export interface RelayLink {
  call<Result>(operation: { readonly name: string }, args: unknown, timeoutMs?: number): Promise<Result>;
}

export interface BrokerControl {
  /** Resolves when the change is complete. Rejects with an OttlaError. */
  change(nodeId: number, action: BrokerAction): Promise<void>;
  /** Returns null if the cluster has no such broker. */
  stateOf(nodeId: number): LocalState | null;
  /** Passes the change to an owner in another process. The brokers of an embedded cluster share their snapshots. */
  keepSnapshot?(change: SnapshotChange): Promise<void>;
  /**
   * Returns a link to a broker's process that does not use the broker's listeners. An embedded cluster needs none. A fenced
   * broker's process may be suspended, so it counts as ended if it does not respond soon.
   */
  relayTo?(nodeId: number, broker: { isFenced: boolean }): RelayLink;
}
