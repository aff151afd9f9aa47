/** Rebalances the service's group while it has uncommitted work. */
import { byChaos } from '../directed.ts';
import type { Experiment } from '../experiment.ts';

export const rebalanceInFlight: Experiment = {
  name: 'rebalance-in-flight',
  occasion: 'when its group rebalances',
  plan: (trial) => {
    if (!trial.feeder.redelivers) return null;
    if (trial.hasJoined) return byChaos(trial, 'rebalance-in-flight');
    return { state: 'not-tried', description: 'The service assigns its own partitions, so it never rebalances.' };
  },
};
