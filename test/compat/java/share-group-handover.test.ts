// Share groups survive kill -9, and Apache Kafka replays the records that Ottla wrote for them.

import { describe, expect, onTestFinished, test } from 'vitest';
import { errorOf, first, isCoordinatorStarting, PlainClient } from '../../support/clients/plain-client.ts';
import { alterShareOffsets, ShareMember, shareOffsets } from '../../support/clients/share-member.ts';
import { type RunningBroker, startApacheKafka, startOttla } from '../../support/clusters/brokers.ts';
import { prepareJava, previousRelease, suiteTitle, toolsOf } from '../../support/toolchain.ts';
import { until } from '../../support/until.ts';

const toolchain = await prepareJava();
const properties = {
  'offsets.topic.num.partitions': '1',
  'share.coordinator.state.topic.num.partitions': '1',
  'group.share.assignment.interval.ms': '0',
  'group.share.session.timeout.ms': '600000',
  'group.share.max.session.timeout.ms': '600000',
};
const GROUPS = ['busy', 'altered', 'deleted'];

async function connect(broker: RunningBroker): Promise<PlainClient> {
  const client = await PlainClient.open(broker.bootstrap);
  onTestFinished(() => client.close());
  await client.findCoordinator('group', 'busy');
  return client;
}

const memberOf = (client: PlainClient, groupId: string, memberId: string) =>
  new ShareMember(client, { groupId, memberId, subscribedTopicNames: ['t'] });

async function deleteGroup(client: PlainClient, groupId: string): Promise<void> {
  expect(errorOf(first(await client.send('DeleteGroups', 2, { groupsNames: [groupId] }), 'results'))).toBe('NONE');
}

/** Leaves a group with a member and a departed one, a group that never had a member, and a deleted group. Returns the member's epoch. */
async function fill(client: PlainClient): Promise<number> {
  const topics = [{ name: 't', numPartitions: 1, replicationFactor: 1 }];
  await client.send('CreateTopics', 4, { topics, timeoutMs: 30_000 });
  await alterShareOffsets(client, 'altered', 't', [0]);
  const [stays, leaves, last] = [
    memberOf(client, 'busy', 'a'),
    memberOf(client, 'busy', 'b'),
    memberOf(client, 'deleted', 'c'),
  ];
  for (const member of [stays, leaves, last]) await member.untilAssigned(1);
  for (const member of [leaves, last]) await member.heartbeat(-1);
  await deleteGroup(client, 'deleted');
  await stays.heartbeat();
  return stays.epoch;
}

async function viewOf(client: PlainClient) {
  const { groups } = await until(
    () => client.send('ShareGroupDescribe', 1, { groupIds: GROUPS }),
    (response) => !isCoordinatorStarting(errorOf(first(response, 'groups'))),
  );
  const offsets = await until(
    () => shareOffsets(client, 'altered'),
    ([line]) => line === 't-0 0 0',
  );
  return { groups: (groups as object[]).map((group) => ({ ...group, errorMessage: null })), offsets };
}

/** Fills an Ottla broker and kills it. The next broker must describe the same groups, and let the member continue. */
async function handOver(startNext: (killed: RunningBroker) => Promise<RunningBroker>): Promise<void> {
  const ottla = await startOttla({ properties });
  onTestFinished(() => ottla.remove());
  const before = await connect(ottla);
  const epoch = await fill(before);
  const view = await viewOf(before);
  expect(view.groups).toMatchObject([{ groupState: 'Stable' }, { groupState: 'Empty' }, { groupState: '' }]);
  await ottla.kill();

  const client = await connect(await startNext(ottla));
  expect(await viewOf(client)).toEqual(view);
  const member = memberOf(client, 'busy', 'a');
  // The epoch stays the same only if both brokers compute the same metadata hash.
  expect(await member.heartbeat(epoch)).toMatchObject({ errorCode: 0, memberEpoch: epoch });
  await member.heartbeat(-1);
  for (const groupId of ['busy', 'altered']) await deleteGroup(client, groupId);
}

test('share groups survive kill -9', () =>
  handOver(async (killed) => {
    await killed.restart();
    return killed;
  }));

describe.skipIf(toolchain.kind === 'missing')(suiteTitle('Apache Kafka takes over share groups', toolchain), () => {
  test.each(['reference', 'previous'])('%s release', (release) =>
    handOver(async ({ dataPath }) => {
      const java = release === 'previous' ? await previousRelease(toolsOf(toolchain)) : toolsOf(toolchain);
      const apache = await startApacheKafka(java, { properties, dataPath });
      onTestFinished(() => apache.remove());
      return apache;
    }),
  );
});
