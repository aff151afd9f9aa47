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

/** Of bugs that are gone. */
test.each([
  {
    seed: 13,
    shape: 'a further broker',
    faultyMs: 30_000,
    was: 'a replica that was moved away stayed eligible to lead, without a log',
  },
  {
    seed: 22,
    shape: 'synced records',
    faultyMs: 60_000,
    was: 'a leader committed a record whose sync, which flush.messages=1 asks for, was still under way, and lost it with the power',
  },
  {
    seed: 10,
    shape: 'three nodes',
    faultyMs: 10_000,
    was: 'a broker that came back led as its last run did until it heard of its own registration, and wrote in place of what it had lost',
  },
])('seed $seed: $was', { timeout: 2 ** 31 - 1 }, async ({ seed, shape, faultyMs }) => {
  await simulate({ seed, shape, faultyMs });
});
