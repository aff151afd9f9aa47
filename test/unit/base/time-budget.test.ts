import { expect, test } from 'vitest';
import { TimeBudget } from '../../../src/base/time-budget.ts';
import { SteppedTurns } from '../../support/budgets.ts';

/** Each task takes 4 ms of an iteration's 10 ms budget. */
function world() {
  const timeBudget = new SteppedTurns();
  let nowMs = 0;
  const clock = { nowMs: () => nowMs, monotonicMs: () => nowMs };
  const done: string[] = [];
  const work = (name: string): void => {
    done.push(name);
    nowMs += 4;
  };
  return {
    budget: new TimeBudget({ clock, nextIteration: timeBudget.nextIteration, limitMs: 10 }),
    timeBudget,
    done,
    work,
  };
}

test('an iteration admits tasks until its budget is spent, and the next has a fresh budget', () => {
  const { budget, timeBudget, work } = world();
  for (let turn = 0; turn < 3; turn++) {
    const spent = [1, 2, 3, 4, 5].map(() => {
      const isSpent = budget.isSpent();
      if (!isSpent) work('piece');
      return isSpent;
    });
    expect(spent).toEqual([false, false, false, true, true]);
    timeBudget.run();
  }
});

test('deferred tasks run in order, with the same budget in each iteration', () => {
  const { budget, timeBudget, done, work } = world();
  for (let i = 0; i < 7; i++) budget.later(() => work(String(i)));
  const byTurn: string[] = [];
  while (timeBudget.isDue) {
    const before = done.length;
    timeBudget.run();
    byTurn.push(done.slice(before).join(' '));
  }
  expect(byTurn.filter((each) => each !== '')).toEqual(['0 1 2', '3 4 5', '6']);
});

test('a task that defers itself again goes to the back of the queue', () => {
  const { budget, timeBudget, done, work } = world();
  for (const name of ['a', 'b', 'c', 'd']) {
    let left = 2;
    const action = (): void => {
      work(name);
      if (--left > 0) budget.later(action);
    };
    budget.later(action);
  }
  while (timeBudget.isDue) timeBudget.run();
  expect(done.join('')).toBe('abcdabcd');
});

test('a task that arrives when the budget is spent queues behind the others', () => {
  const { budget, timeBudget, done, work } = world();
  for (const name of ['a', 'b', 'c', 'd']) budget.later(() => work(name));
  timeBudget.run();
  expect(done.join('')).toBe('abc');
  expect(budget.isSpent()).toBe(true);
  budget.later(() => work('new'));
  while (timeBudget.isDue) timeBudget.run();
  expect(done).toEqual(['a', 'b', 'c', 'd', 'new']);
});

test('a task that exceeds the budget does not starve the others', () => {
  const { budget, timeBudget, done, work } = world();
  budget.later(() => {
    for (let i = 0; i < 100; i++) work('long');
  });
  budget.later(() => work('short'));
  while (timeBudget.isDue) timeBudget.run();
  expect(done.at(-1)).toBe('short');
});

test('an asynchronous loop resumes in the next iteration', async () => {
  const { budget, timeBudget, done, work } = world();
  const loop = (async () => {
    for (let i = 0; i < 7; i++) {
      if (budget.isSpent()) await budget.nextIteration();
      work(String(i));
    }
  })();
  const byTurn = [done.length];
  while (timeBudget.isDue) {
    timeBudget.run();
    await new Promise((resolve) => setImmediate(resolve));
    byTurn.push(done.length);
  }
  await loop;
  expect([...new Set(byTurn)]).toEqual([3, 6, 7]);
});

test('thousands of waiting tasks run in order, without a callback per task in every iteration', () => {
  const timeBudget = new SteppedTurns();
  const done: number[] = [];
  let callbacks = 0;
  const budget = new TimeBudget({
    clock: { nowMs: () => 0, monotonicMs: () => done.length },
    nextIteration: (action) => {
      callbacks++;
      timeBudget.nextIteration(action);
    },
    limitMs: 100,
  });
  const all = Array.from({ length: 5000 }, (_, i) => i);
  for (const i of all) budget.later(() => done.push(i));
  while (timeBudget.isDue) timeBudget.run();
  expect(done).toEqual(all);
  expect(callbacks).toBeLessThan(4 * all.length);
});

test('a request that arrives during a very long task runs before the next task', async () => {
  const { budget, timeBudget, done, work } = world();
  const loop = async (): Promise<void> => {
    for (const name of ['first', 'second']) {
      if (budget.isSpent()) await budget.nextIteration();
      for (let i = 0; i < 25; i++) work(name);
    }
  };
  const ended = loop();
  // The callbacks of this iteration run before the sockets are polled again.
  timeBudget.run();
  await null;
  budget.later(() => work('request'));
  while (timeBudget.isDue) {
    timeBudget.run();
    await null;
  }
  await ended;
  expect([...new Set(done)]).toEqual(['first', 'request', 'second']);
});
