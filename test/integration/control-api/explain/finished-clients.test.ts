// A client that has finished is told from one that has failed, and an emptied log from aborted transactions.
import kafkajs from 'kafkajs';
import { expect, onTestFinished, test } from 'vitest';
import { clientOf, coordinatorOf } from '../reset/clients.ts';
import { records, start } from './replayed-consumer.ts';

type Broker = Awaited<ReturnType<typeof start>>;

/** Runs a consumer that assigns its own partition, and waits until the broker has seen it disconnect. */
async function run(broker: Broker, offset: number, committedOffset?: number, laterMs?: number): Promise<void> {
  const { client, lookUp, fetch, commit } = await broker.consumer();
  await lookUp();
  await fetch([offset]);
  if (committedOffset !== undefined) await commit(committedOffset);
  await lookUp();
  if (laterMs !== undefined) {
    broker.pass(laterMs);
    await fetch([committedOffset]);
  }
  client.close();
  await expect.poll(async () => (await broker.causes()).join()).toContain('no-members');
}

test('a job that assigns its partitions is a note from its second run, until a run commits nothing', async () => {
  const broker = await start();
  await run(broker, 0, 1);
  expect(await broker.causes()).toEqual(['no-members!']);
  await run(broker, 1, 2);
  expect(await broker.causes()).toEqual(['no-members']);
  await run(broker, 2);
  expect(await broker.causes()).toEqual(['no-members!']);
  for (const _ of [1, 2]) await run(broker, 2);
  expect((await broker.findings())[0].cause).toBe('stuck-at-record');
});

test.each([
  ['workers', /poll longer/, /Start a consumer/],
  ['console-consumer-1', /started at the end/, /groups seek/],
])('%s gets only advice that can help after it has left', async (groupId, advice, useless) => {
  const { kafka, consumer } = await start();
  const { client, listEnd, fetch } = await consumer();
  const protocols = [
    { name: 'range', metadata: kafkajs.AssignerProtocol.MemberMetadata.encode({ version: 0, topics: ['jobs'] }) },
  ];
  await coordinatorOf(kafka.bootstrapServers, groupId);
  const { memberId } = await client.send('JoinGroup', 3, {
    groupId,
    protocolType: 'consumer',
    sessionTimeoutMs: 60_000,
    rebalanceTimeoutMs: 60_000,
    protocols,
  });
  if (groupId !== 'workers') {
    await client.send('OffsetFetch', 5, { groupId, topics: [{ name: 'jobs', partitionIndexes: [0] }] });
    await listEnd();
    await fetch([5]);
  }
  await client.send('LeaveGroup', 2, { groupId, memberId });
  client.close();
  const text = async () => (await kafka.explain({ group: groupId })).text;
  await expect.poll(text).not.toMatch(useless);
  expect(await text()).toMatch(advice);
});

test('a restarted service that ends at records which came after its last commit is a problem', async () => {
  const broker = await start();
  await run(broker, 0, 1);
  await run(broker, 1, 2, 5000);
  expect(await broker.causes()).toEqual(['no-members!']);
});

test.each(['retention', 'a trim', 'an abort'])('a log without records after %s', async (reason) => {
  const { kafka, consumer, findings } = await start();
  const first = await consumer();
  await first.lookUp();
  // With read_uncommitted, an aborted record would be lag.
  for (const offset of [0, 5]) await first.fetch([offset], 'jobs', 1);
  await (reason === 'retention' ? kafka.advance('15d') : kafka.emptyTopic('jobs'));
  if (reason === 'an abort') {
    const client = new kafkajs.Kafka({ brokers: [kafka.bootstrapServers], logLevel: kafkajs.logLevel.NOTHING });
    const producer = client.producer({ transactionalId: 'sink' });
    onTestFinished(() => producer.disconnect());
    await producer.connect();
    const transaction = await producer.transaction();
    await transaction.send({ topic: 'jobs', messages: records(1) });
    await transaction.abort();
  }
  await expect.poll(findings).toMatchObject([{ cause: 'caught-up', problem: false }]);
  expect(JSON.stringify(await findings()).includes('transaction')).toBe(reason === 'an abort');
});

test('a rebalance names only the member that has not rejoined', async () => {
  const { kafka, findings } = await start();
  const metadata = kafkajs.AssignerProtocol.MemberMetadata.encode({ version: 0, topics: ['jobs'] });
  const group = { groupId: 'workers', protocolType: 'consumer', sessionTimeoutMs: 60_000, rebalanceTimeoutMs: 300_000 };
  const join = async (memberId = '') =>
    (await clientOf(kafka.bootstrapServers)).send('JoinGroup', 3, {
      ...group,
      memberId,
      protocols: [{ name: 'range', metadata }],
    });
  const hasMembers = (count: number) =>
    expect.poll(async () => (await kafka.group('workers')).members.length).toBe(count);
  const namedCount = async () =>
    (await findings()).find(({ cause }) => cause === 'rebalancing').message.split('last heartbeat').length - 1;

  const { memberId } = await join();
  const second = join();
  await hasMembers(2);
  const members = await Promise.all([join(memberId), second]);
  const third = join();
  await hasMembers(3);
  expect(await namedCount()).toBe(0);

  const client = await clientOf(kafka.bootstrapServers);
  for (const each of members)
    await client.send('Heartbeat', 2, { groupId: 'workers', memberId: each.memberId, generationId: each.generationId });
  expect(await namedCount()).toBe(2);
  const rejoined = join(memberId);
  await expect.poll(namedCount).toBe(1);
  await Promise.all([third, rejoined, join(members[1].memberId)]);
  expect(await namedCount()).toBe(0);
});
