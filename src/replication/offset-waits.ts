/**
 * Makes a request wait for offsets in several partitions, and completes the request once, with a result for each
 * partition (Kafka's DelayedOperation for Produce and DeleteRecords). The caller creates the results in advance, and
 * each result is updated when the wait for its partition ends:
 *
 *   add --offset reached, or partition failed--> settle(NONE or the error)
 *       --timeout--> settle('REQUEST_TIMED_OUT'), and the partition drops the wait
 *
 * The request completes when its last wait settles.
 */

import type { Timer, TimerHandle } from '../base/clock.ts';
import type { Offset } from '../base/flavor.ts';
import type { ErrorName } from '../wire/errors.ts';
import type { OffsetWaiter, Partition } from './partition.ts';

export class OffsetWaits<Results> {
  readonly #results: Results;
  readonly #waits: OffsetWait[] = [];
  #openCount = 0;
  #timeout: TimerHandle | null = null;
  #resolve: ((results: Results) => void) | null = null;

  constructor(results: Results) {
    this.#results = results;
  }

  /** Adds a wait. `settle` is called exactly once, synchronously if there is nothing to wait for. */
  add(
    partition: Partition,
    until: 'written' | 'committed' | 'deleted',
    requiredOffset: Offset,
    settle: (error: ErrorName) => void,
  ): void {
    const wait = new OffsetWait({ waits: this, partition, requiredOffset, settle });
    this.#waits.push(wait);
    this.#openCount++;
    switch (until) {
      case 'written':
        partition.awaitWritten(wait);
        break;
      case 'committed':
        partition.awaitCommitted(wait);
        break;
      case 'deleted':
        partition.awaitDeleted(wait);
        break;
    }
  }

  /** Called once by each wait when it settles. */
  settled(): void {
    this.#openCount--;
    if (this.#openCount > 0) return;
    this.#timeout?.cancel();
    this.#resolve?.(this.#results);
  }

  /**
   * Returns the results, or a promise of them if any wait is still pending. Call it once, after the last `add`. If
   * `timeoutMs` is null, there is no timeout.
   */
  whenSettled(timer: Timer, timeoutMs: number | null): Results | Promise<Results> {
    if (this.#openCount === 0) return this.#results;
    return new Promise((resolve) => {
      this.#resolve = resolve;
      if (timeoutMs !== null) this.#timeout = timer.schedule(Math.max(0, timeoutMs), () => this.#expire());
    });
  }

  #expire(): void {
    for (const wait of this.#waits) if (wait.isOpen) wait.expire();
  }
}

interface OffsetWaitOptions {
  readonly waits: { settled(): void };
  readonly partition: Partition;
  readonly requiredOffset: Offset;
  readonly settle: (error: ErrorName) => void;
}

class OffsetWait implements OffsetWaiter {
  readonly requiredOffset: Offset;
  readonly #waits: OffsetWaitOptions['waits'];
  readonly #partition: Partition;
  readonly #settle: OffsetWaitOptions['settle'];
  isOpen = true;

  constructor({ waits, partition, requiredOffset, settle }: OffsetWaitOptions) {
    this.#waits = waits;
    this.#partition = partition;
    this.requiredOffset = requiredOffset;
    this.#settle = settle;
  }

  reached(error: ErrorName): void {
    if (!this.isOpen) return;
    this.isOpen = false;
    this.#settle(error);
    this.#waits.settled();
  }

  expire(): void {
    this.#partition.forgetWaiter(this);
    this.reached('REQUEST_TIMED_OUT');
  }
}
