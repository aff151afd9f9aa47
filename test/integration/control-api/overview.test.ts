import kafkajs from 'kafkajs';
import { expect, onTestFinished, test } from 'vitest';
import { connect } from '../../../src/index.ts';
import { RawConnection } from '../../support/clients/raw-client.ts';
import { startTestkit } from '../../support/clusters/front-ends.ts';

const { Kafka, Partitioners, logLevel } = kafkajs;
const topics = [{ name: 'orders' }, { name: 'invoices' }, { name: 'audit' }];
const config = { 'offsets.topic.num.partitions': 1, 'transaction.state.log.num.partitions': 1 };
const messages = [{ value: 'a' }, { value: 'b' }, { value: 'c' }];
const eventually = (read) => expect.poll(read, { timeout: 20_000, interval: 100 });

function client(kafka, options) {
  return new Kafka({ brokers: kafka.bootstrapServers.split(','), logLevel: logLevel.NOTHING, ...options });
}

async function producerOf(kafka, options, more = {}) {
  const producer = client(kafka, options).producer({ createPartitioner: Partitioners.DefaultPartitioner, ...more });
  onTestFinished(() => producer.disconnect());
  await producer.connect();
  return producer;
}

async function join(kafka, options, groupId, topic) {
  const consumer = client(kafka, options).consumer({ groupId, maxWaitTimeInMs: 20, allowAutoTopicCreation: false });
  onTestFinished(() => consumer.disconnect());
  await consumer.subscribe({ topic, fromBeginning: true });
  await consumer.run({ eachMessage: async () => undefined });
}

test('ties a producer to a group only through a transaction or a chosen client ID', async () => {
  const kafka = await startTestkit('broker', { topics, config });
  const shop = await producerOf(kafka, { clientId: 'shop' });
  await shop.send({ topic: 'orders', messages });
  await shop.disconnect();
  await join(kafka, { clientId: 'billing-app' }, 'billing', 'orders');
  await (await producerOf(kafka, { clientId: 'billing-app' })).send({ topic: 'invoices', messages });
  await join(kafka, {}, 'mail', 'invoices');
  await (await producerOf(kafka, {})).send({ topic: 'invoices', messages });
  const transaction = await (await producerOf(kafka, {}, { transactionalId: 'copy', idempotent: true })).transaction();
  await transaction.send({ topic: 'audit', messages });
  await transaction.sendOffsets({
    consumerGroupId: 'copier',
    topics: [{ topic: 'orders', partitions: [{ partition: 0, offset: '1' }] }],
  });
  await transaction.commit();

  await eventually(async () => (await kafka.overview()).groups).toMatchObject([
    {
      id: 'billing',
      state: 'Stable',
      memberCount: 1,
      examined: true,
      topics: [{ topic: 'orders', lag: 0, committed: 3 }],
    },
    { id: 'copier', memberCount: 0, topics: [{ topic: 'orders', lag: 2, committed: 1 }] },
    { id: 'mail', topics: [{ topic: 'invoices', lag: 0, committed: 6 }] },
  ]);
  const overview = await kafka.overview();
  expect(overview.producers).toMatchObject([
    { clientId: 'billing-app', topics: ['invoices'], groups: ['billing'], connected: true },
    { clientId: 'kafkajs', library: 'kafkajs', topics: ['invoices'], groups: [] },
    { clientId: 'kafkajs', topics: ['audit'], groups: ['copier'] },
    { clientId: 'shop', library: null, topics: ['orders'], groups: [], connected: false },
  ]);
  expect(overview.readers).toEqual([]);
  expect(overview.topics.filter(({ internal }) => !internal)).toMatchObject([
    { name: 'audit', written: true, read: false },
    { name: 'invoices', records: 6 },
    { name: 'orders', exists: true, records: 3, written: true, read: true },
  ]);
});

test('shows a misspelt topic, before and after its deletion, and a reader without a group', async () => {
  const kafka = await startTestkit('broker', { topics, config });
  await kafka.produce('orders', messages);
  await kafka.createTopic('ordres');
  await join(kafka, {}, 'crm', 'ordres');
  const raw = await RawConnection.open({ host: '127.0.0.1', port: Number(kafka.bootstrapServers.split(':')[1]) });
  onTestFinished(() => raw.close());
  const partitions = [{ partition: 0, fetchOffset: 0, partitionMaxBytes: 1000 }];
  await raw.send({
    api: 'Fetch',
    version: 11,
    body: { replicaId: -1, maxWaitMs: 0, minBytes: 0, maxBytes: 1000, topics: [{ topic: 'orders', partitions }] },
  });
  const misspelt = { name: 'ordres', records: 0, written: false, read: true };
  await eventually(() => kafka.overview()).toMatchObject({
    topics: expect.arrayContaining([expect.objectContaining({ ...misspelt, exists: true })]),
    readers: [{ topics: ['orders'], connected: true }],
    problems: [{ cause: 'empty-topic', problem: true, group: 'crm', topic: 'ordres' }],
  });
  await kafka.deleteTopic('ordres');
  expect(await kafka.overview()).toMatchObject({
    topics: expect.arrayContaining([expect.objectContaining({ ...misspelt, exists: false })]),
    groups: [{ id: 'crm', topics: [{ topic: 'ordres', lag: null, committed: null }] }],
  });
});

test('a topic that a reset has emptied counts as unwritten, unlike a trimmed one', async () => {
  const kafka = await startTestkit('broker', { topics, config });
  const isWritten = async () => (await kafka.overview()).topics.find(({ name }) => name === 'orders').written;
  await kafka.produce('orders', messages);
  await kafka.reset();
  expect(await isWritten()).toBe(false);
  await kafka.produce('orders', messages);
  await kafka.trimTopic('orders', { to: 'latest' });
  expect(await isWritten()).toBe(true);
});

test('examines the groups with lag first, and says which were not examined', async () => {
  const kafka = await startTestkit('broker', { topics, config });
  await kafka.produce('orders', messages);
  for (let n = 0; n < 101; n++) await kafka.seek(`done-${n}`, { topic: 'orders', to: 'latest' });
  await kafka.seek('stopped', { topic: 'orders', to: 'earliest' });
  const { groups, problems, omitted, pollIntervalMs } = await kafka.overview();
  expect(pollIntervalMs).toBe(6000);
  expect(problems).toMatchObject([{ group: 'stopped', cause: 'no-members' }]);
  expect([groups.length, groups.filter(({ examined }) => !examined).length, omitted.unexaminedGroups]).toEqual([
    102, 2, 2,
  ]);
});

test('names only what the caller may describe', async () => {
  const users = ['admin', 'ann'].map((username) => ({ username, password: 'password' }));
  const kafka = await startTestkit('broker', { topics, config, users, acl: true });
  const app = { clientId: 'shop', sasl: { mechanism: 'plain', ...users[0] } };
  const producer = await producerOf(kafka, app);
  for (const topic of ['orders', 'invoices']) await producer.send({ topic, messages });
  await join(kafka, app, 'secret', 'orders');
  for (const topic of ['orders', 'invoices']) await kafka.seek('own', { topic, to: 'earliest' });
  const allow = (resource) => kafka.addAcls([{ principal: 'User:ann', operations: ['DESCRIBE'], ...resource }]);
  await allow({ topic: 'orders' });
  await allow({ group: 'own' });
  const ann = await connect(kafka.bootstrapServers, users[1]);
  const restricted = await ann.overview();
  expect(restricted).toMatchObject({
    topics: [{ name: 'orders' }],
    groups: [{ id: 'own', topics: [{ topic: 'orders', lag: 3 }] }],
    omitted: { clientsDenied: true, topics: 0, groups: 0, reads: 0 },
  });
  expect(JSON.stringify(restricted)).not.toMatch(/invoices|secret|shop/);
  await allow({ cluster: true });
  const wider = await ann.overview();
  expect(wider.producers).toMatchObject([{ clientId: 'shop', topics: ['orders'], groups: [] }]);
  expect(JSON.stringify(wider)).not.toMatch(/invoices|secret/);
});

test('covers all brokers of a cluster, also while one is down', { timeout: 30_000 }, async () => {
  const kafka = await startTestkit('cluster', {
    topics: [{ name: 'orders', partitions: 3, replicas: 1 }],
    config,
  });
  const { partitions } = await kafka.topic('orders');
  for (const { partition } of partitions) {
    await (await producerOf(kafka, { clientId: `p${partition}` })).send({
      topic: 'orders',
      messages: [{ partition, value: 'a' }],
    });
  }
  await kafka.seek('crm', { topic: 'orders', to: 'earliest' });
  const orders = (records) => expect.arrayContaining([expect.objectContaining({ name: 'orders', records })]);
  expect(await kafka.overview()).toMatchObject({
    topics: orders(3),
    producers: [{ clientId: 'p0' }, { clientId: 'p1' }, { clientId: 'p2' }],
    groups: [{ id: 'crm', topics: [{ lag: 3 }] }],
    omitted: { unreachable: [] },
  });
  const { leader } = partitions[0];
  await kafka.kill(leader);
  expect(await kafka.overview()).toMatchObject({ topics: orders(null), omitted: { unreachable: [leader] } });
});

test('reports a cause in several partitions as one finding', async () => {
  const kafka = await startTestkit('broker', { topics: [{ name: 'orders', partitions: 3 }], config });
  await kafka.produce(
    'orders',
    [0, 1, 2].map((partition) => ({ partition, value: 'a' })),
  );
  await kafka.seek('crm', { topic: 'orders', to: 'earliest' });
  await kafka.trimTopic('orders', { to: 'latest' });
  const { findings } = await kafka.explain({ group: 'crm' });
  expect(findings.filter(({ cause }) => cause === 'deleted-unread')).toMatchObject([
    { partition: 0, message: expect.stringContaining('orders-1 at offset 0, orders-2 at offset 0.') },
  ]);
});

test('says when a topic was last written, and keeps the newest beyond the limit', { timeout: 120_000 }, async () => {
  const many = Array.from({ length: 1001 }, (_, index) => ({ name: `old-${index}` }));
  const kafka = await startTestkit('broker', { topics: many, config });
  await kafka.produce('zebra', [{ value: 'a', timestamp: 1 }]);
  const { topics, omitted } = await kafka.overview();
  expect(omitted.topics).toBe(2);
  expect(topics.filter(({ lastWriteTime }) => lastWriteTime > 1)).toMatchObject([{ name: 'zebra' }]);
});
