import { Kafka, logLevel } from 'kafkajs';
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { Broker, type EventOptions, type KafkaEvent } from '../../../../src/index.ts';
import { errorOf, isCoordinatorStarting, PlainClient } from '../../../support/clients/plain-client.ts';
import { startTestkit } from '../../../support/clusters/front-ends.ts';
import { batchOf } from '../../../support/disks/logs.ts';
import { until } from '../../../support/until.ts';

const waitMs = 30_000;
const messagesOf = (events: readonly KafkaEvent[]): string[] => events.map(({ message }) => message);

async function open(address: string): Promise<PlainClient> {
  const client = await PlainClient.open(address);
  onTestFinished(() => client.close());
  return client;
}

/** Calls the operation over HTTP, which also returns the cursor. */
async function page(address: string, query: Record<string, string | number> = {}) {
  const response = await fetch(
    `http://${address}/api/v1/events?${new URLSearchParams(query as Record<string, string>)}`,
  );
  return (await response.json()) as { events: KafkaEvent[]; cursor: string };
}

describe('the events of one broker', () => {
  let kafka: Broker;
  let client: PlainClient;
  const send = (...request: Parameters<PlainClient['send']>) =>
    until(
      () => client.send(...request),
      (response) => !isCoordinatorStarting(errorOf(response)) && errorOf(response) !== 'CONCURRENT_TRANSACTIONS',
    );

  beforeAll(async () => {
    const config = { 'offsets.topic.num.partitions': 1, 'transaction.state.log.num.partitions': 1 };
    const topics = [{ name: 'small', configs: { 'max.message.bytes': 100 } }, { name: 't' }];
    kafka = await Broker.start({ port: 0, ephemeral: true, topics, config });
    client = await PlainClient.open(kafka.bootstrapServers);
  });

  afterAll(async () => {
    client.close();
    await kafka.stop();
  });

  test('are recorded from the start, and say who created or deleted a topic', async () => {
    await client.send('Metadata', 9, { topics: [{ name: 'auto' }], allowAutoTopicCreation: true });
    await kafka.deleteTopic('auto');
    expect(messagesOf(await kafka.events({ topic: 'small' }))).toEqual([
      'the broker created topic small with 1 partition and a replication factor of 1',
    ]);
    expect(await kafka.events({ topic: 'auto' })).toMatchObject([
      {
        kind: 'topic-created',
        setting: 'auto.create.topics.enable',
        details: { implicit: true },
        message: expect.stringMatching(/implicitly .* because client \S+ asked for it/),
      },
      { kind: 'topic-deleted', clientId: 'ottla-testkit', nodeId: 1 },
    ]);
    expect(await kafka.events({ topic: 'auto', limit: 1 })).toMatchObject([{ kind: 'topic-deleted' }]);
    expect(await kafka.events({ since: Date.now() + 60_000 })).toEqual([]);
  });

  test('merge the retries of a rejected batch into one event, and end a wait', async () => {
    const waiting = kafka.events({ kind: ['record-rejected', 'login-denied'], waitMs });
    const batch = batchOf(['x'.repeat(200)], { nowMs: Date.now() });
    for (let i = 0; i < 3; i++) await client.produce('small', batch);
    const [{ id }] = (await waiting) as [KafkaEvent];
    const message = expect.stringContaining(
      `could not write to small-0 because its batch of ${batch.length} bytes exceeds max.message.bytes (100)`,
    );
    expect(await kafka.events({ kind: 'record-rejected' })).toMatchObject([
      { id, count: 3, message, error: 'MESSAGE_TOO_LARGE', setting: 'max.message.bytes' },
    ]);
    expect(await kafka.events({ kind: 'login-denied', waitMs: 5 })).toEqual([]);
  });

  test('give the range of a log for an offset outside it', async () => {
    const topics = [{ topic: 't', partitions: [{ partition: 0, fetchOffset: 7, partitionMaxBytes: 1 }] }];
    await client.send('Fetch', 12, { maxWaitMs: 0, maxBytes: 1, sessionEpoch: -1, topics });
    expect(messagesOf(await kafka.events({ kind: 'offset-out-of-range', topic: 't' }))).toEqual([
      expect.stringContaining('fetched offset 7 of t-0, but the log ends at offset 0'),
    ]);
  });

  test('give the cause of a rebalance, without control characters', async () => {
    await client.findCoordinator('group', 'g');
    for (const memberId of ['m-1\x1b[2J', 'm-2']) {
      const subscription = { rebalanceTimeoutMs: 30_000, subscribedTopicNames: ['t'], topicPartitions: [] };
      await send('ConsumerGroupHeartbeat', 1, { groupId: 'g', memberId, ...subscription });
    }
    await kafka.expireMember('g', 'm-2');
    expect(messagesOf(await kafka.events({ group: 'g', kind: 'rebalance' }))).toEqual([
      'group g is rebalancing because member m-1\\u001b[2J joined',
      'group g is rebalancing because member m-2 joined',
      'group g is rebalancing because an administrator removed member m-2',
    ]);
  });

  test('say why a transaction was aborted and its producer was fenced', async () => {
    const transactionalId = 'tx';
    await client.findCoordinator('transaction', transactionalId);
    const init = () => send('InitProducerId', 2, { transactionalId, transactionTimeoutMs: 600_000 });
    const begin = async () => {
      const { producerId, producerEpoch } = await init();
      await send('AddOffsetsToTxn', 3, { transactionalId, producerId, producerEpoch, groupId: 'g' });
      return (committed: boolean) => send('EndTxn', 3, { transactionalId, producerId, producerEpoch, committed });
    };
    const replaced = await begin();
    const aborted = await begin();
    await replaced(true);
    await aborted(false);
    const late = await begin();
    await kafka.advance('11m');
    await late(true);
    const events = await kafka.events({ transactionalId, kind: ['transaction-aborted', 'producer-fenced'] });
    expect(events.map(({ kind, details, setting }) => [kind, details['cause'], setting])).toEqual([
      ['transaction-aborted', 'new-producer', 'transactional.id'],
      ['producer-fenced', 'new-producer', 'transactional.id'],
      ['transaction-aborted', 'producer', undefined],
      ['transaction-aborted', 'timeout', 'transaction.timeout.ms'],
      ['producer-fenced', 'timeout', 'transaction.timeout.ms'],
    ]);
    expect(events[3]?.message).toContain('transaction.timeout.ms of 600000 ms');
  });

  test('name the quota of a throttled client', async () => {
    const entries = [
      { entity: [{ entityType: 'client-id', entityName: null }], ops: [{ key: 'producer_byte_rate', value: 1000 }] },
    ];
    await client.send('AlterClientQuotas', 1, { entries });
    await until(
      async () => {
        await (await open(kafka.bootstrapServers)).produce('t', batchOf(['x'.repeat(20_000)], { nowMs: Date.now() }));
        return kafka.events({ kind: 'client-throttled' });
      },
      (events) => events.length > 0,
    );
    expect(messagesOf(await kafka.events({ kind: 'client-throttled' }))).toEqual([
      expect.stringMatching(/was throttled for \d+ ms because it exceeded its producer_byte_rate quota of 1000$/),
    ]);
  });

  test.each([
    [{ kind: 'rebalanse' }, 'Did you mean "rebalance"?'],
    [{ kind: ['rebalance', 'topic-create'] }, 'Did you mean "topic-created"?'],
    [{ groop: 'g' }, 'Did you mean "group"?'],
    [{ after: 'nonsense' }, 'must be the cursor that an earlier call returned'],
    [{ waitMs: -1 }, 'waitMs must be a whole number from 0 to 600000'],
  ])('reject the options %j', async (options, message) => {
    await expect(kafka.events(options as EventOptions)).rejects.toThrow(message);
  });
});

test('denied logins and operations are reported without the password', async () => {
  const users = [
    { username: 'admin', password: 'admin-secret' },
    { username: 'app', password: 'app-secret' },
  ];
  const kafka = await startTestkit('broker', { users, acl: true });
  const adminWith = (password: string) => {
    const sasl = { mechanism: 'plain', username: 'app', password } as const;
    const brokers = [kafka.bootstrapServers];
    const admin = new Kafka({
      clientId: 'shop',
      brokers,
      sasl,
      logLevel: logLevel.NOTHING,
      retry: { retries: 0 },
    }).admin();
    onTestFinished(() => admin.disconnect());
    return admin;
  };
  await expect(adminWith('wrong-secret').connect()).rejects.toThrow();
  await expect(adminWith('app-secret').fetchTopicMetadata({ topics: ['orders'] })).rejects.toThrow();
  await kafka.events({ kind: 'login-denied', waitMs });
  const events = await kafka.events({ clientId: 'shop' });
  expect(events).toMatchObject([
    {
      kind: 'login-denied',
      error: 'SASL_AUTHENTICATION_FAILED',
      message: expect.stringContaining('wrong password for user "app"'),
    },
    {
      kind: 'access-denied',
      topic: 'orders',
      message: expect.stringContaining(
        'User:app was denied Describe on topic orders in a Metadata request because no ACL allows it',
      ),
    },
  ]);
  expect(JSON.stringify(events)).not.toContain('-secret');
  const authorization = `Basic ${btoa('app:app-secret')}`;
  expect((await fetch(`http://${kafka.bootstrapServers}/api/v1/events`, { headers: { authorization } })).status).toBe(
    403,
  );
});

test('a cluster reports a leader change once, and a cursor follows a restarted broker', async () => {
  const kafka = await startTestkit('cluster', {
    topics: [
      { name: 't', partitions: 3, replicas: 3 },
      { name: 'single', partitions: 3, replicas: 1 },
    ],
  });
  const [first, second, third] = kafka.bootstrapServers.split(',') as [string, string, string];
  const createAtThird = async (name: string) =>
    (await open(third)).send('CreateTopics', 4, {
      topics: [{ name, numPartitions: 1, replicationFactor: 3 }],
      timeoutMs: waitMs,
    });
  const kind = 'topic-created';
  for (const name of ['a', 'b']) await createAtThird(name);
  const { cursor } = await page(first);
  expect((await page(second, { after: cursor })).events).toEqual([]);

  await kafka.kill(3);
  const changes = await kafka.events({ kind: 'leader-changed', topic: 't', waitMs });
  await kafka.restart(3);
  await kafka.events({ kind: 'leader-changed', topic: 'single', nodeId: 3, waitMs });
  expect(await kafka.events({ kind: 'leader-changed', topic: 't' })).toEqual(changes);
  expect(messagesOf(changes)).toEqual([
    expect.stringMatching(/^broker [12] became the leader of t-\d because broker 3 stopped responding and was fenced$/),
  ]);

  expect(messagesOf(await kafka.events({ kind: 'leader-changed', topic: 'single' }))).toEqual([
    expect.stringMatching(/^no broker leads single-\d because broker 3 stopped/),
    expect.stringMatching(/^broker 3 became the leader of single-\d because it is available again$/),
  ]);

  const following = page(second, { after: cursor, kind, waitMs });
  await createAtThird('c');
  const next = await following;
  expect(next.events).toMatchObject([{ topic: 'c', nodeId: 3 }]);
  expect((await page(first, { after: next.cursor, kind })).events).toEqual([]);
});
