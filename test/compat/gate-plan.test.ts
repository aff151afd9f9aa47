// Which parts a choice of shards runs, and when.
import { expect, test } from 'vitest';
import { OWNERS } from '../../.ci/owners.ts';
import { partsOf } from '../../.ci/parts.ts';
import { runScheduled } from '../../.ci/schedule.ts';
import { SHARDS } from '../support/gate/shards.ts';

const namesOf = (list) => list.map(({ name }) => name).join(' ');

test('no row of .ci/owners.ts is hidden by an earlier one', () => {
  const paths = Object.keys(OWNERS);
  expect(paths.filter((path) => paths.find((first) => path.startsWith(first)) !== path)).toEqual([]);
});

test('a list runs the core and each named shard once, in its order', () => {
  expect(namesOf(partsOf('image,core,cost,image', SHARDS))).toBe('core-quick core-integration core-compat image cost');
});

test.each(['1', 'first', '', 'cost,', 'cost,first'])('the choice "%s" is refused with the names', (choice) => {
  expect(() => partsOf(choice, SHARDS)).toThrow(/There is no shard .*core,simulation,/);
});

const part = (name: string, seconds: number, share: number, more = {}) => ({
  name,
  seconds,
  cpuSeconds: seconds * share,
  ...more,
});

/** Runs the parts on a virtual clock. A part takes as long as it declares. */
async function slotsOf(parts, cores = 2) {
  let now = 0;
  const slots = [];
  const running = [];
  const run = (part) =>
    new Promise((finish) => {
      slots.push({ part, start: now, end: now + (part.seconds ?? 400), finish });
      running.push(slots.at(-1));
    });
  const ending = runScheduled(parts, { cores, run });
  while (running.length > 0) {
    const next = running.sort((a, b) => a.end - b.end).shift();
    now = next.end;
    next.finish();
    await new Promise(setImmediate);
  }
  await ending;
  return slots;
}
const startsOf = async (parts, cores = 2) =>
  (await slotsOf(parts, cores)).map(({ part, start }) => `${part.name}@${start}`).join(' ');

test('parts may need half as much again as the cores have', async () => {
  expect(await startsOf([part('a', 100, 1.5), part('b', 100, 1.5), part('c', 100, 0.1)])).toBe('a@0 b@0 c@100');
});

test('nothing overlaps the core or a shard that runs alone, on any number of cores', async () => {
  const slots = await slotsOf(partsOf('all', SHARDS), 64);
  const overlaps = (a, b) => a !== b && a.start < b.end && b.start < a.end;
  const alone = slots.filter((slot) => !slots.some((other) => overlaps(slot, other)));
  expect(alone.map(({ part }) => part.name)).toEqual(expect.arrayContaining(['core-quick', 'core-compat', 'check']));
});

test('a later part fills a gap', async () => {
  const parts = [part('a', 100, 1), part('b', 100, 3), part('c', 100, 1)];
  expect(await startsOf(parts)).toBe('a@0 c@0 b@100');
});

test('exclusive parts never overlap', async () => {
  const parts = [part('a', 100, 1, { exclusive: true }), part('b', 100, 1, { exclusive: true }), part('c', 100, 1)];
  expect(await startsOf(parts, 16)).toBe('a@0 c@0 b@100');
});
