import type { Clock } from '../../base/clock.ts';
import type { SliceBudget } from '../../base/steps.ts';
import { pause, type Waits } from './waiting.ts';

const SLICE_MS = 10;

/**
 * Returns the time budget for one call's long work. Requests inside a broker may complete without an event-loop
 * iteration, so a loop of requests must also check the budget.
 */
export function timeSlices(session: Waits & { readonly clock: Clock }, sliceMs = SLICE_MS): SliceBudget {
  const { clock } = session;
  let endMs = clock.monotonicMs() + sliceMs;
  return {
    isSpent: () => clock.monotonicMs() >= endMs,
    async nextIteration() {
      await pause(session, 0);
      endMs = clock.monotonicMs() + sliceMs;
    },
  };
}
