// Each test pairs a failing program with a correct one that sends similar requests.
import kafkajs from 'kafkajs';
import { expect, onTestFinished, test, vi } from 'vitest';
import { disconnect, records, start, summary } from './replayed-consumer.ts';

const { Kafka, Partitioners, logLevel } = kafkajs;
const SUBSCRIPTION = Buffer.from('\0\0\0\0\0\x01\0\x04jobs\0\0\0\0');
const ASSIGNMENT = Buffer.from('\0\0\0\0\0\x01\0\x04jobs\0\0\0\x01\0\0\0\0\0\0\0\0');

/** `run` starts a member that has looked up its offset. Its `end` waits until the broker has seen it disconnect. */
async function group({ library = 'librdkafka', pollIntervalMs = 300_000, groupInstanceId = null, ...options } = {}) {
  const broker = await start(options);
  const run = async () => {
    const consumer = await broker.consumer();
    const { client } = consumer;
    await client.send('ApiVersions', 3, { clientSoftwareName: library, clientSoftwareVersion: '1' });
    const protocols = [{ name: library === 'kafkajs' ? 'RoundRobinAssigner' : 'range', metadata: SUBSCRIPTION }];
    const request = { groupId: 'workers', sessionTimeoutMs: 60_000, rebalanceTimeoutMs: pollIntervalMs, protocols };
    const { memberId, generationId } = await client.send('JoinGroup', groupInstanceId ? 5 : 3, {
      ...request,
      protocolType: 'consumer',
      groupInstanceId,
    });
    const member = { groupId: 'workers', memberId, generationId };
    await client.send('SyncGroup', 2, { ...member, assignments: [{ memberId, assignment: ASSIGNMENT }] });
    await consumer.lookUp();
    const end = () => disconnect(client);
    const leave = () => client.send('LeaveGroup', 2, { groupId: 'workers', memberId });
    return {
      ...consumer,
      commit: (offset) => consumer.commit(offset, { memberId, generationIdOrMemberEpoch: generationId }),
      leave,
      end,
    };
  };
  /** Runs a member that receives the records at `offset`, and stops after `lifeMs`. */
  const stopsAt = async (offset, lifeMs = 0) => {
    const member = await run();
    await member.fetch([offset]);
    broker.pass(lifeMs);
    await member.leave();
    await member.end();
  };
  return { ...broker, run, stopsAt };
}

function clientFor({ bootstrapServers }) {
  return new Kafka({ brokers: [bootstrapServers], logLevel: logLevel.NOTHING });
}

async function producerFor(kafka, options = {}) {
  const producer = clientFor(kafka).producer({ createPartitioner: Partitioners.DefaultPartitioner, ...options });
  await producer.connect();
  onTestFinished(() => producer.disconnect());
  return producer;
}

test('a long transaction gets an abort only once its producer has disconnected', async () => {
  const { kafka, consumer, pass, findings } = await start();
  const producer = await producerFor(kafka, { transactionalId: 'sink' });
  await (await producer.transaction()).send({ topic: 'jobs', messages: records(1) });
  const { client, lookUp, commit } = await consumer();
  const topics = [{ topic: 'jobs', partitions: [{ partition: 0, fetchOffset: 5, partitionMaxBytes: 9999 }] }];
  const fetched = async () => {
    await client.send('Fetch', 11, { sessionEpoch: -1, isolationLevel: 1, topics });
    return findings();
  };
  await lookUp();
  await commit(5);
  pass(25_000);
  const [note] = await fetched();
  expect([note.cause, note.problem, note.command]).toEqual(['open-transaction', false, undefined]);
  await producer.disconnect();
  await expect
    .poll(fetched, { timeout: 20_000, interval: 250 })
    .toMatchObject([{ problem: true, remedy: expect.stringMatching(/discards its records.*abort sink$/) }]);
});

test('a consumer that seeks back until a record is due gets a note with both readings', async () => {
  const { run, pass, findings } = await group();
  const { fetch } = await run();
  for (let count = 0; count < 20; count++) {
    await fetch([0]);
    pass(5000);
  }
  const [finding] = await findings();
  expect([finding.cause, finding.problem, finding.command]).toEqual(['stuck-at-record', false, undefined]);
  expect(finding.message).toMatch(/after an error.*delay topic/);
});

test.each([
  ['at once is a crash', 0, 'stuck-at-record!', /later one.*Only if it fails at offset 0.*discard.*--to 1$/],
  ['after some seconds may be a reload', 2500, 'stuck-at-record', /dead-letter topic\.$/],
])('to stop repeatedly %s', async (_name, lifeMs, cause, remedy) => {
  const { stopsAt, findings } = await group();
  for (const _ of [1, 2, 3]) await stopsAt(0, lifeMs);
  const found = await findings();
  expect(summary(found)).toEqual([cause, 'no-members']);
  expect(found[0].remedy).toMatch(remedy);
});

test('a member that fetches on a new connection after each seek has not crashed', async () => {
  const { run, consumer, findings } = await group({ library: 'kgo' });
  const member = await run();
  for (const _ of [1, 2, 3, 4]) {
    const { client, fetch } = await consumer();
    await fetch([0]);
    client.close();
    await member.lookUp();
  }
  await member.end();
  expect((await findings())[0]).toMatchObject({
    cause: 'stuck-at-record',
    problem: false,
    message: expect.stringContaining('delay topic'),
  });
});

test('the log reports a crash without the skip', async () => {
  const warn = vi.fn();
  const logger = { debug() {}, info() {}, warn, error() {} };
  const { stopsAt, pass } = await group({ settings: { 'ottla.explain.log.enable': true }, logger });
  for (const _ of [1, 2, 3]) await stopsAt(0);
  pass(10_000);
  const logged = () => JSON.stringify(warn.mock.calls);
  await expect.poll(logged, { timeout: 30_000 }).toContain('as after a crash');
  expect(logged()).not.toContain('seek');
});

test('no skip is offered if the next record misses the schema too', async () => {
  const { kafka, stopsAt, findings } = await group();
  await kafka.registerSchema('jobs-value', { schema: '"string"' });
  for (const _ of [1, 2, 3]) await stopsAt(0, 2500);
  const [finding] = await findings();
  expect([finding.cause, finding.problem, finding.command]).toEqual(['stuck-at-record', true, undefined]);
});

test('a commit without the added 1 is named at every start', async () => {
  const { run, findings } = await group();
  for (const offset of [0, 4, 4, 4, 4]) {
    const { fetch, commit, leave, end } = await run();
    await fetch([offset]);
    await commit(4);
    await fetch([5]);
    await leave();
    await end();
    expect((await findings())[0]).toMatchObject({
      cause: 'not-committing',
      problem: false,
      remedy: expect.stringContaining('plus one'),
    });
  }
});

test.each([
  ['stays connected has overrun', 3500, 'slow-handler!'],
  ['disconnects was closed', 0, 'no-members!'],
])('a member that leaves after its poll interval and %s', async (_name, lingerMs, cause) => {
  const { run, pass, causes } = await group({ library: 'kafka-python', pollIntervalMs: 6500 });
  const { fetch, leave, end } = await run();
  await fetch([0]);
  pass(6500);
  await leave();
  pass(lingerMs);
  await end();
  expect((await causes())[0]).toBe(cause);
});

test('a missing codec is named, and gets no skip', async () => {
  const { kafka, stopsAt, findings } = await group({ library: 'aiokafka' });
  await kafka.deleteTopic('jobs');
  await kafka.createTopic('jobs', { configs: { 'compression.type': 'snappy' } });
  await kafka.produce('jobs', records(5));
  for (const cause of ['no-members', 'no-members', 'stuck-at-record']) {
    await stopsAt(0);
    const [finding] = await findings();
    expect(finding).toMatchObject({ cause, problem: true, remedy: expect.stringContaining('aiokafka[snappy]') });
    expect(finding.command).toBeUndefined();
  }
});

test('records that a killed consumer had not committed repeat', async () => {
  const { run, pass, findings, causes } = await group({ groupInstanceId: 'a' });
  const killed = await run();
  await killed.fetch([0]);
  await killed.fetch([5]);
  pass(2000);
  await killed.end();
  pass(100);
  const { fetch, commit } = await run();
  await fetch([0]);
  await fetch([5]);
  expect(await findings()).toMatchObject([
    { cause: 'not-committing', problem: false, message: expect.stringContaining('5 records of jobs-0 again') },
  ]);
  await commit(5);
  expect(await causes()).toEqual(['not-committing', 'caught-up']);
});

test('a static member may take its time to restart', async () => {
  const { run, pass, causes } = await group({ groupInstanceId: 'a' });
  await (await run()).end();
  pass(20_000);
  expect(await causes()).toEqual(['not-fetching']);
});

test('a consumer that starts at the end again has skipped only what its earlier run did not fetch', async () => {
  const { kafka, run, pass, findings } = await group({ library: 'sarama' });
  const first = await run();
  await first.fetch([0]);
  await first.leave();
  await first.end();
  await kafka.produce('jobs', records(3));
  pass(1000);
  const { listEnd, fetch } = await run();
  await listEnd();
  await fetch([8]);
  const [finding] = await findings();
  expect(finding).toMatchObject({ cause: 'started-at-latest', message: expect.stringContaining('skipped 3') });
});

test('kafkajs gives up after a handler has thrown several times', async () => {
  const { kafka, findings } = await start();
  const retry = { initialRetryTime: 50, retries: 5 };
  const consumer = clientFor(kafka).consumer({ groupId: 'workers', maxWaitTimeInMs: 50, retry });
  onTestFinished(() => consumer.disconnect());
  await consumer.subscribe({ topic: 'jobs', fromBeginning: true });
  await consumer.run({ eachMessage: () => Promise.reject(new Error('bad')) });
  await expect
    .poll(async () => (await findings())[0], { timeout: 30_000, interval: 200 })
    .toMatchObject({
      cause: 'stuck-at-record',
      problem: true,
      message: expect.stringContaining('retries after an error'),
    });
});

test('names a member that keeps joining again, until the group settles', async () => {
  const { run, pass, findings, causes } = await group();
  const { client, commit } = await run();
  await commit(5);
  const { groups } = await client.send('DescribeGroups', 0, { groups: ['workers'] });
  const member = { groupId: 'workers', memberId: groups[0].members[0].memberId };
  const protocols = [{ name: 'range', metadata: SUBSCRIPTION }];
  const request = {
    ...member,
    sessionTimeoutMs: 60_000,
    rebalanceTimeoutMs: 300_000,
    protocolType: 'consumer',
    protocols,
  };
  const assignments = [{ memberId: member.memberId, assignment: ASSIGNMENT }];
  for (let round = 0; round < 8; round++) {
    if (round === 3) expect(await causes()).toEqual(['caught-up']);
    pass(1000);
    const { generationId } = await client.send('JoinGroup', 3, request);
    await client.send('SyncGroup', 2, { ...member, generationId, assignments });
  }
  const message = expect.stringMatching(/keeps rebalancing .* because client .* keeps subscribing/);
  expect(await findings()).toMatchObject([{ cause: 'rebalancing', problem: false, message }]);
  pass(30_000);
  expect(await causes()).toEqual(['caught-up']);
});

test.each([false, true])('suggests automatic commits only before a commit (committed: %s)', async (hasCommitted) => {
  const { run, pass, findings } = await group();
  const member = await run();
  await member.fetch([0]);
  if (hasCommitted) await member.commit(2);
  await member.fetch([5]);
  pass(15_000);
  await member.fetch([5]);
  const [{ cause, remedy }] = await findings();
  expect(cause).toBe('not-committing');
  expect(remedy.includes('enable.auto.commit')).toBe(!hasCommitted);
});

test.each([
  ['results', 'empty-topic'],
  ['josb', 'empty-topic!'],
])('waiting for the missing topic %s is %s', async (name, expected) => {
  const { consumer, causes } = await start();
  const { client } = await consumer();
  await client.send('FindCoordinator', 2, { key: 'workers' });
  await client.send('Metadata', 4, { topics: [{ name }], allowAutoTopicCreation: false });
  expect(await causes()).toEqual([expected]);
});
