import type { Clock } from '../base/clock.ts';
import { runTimeSliced, type SliceBudget, type Steps } from '../base/steps.ts';
import { inLargeBatchQueue } from '../wire/records/large-batch-queue.ts';
import { pause, type Waits } from './waiting.ts';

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

/** Runs steps that read a large batch. All sessions of a broker share its timer, and therefore one queue. */
export function readLargeBatch<Result>(
  { timer, signal }: Waits,
  steps: Steps<Result>,
  budget: SliceBudget,
): Promise<Result> {
  return inLargeBatchQueue(timer, async () => {
    signal.throwIfAborted();
    return runTimeSliced(steps, budget);
  });
}
