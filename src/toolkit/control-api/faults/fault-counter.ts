/**
 * Counts the matches and hits of faults across the brokers of a cluster.
 *
 * `skip` and `times` must be exact, so one broker numbers all matching requests of a fault: the reachable broker with
 * the lowest ID that has the fault. It copies the count to the other brokers before it responds, so the next broker can
 * take over if it dies. Hits are counted where they happen, and are copied in the background.
 */
import type { NodeOperation, TestkitNode } from '../link/cluster-links.ts';
import { type FaultCounts, type InstalledFault, matchLimit, mergedCounts } from './installed-fault.ts';

export interface CountsOfFault {
  readonly id: string;
  readonly counts: FaultCounts;
}

export interface CounterOperations {
  /** Runs `numberMatch`, and returns null if the broker does not have the fault. */
  readonly numberMatch: NodeOperation<CountsOfFault, number | null>;
  readonly mergeCounts: NodeOperation<CountsOfFault, null>;
}

/** A broker that does not respond within this time is skipped. Its session has expired by then. */
const CALL_TIMEOUT_MS = 10_000;

export class FaultCounter {
  readonly #node: TestkitNode;
  readonly #operations: CounterOperations;
  /** The faults whose counts are being copied in the background. */
  readonly #sharing = new Set<InstalledFault>();

  constructor(node: TestkitNode, operations: CounterOperations) {
    this.#node = node;
    this.#operations = operations;
  }

  /** Counts a matching request, and returns whether the fault hits it. */
  async claim(fault: InstalledFault): Promise<'hit' | 'skipped' | 'exhausted'> {
    const { skip = 0, times } = fault.rule;
    if (times === 'always' && fault.counts.matches >= skip) return 'hit';
    const number = (await this.#numberElsewhere(fault)) ?? (await this.numberMatch(fault));
    if (number < skip) return 'skipped';
    return number < matchLimit(fault.rule) ? 'hit' : 'exhausted';
  }

  /** Returns the number of earlier matches. */
  async numberMatch(fault: InstalledFault): Promise<number> {
    const { matches, hits } = fault.counts;
    if (matches >= matchLimit(fault.rule)) return matches;
    fault.counts = { matches: matches + 1, hits };
    await this.#share(fault);
    return matches;
  }

  countHit(fault: InstalledFault): void {
    const { matches, hits } = fault.counts;
    const { nodeId } = this.#node;
    fault.counts = { matches, hits: { ...hits, [nodeId]: (hits[nodeId] ?? 0) + 1 } };
    if (!this.#sharing.has(fault)) void this.#shareUntilCurrent(fault);
  }

  /** Resolves when the other brokers know the hits so far, so that a reported hit cannot be lost with this broker. */
  async secureHits(fault: InstalledFault): Promise<void> {
    if (this.#sharing.has(fault)) await this.#share(fault);
  }

  async #numberElsewhere(fault: InstalledFault): Promise<number | null> {
    // Only one broker sees the matches of a fault with a node ID.
    if (fault.rule.nodeId !== undefined) return null;
    for (const nodeId of this.#othersWith(fault)) {
      if (nodeId > this.#node.nodeId) break;
      const number = await this.#call(nodeId, this.#operations.numberMatch, fault);
      if (number === null) continue;
      fault.counts = mergedCounts(fault.counts, { matches: Math.min(number + 1, matchLimit(fault.rule)), hits: {} });
      return number;
    }
    return null;
  }

  async #shareUntilCurrent(fault: InstalledFault): Promise<void> {
    const ownHits = (): number | undefined => fault.counts.hits[this.#node.nodeId];
    this.#sharing.add(fault);
    for (let shared: number | undefined; shared !== ownHits();) {
      shared = ownHits();
      await this.#share(fault);
    }
    this.#sharing.delete(fault);
  }

  async #share(fault: InstalledFault): Promise<void> {
    await Promise.all(this.#othersWith(fault).map((id) => this.#call(id, this.#operations.mergeCounts, fault)));
  }

  #othersWith({ nodeIds }: InstalledFault): number[] {
    return nodeIds.filter((nodeId) => nodeId !== this.#node.nodeId);
  }

  /** A broker that cannot be reached must not fail a client's request, so the result is then null. */
  #call<Result>(
    nodeId: number,
    operation: NodeOperation<CountsOfFault, Result>,
    { id, counts }: InstalledFault,
  ): Promise<Result | null> {
    return this.#node.cluster.call(nodeId, operation, { id, counts }, CALL_TIMEOUT_MS).catch(() => null);
  }
}
