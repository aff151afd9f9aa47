import { expect, test } from 'vitest';
import { alterClientQuotasHandler } from '../../../src/apis/alter-client-quotas.ts';
import type { RequestContext } from '../../../src/apis/handler.ts';

test('host names are resolved one at a time, so that DNS lookups of other nodes are not starved', async () => {
  let running = 0;
  let runningMax = 0;
  const asked: ReadonlySet<string>[] = [];
  const handler = alterClientQuotasHandler({
    controller: {
      alterClientQuotas: async (_entries, { unknownHosts }) => {
        asked.push(unknownHosts);
        return [];
      },
    },
    hosts: {
      async addressOf(host) {
        runningMax = Math.max(runningMax, ++running);
        await Promise.resolve();
        running--;
        return host === 'known' ? '10.0.0.1' : null;
      },
    },
  });
  const entries = ['known', 'a', 'b', 'a'].map((entityName) => ({
    entity: [{ entityType: 'ip', entityName }],
    ops: [],
  }));
  await handler.handle({ entries, validateOnly: false }, {} as RequestContext);
  expect([runningMax, asked]).toEqual([1, [new Set(['a', 'b'])]]);
});
