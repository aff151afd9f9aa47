import { expect, test } from 'vitest';
import { runTimeSliced, runToCompletion, type Steps } from '../../../src/base/steps.ts';
import { TimeBudget } from '../../../src/base/time-budget.ts';
import { allSettled, OneStepTurns, SteppedTurns } from '../../support/budgets.ts';

/** Each step takes 4 ms of the 10 that a turn has. */
function world() {
  const stepped = new SteppedTurns();
  let nowMs = 0;
  const clock = { nowMs: () => nowMs, monotonicMs: () => nowMs };
  const timeBudget = new TimeBudget({ clock, nextIteration: stepped.nextIteration, limitMs: 10 });
  const done: number[] = [];
  let isClosed = false;
  function* steps(count: number): Steps<string> {
    try {
      for (let step = 1; step <= count; step++) {
        done.push(step);
        nowMs += 4;
        if (step < count) yield;
      }
      return `${count} steps`;
    } finally {
      isClosed = true;
    }
  }
  const nextIteration = async (): Promise<void> => {
    stepped.run();
    await allSettled();
  };
  return { timeBudget, steps, done, nextIteration, isClosed: () => isClosed };
}

test('what has its place in one turn is done without a promise', () => {
  const { timeBudget, steps } = world();
  expect(runTimeSliced(steps(1), timeBudget)).toBe('1 steps');
  expect(runToCompletion(steps(20))).toBe('20 steps');
});

test('what has not goes on in the turns that follow, where it left off', async () => {
  const { timeBudget, steps, done, nextIteration } = world();
  const result = runTimeSliced(steps(7), timeBudget);
  const seen = [done.length];
  while (done.length < 7) {
    await nextIteration();
    seen.push(done.length);
  }
  // Nothing is asked before the first step, so the first turn begins with the second one.
  expect(seen).toEqual([4, 7]);
  expect(await result).toBe('7 steps');
});

test('a turn that is spent by others still has one step', async () => {
  const { steps } = world();
  const timeBudget = new OneStepTurns();
  expect(await runTimeSliced(steps(5), timeBudget)).toBe('5 steps');
  expect(timeBudget.count).toBe(4);
});

test('what nobody wants any more is left undone, and closed', async () => {
  const { timeBudget, steps, done, nextIteration, isClosed } = world();
  let isWanted = true;
  const result = runTimeSliced(steps(20), timeBudget, () => isWanted);
  await nextIteration();
  const before = done.length;
  isWanted = false;
  await nextIteration();
  expect(await result).toBeNull();
  expect(done).toHaveLength(before);
  expect(isClosed()).toBe(true);
});

test('a step that fails in a later turn is the failure of the whole', async () => {
  const timeBudget = new OneStepTurns();
  const failing = function* (): Steps<void> {
    yield;
    throw new Error('no');
  };
  await expect(runTimeSliced(failing(), timeBudget)).rejects.toThrow('no');
});
