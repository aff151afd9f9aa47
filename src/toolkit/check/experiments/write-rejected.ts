/** Gives every write an error that the Java client and librdkafka do not retry. At first, dead letters can still be written. */
import {
  type Experiment,
  ifWritesTopics,
  type Outcome,
  type Plan,
  roundsByInput,
  STORES_FAILURES,
} from '../experiment.ts';
import type { Trial } from '../trial.ts';
import { everyWrite, onTopics, REJECTION, REJECTION_MS, sustain, withRejectedDeadLetters } from '../write-faults.ts';

export const writeRejected: Experiment = {
  name: 'write-rejected',
  occasion: 'when a write finally fails',
  plan,
  mayStopService: true,
  diagnose: ({ usualRemedy, remedyFor }) => ({
    remedy: `${usualRemedy} ${remedyFor('write-rejected')} ${STORES_FAILURES}`,
  }),
};

function plan(trial: Trial): Plan {
  // A service may store only the records whose write has failed.
  const parkedMs = trial.spec.timeoutMs / 2;
  const { mainTopics } = trial.outputs;
  const rounds = [
    ...mainTopics.map((topic) => ({ run: () => reject(trial, topic), parkedMs })),
    ...roundsByInput(trial, { run: () => reject(trial), parkedMs }),
  ];
  return ifWritesTopics(trial, { rounds: withRejectedDeadLetters(trial, rounds) });
}

async function reject(trial: Trial, topic?: string): Promise<Outcome> {
  const fault = await onTopics(trial, topic === undefined ? trial.outputs.mainTopics : [topic], { error: REJECTION });
  const effect = `${everyWrite(topic)} got ${REJECTION}`;
  return sustain(trial, fault, { effect, durationMs: REJECTION_MS, kill: 'if-overtaken' });
}
