/** Holds an endpoint's writes to Kafka and then kills it, which shows an early response or a dual write. */
import { type Experiment, ifWritesTopics } from '../experiment.ts';
import { singleHolds } from '../single-writes.ts';
import { holdOutput } from '../write-faults.ts';

export const responseOvertakesOutput: Experiment = {
  name: 'response-overtakes-output',
  occasion: 'when its output is acknowledged late',
  plan(trial) {
    if (trial.feeder.redelivers) return null;
    return ifWritesTopics(trial, { rounds: [{ run: () => holdOutput(trial) }, ...singleHolds(trial)] });
  },
  holdsWrites: true,
};
