/** Applies one write, and drops its response. */
import { byChaos } from '../directed.ts';
import { type Experiment, ifWritesTopics } from '../experiment.ts';

export const lostWriteResponse: Experiment = {
  name: 'lost-write-response',
  occasion: 'when the response to a write is lost',
  plan: (trial) => ifWritesTopics(trial, byChaos(trial, 'lost-write-response')),
};
