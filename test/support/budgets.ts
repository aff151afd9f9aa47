// Turns of an event loop for tests.
import type { Clock } from '../../src/base/clock.ts';
import type { SliceBudget } from '../../src/base/steps.ts';
import { TimeBudget } from '../../src/base/time-budget.ts';

/** Never spent where the clock stands still. */
export function budgetOf(clock: Clock, nextIteration: (action: () => void) => void = queueMicrotask): TimeBudget {
  return new TimeBudget({ clock, nextIteration, limitMs: 10 });
}

/** There is always time. */
export const neverSpent: SliceBudget = { isSpent: () => false, nextIteration: () => Promise.resolve() };

/** Each step has a turn of its own, which comes by itself. */
export class OneStepTurns implements SliceBudget {
  /** Turns that were waited for. */
  count = 0;
  readonly #between: (turn: number) => void;

  /** `between`: what else happens before each of them, the first of which is number 1. */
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

/** Turns that end when the test says so. */
export class SteppedTurns {
  readonly #actions: (() => void)[] = [];

  /** What waits for the next turn. */
  get count(): number {
    return this.#actions.length;
  }

  get isDue(): boolean {
    return this.#actions.length > 0;
  }

  readonly nextIteration = (action: () => void): void => {
    this.#actions.push(action);
  };

  /** What waits now; what it puts off waits for the turn after. */
  run(): void {
    for (const action of this.#actions.splice(0)) action();
  }
}

/** Every promise has settled that waits for nothing else. */
export function allSettled(): Promise<void> {
  return new Promise((resolve) => setImmediate(resolve));
}
