import { expect, test } from 'vitest';
import { TimeBudget } from '../../../src/base/time-budget.ts';
import { SteppedTurns } from '../../support/budgets.ts';

/** Each piece of work takes 4 ms of the 10 that a turn has. */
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

test('a turn takes what begins within its time, and the next one has time again', () => {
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

test('what was put off runs in order, in turns of the same length, one piece a callback', () => {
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

test('who puts itself off again goes behind those who wait', () => {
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

test('who comes while the turn is full waits behind the others', () => {
  const { budget, timeBudget, done, work } = world();
  for (const name of ['a', 'b', 'c', 'd']) budget.later(() => work(name));
  timeBudget.run();
  expect(done.join('')).toBe('abc');
  expect(budget.isSpent()).toBe(true);
  budget.later(() => work('new'));
  while (timeBudget.isDue) timeBudget.run();
  expect(done).toEqual(['a', 'b', 'c', 'd', 'new']);
});

test('a piece that takes longer than a turn does not stop the others', () => {
  const { budget, timeBudget, done, work } = world();
  budget.later(() => {
    for (let i = 0; i < 100; i++) work('long');
  });
  budget.later(() => work('short'));
  while (timeBudget.isDue) timeBudget.run();
  expect(done.at(-1)).toBe('short');
});

test('an asynchronous loop goes on when it is told', async () => {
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

test('thousands who wait are all served in order, without a callback for each of them in each turn', () => {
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

test('a request that arrives during a very long piece runs before the next piece', async () => {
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
