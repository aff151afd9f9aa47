/** Gives every write a retriable error. A library hides a single one, so this shows what the service does when it gives up. */
import { type Experiment, ifWritesTopics, type Outcome, roundsByTopic } from '../experiment.ts';
import type { Trial } from '../trial.ts';
import { everyWrite, onTopics, sustain } from '../write-faults.ts';

/** Electing a new leader after a broker's crash can take this long, which outlasts the retries of many libraries. */
const OUTAGE_MS = 20_000;

export const writeOutage: Experiment = {
  name: 'write-outage',
  occasion: 'when its writes keep failing',
  plan: (trial) =>
    ifWritesTopics(trial, { rounds: [{ run: () => failWrites(trial) }, ...roundsByTopic(trial, failWrites)] }),
  diagnose: ({ usualRemedy }) => ({
    remedy: `${usualRemedy} If it has a dead-letter topic, name that as another output.`,
  }),
};

async function failWrites(trial: Trial, topic?: string): Promise<Outcome> {
  const error = 'NOT_ENOUGH_REPLICAS';
  const fault = await onTopics(trial, topic === undefined ? trial.spec.delivery.to : [topic], { error });
  // The first response of a service with an outbox overtakes its write, and its relay would never see the outage.
  const kill = trial.feeder.redelivers ? 'when-overtaken' : 'if-overtaken';
  return sustain(trial, fault, { effect: `${everyWrite(topic)} got ${error}`, durationMs: OUTAGE_MS, kill });
}
