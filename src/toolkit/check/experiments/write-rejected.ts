/** Gives every write an error that the Java client and librdkafka do not retry. Dead letters can still be written. */
import { type Experiment, ifWritesTopics, type Outcome, STORES_FAILURES } from '../experiment.ts';
import type { Trial } from '../trial.ts';
import { onTopics, REJECTION_MS, sustain } from '../write-faults.ts';

export const writeRejected: Experiment = {
  name: 'write-rejected',
  occasion: 'when a write finally fails',
  // A service may store only the records whose write has failed.
  plan: (trial) =>
    ifWritesTopics(trial, { rounds: [{ run: () => reject(trial), parkedMs: trial.spec.timeoutMs / 2 }] }),
  mayStopService: true,
  // A check that could be specified before this experiment existed must keep its verdict, unless records are lost.
  failsOnlyByLoss: ({ spec, dependencies, feeder, savedRows }) =>
    dependencies.length === 0 && feeder.redelivers && savedRows === null && spec.poison === undefined && !spec.isStrict,
  diagnose: ({ usualRemedy, remedyFor }) => ({
    remedy: `${usualRemedy} ${remedyFor('write-rejected')} ${STORES_FAILURES}`,
  }),
};

async function reject(trial: Trial): Promise<Outcome> {
  const error = 'UNKNOWN_SERVER_ERROR';
  const fault = await onTopics(trial, trial.outputs.mainTopics, { error });
  return sustain(trial, fault, { effect: `Every write got ${error}`, durationMs: REJECTION_MS, kill: 'if-overtaken' });
}
