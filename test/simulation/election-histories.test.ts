/** The larger bounds of test/unit/controller/election-histories.test.ts. Fewer kinds of steps allow longer histories. */
import { expect, test } from 'vitest';
import { ALL_STEPS, enumerate } from '../support/elections/enumerate.ts';

test.each([
  { stepCount: 5, kinds: ALL_STEPS },
  { stepCount: 4, kinds: ALL_STEPS, hasElr: false },
  { stepCount: 7, kinds: 'writes joins kills reassignments settings' },
  { stepCount: 7, kinds: 'joins kills reassignments damage', minimums: [1, 2] },
  { stepCount: 7, kinds: 'kills stops sessions damage' },
  { stepCount: 8, kinds: 'writes partialWrites kills damage', minimums: [1] },
  { stepCount: 9, kinds: 'writes joins lags kills settings controllers' },
  { stepCount: 12, kinds: 'joins kills reassignments controllers', minimums: [1, 2] },
])('no history of $stepCount steps of $kinds loses a record or its leader', { timeout: 900_000 }, (bound) => {
  const { violation, stateCount } = enumerate(bound);
  expect(violation).toBeNull();
  expect(stateCount).toBeGreaterThan(10_000);
});

// The manual lists this limit. The same logs and metadata result if an older copy has replaced that of broker 3, and
// broker 2 must then win.
test('a later epoch beats a record that was committed by a leader that wrote nothing', () => {
  const bound = { stepCount: 9, kinds: 'partialWrites retries kills', replicaCounts: [3], minimums: [1] };
  expect(enumerate(bound).violation?.slice(1).join('; ')).toBe(
    'write to the leader only; 3 fetches; kill 1; write to the leader only; kill 2; retry; kill 3; start 2; start 3; ' +
      '2 wins without all records',
  );
});
