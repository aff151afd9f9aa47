/**
 * Runs the simulation with a few seeds. A seed always produces the same history, byte for byte. `npm run sim -- --seed S` replays a failed
 * seed, and `npm run sim -- --hours N` runs as many seeds as it takes to cover N hours of virtual time.
 */
import { expect, test } from 'vitest';
import { DAMAGES } from './damage.ts';
import { RECONFIGURATIONS } from './reconfigurer.ts';
import { simulateSeeds } from './seeds.ts';
import { SHARE_SEED_INTERVAL } from './shapes.ts';
import { simulate } from './simulation.ts';

const CI_SEEDS = 10;
const FIRST_SEED = 1;

test('clusters under faults lose no data, stay consistent and recover', { timeout: 2 ** 31 - 1 }, async () => {
  const { counts } = await simulateSeeds({
    first: FIRST_SEED,
    seedsMax: CI_SEEDS,
    virtualMsMax: Number.POSITIVE_INFINITY,
    simulators: [(seed) => simulate({ seed })],
  });
  // A run in which the clients made no progress proves nothing.
  for (const [kind, count] of counts) expect.soft(count, kind).toBeGreaterThan(0);
});

test('outages that damage logs leave acknowledged records served or saved', { timeout: 2 ** 31 - 1 }, async () => {
  const { counts, faults } = await simulateSeeds({
    first: FIRST_SEED,
    seedsMax: CI_SEEDS,
    virtualMsMax: Number.POSITIVE_INFINITY,
    simulators: [(seed) => simulate({ seed, hasOutages: true })],
  });
  expect(counts.get('acknowledgedRecords')).toBeGreaterThan(0);
  for (const kind of [...DAMAGES, ...RECONFIGURATIONS]) expect.soft(faults.get(kind), kind).toBeGreaterThan(0);
});

test('a seed with outages repeats its run exactly', { timeout: 2 ** 31 - 1 }, async () => {
  const short = () => simulate({ seed: FIRST_SEED, hasOutages: true, faultyMs: 1000 });
  expect(await short()).toEqual(await short());
});

test('a seed repeats its run exactly', { timeout: 2 ** 31 - 1 }, async () => {
  const short = (seed: number) => simulate({ seed, faultyMs: 5000 });
  const one = await short(FIRST_SEED);
  expect(await short(FIRST_SEED)).toEqual(one);
  // This seed has the same shape.
  expect((await short(FIRST_SEED + 10)).hash).not.toBe(one.hash);
});

test('a seed with share groups repeats its run exactly', { timeout: 2 ** 31 - 1 }, async () => {
  const short = () => simulate({ seed: SHARE_SEED_INTERVAL, faultyMs: 5000 });
  const one = await short();
  expect(one.counts.shareCompletions).toBeGreaterThan(0);
  expect(await short()).toEqual(one);
});
