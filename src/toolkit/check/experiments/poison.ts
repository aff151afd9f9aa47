/** Sends a record that the service cannot process. It must deliver the neighbours. */
import { type Experiment, oneRound } from '../experiment.ts';
import { sendOddRecord } from '../odd-record.ts';

const PASSED = 'A bad record came between good ones, and the service committed past it.';

export const poison: Experiment = {
  name: 'poison',
  occasion: 'next to a bad one',
  plan(trial) {
    const value = trial.spec.poison;
    return value === undefined ? null : oneRound(trial, () => sendOddRecord(trial, value, PASSED));
  },
  obstacle: { record: 'a bad record', description: 'A bad record came between good ones.', remedy: 'poison' },
  diagnose: ({ remedyFor }) => ({ remedy: remedyFor('poison') }),
};
