import { setImmediate } from 'node:timers/promises';
import { expect, test } from 'vitest';
import { ConversionQueue } from '../../../src/releases/old-clients/message-sets/conversion-queue.ts';

test('a small conversion does not wait for large ones', async () => {
  const queue = new ConversionQueue({ isSpent: () => true, nextIteration: setImmediate });
  const finished = [];
  function* conversion(name, stepCount) {
    for (let step = 0; step < stepCount; step++) yield;
    finished.push(name);
  }
  const usage = { charged: (steps) => steps };
  const large = Array.from({ length: 8 }, () => queue.run(conversion('large', 100), usage, 500_000));
  await Promise.all([...large, queue.run(conversion('small', 1), usage, 100)]);
  expect(finished[0]).toBe('small');
});
