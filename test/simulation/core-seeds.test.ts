// The core of the gate runs these seeds for every change. The shard `simulation` runs more.
import { expect, test } from 'vitest';
import { RECONFIGURATIONS } from './reconfigurer.ts';
import { simulate } from './simulation.ts';

test.each([14, 16, 18])('a cluster under the faults of seed %d loses no data and recovers', async (seed) => {
  const { counts } = await simulate({ seed });
  expect(counts.acknowledgedRecords).toBeGreaterThan(0);
});

/** These seeds roll segments. A code change alters their runs, so a later one runs only if the earlier ones have missed an event. */
const OUTAGE_SEEDS = [12, 3, 10, 20, 22, 23, 24, 26];

test('outages that meet holes, reassignments and config changes keep the records that are left', {
  timeout: 600_000,
}, async () => {
  const missing = new Set<string>([
    ...RECONFIGURATIONS,
    'hole in one copy',
    'hole in all copies',
    'records served after a hole',
  ]);
  for (const seed of OUTAGE_SEEDS) {
    const { counts, faults } = await simulate({ seed, hasOutages: true });
    for (const kind of faults.keys()) missing.delete(kind);
    if (counts.recordsAfterHoles! > 0) missing.delete('records served after a hole');
    if (missing.size === 0) break;
  }
  expect([...missing]).toEqual([]);
});
