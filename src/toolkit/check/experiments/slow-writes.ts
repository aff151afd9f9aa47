/**
 * Lets the writes pass one at a time. A service may commit a whole batch after the output of its first record, and a
 * lasting hold never lets it get that far. Each write waits for a poll, so a busy machine cannot miss that commit.
 */
import { EARLY_COMMIT, type Experiment, ifWritesTopics, type Outcome, oneRound } from '../experiment.ts';
import { isBelow } from '../feeder.ts';
import { hasArrived, type Progress } from '../progress.ts';
import type { Trial } from '../trial.ts';
import { allTopics, onTopics } from '../write-faults.ts';

const DELAY_MS = 500;
const BATCH = 4;
const HITS_MIN = 4;

export const slowWrites: Experiment = {
  name: 'slow-writes',
  occasion: 'when its writes are slow',
  plan: (trial) => (trial.feeder.redelivers ? ifWritesTopics(trial, oneRound(trial, delayWrites)) : null),
  diagnose: ({ usualRemedy }) => ({
    observed: EARLY_COMMIT,
    remedy: `${usualRemedy} A commit without offsets covers the whole fetched batch, so commit after its last record.`,
  }),
};

async function delayWrites(trial: Trial): Promise<Outcome> {
  const fault = await onTopics(trial, allTopics(trial), { hold: true });
  await trial.feeder.feed(BATCH);
  const endOffsets = new Map(trial.feeder.endOffsets);
  let [heldSinceMs, wasOvertaken] = [Infinity, false];
  const step = async (progress: Progress): Promise<boolean> => {
    const missing = progress.cases.filter((each) => !hasArrived(each));
    const overtaken = progress.overtaken.length;
    wasOvertaken ||= overtaken > 0;
    // The held write still arrives after a kill, so one overtaken record shows nothing. A larger batch follows.
    const isOver = overtaken > 1 || (wasOvertaken && !missing.some(({ input }) => isBelow(input, endOffsets)));
    if (isOver && overtaken > 0) await trial.crash();
    if (isOver) return true;
    if (trial.nowMs - heldSinceMs >= DELAY_MS) {
      // The commits have been read since this write was held.
      if (!wasOvertaken && (await fault.hits()) >= HITS_MIN) return true;
      await fault.release();
      heldSinceMs = Infinity;
    } else if (heldSinceMs === Infinity && (await fault.isHolding())) heldSinceMs = trial.nowMs;
    return false;
  };
  const isMet = await trial.until(step).finally(fault.end);
  return {
    isMet,
    description: isMet
      ? `Each write of a batch was delayed by at least ${DELAY_MS} ms.`
      : 'The service wrote too little.',
  };
}
