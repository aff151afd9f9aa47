/** Gives one write a retriable error. */
import { byChaos } from '../directed.ts';
import { type Experiment, ifWritesTopics } from '../experiment.ts';

export const retriableWriteError: Experiment = {
  name: 'retriable-write-error',
  occasion: 'when a write gets a retriable error',
  plan: (trial) => ifWritesTopics(trial, byChaos(trial, 'retriable-write-error')),
};
