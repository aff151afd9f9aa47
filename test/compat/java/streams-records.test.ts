// Apache Kafka replays every shape of streams group records that Ottla writes. Its replay throws on tombstones in the wrong order,
// which would leave the whole partition of __consumer_offsets without a coordinator.

import { describe, expect, onTestFinished, test } from 'vitest';
import { errorOf, first, isCoordinatorStarting, PlainClient } from '../../support/clients/plain-client.ts';
import type { Body } from '../../support/clients/raw-client.ts';
import { type RunningBroker, startApacheKafka, startOttla } from '../../support/clusters/brokers.ts';
import { prepareJava, previousRelease, suiteTitle, toolsOf } from '../../support/toolchain.ts';
import { until } from '../../support/until.ts';

const toolchain = await prepareJava();
const properties = {
  'offsets.topic.num.partitions': '1',
  'group.streams.initial.rebalance.delay.ms': '0',
  'group.streams.assignment.interval.ms': '0',
  'group.streams.num.standby.replicas': '1',
  'group.streams.max.session.timeout.ms': '600000',
  'group.streams.session.timeout.ms': '600000',
};

async function connect(broker: RunningBroker) {
  onTestFinished(() => broker.remove());
  const client = await PlainClient.open(broker.bootstrap);
  onTestFinished(() => client.close());
  await client.findCoordinator('group', 'any');
  const beat = async (groupId: string, memberId: string, memberEpoch: number, more: Body = {}) => {
    const response = await until(
      () => client.send('StreamsGroupHeartbeat', 0, { groupId, memberId, memberEpoch, ...more }),
      (each) => !isCoordinatorStarting(errorOf(each)),
    );
    expect(errorOf(response)).toBe('NONE');
    return response;
  };
  const join = (groupId: string, memberId: string, more: Body = {}) =>
    beat(groupId, memberId, 0, {
      ...{ rebalanceTimeoutMs: 600_000, processId: memberId, activeTasks: [], standbyTasks: [], warmupTasks: [] },
      topology: {
        subtopologies: [{ subtopologyId: '0', sourceTopics: ['t'], stateChangelogTopics: [{ name: 'log' }] }],
      },
      ...more,
    });
  const list = async () => {
    const { groups } = await client.send('ListGroups', 5, {});
    return (groups as Body[]).map((each) => `${each['groupId']} ${each['groupType']} ${each['groupState']}`).sort();
  };
  return { client, beat, join, list };
}

async function fill({ client, beat, join }: Awaited<ReturnType<typeof connect>>): Promise<void> {
  const topics = ['t', 'log'].map((name) => ({ name, numPartitions: 2, replicationFactor: 1 }));
  await client.send('CreateTopics', 4, { topics, timeoutMs: 30_000 });
  await join('revoking', 'a');
  await join('revoking', 'b');
  await beat('revoking', 'a', 2);

  const instance = { instanceId: 'i', processId: 'p', userEndpoint: { host: 'h', port: 1 } };
  await join('static', 'a', instance);
  await beat('static', 'a', -2, instance);
  await join('static', 'b', instance);

  for (const groupId of ['deleted', 'recreated', 'to-classic', 'from-classic']) {
    expect(await client.commitOffset(groupId, 't', 5)).toBe('NONE');
    await join(groupId, 'a');
    await beat(groupId, 'a', -1);
  }
  await client.send('DeleteGroups', 2, { groupsNames: ['deleted', 'recreated'] });
  await join('recreated', 'a');
  const protocols = [{ name: 'stream', metadata: Buffer.alloc(0) }];
  const classic = { groupId: 'to-classic', sessionTimeoutMs: 60_000, protocolType: 'other', protocols };
  const { memberId } = await client.send('JoinGroup', 3, classic);
  await client.send('LeaveGroup', 2, { groupId: 'to-classic', memberId });
}

describe.skipIf(toolchain.kind === 'missing')(suiteTitle('Streams group records', toolchain), () => {
  test.each(['the reference release', 'the previous release'])(
    'are replayed by %s',
    { timeout: 600_000 },
    async (release) => {
      const java = release === 'the previous release' ? await previousRelease(toolsOf(toolchain)) : toolsOf(toolchain);
      const ottla = await startOttla({ properties });
      const before = await connect(ottla);
      await fill(before);
      const groups = await before.list();
      expect(groups).toEqual([
        'from-classic streams Empty',
        'recreated streams Stable',
        'revoking streams Reconciling',
        'static streams Stable',
        'to-classic classic Empty',
      ]);
      await ottla.stop();

      const { client, beat, list } = await connect(
        await startApacheKafka(java, { properties, dataPath: ottla.dataPath }),
      );
      // The epoch stays only if the metadata hash, the member's metadata and the assignment configs are those that Kafka computes.
      expect(await beat('static', 'b', 2)).toMatchObject({ memberEpoch: 2, activeTasks: null });
      expect(await list()).toEqual(groups);
      for (const groupId of ['from-classic', 'to-classic']) expect(await client.committedOffset(groupId, 't')).toBe(5n);
      const only = (partition: number) => [{ subtopologyId: '0', partitions: [partition] }];
      await beat('revoking', 'a', 2, { activeTasks: only(0), standbyTasks: only(1), warmupTasks: [] });
      expect(first(await beat('revoking', 'b', 3), 'activeTasks')['partitions']).toEqual([1]);
    },
  );
});
