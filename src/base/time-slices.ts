import { pause, type Waits } from './abortable-waits.ts';
import type { Clock } from './clock.ts';
import type { SliceBudget } from './steps.ts';

const SLICE_MS = 10;

export interface Slices extends Waits {
  readonly clock: Clock;
  /** The broker's budget. Without it, many concurrent calls would each run a whole slice in one event-loop iteration. */
  readonly timeBudget?: SliceBudget;
}

/**
 * Returns the time budget for one call's long work. Requests inside a broker may complete without an event-loop
 * iteration, so a loop of requests must also check the budget.
 */
export function timeSlices(session: Slices, sliceMs = SLICE_MS): SliceBudget {
  const { clock, timeBudget, signal } = session;
  let endMs = clock.monotonicMs() + sliceMs;
  return {
    isSpent: () => clock.monotonicMs() >= endMs || timeBudget?.isSpent() === true,
    async nextIteration() {
      await (timeBudget?.isSpent() === true ? timeBudget.nextIteration() : pause(session, 0));
      signal.throwIfAborted();
      endMs = clock.monotonicMs() + sliceMs;
    },
  };
}
