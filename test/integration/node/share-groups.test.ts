/** Share groups on whole brokers: the developer profile, metrics, events, several brokers, and Kafka's own directory. */
import { expect, onTestFinished, test } from 'vitest';
import { silentLogger } from '../../../src/base/logger.ts';
import { loadNodeConfig } from '../../../src/config/node-config.ts';
import { Broker } from '../../../src/index.ts';
import { Node } from '../../../src/node/node.ts';
import { errorOf, first, PlainClient } from '../../support/clients/plain-client.ts';
import { alterShareOffsets, ShareMember, shareOffsets } from '../../support/clients/share-member.ts';
import { readServerProperties, unpackDataDirectory } from '../../support/disks/data-directory.ts';
import { until } from '../../support/until.ts';

const config = { 'offsets.topic.num.partitions': '1', 'share.coordinator.state.topic.num.partitions': '3' };
const subscription = { groupId: 'g', memberId: 'm', subscribedTopicNames: ['t'] };

async function open(address: string): Promise<PlainClient> {
  const client = await PlainClient.open(address);
  onTestFinished(() => client.close());
  await client.findCoordinator('group', 'g');
  return client;
}

async function start() {
  const broker = await Broker.start({ port: 0, ephemeral: true, metricsPort: 0, config });
  onTestFinished(() => broker.stop());
  const client = await open(broker.bootstrapServers);
  return { broker, client, member: new ShareMember(client, subscription) };
}

test('in the developer profile, a lost member rejoins, and gets a later topic without a long wait', async () => {
  const { broker, member } = await start();
  expect(errorOf(await member.heartbeat(5))).toBe('UNKNOWN_MEMBER_ID');
  expect(await member.heartbeat()).toMatchObject({ errorCode: 0, heartbeatIntervalMs: 200 });
  await broker.createTopic('t', { partitions: 2 });
  expect(new Set(await member.untilAssigned(2))).toEqual(new Set([50]));
  expect(await member.heartbeat()).toMatchObject({ heartbeatIntervalMs: 5000 });
});

test('a share group appears in metrics and events, and the control API expires its member', async () => {
  const { broker, client, member } = await start();
  await broker.createTopic('t', { partitions: 1 });
  await broker.produce('t', [{ value: 'a' }, { value: 'b' }, { value: 'c' }]);
  await alterShareOffsets(client, 'g', 't', [1]);
  await member.untilAssigned(1);
  const scraped = await (await fetch(`http://127.0.0.1:${broker.metricsPort}/metrics`)).text();
  expect(scraped.split('\n')).toEqual(
    expect.arrayContaining([
      'kafka_server_group_coordinator_metrics_group_count{protocol="share",state="Stable"} 1',
      'kafka_server_group_coordinator_metrics_share_group_rebalance_total 1',
      'kafka_sharegroup_members{sharegroup="g"} 1',
      'kafka_sharegroup_start_offset{sharegroup="g",topic="t",partition="0"} 1',
      'kafka_sharegroup_lag{sharegroup="g",topic="t",partition="0"} 2',
    ]),
  );

  await expect(broker.expireMember('g', 'n')).rejects.toMatchObject({ kafkaError: 'UNKNOWN_MEMBER_ID' });
  await broker.expireMember('g', 'm');
  expect(errorOf(await member.heartbeat())).toBe('UNKNOWN_MEMBER_ID');
  const events = JSON.stringify(await broker.events());
  expect(events).toContain('joined group g with the share protocol');
  expect(events).toContain('group g is rebalancing because member m joined');
  expect(events).toContain('an administrator removed member m from group g');
});

test('share.version 0 disables every API of share groups, and the error says how to enable them', async () => {
  const { client } = await start();
  const featureUpdates = [{ feature: 'share.version', maxVersionLevel: 0, upgradeType: 2 }];
  expect(errorOf(await client.send('UpdateFeatures', 2, { timeoutMs: 30_000, featureUpdates }))).toBe('NONE');
  const beat = () => client.send('ShareGroupHeartbeat', 1, { ...subscription, memberEpoch: -1 });
  const responses = [
    await until(beat, (response) => errorOf(response) === 'UNSUPPORTED_VERSION'),
    first(await client.send('ShareGroupDescribe', 1, { groupIds: ['g'] }), 'groups'),
    first(await client.send('DescribeShareGroupOffsets', 1, { groups: [{ groupId: 'g', topics: null }] }), 'groups'),
    await client.send('AlterShareGroupOffsets', 0, { groupId: 'g' }),
    await client.send('DeleteShareGroupOffsets', 0, { groupId: 'g' }),
  ];
  for (const response of responses) {
    expect([errorOf(response), response['errorMessage']]).toEqual([
      'UNSUPPORTED_VERSION',
      expect.stringContaining('share.version=1'),
    ]);
  }
});

test('the lag includes partitions whose leader and share coordinator are other brokers', async () => {
  const cluster = await Broker.start({ brokers: 3, port: 0, ephemeral: true, config });
  onTestFinished(() => cluster.stop());
  await cluster.createTopic('t', { partitions: 3 });
  await cluster.produce(
    't',
    [0, 1, 1, 2, 2, 2].map((partition) => ({ partition, value: 'v' })),
  );
  const any = await open(cluster.bootstrapServers.split(',')[0]!);
  const { port } = await any.send('FindCoordinator', 3, { key: 'g' });
  const client = await open(`127.0.0.1:${port}`);
  await alterShareOffsets(client, 'g', 't', [0, 0, 1]);
  expect(await shareOffsets(client, 'g')).toEqual(['t-0 0 1', 't-1 0 2', 't-2 1 2']);
  expect(errorOf(first(await client.send('DeleteGroups', 3, { groupsNames: ['g'] }), 'results'))).toBe('NONE');
});

test('the share groups that Apache Kafka wrote keep their offsets, accept a member, and can be deleted', async () => {
  const settings = readServerProperties('main')
    .split('\n')
    .filter((line) => !/^(authorizer|super\.users|sasl|listener|advertised|delegation)/.test(line));
  const flags = new Map([
    ['listeners', 'PLAINTEXT://127.0.0.1:0,CONTROLLER://127.0.0.1:0'],
    ['log.dirs', '/data'],
    ['log.retention.ms', '-1'],
  ]);
  const node = await Node.start({
    config: loadNodeConfig({ file: settings.join('\n'), flags }),
    fileSystem: unpackDataDirectory('main', '/data'),
    ephemeral: true,
    format: false,
    topics: [],
    logger: silentLogger,
  });
  onTestFinished(() => node.stop());
  const client = await open(node.bootstrapServers);
  const startOffsets = async (groupId: string) =>
    (await shareOffsets(client, groupId)).map((line) => line.replace(/ \S+$/, ''));
  expect(await startOffsets('g-share-reset')).toEqual(['shared-0 4']);
  const member = new ShareMember(client, { groupId: 'g-share', memberId: 'm', subscribedTopicNames: ['shared'] });
  expect(await member.untilAssigned(2)).toEqual([]);
  expect(await startOffsets('g-share')).toEqual(['shared-0 4', 'shared-1 0']);
  await member.heartbeat(-1);
  expect(errorOf(first(await client.send('DeleteGroups', 3, { groupsNames: ['g-share'] }), 'results'))).toBe('NONE');
});
