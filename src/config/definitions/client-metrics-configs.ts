/** The configs of a client metrics subscription (KIP-714). */
import { type ConfigTable, key } from '../config-key.ts';

export const clientMetricsConfigs = {
  'interval.ms': key('INT', '300000', 'MEDIUM', 'cluster-wide', {
    acts: true,
    doc: 'How often a client pushes its metrics.',
  }),
  match: key('LIST', '', 'MEDIUM', 'cluster-wide', {
    acts: true,
    doc: 'Selects the clients of the subscription, as a list of attribute=regex.',
  }),
  metrics: key('LIST', '', 'MEDIUM', 'cluster-wide', { acts: true, doc: 'Prefixes of the metrics that clients push.' }),
} satisfies ConfigTable;
