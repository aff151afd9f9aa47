/** Holds the service's writes for longer than its commit interval, and then kills it. */
import { byChaos } from '../directed.ts';
import { EARLY_COMMIT, type Experiment, ifWritesTopics } from '../experiment.ts';

export const commitOvertakesOutput: Experiment = {
  name: 'commit-overtakes-output',
  occasion: 'when its output is acknowledged late',
  plan: (trial) => (trial.feeder.redelivers ? ifWritesTopics(trial, byChaos(trial, 'commit-overtakes-output')) : null),
  holdsWrites: true,
  diagnose: () => ({ observed: EARLY_COMMIT }),
};
