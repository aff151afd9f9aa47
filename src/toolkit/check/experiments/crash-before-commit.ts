/** Kills the service between its output and its commit. */
import { byChaos } from '../directed.ts';
import type { Experiment } from '../experiment.ts';

export const crashBeforeCommit: Experiment = {
  name: 'crash-before-commit',
  occasion: 'when it crashes before a commit',
  plan: (trial) => (trial.feeder.redelivers ? byChaos(trial, 'crash-before-commit') : null),
};
