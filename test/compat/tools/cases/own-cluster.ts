// The health checks kafka-cluster api-versions and kafka-metadata-quorum describe.

import { step, type ToolScript } from '../tool-script.ts';

export const ownClusterScripts: readonly ToolScript[] = [
  {
    name: 'cluster-api-versions',
    tool: 'kafka-cluster',
    steps: [
      step('api-versions --bootstrap-server {bootstrap}', { shows: /Produce\(0\)/ }),
      step('--bootstrap-server {bootstrap} api-versions', { shows: /^exit 1/ }),
      step('api-versions', { server: 'none', shows: /^exit 1/ }),
    ],
  },
  {
    name: 'quorum-spellings',
    tool: 'kafka-metadata-quorum',
    steps: [
      step('describe --re --hu', { shows: /ms ago/, normalise: ['ids', 'words', 'numbers'] }),
      step('describe --status --bootstrap-server {bootstrap}', { shows: /^exit 1/ }),
      step('--status describe', { shows: /^exit 1/ }),
      step('describe --status --replication', { shows: /^exit 1/ }),
      step('describe --status --human-readable', { shows: /^exit 1/ }),
    ],
  },
];
