/** One broker's copy of a fault: its rule, its counts, and the requests or writes that wait for it. */
import type { Timer } from '../../../base/clock.ts';
import type { FaultRule } from '../../public/faults.ts';
import type { NearMiss } from './matching.ts';

export interface FaultDefinition {
  readonly id: string;
  readonly rule: FaultRule;
  /** The brokers on which the fault was installed, in ascending order. */
  readonly nodeIds: readonly number[];
}

/** Counts only grow, so two copies are merged by taking the larger of each number. */
export interface FaultCounts {
  /** The number of matching requests that were counted against `skip` and `times`. */
  readonly matches: number;
  /** The hits by node ID. */
  readonly hits: Readonly<Record<string, number>>;
}

/** An `unverified` fault was removed before its first hit, and `verifyFaults` has not reported that yet. */
type Standing = 'installed' | 'unverified' | 'forgotten';

export interface FaultReport extends FaultDefinition {
  readonly nodeId: number;
  readonly counts: FaultCounts;
  readonly held: number;
  readonly isRemoved: boolean;
  readonly standing: Standing;
  readonly isDown: boolean;
  readonly nearestMiss: NearMiss | null;
}

export function mergedCounts(one: FaultCounts, other: FaultCounts): FaultCounts {
  const hits = { ...one.hits };
  for (const [nodeId, count] of Object.entries(other.hits)) hits[nodeId] = Math.max(count, hits[nodeId] ?? 0);
  return { matches: Math.max(one.matches, other.matches), hits };
}

export function hitCount({ hits }: FaultCounts): number {
  return Object.values(hits).reduce((total, count) => total + count, 0);
}

/** Returns the number of matching requests after which a fault has no more effect. */
export function matchLimit({ skip = 0, times = 1, disk }: FaultRule): number {
  return times === 'always' || disk !== undefined ? Number.POSITIVE_INFINITY : skip + times;
}

export class InstalledFault {
  readonly id: string;
  readonly rule: FaultRule;
  readonly nodeIds: readonly number[];
  counts: FaultCounts = { matches: 0, hits: {} };
  nearestMiss: NearMiss | null = null;
  isRemoved = false;
  standing: Standing = 'installed';
  hasOutlivedRestart = false;
  readonly #timer: Timer;
  /** The functions that end the current waits. */
  readonly #waits = new Set<() => void>();

  constructor({ id, rule, nodeIds }: FaultDefinition, timer: Timer) {
    this.id = id;
    this.rule = rule;
    this.nodeIds = nodeIds;
    this.#timer = timer;
  }

  get isActive(): boolean {
    return !this.isRemoved && this.counts.matches < matchLimit(this.rule);
  }

  /** Resolves when the rule's delay or hold is over. Returns undefined if there is nothing to wait for. */
  wait(signal?: AbortSignal): Promise<void> | undefined {
    const { hold, delayMs } = this.rule;
    if (this.isRemoved || signal?.aborted || (hold !== true && delayMs === undefined)) return undefined;
    return new Promise((resolve) => {
      const end = (): void => {
        delay?.cancel();
        signal?.removeEventListener('abort', end);
        this.#waits.delete(end);
        resolve();
      };
      const delay = delayMs === undefined ? null : this.#timer.schedule(delayMs, end);
      this.#waits.add(end);
      signal?.addEventListener('abort', end);
    });
  }

  release(): void {
    for (const end of this.#waits) end();
  }

  remove(): void {
    this.isRemoved = true;
    this.release();
  }

  /** Call this on a copy that is older than the broker's next or current incarnation. */
  crossRestart(): void {
    if (this.rule.untilRestart === true) this.remove();
    else this.hasOutlivedRestart = true;
  }

  report({ nodeId, stopped }: { nodeId: number; stopped: AbortSignal }): FaultReport {
    const { id, rule, nodeIds, counts, isRemoved, standing, nearestMiss } = this;
    const held = rule.hold === true ? this.#waits.size : 0;
    return { id, rule, nodeIds, nodeId, counts, held, isRemoved, standing, isDown: stopped.aborted, nearestMiss };
  }
}
