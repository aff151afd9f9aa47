import { expect, test } from 'vitest';
import { fc } from '../../support/seeded-check.ts';
import { check } from './model-check.ts';

const RUNS = Number(process.env['CHECK_MODEL_RUNS'] ?? 12);

const timing = fc.record({
  startMs: fc.integer({ min: 100, max: 20_000 }),
  workMs: fc.integer({ min: 50, max: 1500 }),
  commitMs: fc.constantFrom(0, 1000, 5000, 30_000),
  backoffMs: fc.integer({ min: 100, max: 30_000 }),
  latencyMs: fc.integer({ min: 400, max: 2000 }),
});
const shape = fc.constantFrom({ writes: ['topic'] }, { writes: ['row'] }, { writes: ['row', 'topic'] });
const run = ({ latencyMs, ...times }, { writes }, habits) =>
  check({ ...times, writes, ...habits }, { latencyMs, hasDependency: writes.includes('row') });

/** A rare timing leaves the check undecided, but an engine that seldom decides must not satisfy the properties. */
function expectMostly(expected: string, verdicts: readonly string[]): void {
  const share = verdicts.filter((verdict) => verdict === expected).length / verdicts.length;
  expect(share, `the share of ${expected} in ${verdicts.join(', ')}`).toBeGreaterThan(0.8);
}

test('a safe service never fails, and gets a warning only if it stalls', async () => {
  const reaction = fc.constantFrom('exits', 'retries', 'stalls', 'dead-letters');
  const verdicts: string[] = [];
  await fc.assert(
    fc.property(timing, shape, reaction, async (times, writes, onError) => {
      const { verdict, summary, warnings } = await run(times, writes, { onError });
      expect(verdict, summary).not.toBe('FAIL');
      if (onError !== 'stalls') expect(warnings).toEqual([]);
      verdicts.push(verdict);
    }),
    { numRuns: RUNS },
  );
  expectMostly('PASS', verdicts);
});

test('a lossy service never gets a complete PASS', async () => {
  const bug = fc.constantFrom({ awaits: false }, { onError: 'skips' }, { onLookupError: 'skips', writes: ['row'] });
  const verdicts: string[] = [];
  await fc.assert(
    fc.property(timing, shape, bug, async (times, writes, habits) => {
      const { verdict, partial, summary } = await run(times, { ...writes, ...habits }, habits);
      expect(verdict === 'PASS' && !partial, summary).toBe(false);
      verdicts.push(verdict);
    }),
    { numRuns: RUNS },
  );
  expectMostly('FAIL', verdicts);
});

test('a fault lasts as long as it says, whatever the service and the query of rows do', async () => {
  const habits = fc.record({
    writes: fc.constantFrom(['row'], ['row', 'topic']),
    onError: fc.constantFrom('exits', 'retries'),
    startMs: fc.integer({ min: 100, max: 3000 }),
  });
  await fc.assert(
    fc.property(habits, fc.constantFrom('waits', 'fails'), async (chosen, onLock) => {
      const faults: { action: string; durationMs: number }[] = [];
      const onFault = ({ action }, durationMs) => faults.push({ action, durationMs });
      const service = { ...chosen, workMs: 50, backoffMs: 300, onStartError: 'exits', locks: true };
      const { verdict, summary } = await check(service, { hasDependency: true, onLock, onFault });
      expect(verdict, summary).toBe('PASS');
      expect(faults.map(({ action }) => action)).toEqual(['hold', 'reset', 'reset']);
      for (const { action, durationMs } of faults) {
        const statedMs = action === 'hold' ? 3000 : 15_000;
        expect(durationMs).toBeGreaterThan(statedMs);
        // The first hit, the end and the kill each take a poll, and a hold also covers a commit interval.
        expect(durationMs).toBeLessThan(statedMs + 7000);
      }
    }),
    { numRuns: Math.ceil(RUNS / 3) },
  );
});

test('every wait counts towards the time limit', async () => {
  const slowness = fc.record({
    lastingBackoffMs: fc.integer({ min: 8000, max: 14_000 }),
    // A service that skips records of a batch for now is not restarted, so it reaches the limit.
    reverses: fc.boolean(),
  });
  await fc.assert(
    fc.property(slowness, async (habits) => {
      const options = { hasDependency: true, timeoutMs: 15_000, latencyMs: 2000 };
      const { verdict, summary, durationMs } = await check({ writes: ['row'], onError: 'retries', ...habits }, options);
      expect(verdict, summary).not.toBe('FAIL');
      // Its commit interval is below 5 s.
      const limitMs = 1000 * Number(/its limit of (\d+) s/.exec(summary)?.[1] ?? 300 + 10 * 15 + 20 * 5);
      expect(durationMs).toBeLessThan(limitMs + 3 * options.latencyMs);
    }),
    { numRuns: Math.ceil(RUNS / 3) },
  );
});
