import { expect, test } from 'vitest';
import { runTimeSliced, runToCompletion, type Steps } from '../../../src/base/steps.ts';
import { TimeBudget } from '../../../src/base/time-budget.ts';
import { allSettled, OneStepTurns, SteppedTurns } from '../../support/budgets.ts';

/** Each step takes 4 ms of an iteration's 10 ms budget. */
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

test('work that fits in one iteration completes synchronously', () => {
  const { timeBudget, steps } = world();
  expect(runTimeSliced(steps(1), timeBudget)).toBe('1 steps');
  expect(runToCompletion(steps(20))).toBe('20 steps');
});

test('longer work resumes in later iterations where it left off', async () => {
  const { timeBudget, steps, done, nextIteration } = world();
  const result = runTimeSliced(steps(7), timeBudget);
  const seen = [done.length];
  while (done.length < 7) {
    await nextIteration();
    seen.push(done.length);
  }
  // The budget is not checked before the first step, so the first time slice begins with the second.
  expect(seen).toEqual([4, 7]);
  expect(await result).toBe('7 steps');
});

test('each iteration runs one step even if its budget is already spent', async () => {
  const { steps } = world();
  const timeBudget = new OneStepTurns();
  expect(await runTimeSliced(steps(5), timeBudget)).toBe('5 steps');
  expect(timeBudget.count).toBe(4);
});

test('cancelled work stops, and its generator is closed', async () => {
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

test('a step that throws in a later iteration rejects the result', async () => {
  const timeBudget = new OneStepTurns();
  const failing = function* (): Steps<void> {
    yield;
    throw new Error('no');
  };
  await expect(runTimeSliced(failing(), timeBudget)).rejects.toThrow('no');
});
