/** The events that explain why a consumer waits. */
import { AssignerProtocol, Kafka, logLevel, PartitionAssigners } from 'kafkajs';
import { expect, onTestFinished, test } from 'vitest';
import { startTestkit } from '../../../support/clusters/front-ends.ts';
import { until } from '../../../support/until.ts';
import { CONFIG, clientOf, fetchFrom, transactionalProducer } from '../reset/clients.ts';

const start = (config = {}) =>
  startTestkit('broker', { topics: [{ name: 'a' }, { name: 'b' }], config: { ...CONFIG, ...config } });

test('added partitions are reported only for the group that has not assigned them', async () => {
  const kafka = await start({ 'ottla.fetch.max.wait.ms': 100 });
  const client = new Kafka({ brokers: [kafka.bootstrapServers], logLevel: logLevel.NOTHING });
  const join = async (groupId, topic) => {
    const consumer = client.consumer({ groupId });
    onTestFinished(() => consumer.disconnect());
    await consumer.connect();
    await consumer.subscribe({ topic });
    await consumer.run({ eachMessage: async () => {} });
  };
  await Promise.all([join('stale', 'a'), join('other', 'b')]);
  const admin = await clientOf(kafka.bootstrapServers);
  await admin.send('CreatePartitions', 3, { topics: [{ name: 'a', count: 3, assignments: null }], timeoutMs: 30_000 });
  await join('fresh', 'a');
  const events = () => kafka.events({ kind: 'partitions-unassigned' });
  await until(async () => (await events()).length);
  expect(await events()).toMatchObject([
    { group: 'stale', topic: 'a', details: { cause: 'partitions-added', partitionCount: 2 } },
  ]);
});

test('a partition that an assignor leaves out is not late', async () => {
  const kafka = await start();
  const client = new Kafka({ brokers: [kafka.bootstrapServers], logLevel: logLevel.NOTHING });
  const join = async (groupId, topic) => {
    const memberAssignment = AssignerProtocol.MemberAssignment.encode({ version: 0, assignment: { [topic]: [0] } });
    const assign = async ({ members }) => members.map(({ memberId }) => ({ memberId, memberAssignment }));
    const partitionAssigners = [(context) => ({ ...PartitionAssigners.roundRobin(context), assign })];
    const consumer = client.consumer({ groupId, partitionAssigners, maxWaitTimeInMs: 100 });
    onTestFinished(() => consumer.disconnect());
    await consumer.subscribe({ topic, fromBeginning: true });
    await consumer.run({ eachMessage: async () => {} });
  };
  await join('stale', 'a');
  await kafka.createTopic('new', { partitions: 2 });
  await join('custom', 'new');
  await kafka.produce('new', [{ partition: 1, value: 'v' }]);
  // The event about the other group shows that both checks have run.
  await kafka.addPartitions('a', { total: 2 });
  const events = () => kafka.events({ kind: 'partitions-unassigned' });
  await until(async () => (await events()).length);
  expect(await events()).toMatchObject([{ group: 'stale' }]);
  expect((await kafka.explain({ group: 'custom' })).text).toMatch(/^Note: .* its assignor leaves partitions out/);
});

test('an assignment from before a topic was recreated does not show that the group knows it', async () => {
  const kafka = await start();
  const client = await clientOf(kafka.bootstrapServers);
  // Unlike a library, this member never rejoins by itself.
  const join = async (topic, partitions) => {
    await kafka.createTopic(topic, { partitions: 2 });
    const metadata = AssignerProtocol.MemberMetadata.encode({ version: 0, topics: [topic] });
    const assignment = AssignerProtocol.MemberAssignment.encode({ version: 0, assignment: { [topic]: partitions } });
    const protocols = [{ name: 'range', metadata }];
    const request = { groupId: topic, sessionTimeoutMs: 300_000, memberId: '', protocolType: 'consumer', protocols };
    await until(async () => !(await client.send('FindCoordinator', 1, { key: topic, keyType: 0 })).errorCode);
    const { memberId, generationId } = await until(async () => {
      const response = await client.send('JoinGroup', 0, request);
      return !response.errorCode && response;
    });
    await client.send('SyncGroup', 0, {
      groupId: topic,
      generationId,
      memberId,
      assignments: [{ memberId, assignment }],
    });
  };
  const newCounts = { partial: 2, fewer: 1, same: 2, grown: 1, more: 4 };
  for (const topic of Object.keys(newCounts)) await join(topic, topic === 'partial' ? [0] : [0, 1]);

  for (const [topic, partitions] of Object.entries(newCounts)) {
    await kafka.deleteTopic(topic);
    await kafka.createTopic(topic, { partitions });
  }
  await kafka.addPartitions('grown', { total: 3 });
  await kafka.produce('more', [{ partition: 3, value: 'v' }]);

  const events = () => kafka.events({ kind: 'partitions-unassigned' });
  await until(async () => (await events()).length >= 2);
  const counts = (await events()).map(({ group, details }) => [group, details['partitionCount']]);
  expect(Object.fromEntries(counts)).toEqual({ grown: 1, more: 2 });
  const { findings } = await kafka.explain({ group: 'more' });
  expect(findings).toContainEqual(expect.objectContaining({ cause: 'partitions-unassigned', problem: true }));
});

test('a consumer behind an open transaction is reported only if the producer has disconnected', async () => {
  const kafka = await start();
  const open = async (transactionalId, topic) => {
    const client = await clientOf(kafka.bootstrapServers);
    const producer = await transactionalProducer(client, transactionalId, topic);
    await producer.begin();
    expect(await producer.write('v')).toBe('NONE');
    return client;
  };
  await open('slow', 'a');
  (await open('dead', 'b')).close();
  const reader = await clientOf(kafka.bootstrapServers);
  const poll = async () => {
    for (const topic of ['a', 'b']) await fetchFrom(reader, topic, 0, { isolationLevel: 1, maxWaitMs: 100 });
    return kafka.events({ kind: 'consumer-blocked' });
  };
  await until(async () => (await poll()).length);
  expect(await poll()).toMatchObject([{ topic: 'b', transactionalId: 'dead', details: { partition: 0, offset: 0 } }]);
});
