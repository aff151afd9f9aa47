/** Holds an endpoint's writes to Kafka and then kills it, which shows an early response or a dual write. */
import { type Experiment, ifWritesTopics, roundsByTopic } from '../experiment.ts';
import { holdOutput } from '../write-faults.ts';

export const responseOvertakesOutput: Experiment = {
  name: 'response-overtakes-output',
  occasion: 'when its output is acknowledged late',
  plan(trial) {
    if (trial.feeder.redelivers) return null;
    return ifWritesTopics(trial, { rounds: [{ run: () => holdOutput(trial) }, ...roundsByTopic(trial, holdOutput)] });
  },
  holdsWrites: true,
};
