// Checks generated services, each with at most one bug. CHECK_SEEDS=FIRST-LAST chooses other seeds than the gate's.
import { expect, test } from 'vitest';
import { problemOf } from '../unit/check/generated.ts';

const [first, last] = (process.env['CHECK_SEEDS'] ?? '1-100').split('-').map(Number);
const seeds = Array.from({ length: last - first + 1 }, (_, index) => first + index);

test.for(seeds)('the service of seed %i gets the verdict that it deserves', async (seed) => {
  expect(await problemOf(seed)).toBeNull();
});
