/** Holds the service's writes for longer than its commit interval, and then kills it. */
import { byChaos } from '../directed.ts';
import { EARLY_COMMIT, type Experiment, ifWritesTopics, roundsByInput } from '../experiment.ts';
import { singleHolds } from '../single-writes.ts';
import { holdOutput } from '../write-faults.ts';

export const commitOvertakesOutput: Experiment = {
  name: 'commit-overtakes-output',
  occasion: 'when its output is acknowledged late',
  plan(trial) {
    if (!trial.feeder.redelivers) return null;
    const { rounds } = byChaos(trial, 'commit-overtakes-output');
    const byInput = roundsByInput(trial, { run: () => holdOutput(trial) });
    return ifWritesTopics(trial, { rounds: [...rounds, ...singleHolds(trial), ...byInput] });
  },
  holdsWrites: true,
  diagnose: () => ({ observed: EARLY_COMMIT }),
};
