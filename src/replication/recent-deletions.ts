/** Remembers the names of the topics that were deleted in the last half minute. */

import type { Clock } from '../base/clock.ts';
import { evictOldest } from '../base/evict-oldest.ts';

const RETENTION_MS = 30_000;
const NAMES_MAX = 10_000;

export class RecentDeletions {
  readonly #clock: Clock;
  /** The oldest deletion is first. */
  readonly #deletedAtMs = new Map<string, number>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  add(topic: string): void {
    const deletions = this.#deletedAtMs;
    deletions.delete(topic);
    deletions.set(topic, this.#clock.monotonicMs());
    evictOldest(deletions, NAMES_MAX);
  }

  has(topic: string): boolean {
    const deletedAtMs = this.#deletedAtMs.get(topic);
    return deletedAtMs !== undefined && this.#clock.monotonicMs() - deletedAtMs < RETENTION_MS;
  }

  clear(): void {
    this.#deletedAtMs.clear();
  }
}
