/** What the log of a running broker or cluster shows at the default level. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Kafka, logLevel, Partitioners } from 'kafkajs';
import { expect, onTestFinished, test } from 'vitest';
import { Broker, type BrokerOptions } from '../../../src/index.ts';
import { errorOf, first, isCoordinatorStarting, PlainClient } from '../../support/clients/plain-client.ts';
import { batchOf } from '../../support/disks/logs.ts';
import { until } from '../../support/until.ts';

type Line = Readonly<Record<string, unknown>>;

function newLog() {
  const lines: Line[] = [];
  const at = (level: string) => (message: string, fields?: object) => void lines.push({ level, message, ...fields });
  const logger = { info: at('info'), warn: at('warn'), error: at('error') };
  return { lines, logger, events: () => lines.filter((line) => 'event' in line) };
}

async function start(options: BrokerOptions = {}) {
  const log = newLog();
  const broker = await Broker.start({ port: 0, ephemeral: !('dataDir' in options), logger: log.logger, ...options });
  const client = await PlainClient.open(broker.bootstrapServers);
  const stop = async () => {
    client.close();
    await broker.stop();
  };
  onTestFinished(stop);
  return { ...log, client, stop };
}

const newTopic = (name: string, replicationFactor = 1) => ({
  topics: [{ name, numPartitions: 1, replicationFactor }],
  timeoutMs: 30_000,
});

const joinRequest = (sessionTimeoutMs = 30_000) => ({
  groupId: 'g',
  sessionTimeoutMs,
  rebalanceTimeoutMs: 30_000,
  protocolType: 'consumer',
  protocols: [{ name: 'range', metadata: Buffer.alloc(0) }],
});

const whenLoaded = (client: PlainClient, ...request: Parameters<PlainClient['send']>) =>
  until(
    () => client.send(...request),
    (response) => !isCoordinatorStarting(errorOf(response)),
  );

test.each([1, 3])('a first transaction and a first group on %i broker(s) log each event once', async (brokers) => {
  const { lines, logger, events } = newLog();
  const config = { 'offsets.topic.num.partitions': 3, 'transaction.state.log.num.partitions': 3 };
  const cluster = await Broker.start({ brokers, port: 0, ephemeral: true, logger, config });
  onTestFinished(() => cluster.stop());
  const kafka = new Kafka({
    clientId: 'app',
    brokers: cluster.bootstrapServers.split(','),
    logLevel: logLevel.NOTHING,
  });
  const producer = kafka.producer({ transactionalId: 'tx', createPartitioner: Partitioners.DefaultPartitioner });
  await producer.connect();
  const transaction = await producer.transaction();
  await transaction.send({ topic: 'orders', messages: [{ value: 'one' }] });
  await transaction.commit();
  await producer.disconnect();
  const consumer = kafka.consumer({ groupId: 'billing', maxWaitTimeInMs: 50 });
  await consumer.subscribe({ topic: 'orders', fromBeginning: true });
  await new Promise<void>((resolve) => void consumer.run({ eachMessage: async () => resolve() }));
  await consumer.disconnect();
  // Through every broker, so that requests are both handled locally and forwarded.
  const addresses = cluster.bootstrapServers.split(',');
  for (const [i, address] of addresses.entries()) {
    const client = await PlainClient.open(address);
    await client.send('CreateTopics', 4, { ...newTopic('dry-run'), validateOnly: true });
    await client.send('CreateTopics', 4, newTopic(`t${i}`));
    await client.send('CreateTopics', 4, newTopic(`t${i}`));
    await client.send('DeleteTopics', 4, { topicNames: [`t${i}`], timeoutMs: 30_000 });
    client.close();
  }
  // A slow stop rightly logs what it waits for, and a timed-out controlled shutdown.
  const others = lines.filter((line) => !('event' in line)).map(({ message }) => String(message));
  await cluster.stop();

  expect(events().filter(({ level }) => level === 'info')).toMatchObject([
    { event: 'topic-created', topic: 'orders', implicit: true, clientId: 'app', partitions: 1 },
    { event: 'member-joined', group: 'billing', clientId: 'app', protocol: 'classic' },
    { event: 'rebalance', group: 'billing', cause: 'member-joined' },
    { event: 'member-left', group: 'billing', cause: 'left' },
    ...addresses.flatMap((_, i) => [
      { event: 'topic-created', topic: `t${i}`, implicit: false, partitions: 1, replicationFactor: 1 },
      { event: 'topic-deleted', topic: `t${i}` },
    ]),
  ]);
  expect(others.filter((message) => !/serving$|formatted the data directory$/.test(message))).toEqual([]);
});

test('a restart replays topics and members without logging them', async () => {
  const dataDir = mkdtempSync(join(tmpdir(), 'ottla-events-'));
  onTestFinished(() => rmSync(dataDir, { recursive: true }));
  const options = { dataDir, topics: [{ name: 't' }], config: { 'offsets.topic.num.partitions': 1 } };
  const before = await start(options);
  await before.client.findCoordinator('group', 'g');
  const member = { groupId: 'g', memberId: 'm' };
  const subscription = { rebalanceTimeoutMs: 30_000, subscribedTopicNames: ['t'], topicPartitions: [] };
  const { memberEpoch } = await whenLoaded(before.client, 'ConsumerGroupHeartbeat', 1, { ...member, ...subscription });
  await before.stop();
  expect(before.events().map(({ event }) => event)).toEqual(['topic-created', 'member-joined', 'rebalance']);

  const after = await start(options);
  expect(errorOf(await whenLoaded(after.client, 'ConsumerGroupHeartbeat', 1, { ...member, memberEpoch }))).toBe('NONE');
  expect(after.events()).toEqual([]);
});

test('a rejected batch names the setting involved, and retries are only counted', async () => {
  const configs = { 'max.message.bytes': 200, 'message.timestamp.before.max.ms': 60_000 };
  const topics = [
    { name: 'compacted', configs: { 'cleanup.policy': 'compact' } },
    ...['large', 'past', 'future'].map((name) => ({ name, configs })),
  ];
  const { client, events, stop } = await start({ topics });
  const nowMs = Date.now();
  const large = batchOf(['x'.repeat(300)], { nowMs });
  for (let i = 0; i < 4; i++) await client.produce('large', large);
  await client.produce('large', batchOf(['fits'], { nowMs }));
  await client.produce('past', batchOf(['v'], { nowMs: 1 }));
  await client.produce('future', batchOf(['v'], { nowMs: 2 * nowMs }));
  await client.produce('compacted', batchOf(['v'], { nowMs }));
  await client.produce('missing', batchOf(['v'], { nowMs }));
  await stop();
  expect(events().filter(({ event }) => event === 'record-rejected')).toMatchObject([
    { level: 'warn', topic: 'large', partition: 0, bytes: large.length, setting: 'max.message.bytes', limit: 200 },
    { topic: 'past', setting: 'message.timestamp.before.max.ms' },
    { topic: 'future', setting: 'message.timestamp.after.max.ms' },
    { topic: 'compacted', setting: 'cleanup.policy' },
    { topic: 'missing', error: 'UNKNOWN_TOPIC_OR_PARTITION' },
    { error: 'MESSAGE_TOO_LARGE', suppressed: 3 },
  ]);
});

test('a rejected request names the setting involved', async () => {
  const config = {
    'auto.create.topics.enable': false,
    'delete.topic.enable': false,
    'group.max.size': 1,
    'group.consumer.max.size': 1,
    'offset.metadata.max.bytes': 1,
    'offsets.topic.num.partitions': 1,
    'socket.request.max.bytes': 10_000,
  };
  const { client, lines, events } = await start({ config, topics: [{ name: 't' }] });
  await client.send('Metadata', 9, { topics: [{ name: 'checked' }], allowAutoTopicCreation: false });
  await client.send('Metadata', 9, { topics: [{ name: 'wanted' }], allowAutoTopicCreation: true });
  await client.send('CreateTopics', 7, newTopic('wide', 3));
  await client.send('DeleteTopics', 4, { topicNames: ['t'], timeoutMs: 30_000 });
  await client.setConfigs('topic', 't', { 'retention.ms': 'soon' });
  await client.send('InitProducerId', 2, { transactionalId: 'tx', transactionTimeoutMs: 1_000_000 });
  await client.findCoordinator('group', 'g');
  for (const timeoutMs of [1, 2_000_000, 30_000, 30_000])
    await whenLoaded(client, 'JoinGroup', 3, joinRequest(timeoutMs));
  for (const memberId of ['a', 'b']) {
    const subscription = { rebalanceTimeoutMs: 30_000, subscribedTopicNames: ['t'], topicPartitions: [] };
    await client.send('ConsumerGroupHeartbeat', 1, { groupId: 'new', memberId, ...subscription });
  }
  const partitions = [{ partitionIndex: 0, committedOffset: 0, committedMetadata: 'too long' }];
  await client.send('OffsetCommit', 8, { groupId: 'simple', topics: [{ name: 't', partitions }] });
  await expect(client.produce('t', batchOf(['x'.repeat(20_000)]))).rejects.toThrow();

  expect(events().filter(({ event }) => event === 'request-rejected')).toMatchObject([
    { topics: ['wanted'], setting: 'auto.create.topics.enable' },
    { topic: 'wide', error: 'INVALID_REPLICATION_FACTOR', reason: expect.stringContaining('only 1 broker') },
    { topic: 't', setting: 'delete.topic.enable' },
    { resource: 't', reason: expect.stringContaining('retention.ms') },
    { transactionalId: 'tx', requested: 1_000_000, setting: 'transaction.max.timeout.ms', limit: 900_000 },
    { group: 'g', requested: 1, setting: 'group.min.session.timeout.ms' },
    { group: 'g', requested: 2_000_000, setting: 'group.max.session.timeout.ms' },
    { group: 'g', setting: 'group.max.size', limit: 1 },
    { group: 'new', setting: 'group.consumer.max.size', limit: 1 },
    { group: 'simple', setting: 'offset.metadata.max.bytes', limit: 1 },
    { message: expect.stringContaining('socket.request.max.bytes') },
  ]);
  expect(lines.at(-1)?.['message']).toContain('socket.request.max.bytes');
});

test('a replication factor above the number of brokers is reported once, with the line to add', async () => {
  const config = {
    'offsets.topic.replication.factor': 3,
    'transaction.state.log.replication.factor': 3,
    'default.replication.factor': 2,
  };
  const { client, lines } = await start({ config });
  lines.length = 0;
  for (let retry = 0; retry < 3; retry++) {
    for (const keyType of [0, 1]) await client.send('FindCoordinator', 3, { key: 'k', keyType });
    await client.send('Metadata', 9, { topics: [{ name: 'wanted' }], allowAutoTopicCreation: true });
  }
  expect(lines).toMatchObject([
    { level: 'warn', message: expect.stringContaining('Add offsets.topic.replication.factor=1 ') },
    { level: 'warn', message: expect.stringContaining('Add transaction.state.log.replication.factor=1 ') },
    { level: 'warn', topic: 'wanted', setting: 'default.replication.factor' },
  ]);
});

test('too few in-sync replicas are reported for a producer and for the transaction coordinator', async () => {
  const { logger, events } = newLog();
  const config = {
    'transaction.state.log.num.partitions': 1,
    'transaction.state.log.replication.factor': 2,
    'transaction.state.log.min.isr': 2,
  };
  const topics = [{ name: 't', replicas: 2, configs: { 'min.insync.replicas': 2 } }];
  const cluster = await Broker.start({ brokers: 2, port: 0, ephemeral: true, logger, config, topics });
  onTestFinished(() => cluster.stop());
  const client = await PlainClient.open(cluster.bootstrapServers.split(',')[0]!);
  onTestFinished(() => client.close());
  await client.findCoordinator('transaction', 'tx');
  await cluster.kill(2);
  await until(
    () => client.send('Metadata', 9, { topics: [{ name: 't' }] }),
    (response) => (first(response, 'topics', 'partitions')['isrNodes'] as number[]).length === 1,
  );
  await client.produce('t', batchOf(['v'], { nowMs: Date.now() }));
  await whenLoaded(client, 'InitProducerId', 2, { transactionalId: 'tx', transactionTimeoutMs: 10_000 });
  expect(events().filter(({ error }) => error === 'NOT_ENOUGH_REPLICAS')).toMatchObject([
    { topic: 't', isr: [1], setting: 'min.insync.replicas', limit: 2 },
    { topic: '__transaction_state', message: expect.stringContaining('transaction.state.log.min.isr=1') },
  ]);
});

test('a client that is configured for SASL is named, with the setting to change', async () => {
  const { client, events } = await start();
  await client.send('SaslHandshake', 1, { mechanism: 'PLAIN' });
  expect(events()).toMatchObject([{ mechanism: 'PLAIN', message: expect.stringContaining('security.protocol') }]);
});
