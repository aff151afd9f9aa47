/** Delays each write. A service may commit a whole batch after the output of its first record, and a hold never lets it get that far. */
import { EARLY_COMMIT, type Experiment, ifWritesTopics, type Outcome, oneRound } from '../experiment.ts';
import type { Trial } from '../trial.ts';
import { onTopics } from '../write-faults.ts';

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
  const fault = await onTopics(trial, trial.spec.delivery.to, { delayMs: DELAY_MS });
  await trial.feeder.feed(BATCH);
  let hasEnoughHits = false;
  const isMet = await trial
    .until(async ({ isOvertaken }) => {
      if (isOvertaken) await trial.crash();
      if (isOvertaken || hasEnoughHits) return true;
      // This takes effect one poll later, so that the commits are read once more after the last hit.
      hasEnoughHits = (await fault.hits()) >= HITS_MIN;
      return false;
    })
    .finally(fault.end);
  return {
    isMet,
    description: isMet ? `Each write of a batch was delayed by ${DELAY_MS} ms.` : 'The service wrote too little.',
  };
}
