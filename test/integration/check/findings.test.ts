import { expect, onTestFinished, test } from 'vitest';
import { silentLogger } from '../../../src/base/logger.ts';
import { loadNodeConfig } from '../../../src/config/node-config.ts';
import { Node } from '../../../src/node/node.ts';
import { checkedCluster } from '../../../src/toolkit/check/cluster.ts';
import { localBackend } from '../../../src/toolkit/control-api/backend.ts';
import { inSession } from '../../../src/toolkit/control-api/session.ts';
import { joinConsumerGroup, openClient } from '../control-api/time/group-members.ts';

async function withCluster(action) {
  const config = loadNodeConfig({ flags: new Map([['listeners', 'PLAINTEXT://127.0.0.1:0']]), overrides: new Map() });
  const topics = [{ name: 'orders', partitions: 1, replicationFactor: 1, configs: new Map() }];
  const node = await Node.start({ config, ephemeral: true, format: true, topics, logger: silentLogger });
  onTestFinished(() => node.stop());
  const { cluster } = node.testkit;
  const backend = localBackend(() => cluster, 'owner');
  const client = await openClient(node.bootstrapServers);
  await inSession({ cluster, caller: 'owner' }, (session) => action(checkedCluster(session, backend), client));
}

// The connection stays open, as does that of a killed process while the broker holds one of its requests.
test('a member that the check or an administrator has removed missed no timeout', () =>
  withCluster(async (cluster, client) => {
    for (const group of ['killed', 'expired']) await joinConsumerGroup(client, group, `of-${group}`);
    await cluster.removeKilledMember({ group: 'killed', memberId: 'of-killed' });
    await cluster.backend('expireMember', { group: 'expired', memberId: 'of-expired' });

    const { findings } = await cluster.explain([]);
    expect(findings.map(({ group }) => group)).toEqual(expect.arrayContaining(['killed', 'expired']));
    expect(findings.filter(({ cause }) => cause === 'slow-handler')).toEqual([]);
  }));

test('the findings do not quote an event that the check has listed', () =>
  withCluster(async (cluster, client) => {
    await client.send('CreateTopics', 5, { topics: [{ name: 'wide', numPartitions: 1, replicationFactor: 3 }] });
    const { events } = await cluster.backend('events', { kind: 'request-rejected' });

    expect((await cluster.explain([])).text).toContain('wide');
    expect((await cluster.explain(events)).text).toBe('');
  }));
