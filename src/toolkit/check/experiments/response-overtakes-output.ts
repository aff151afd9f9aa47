/** Holds an endpoint's writes to Kafka and then kills it, which shows an early response or a dual write. */
import { type Experiment, ifWritesTopics, type Outcome, oneRound } from '../experiment.ts';
import type { Trial } from '../trial.ts';
import { holdMs, onTopics, sustain } from '../write-faults.ts';

export const responseOvertakesOutput: Experiment = {
  name: 'response-overtakes-output',
  occasion: 'when its output is acknowledged late',
  plan: (trial) => (trial.feeder.redelivers ? null : ifWritesTopics(trial, oneRound(trial, holdOutput))),
  holdsWrites: true,
};

/** With `disconnect`, the held writes are never applied. */
async function holdOutput(trial: Trial): Promise<Outcome> {
  const fault = await onTopics(trial, trial.spec.delivery.to, { hold: true, disconnect: true });
  const effect = 'The service was killed after its output had been held';
  return sustain(trial, fault, { effect, durationMs: holdMs(trial), kill: 'always' });
}
