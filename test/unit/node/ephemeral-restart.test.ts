/** What a client that stays connected sees when an ephemeral broker is replaced by a new one. */
import { expect, onTestFinished, test } from 'vitest';
import { Broker, type BrokerOptions } from '../../../src/index.ts';
import { errorOf, first, isCoordinatorStarting, PlainClient, until } from '../../support/plain-client.ts';

const KAFKA_PROFILE = {
  'process.roles': 'broker,controller',
  'node.id': 1,
  listeners: 'PLAINTEXT://127.0.0.1:0,CONTROLLER://127.0.0.1:0',
  'controller.listener.names': 'CONTROLLER',
  'controller.quorum.voters': '1@127.0.0.1:0',
  'offsets.topic.replication.factor': 1,
};

async function start({ config, ...options }: BrokerOptions) {
  const broker = await Broker.start({
    ...options,
    ephemeral: true,
    topics: [{ name: 't' }],
    config: { ...config, 'offsets.topic.num.partitions': 1 },
  });
  onTestFinished(() => broker.stop());
  const client = await PlainClient.open(broker.bootstrapServers);
  onTestFinished(() => client.close());
  await client.findCoordinator('group', 'g');
  const member = { groupId: 'g', memberId: 'm' };
  const topics = [{ name: 't', partitions: [{ partitionIndex: 0, committedOffset: 1 }] }];
  return {
    broker,
    client,
    topicId: async () => first(await client.send('Metadata', 12, { topics: [{ name: 't' }] }), 'topics')['topicId'],
    heartbeat: (fields: object) =>
      until(
        async () => errorOf(await client.send('ConsumerGroupHeartbeat', 1, { ...member, ...fields })),
        (error) => !isCoordinatorStarting(error),
      ),
    async commit() {
      const response = await client.send('OffsetCommit', 9, { ...member, generationIdOrMemberEpoch: 2, topics });
      return errorOf(first(response, 'topics', 'partitions'));
    },
  };
}

test('in the developer profile, the member of a lost group is asked to rejoin', async () => {
  const { client, heartbeat, commit } = await start({ port: 0 });
  expect([await heartbeat({ memberEpoch: 2 }), await commit()]).toEqual(['UNKNOWN_MEMBER_ID', 'UNKNOWN_MEMBER_ID']);
  // This commit creates an empty classic group.
  await client.commitOffset('g', 't', 0);
  expect(await heartbeat({ memberEpoch: 2 })).toBe('UNKNOWN_MEMBER_ID');
  expect(await heartbeat({ rebalanceTimeoutMs: 30_000, subscribedTopicNames: ['t'], topicPartitions: [] })).toBe(
    'NONE',
  );
});

test("with Kafka's profile, the member gets Kafka's error and topic ids are random", async () => {
  const { heartbeat, commit, topicId } = await start({ config: KAFKA_PROFILE });
  expect([await heartbeat({ memberEpoch: 2 }), await commit()]).toEqual(['GROUP_ID_NOT_FOUND', 'GROUP_ID_NOT_FOUND']);
  expect(await topicId()).not.toEqual(await (await start({ port: 0 })).topicId());
});

test('a topic has the same id after a restart, and a new one after each deletion', async () => {
  const [before, after] = [await start({ port: 0 }), await start({ port: 0 })];
  const ids = [await before.topicId()];
  expect(await after.topicId()).toEqual(ids[0]);
  for (let i = 0; i < 2; i++) {
    await after.broker.deleteTopic('t');
    await after.broker.createTopic('t');
    ids.push(await after.topicId());
  }
  expect(new Set(ids).size).toBe(3);
});
