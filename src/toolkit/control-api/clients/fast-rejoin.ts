/** Implements `ottla.fast.rejoin.enable`: after a join, it removes the group's members whose clients have ended. */
import { ClientPresence, memberKey } from '../../../apis/pipeline/client-presence.ts';
import { ConnectionHistory } from '../../../apis/pipeline/connection-history.ts';
import { pause } from '../../../base/abortable-waits.ts';
import { ClientGate } from '../faults/client-gate.ts';
import type { NodeOperation, TestkitNode } from '../link/cluster-links.ts';

/** The time for a live client to reconnect, as kafka-go does at every rebalance. */
const GRACE_MS = 500;
/** The connections of a process that ends are closed within this time of each other. */
const TOGETHER_MS = 100;
/** The longest that live clients were seen to stay away after a broker had cut a connection. */
const BACKOFF_MS = 10_000;
const POLL_MS = 100;
const REMEMBERED_MAX = 1000;

/**
 * Whether this broker has a reason to think that the member's client is alive. Fetches do not name their member, so an
 * open connection with its client ID and address counts as the member's, unless another member uses it, it is newer than
 * the member's departure (a restart), or another such connection ended together with the member's (a process ended).
 */
export const mayBeAlive: NodeOperation<{ key: string; client: string; leftAtMs: number }, boolean> = {
  name: 'clients.mayBeAlive',
  run(node, { key, client, leftAtMs }) {
    // A fault or a reset can make a live client close its connections.
    const gate = node.interception.interceptor;
    if (gate instanceof ClientGate && (gate.faults ?? gate.chaos ?? ClientGate.endOfHolds(node)) !== undefined)
      return true;
    const presence = node.lasting(ClientPresence);
    const own = presence.usesOf(key).map(({ fate }) => fate);
    if (own.some(({ closedBy }) => closedBy === null)) return true;
    let hasOpen = false;
    let hasEnded = false;
    for (const [fate, seen] of node.lasting(ConnectionHistory).seen) {
      if (seen.client !== client || seen.sinceMs > leftAtMs) continue;
      const afterMs = (fate.closedAtMs ?? Infinity) - leftAtMs;
      if (fate.closedBy === 'broker' && afterMs > -BACKOFF_MS) return true;
      if (presence.memberConnections.has(fate) && (own.length < 2 || !own.includes(fate))) continue;
      hasOpen ||= fate.closedBy === null;
      hasEnded ||= fate !== own[0] && Math.abs(afterMs) <= TOGETHER_MS;
    }
    return hasOpen && !hasEnded;
  },
};

export class FastRejoin {
  readonly #node: TestkitNode;
  /** The time until which each group is checked. */
  readonly #watched = new Map<string, number>();
  #removed: readonly string[] = [];
  #isRunning = false;

  constructor(node: TestkitNode) {
    this.#node = node;
  }

  joined(groupId: string): void {
    this.#watched.set(groupId, this.#node.clock.monotonicMs() + 2 * GRACE_MS);
    if (!this.#isRunning) void this.#run();
  }

  hasRemoved(groupId: string, memberId: string): boolean {
    return this.#removed.includes(memberKey(groupId, memberId));
  }

  close(): void {
    this.#watched.clear();
  }

  async #run(): Promise<void> {
    const { clock, timer, stopped, groups, logger } = this.#node;
    this.#isRunning = true;
    while (this.#watched.size > 0) {
      const startMs = clock.monotonicMs();
      try {
        await pause({ timer, signal: stopped }, POLL_MS);
        for (const groupId of this.#watched.keys()) {
          for (const memberId of await groups.dynamicMemberIds(groupId)) await this.#removeIfDead(groupId, memberId);
        }
      } catch (error) {
        // A broker that does not respond may have a connection of the client, so the session timeout decides.
        if (!stopped.aborted) logger.debug('could not check for disconnected members', { error: String(error) });
      }
      for (const [groupId, untilMs] of this.#watched) if (untilMs <= startMs) this.#watched.delete(groupId);
    }
    this.#isRunning = false;
  }

  async #removeIfDead(groupId: string, memberId: string): Promise<void> {
    const { clock, cluster, groups } = this.#node;
    const key = memberKey(groupId, memberId);
    const leftAtMs = this.#leftAtMs(key);
    if (leftAtMs === null || clock.nowMs() - leftAtMs < GRACE_MS) return;
    const args = { key, client: this.#node.lasting(ClientPresence).usesOf(key)[0]!.client, leftAtMs };
    const doubts = await Promise.all(cluster.memberIds().map((nodeId) => cluster.call(nodeId, mayBeAlive, args)));
    if (doubts.includes(true) || this.#leftAtMs(key) !== leftAtMs) return;
    this.#removed = [...this.#removed.slice(1 - REMEMBERED_MAX), key];
    await groups.expireMember(groupId, memberId, 'disconnected');
  }

  /** Returns null unless the member has used this broker, and has itself closed each connection that it used. */
  #leftAtMs(key: string): number | null {
    const uses = this.#node.lasting(ClientPresence).usesOf(key);
    if (uses.length === 0 || uses.some(({ fate }) => fate.closedBy !== 'client')) return null;
    return Math.max(...uses.map(({ fate }) => fate.closedAtMs ?? Infinity));
  }
}
