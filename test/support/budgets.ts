// Time budgets and fake event-loop iterations for tests.
import type { Clock } from '../../src/base/clock.ts';
import type { SliceBudget } from '../../src/base/steps.ts';
import { TimeBudget } from '../../src/base/time-budget.ts';

/** With a frozen clock, the budget is never spent. */
export function budgetOf(clock: Clock, nextIteration: (action: () => void) => void = queueMicrotask): TimeBudget {
  return new TimeBudget({ clock, nextIteration, limitMs: 10 });
}

export const neverSpent: SliceBudget = { isSpent: () => false, nextIteration: () => Promise.resolve() };

/** Runs each step in a separate iteration, which starts automatically. */
export class OneStepTurns implements SliceBudget {
  /** The number of iterations that were awaited. */
  count = 0;
  readonly #between: (turn: number) => void;

  /** `between` runs before each iteration. Iterations are numbered from 1. */
  constructor(between: (turn: number) => void = () => {}) {
    this.#between = between;
  }

  isSpent(): boolean {
    return true;
  }

  nextIteration(): Promise<void> {
    this.#between(++this.count);
    return Promise.resolve();
  }
}

/** Event-loop iterations that the test advances manually. */
export class SteppedTurns {
  readonly #actions: (() => void)[] = [];

  /** The number of callbacks queued for the next iteration. */
  get count(): number {
    return this.#actions.length;
  }

  get isDue(): boolean {
    return this.#actions.length > 0;
  }

  readonly nextIteration = (action: () => void): void => {
    this.#actions.push(action);
  };

  /** Runs the queued callbacks. Any that they queue wait for the next iteration. */
  run(): void {
    for (const action of this.#actions.splice(0)) action();
  }
}

/** Resolves after the microtask queue has drained. */
export function allSettled(): Promise<void> {
  return new Promise((resolve) => setImmediate(resolve));
}
