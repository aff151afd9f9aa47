/** Carries out the steps of the judge. */
import { partitionName } from '../client/phrases.ts';
import { assertNotDiverted, findSkippedDetour } from './diverted-records.ts';
import { judge, type Rules, type Ruling, repeatedOrReordered, type Step, type Violation } from './judge.ts';
import { hasArrived } from './progress.ts';
import type { Trial } from './trial.ts';

export type Aftermath = Pick<Rules, 'wasKilled' | 'mayStop' | 'watchesStall' | 'parkedMs' | 'recoveryMs'>;

const QUIET_MS = 3000;

/** Rejects with Inconclusive if the service does not work any more. */
export async function settle(
  trial: Trial,
  aftermath: Aftermath,
): Promise<{ violation: Violation | null; resumed: Ruling['resumed'] }> {
  const { spec, feeder, stallMs } = trial;
  const isOnce = spec.delivery.guarantee === 'exactly-once';
  // Only its commit shows that the service has given up an input's failed request.
  const mayGiveUp = trial.progress.cases.some(
    (each) =>
      trial.dependencies.some(({ traffic }) => traffic.failedNumbers.has(each.number)) &&
      hasArrived(each) &&
      !trial.progress.isPromised(each),
  );
  const rules = {
    ...aftermath,
    needsAllCommits: (isOnce || mayGiveUp) && feeder.redelivers,
    stallMs,
    commitIntervalMs: trial.commitIntervalMs ?? 0,
    quietMs: aftermath.mayStop ? stallMs : Math.max(QUIET_MS, 2 * trial.pace.longestGapMs),
    parkedMs: Math.max(aftermath.parkedMs, outboxMs(trial)),
  };
  const judging = judge(rules, trial.observation);
  let next = judging.next();
  while (!next.done) next = judging.next({ hasSucceeded: await perform(trial, next.value), seen: trial.observation });
  const { loss, resumed } = next.value;
  const { progress, outputs } = trial;
  if (loss !== null) {
    assertNotDiverted(trial);
    return { violation: loss, resumed };
  }

  const findings = await outputs.findings(progress.cases);
  // Until the usual number of an input's records is known, a second one is no repetition.
  const forbids = { isOnce: isOnce && outputs.sample.length > 0, isOrdered: trial.isOrdered };
  return { violation: repeatedOrReordered(progress, findings, forbids), resumed };
}

/** The relay of an outbox may wait for the lease of a dead process, although it delivers later rows at once. */
function outboxMs({ spec, savedRows, dependencies, outputs }: Trial): number {
  if (savedRows !== null) return spec.timeoutMs;
  const mayHaveUndeclaredOutbox = dependencies.length > 0 && outputs.mainTopics.length > 0;
  return mayHaveUndeclaredOutbox ? spec.timeoutMs / 2 : 0;
}

async function perform(trial: Trial, step: Step): Promise<boolean> {
  switch (step.action) {
    case 'wait':
      return trial.until(() => step.until(trial.observation), step.waitOptions);
    case 'wait-for-detours': {
      // A step has its own delay and commit interval, and is drained twice.
      const extraMs = trial.account.withRole('step').reduce((sum, { parkedMs }) => sum + 2 * parkedMs, 0);
      return trial.until(async () => step.until(trial.observation, await openTransactions(trial)), { extraMs });
    }
    case 'kill':
      await trial.crash();
      return true;
    case 'find-skipped':
      return (await findSkippedDetour(trial, step.inputs)) !== null;
    case 'give-up':
      assertNotDiverted(trial);
      throw trial.stuck();
  }
}

async function openTransactions({ cluster }: Trial): Promise<string[]> {
  return (await cluster.backend('listTransactions', {})).flatMap(({ partitions }) =>
    partitions.flatMap((each) => (each.startOffset === null ? [] : `${partitionName(each)} ${each.startOffset}`)),
  );
}
