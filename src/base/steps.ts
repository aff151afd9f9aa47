/**
 * Long-running work is written as a generator that can be paused at each `yield`, so that it does not block the event
 * loop.
 *
 * `runToCompletion` runs such a generator without pausing. `runTimeSliced` pauses it whenever the time budget is spent.
 * Any other code may then run at a `yield`, so state that was read before a `yield` may be stale after it.
 */
import type { TimeBudget } from './time-budget.ts';

export type Steps<Result> = Generator<void, Result, void>;

/** What steps yield. A generator that runs steps and also yields values has this type in its union. */
export type Pause = ReturnType<() => void>;

export type SliceBudget = Pick<TimeBudget, 'isSpent' | 'nextIteration'>;

/**
 * Steps that have finished. A function that usually has little to do can do that at once and return these, which saves
 * a generator. Its caller must then run the result before it does anything else.
 */
export const NO_STEPS: Steps<void> = (function* () {})();

export function runToCompletion<Result>(steps: Iterator<unknown, Result, undefined>): Result {
  for (;;) {
    const step = steps.next();
    if (step.done === true) return step.value;
  }
}

/**
 * Runs `steps` until the time budget is spent, and continues in later event-loop iterations. Work that finishes in the
 * first slice returns its result directly, without a promise. Each slice runs at least one step, even if the budget is
 * already spent.
 *
 * `isWanted` is checked before each step. Once it returns false, the remaining steps are skipped and the result is
 * null.
 */
export function runTimeSliced<Result>(steps: Steps<Result>, timeBudget: SliceBudget): Result | Promise<Result>;
export function runTimeSliced<Result>(
  steps: Steps<Result>,
  timeBudget: SliceBudget,
  isWanted: () => boolean,
): Result | null | Promise<Result | null>;
export function runTimeSliced<Result>(
  steps: Steps<Result>,
  timeBudget: SliceBudget,
  isWanted: () => boolean = always,
): Result | null | Promise<Result | null> {
  const end = runSlice(steps, timeBudget, isWanted);
  return end === null ? runRemainingSlices(steps, timeBudget, isWanted) : end.value;
}

/**
 * The number of items to process between two yields when the items are cheap. `runTimeSliced` reads the clock at each
 * yield to decide whether to pause, and reading the clock costs more than processing one cheap item.
 */
export const CHEAP_ITEMS_PER_STEP = 256;

/** A time-sliced `items.map(convert)`. Each call of `convert` must be cheap. */
export function* mapInSteps<Item, Result>(items: Iterable<Item>, convert: (item: Item) => Result): Steps<Result[]> {
  const results: Result[] = [];
  for (const item of items) if (results.push(convert(item)) % CHEAP_ITEMS_PER_STEP === 0) yield;
  return results;
}

/** A time-sliced `[...new Set(items)]`. */
export function* distinctInSteps<Item>(items: Iterable<Item>): Steps<Item[]> {
  const seen = new Set<Item>();
  const distinct: Item[] = [];
  let count = 0;
  for (const item of items) {
    if (seen.add(item).size > distinct.length) distinct.push(item);
    if (++count % CHEAP_ITEMS_PER_STEP === 0) yield;
  }
  return distinct;
}

const always = (): boolean => true;

async function runRemainingSlices<Result>(
  steps: Steps<Result>,
  timeBudget: SliceBudget,
  isWanted: () => boolean,
): Promise<Result | null> {
  for (;;) {
    await timeBudget.nextIteration();
    const end = runSlice(steps, timeBudget, isWanted);
    if (end !== null) return end.value;
  }
}

interface End<Result> {
  readonly value: Result | null;
}

const abandoned: End<never> = { value: null };

/** Runs one time slice. Returns null if the budget ran out before the work finished. */
function runSlice<Result>(steps: Steps<Result>, timeBudget: SliceBudget, isWanted: () => boolean): End<Result> | null {
  do {
    if (!isWanted()) {
      // This runs the generator's `finally` blocks. The return value is discarded, so the cast is safe.
      steps.return(undefined as Result);
      return abandoned;
    }
    const step = steps.next();
    if (step.done === true) return step;
  } while (!timeBudget.isSpent());
  return null;
}
