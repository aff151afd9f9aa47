/** The small bounds. test/simulation/election-histories.test.ts has the larger ones. */
import { expect, test } from 'vitest';
import { decideRecovery } from '../../../src/controller/recovery-election.ts';
import { ALL_STEPS, enumerate } from '../../support/elections/enumerate.ts';

test.each([
  { stepCount: 3, kinds: ALL_STEPS },
  { stepCount: 6, kinds: 'writes joins kills settings' },
  { stepCount: 5, kinds: 'kills sessions damage', minimums: [2] },
  { stepCount: 8, kinds: 'joins kills reassignments controllers', replicaCounts: [1], minimums: [2] },
  // It takes nine steps for an abandoned write of a later epoch to compete with an acknowledged retry.
  { stepCount: 9, kinds: 'partialWrites retries kills', replicaCounts: [3], minimums: [1] },
])('no history of $stepCount steps of $kinds loses a record or its leader', (bound) => {
  const { violation, stateCount } = enumerate(bound);
  expect(violation).toBeNull();
  expect(stateCount).toBeGreaterThan(1000);
});

/** Lets the last leader, or any `replicas - min.insync.replicas + 1` intact replicas, permit an election. */
function decideByCount({ replicas, waitedSessions }, { minInsyncReplicas }) {
  const intact = replicas.filter(({ log, isDamaged }) => typeof log === 'object' && !isDamaged);
  const isAnyUnread = replicas.some(({ log }) => log === 'unreadable' || log === 'timed-out');
  const hasQuorum = !isAnyUnread && intact.length > replicas.length - minInsyncReplicas;
  const counted = replicas.map((each) => ({ ...each, isWitness: each.isLastLeader || (hasQuorum && !each.isDamaged) }));
  return decideRecovery({ replicas: counted, waitedSessions });
}

test.each([
  [ALL_STEPS, /^replicas=1, min.insync.replicas=2; kill 1; reassign to 2; 2 wins without/],
  ['writes joins lags kills settings', /^replicas=2, .*2 lags; write; kill 1; min.insync.replicas=2; 2 wins without/],
])('the steps %s refute a count of replicas in place of a witness', (kinds, history) => {
  expect(enumerate({ stepCount: 4, kinds, decide: decideByCount }).violation?.join('; ')).toMatch(history);
});
