// What a reset and emptyTopic do to the positions of consumers. test/compat/interventions has the same with real libraries.
import { Kafka, logLevel } from 'kafkajs';
import { describe, expect, it, onTestFinished } from 'vitest';
import { Broker } from '../../../../src/index.ts';
import { first } from '../../../support/clients/plain-client.ts';
import { temporaryFolder } from '../../../support/processes.ts';
import { until } from '../../../support/until.ts';
import { CONFIG, clientOf, coordinatorOf, fetchFrom, write } from './clients.ts';

async function start(options = {}) {
  const kafka = await Broker.start({ port: 0, ephemeral: !('dataDir' in options), config: CONFIG, ...options });
  onTestFinished(() => kafka.stop());
  return kafka;
}

const leaderOf = async (kafka, topic) =>
  clientOf(kafka.bootstrapServers.split(',')[(await kafka.topic(topic)).partitions[0].leader - 1]);

describe.each([
  ['emptyTopic', (kafka) => kafka.emptyTopic('orders')],
  ['a reset', (kafka) => kafka.reset()],
])('after %s', (_, empty) => {
  async function emptied(options = {}) {
    const kafka = await start({ topics: ['orders'], ...options });
    await write(kafka, 'orders', 'a', 'b', 'c');
    await empty(kafka);
    return kafka;
  }

  it.each([0, 1])('a fetch with isolation level %i moves to the end once its wait is over', async (isolationLevel) => {
    const client = await leaderOf(await emptied(), 'orders');
    const startMs = performance.now();
    const fetched = await fetchFrom(client, 'orders', 1, { maxWaitMs: 200, isolationLevel });
    expect(fetched).toMatchObject({ error: 'NONE', firstOffset: null, nextOffset: 3 });
    expect(performance.now() - startMs).toBeGreaterThan(190);
  });

  it('a consumer of an old message format is told that it is at the end, and gets the next record', async () => {
    const kafka = await emptied();
    const client = await leaderOf(kafka, 'orders');
    const topics = [{ topic: 'orders', partitions: [{ partition: 0, fetchOffset: 1, partitionMaxBytes: 1000 }] }];
    const fetch = async () =>
      first(await client.send('Fetch', 2, { minBytes: 1, maxWaitMs: 20, topics }), 'responses', 'partitions');
    expect(await fetch()).toMatchObject({ errorCode: 0, highWatermark: 1, records: Buffer.alloc(0) });
    await write(kafka, 'orders', 'd');
    expect((await fetch()).records.readBigInt64BE(0)).toBe(3n);
  });

  it('a consumer is still redirected by a new broker on the same data', async () => {
    const { path: dataDir, remove } = temporaryFolder('positions');
    onTestFinished(remove);
    await (await emptied({ dataDir, config: { ...CONFIG, 'ottla.reset.enable': true } })).stop();
    const client = await leaderOf(await start({ dataDir }), 'orders');
    expect(await fetchFrom(client, 'orders', 1)).toMatchObject({ error: 'NONE', nextOffset: 3 });
  });
});

describe.each([1, 3])('a topic that a reset of %i brokers deletes', (brokers) => {
  const reset = (kafka) => kafka.reset({ deleteTopics: true });
  const nextOffset = async (kafka) => (await write(kafka, 'orders', 'next'))[0].offset;

  async function startReading() {
    const kafka = await start(brokers > 1 ? { brokers } : {});
    await write(kafka, 'orders', 'a', 'b');
    const reader = await leaderOf(kafka, 'orders');
    await fetchFrom(reader, 'orders', 0);
    return { kafka, reader };
  }

  it('continues its offsets for a connected consumer, also after resets between which it is missing or unread', async () => {
    const { kafka } = await startReading();
    for (const expected of [2, 3]) {
      await reset(kafka);
      await reset(kafka);
      expect((await kafka.topics()).map(({ name }) => name)).toEqual([]);
      expect(await nextOffset(kafka)).toBe(expected);
      expect((await kafka.topic('orders')).partitions).toMatchObject([{ startOffset: expected }]);
      expect(await kafka.records('orders')).toHaveLength(1);
    }
  });

  it('continues them if the test has deleted it before the reset, but not after it', async () => {
    const { kafka } = await startReading();
    await kafka.deleteTopic('orders');
    await reset(kafka);
    expect(await nextOffset(kafka)).toBe(2);
    await kafka.deleteTopic('orders');
    await kafka.createTopic('orders');
    expect(await nextOffset(kafka)).toBe(0);
  });

  it('starts at 0 if only a test, or a consumer that has gone, has read it', async () => {
    const { kafka, reader } = await startReading();
    await kafka.records('orders');
    reader.close();
    await until(async () => (await kafka.clients()).length === 0);
    await reset(kafka);
    expect(await nextOffset(kafka)).toBe(0);
  });
});

it('forgets the topics of former members, also after a restart, unless they are kept', async () => {
  const seeded = (name) => ({ name, records: [{ value: 'seed' }] });
  const kafka = await start({ brokers: 1, topics: ['orders', seeded('prices'), seeded('kept')] });
  const heartbeat = async (memberId, memberEpoch, subscribedTopicNames) => {
    const client = await clientOf(await coordinatorOf(kafka.bootstrapServers, 'billing'));
    const member = { groupId: 'billing', memberId, memberEpoch, rebalanceTimeoutMs: 60_000 };
    const request = { ...member, subscribedTopicNames, topicPartitions: [] };
    await until(async () => (await client.send('ConsumerGroupHeartbeat', 1, request)).errorCode === 0);
  };
  const topics = async () => (await kafka.group('billing')).partitions.map(({ topic }) => topic).sort();
  await heartbeat('service', 0, ['orders']);
  await heartbeat('helper', 0, ['prices', 'kept']);
  await heartbeat('helper', -1, null);
  expect(await topics()).toEqual(['kept', 'orders', 'prices']);

  await kafka.reset({ keepTopics: ['kept'] });
  expect(await topics()).toEqual(['kept', 'orders']);
  await kafka.restart(1);
  expect(await topics()).toEqual(['kept', 'orders']);
  await heartbeat('service', 0, ['orders']);
  await kafka.reset();
  await kafka.waitFor({ group: 'billing', lag: 0, timeoutMs: 60_000 });
});

async function kafkajsMember(kafka, groupId, topic) {
  const client = new Kafka({ brokers: [kafka.bootstrapServers], logLevel: logLevel.NOTHING });
  const consumer = client.consumer({ groupId, maxWaitTimeInMs: 50, heartbeatInterval: 500 });
  onTestFinished(() => consumer.disconnect());
  await consumer.subscribe({ topic, fromBeginning: true });
  await consumer.run({ eachMessage: async () => {} });
  return consumer;
}

it('starts a topic at 0 if its consumer has disconnected just before the reset', async () => {
  const kafka = await start();
  for (let round = 0; round < 3; round++) {
    expect(await write(kafka, 'orders', 'a')).toMatchObject([{ offset: 0 }]);
    const consumer = await kafkajsMember(kafka, 'billing', 'orders');
    await kafka.waitFor({ group: 'billing', lag: 0 });
    await consumer.disconnect();
    await kafka.reset({ deleteTopics: true });
  }
});

it('forgets the topics of a member whose departure is still being rebalanced, but not those of a later one', async () => {
  const kafka = await start({ topics: ['orders', { name: 'prices', records: [{ value: 'seed' }] }] });
  await kafkajsMember(kafka, 'billing', 'orders');
  const comeAndGo = async () => (await kafkajsMember(kafka, 'billing', 'prices')).disconnect();
  const topicsWhenStable = async () => {
    const { partitions } = await until(
      () => kafka.group('billing'),
      ({ state }) => state === 'Stable',
    );
    return partitions.map(({ topic }) => topic).sort();
  };
  await comeAndGo();
  await kafka.reset();
  expect(await topicsWhenStable()).toEqual(['orders']);
  await comeAndGo();
  expect(await topicsWhenStable()).toEqual(['orders', 'prices']);
});
