// A problem ends when its remedy has worked, and a finding about one topic hides nothing about another.
import kafkajs from 'kafkajs';
import { expect, onTestFinished, test, vi } from 'vitest';
import { startTestkit } from '../../../support/clusters/front-ends.ts';
import { CONFIG } from '../reset/clients.ts';
import { disconnect, records, start, summary } from './replayed-consumer.ts';

vi.setConfig({ testTimeout: 90_000 });

const { Kafka, Partitioners, AssignerProtocol, logLevel } = kafkajs;
const eventually = (read) => expect.poll(read, { timeout: 15_000, interval: 200 });
const problemsOf = async (kafka) => summary((await kafka.explain()).findings.filter(({ problem }) => problem));
const clientFor = ({ bootstrapServers }, options = {}) =>
  new Kafka({ brokers: [bootstrapServers], logLevel: logLevel.NOTHING, ...options });

async function producerFor(kafka, { sasl, ...options } = {}) {
  const client = clientFor(kafka, { sasl, retry: { retries: options.transactionalId ? 10 : 0 } });
  const producer = client.producer({ createPartitioner: Partitioners.DefaultPartitioner, ...options });
  onTestFinished(() => producer.disconnect());
  await producer.connect();
  return producer;
}

/** Starts a member that holds the first partition of each topic. */
async function join({ consumer, pass }, { topics = ['jobs'], groupId = 'workers' } = {}) {
  pass(100);
  const { client, lookUp, fetch, commit } = await consumer();
  const protocols = [{ name: 'range', metadata: AssignerProtocol.MemberMetadata.encode({ version: 0, topics }) }];
  const request = { groupId, sessionTimeoutMs: 60_000, rebalanceTimeoutMs: 300_000, protocolType: 'consumer' };
  const { memberId, generationId } = await client.send('JoinGroup', 3, { ...request, protocols });
  const held = Object.fromEntries(topics.map((topic) => [topic, [0]]));
  const assignment = AssignerProtocol.MemberAssignment.encode({ version: 0, assignment: held });
  await client.send('SyncGroup', 2, { groupId, memberId, generationId, assignments: [{ memberId, assignment }] });
  if (groupId === 'workers') await lookUp();
  return {
    fetch,
    commit: (offset) => commit(offset, { memberId, generationIdOrMemberEpoch: generationId }),
    async close(reason = null) {
      await client.send('LeaveGroup', 5, { groupId, members: [{ memberId, reason }] });
      await disconnect(client);
    },
  };
}

async function runJob(broker, offset, committedOffset) {
  const { fetch, commit, close } = await join(broker);
  await fetch([offset]);
  if (committedOffset > offset) await commit(committedOffset);
  await close();
}

test('a shared group ID is no problem once a service has its own', async () => {
  const { kafka, causes } = await start();
  await kafka.produce('jbos', records(1));
  const consume = async (groupId, topic) => {
    const consumer = clientFor(kafka).consumer({ groupId, maxWaitTimeInMs: 100, heartbeatInterval: 200 });
    onTestFinished(() => consumer.disconnect());
    await consumer.subscribe({ topic, fromBeginning: true });
    await consumer.run({ eachMessage: async () => undefined });
    return consumer;
  };
  const first = await consume('workers', 'jobs');
  await kafka.waitFor({ group: 'workers', lag: 0 });
  await (await consume('workers', 'jbos')).disconnect();
  await eventually(causes).toEqual(['mixed-subscriptions!']);
  await consume('own', 'jbos');
  await eventually(causes).toEqual(['caught-up']);
  await first.disconnect();
  expect(await problemsOf(kafka)).toEqual([]);
});

test('a group that its consumer has replaced is a note', async () => {
  const broker = await start();
  await runJob(broker, 0, 0);
  expect(await broker.causes()).toEqual(['no-members!']);
  await join(broker, { groupId: 'own' });
  expect(await broker.causes()).toEqual(['no-members']);
});

test('a scheduled job is a note between its runs, until a run commits nothing of what it received', async () => {
  const broker = await start();
  const note = [{ cause: 'no-members', problem: false, remedy: expect.not.stringContaining('failed') }];
  await runJob(broker, 0, 3);
  expect(await broker.findings()).toMatchObject(note);
  await runJob(broker, 3, 5);
  await runJob(broker, 5, 5);
  await broker.kafka.produce('jobs', records(2));
  expect(await broker.findings()).toMatchObject(note);
  await runJob(broker, 5, 5);
  expect(await broker.findings()).toMatchObject([{ cause: 'no-members', problem: true, offset: 5 }]);
});

test('repeated overruns end when a restarted consumer commits', async () => {
  const broker = await start();
  for (const _ of [1, 2]) await (await join(broker)).close('consumer poll timeout has expired.');
  const { commit } = await join(broker);
  expect(await problemsOf(broker.kafka)).toEqual(['slow-handler!']);
  await commit(2);
  expect(await problemsOf(broker.kafka)).toEqual([]);
});

test.each([
  [-1, 0],
  [3_600_000, 5],
])('expired offsets are shown until a run finds new ones (retention: %i)', async (retentionMs, startOffset) => {
  const broker = await start({ settings: { 'log.retention.ms': retentionMs } });
  await runJob(broker, 0, 5);
  await broker.kafka.advance('8d');
  const { findings, text } = await broker.kafka.explain();
  expect(summary(findings)).toEqual(['offset-out-of-range', 'no-members']);
  expect(text).toMatch(/offsets of "jobs" that expired.*offsets.retention.minutes/);
  expect(text).not.toMatch(/Problem|not joined/);
  await broker.kafka.produce('jobs', records(1));
  await runJob(broker, startOffset, 6);
  expect(await broker.causes()).toEqual(['offset-out-of-range', 'caught-up']);
  await runJob(broker, 6, 6);
  expect(await broker.causes()).toEqual(['caught-up']);
});

test.each([true, false])('a reader of an empty partition learns of the others (group: %s)', async (hasGroup) => {
  const { kafka, consumer } = await start();
  await kafka.createTopic('mail', { partitions: 2 });
  await kafka.produce('mail', records(1, 1));
  const { client, fetch } = await consumer();
  if (hasGroup) await client.send('FindCoordinator', 0, { key: 'workers' });
  const read = async (partitionIndexes) => {
    if (hasGroup)
      await client.send('OffsetFetch', 5, { groupId: 'workers', topics: [{ name: 'mail', partitionIndexes }] });
    await fetch(
      partitionIndexes.map(() => 0),
      'mail',
    );
    return (await kafka.explain()).text;
  };
  expect(await read([0])).toMatch(/^Note: .*other partitions have records: mail-1\. .*assign them too/);
  expect(await read([0, 1])).not.toContain('other partitions');
});

test("a missing topic does not hide another topic's lag", async () => {
  const broker = await start();
  const { fetch, close } = await join(broker, { topics: ['jobs', 'retries'] });
  await fetch([0]);
  expect((await broker.findings()).at(-1).message).toContain('jobs-0');
  await close();
  expect(await broker.causes()).toEqual(['no-members!', 'empty-topic']);
});

test('a healthy group hides neither a partition without a leader nor a failover', async () => {
  const topics = [
    { name: 'jobs', replicas: 3 },
    { name: 'mail', partitions: 3, replicas: 1 },
    { name: 'audit', partitions: 3, replicas: 3 },
  ];
  const kafka = await startTestkit('cluster', { topics, config: CONFIG });
  await kafka.produce('jobs', records(1));
  await kafka.seek('workers', { topic: 'jobs', to: 'latest' });
  const { partition } = (await kafka.topic('mail')).partitions.find(({ leader }) => leader === 3);
  await kafka.kill(3);
  await eventually(async () => (await kafka.explain()).findings).toMatchObject([
    { cause: 'no-leader', problem: true, topic: 'mail', partition, remedy: expect.stringContaining('Start broker 3') },
    { cause: 'unknown', message: expect.stringContaining('leader of audit-') },
    { cause: 'caught-up' },
  ]);
  await kafka.recover();
  await eventually(() => problemsOf(kafka)).toEqual([]);
  await eventually(async () => (await kafka.explain()).text).toContain(
    `broker 3 became the leader of mail-${partition}`,
  );
});

test("a producer's wrong protocol, wrong password and missing ACL each end with their remedy", async () => {
  const users = ['admin', 'ann'].map((username) => ({ username, password: 'password' }));
  const kafka = await startTestkit('broker', { topics: [{ name: 'jobs' }], config: CONFIG, users, acl: true });
  const sasl = { mechanism: 'plain', ...users[1] };
  const send = async (options) => (await producerFor(kafka, options)).send({ topic: 'jobs', messages: records(1) });
  await expect(send({})).rejects.toThrow();
  await expect(send({ sasl: { ...sasl, password: 'wrong' } })).rejects.toThrow();
  await eventually(() => problemsOf(kafka)).toContain('login-denied!');
  await expect(send({ sasl })).rejects.toThrow();
  expect(await problemsOf(kafka)).toEqual(['access-denied!']);
  await kafka.addAcls([{ principal: 'User:ann', topic: 'jobs', operations: ['WRITE'] }]);
  await send({ sasl });
  expect(await problemsOf(kafka)).toEqual([]);
});

test('a misspelled topic is no problem once its producer writes to the right one', async () => {
  const { kafka } = await start({ settings: { 'auto.create.topics.enable': false } });
  await kafka.createTopic('payments');
  const send = async (topic) => (await producerFor(kafka)).send({ topic, messages: records(1) });
  await expect(send('paymnets')).rejects.toThrow();
  await send('jobs');
  expect(await problemsOf(kafka)).toEqual(['request-rejected!']);
  await send('payments');
  expect(await problemsOf(kafka)).toEqual([]);
});

test('fencing is no problem once a producer writes with its own transactional ID', async () => {
  const { kafka } = await start();
  const write = async (producer) => {
    const transaction = await producer.transaction();
    await transaction.send({ topic: 'jobs', messages: records(1) });
    await transaction.commit();
    return producer;
  };
  const run = async (transactionalId) => write(await producerFor(kafka, { transactionalId }));
  const [first, second, third] = [await run('shared'), await run('shared'), await run('shared')];
  for (const fenced of [first, second]) await expect(write(fenced)).rejects.toThrow();
  await write(third);
  expect(await problemsOf(kafka)).toEqual(['producer-fenced!']);
  await run('own');
  expect(await problemsOf(kafka)).toEqual([]);
});
