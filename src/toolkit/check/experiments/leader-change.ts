/** Moves the leader of a partition that the service uses. */
import { byChaos } from '../directed.ts';
import type { Experiment } from '../experiment.ts';
import { allTopics } from '../write-faults.ts';

export const leaderChange: Experiment = {
  name: 'leader-change',
  occasion: 'when a partition gets a new leader',
  plan: async (trial) => {
    const { cluster, outputs, spec } = trial;
    if (cluster.brokerCount === 1) return null;
    const used = outputs.mainTopics.length > 0 ? allTopics(trial) : spec.delivery.from;
    const topics = await cluster.backend('listTopics', {});
    if (topics.some(({ name, replicas }) => used.includes(name) && replicas > 1))
      return byChaos(trial, 'leader-change');
    return { state: 'missed', description: 'A topic has one replica. Give it more, as in --topic orders:2:3.' };
  },
};
