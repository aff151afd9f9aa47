// The report of a failure, with real consumers.
import { Kafka, logLevel } from 'kafkajs';
import { describe, expect, onTestFinished, test } from 'vitest';
import { partitionForKey } from '../../../src/coordinator/partition-for-key.ts';
import { connect } from '../../../src/index.ts';
import { startTestkit } from '../../support/clusters/front-ends.ts';
import { clientOf } from './reset/clients.ts';

const topics = ['orders', 'orders.dlq', 'payments'].map((name) => ({ name }));
const linesOf = async (kafka, options?) => (await kafka.report(options)).text.split('\n');
const kafkajs = (kafka) =>
  new Kafka({ brokers: kafka.bootstrapServers.split(','), logLevel: logLevel.NOTHING, clientId: 'billing' });

/** Starts a service that sends every order to the dead-letter topic. */
async function startService(kafka, groupId = 'billing') {
  const client = kafkajs(kafka);
  const [consumer, producer] = [client.consumer({ groupId, maxWaitTimeInMs: 10 }), client.producer()];
  const stop = async () => void (await Promise.all([consumer.disconnect(), producer.disconnect()]));
  onTestFinished(stop);
  await producer.connect();
  await consumer.subscribe({ topic: 'orders', fromBeginning: true });
  await consumer.run({
    eachMessage: async ({ message }) => void (await producer.send({ topic: 'orders.dlq', messages: [message] })),
  });
  return stop;
}

async function order(kafka, length = 1, group = 'billing') {
  await kafka.produce('orders', Array(length).fill({ value: 'order' }));
  await kafka.waitFor({ group, lag: 0, timeoutMs: 60_000 });
}

describe.each(['broker', 'processes'])('on %s', (kind) => {
  test('a report and a timed-out wait say where the order went, and advise no rewind', async () => {
    const kafka = await startTestkit(kind, { topics });
    await startService(kafka);
    await order(kafka, 4);
    await kafka.reset();
    await order(kafka);

    const facts = [
      'Written since this test began: orders +1, orders.dlq +1, payments +0',
      'Group "billing": 1 member; orders-0 committed 4 -> 5, lag 0',
    ];
    const lines = await linesOf(kafka);
    expect(lines.slice(0, 3)).toEqual([...facts, 'Events:']);
    const waits = [
      kafka.records('payments', { atLeast: 1, timeoutMs: 0 }),
      kafka.waitFor({ topic: 'payments', atLeast: 1, timeoutMs: 0 }),
    ];
    for (const message of await Promise.all(waits.map((wait) => wait.catch((error) => error.message)))) {
      expect(message.split('\n')[1]).toBe(facts[0]);
      expect(message).not.toMatch(/new group ID|seek/);
    }
  });

  test('each mark has its own counts, which a reset does not change', async () => {
    const kafka = await startTestkit(kind, { topics });
    await kafka.produce('payments', [{ value: 'a' }]);
    const first = await kafka.mark();
    await kafka.produce('payments', [{ value: 'b' }, { value: 'c' }]);
    const second = await kafka.mark();
    await kafka.produce('orders', [{ value: 'd' }]);
    expect((await linesOf(kafka))[0]).toBe('Written since the broker started: orders +1, payments +3, orders.dlq +0');
    await kafka.reset();
    expect((await linesOf(kafka, { after: first.cursor }))[0]).toMatch(/began: orders \+1, payments \+2, /);
    expect((await linesOf(kafka, { after: second.cursor }))[0]).toMatch(/began: orders \+1, .*payments \+0$/);
  });
});

test('restored records, markers and retried batches are not counted', async () => {
  const kafka = await startTestkit('broker', { topics: [{ name: 'orders', records: [{ value: 'seed' }] }] });
  await kafka.reset();
  const producer = kafkajs(kafka).producer({ transactionalId: 'billing' });
  onTestFinished(() => producer.disconnect());
  await producer.connect();
  await kafka.fault({ api: 'Produce', when: 'after', disconnect: true, times: 1 });
  const transaction = await producer.transaction();
  await transaction.send({ topic: 'orders', messages: [{ value: 'a' }, { value: 'b' }] });
  await transaction.commit();
  await kafka.verifyFaults();
  expect((await linesOf(kafka))[0]).toBe('Written since this test began: orders +2');
});

test('a count that a killed broker has lost is unknown, as is that of an unknown mark', async () => {
  const kafka = await startTestkit('processes', { topics: [{ name: 'orders', replicas: 3 }] });
  const { cursor } = await kafka.mark();
  await kafka.produce('orders', [{ value: 'a' }]);
  const [{ leader }] = (await kafka.topic('orders')).partitions;
  const unknown = await linesOf(kafka, { after: cursor.replace(/m\w+$/, 'm000000000000') });
  expect(unknown[0]).toMatch(/: orders unknown$/);

  process.kill(kafka.processId(leader), 'SIGKILL');
  await expect.poll(async () => (await linesOf(kafka, { after: cursor }))[0]).toMatch(/: orders unknown$/);
});

test('the missing topics that a client asked for follow the changed ones', async () => {
  const kafka = await startTestkit('broker', { topics });
  const client = await clientOf(kafka.bootstrapServers);
  const request = (name) => client.send('Metadata', 9, { topics: [{ name }], allowAutoTopicCreation: false });
  await request('earlier');
  await kafka.reset();
  await request('invoices');
  await kafka.produce('payments', [{ value: 'a' }]);
  expect((await linesOf(kafka))[0]).toMatch(/: payments \+1, invoices \(requested, but does not exist\), orders \+0,/);
});

test('a group that was inactive since the mark is left out, with its notes', async () => {
  const kafka = await startTestkit('broker', { topics });
  const stop = await startService(kafka, 'earlier');
  await order(kafka, 1, 'earlier');
  await stop();
  expect((await kafka.report()).text).toContain('Group "earlier": no members; no lag in orders');
  await expect.poll(() => kafka.clients()).toEqual([]);
  const { cursor } = await kafka.mark();
  expect((await kafka.report({ after: cursor })).text).not.toContain('earlier');
});

test('a group that owes its offsets to an earlier run is still advised to use another ID', async () => {
  const kafka = await startTestkit('broker', { topics });
  const stop = await startService(kafka);
  await order(kafka);
  await stop();
  expect((await kafka.explain()).findings).toMatchObject([{ cause: 'caught-up', remedy: '' }]);
  const { cursor } = await kafka.mark();
  await startService(kafka);
  await kafka.waitFor({ group: 'billing', members: 1, timeoutMs: 60_000 });
  const { text } = await kafka.report({ after: cursor });
  expect(text).toContain('Group "billing": 1 member; no lag in orders\nNote: ');
  expect(text).toContain('use a new group ID');
});

test('a consumer that has rejoined is still in the run that committed', async () => {
  const kafka = await startTestkit('broker', { topics });
  await startService(kafka);
  await order(kafka);
  await kafka.expireMember('billing', (await kafka.group('billing')).members[0].memberId);
  await kafka.waitFor({ group: 'billing', members: 1, timeoutMs: 60_000 });
  expect((await kafka.explain()).findings).toMatchObject([{ cause: 'caught-up', remedy: '' }]);
});

test('a producer is not blamed for a transaction that an administrator has aborted', async () => {
  const kafka = await startTestkit('broker', { topics });
  const producer = kafkajs(kafka).producer({ transactionalId: 'billing' });
  onTestFinished(() => producer.disconnect());
  await producer.connect();
  const transaction = await producer.transaction();
  await transaction.send({ topic: 'orders', messages: [{ value: 'a' }] });
  await kafka.abortTransaction({ transactionalId: 'billing' });
  await expect(transaction.commit()).rejects.toThrow();
  expect((await kafka.explain()).findings).toMatchObject([
    {
      message: expect.stringContaining('another producer or an administrator'),
      remedy: expect.stringMatching(/^Unless an administrator/),
    },
  ]);
});

test('a group that reads a hidden topic is not told that the records of an unused one are gone', async () => {
  let isRestricted = false;
  const kafka = await startTestkit('broker', {
    topics,
    authorizer: ({ resourceName }) => !isRestricted || resourceName !== 'payments',
  });
  await kafka.produce('payments', [{ value: 'a' }]);
  const consumer = kafkajs(kafka).consumer({ groupId: 'billing', maxWaitTimeInMs: 10 });
  onTestFinished(() => consumer.disconnect());
  await consumer.subscribe({ topics: ['orders', 'payments'], fromBeginning: true });
  await consumer.run({ eachMessage: async () => {} });
  await kafka.waitFor({ group: 'billing', lag: 0, timeoutMs: 60_000 });
  const remote = await connect(kafka.bootstrapServers);
  isRestricted = true;
  const { text } = await remote.report();
  isRestricted = false;
  expect(text).toContain('it has topics that you may not describe');
  expect(text).not.toContain('no records are left');
});

test('a report names the unhit faults, and only what its caller may describe', async () => {
  let isRestricted = false;
  const authorizer = ({ resourceType, resourceName }) =>
    !isRestricted || (resourceType !== 'CLUSTER' && !/dlq|billing/.test(resourceName));
  const kafka = await startTestkit('broker', { topics, authorizer });
  await startService(kafka);
  await order(kafka);
  await kafka.fault({ api: 'Produce', topic: 'payments', error: 'NOT_ENOUGH_REPLICAS' });
  expect((await kafka.report()).text).toMatch(/\nFault .*"payments".* was never hit\..*\nEvents:\n/s);

  const remote = await connect(kafka.bootstrapServers);
  isRestricted = true;
  const { text } = await remote.report();
  isRestricted = false;
  expect(text.split('\n')).toEqual([
    'Written since the broker started: orders +1, payments +0',
    'The events need the Describe permission on the cluster.',
  ]);
});

test("a failed assertion shows a record as text, and a wait's error has the caller's line", async () => {
  const kafka = await startTestkit('broker', { topics });
  await kafka.produce('orders', [{ key: Buffer.of(0xff), value: '{"total":12}', headers: { trace: 'a' } }]);
  expect((await kafka.records('orders')).map((record) => record.toJSON())).toMatchObject([
    { key: { base64: '/w==' }, value: '{"total":12}', rawHeaders: [['trace', 'a']] },
  ]);
  const waiting = async () => void (await kafka.records('payments', { atLeast: 1, timeoutMs: 1 }));
  const { stack } = await waiting().catch((error) => error);
  expect(stack.split('\n    at ').slice(1, 3).join()).toContain('report.test.ts');
});

test('a paused broker hides neither the groups of the others nor their offsets', async () => {
  const kafka = await startTestkit('cluster', { topics: [{ name: 'orders', partitions: 3, replicas: 1 }] });
  await startService(kafka);
  await kafka.produce('orders', [{ value: 'order', partition: 0 }]);
  await kafka.waitFor({ group: 'billing', lag: 0, timeoutMs: 60_000 });
  const { partitions } = await kafka.topic('__consumer_offsets');
  const coordinator = partitions[partitionForKey('billing', partitions.length)].leader;
  const paused = coordinator === 3 ? 2 : 3;
  await kafka.pause(paused);
  const [, ...groups] = await linesOf(kafka, { factsOnly: true });
  await kafka.recover();
  expect(groups).toEqual([
    expect.stringMatching(/^Group "billing": 1 member; .*orders-0 committed 1, lag /),
    `The groups of broker ${paused} could not be read.`,
  ]);
});

test('counts that begin before the start of the test say so', async () => {
  const kafka = await startTestkit('broker', { topics });
  await kafka.reset();
  await kafka.produce('orders', [{ value: 'of an earlier test' }]);
  for (const options of [{ after: `t${Date.now()}` }, { since: Date.now() }])
    expect((await linesOf(kafka, options))[0]).toMatch(/^Written since the last reset: orders \+1,/);
});

test('the finding about a denied producer names its client', async () => {
  let isRestricted = false;
  const authorizer = ({ resourceType }) => !isRestricted || resourceType !== 'TOPIC';
  const kafka = await startTestkit('broker', { topics, authorizer });
  isRestricted = true;
  const producer = kafkajs(kafka).producer();
  onTestFinished(() => producer.disconnect());
  await producer.connect();
  await expect(producer.send({ topic: 'orders', messages: [{ value: 'a' }] })).rejects.toThrow('Not authorized');
  const { problems } = await kafka.overview();
  expect(problems).toMatchObject([{ cause: 'access-denied', message: expect.stringContaining('client "billing"') }]);
});
