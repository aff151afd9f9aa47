/** Sends a record with a null value, as a compacted topic has for a deleted key. The service must deliver the neighbours. */
import { type Experiment, oneRound } from '../experiment.ts';
import { sendOddRecord } from '../odd-record.ts';

const PASSED = 'A tombstone came between good records, and the service committed past it.';

export const tombstone: Experiment = {
  name: 'tombstone',
  occasion: 'next to a tombstone',
  plan: (trial) => (trial.spec.hasTombstone ? oneRound(trial, () => sendOddRecord(trial, null, PASSED)) : null),
  obstacle: { record: 'a tombstone', description: 'A tombstone came between good records.', remedy: 'tombstone' },
  diagnose: ({ remedyFor }) => ({ remedy: remedyFor('tombstone') }),
};
