/**
 * Seeds of the simulation. The same seed is the same history, to the byte: `npm run sim -- --seed S` repeats one that failed, and
 * `npm run sim -- --hours N` goes through as many seeds as it takes for N hours of virtual time.
 */
import { expect, test } from 'vitest';
import { simulateSeeds } from './seeds.ts';
import { SHARE_SEED_INTERVAL } from './shapes.ts';
import { simulate } from './simulation.ts';

const CI_SEEDS = 10;
const FIRST_SEED = 1;

test('clusters under faults lose nothing, contradict nobody and recover', { timeout: 2 ** 31 - 1 }, async () => {
  const { counts } = await simulateSeeds({
    first: FIRST_SEED,
    seedsMax: CI_SEEDS,
    virtualMsMax: Number.POSITIVE_INFINITY,
    simulators: [(seed) => simulate({ seed })],
  });
  // Worlds in which nobody got anything done show nothing.
  for (const [kind, count] of counts) expect.soft(count, kind).toBeGreaterThan(0);
});

test('a seed repeats its run exactly', { timeout: 2 ** 31 - 1 }, async () => {
  const short = (seed: number) => simulate({ seed, faultyMs: 5000 });
  const one = await short(FIRST_SEED);
  expect(await short(FIRST_SEED)).toEqual(one);
  // Of the same kind.
  expect((await short(FIRST_SEED + 10)).hash).not.toBe(one.hash);
});

test('a seed with share groups repeats its run exactly', { timeout: 2 ** 31 - 1 }, async () => {
  const short = () => simulate({ seed: SHARE_SEED_INTERVAL, faultyMs: 5000 });
  const one = await short();
  expect(one.counts.shareCompletions).toBeGreaterThan(0);
  expect(await short()).toEqual(one);
});
