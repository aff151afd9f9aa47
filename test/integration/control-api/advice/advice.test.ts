import { crc32 } from 'node:zlib';
import kafkajs from 'kafkajs';
import { expect, onTestFinished, test } from 'vitest';
import { ClientHabits, HABITS_MAX, SAMPLES_MAX } from '../../../../src/apis/evidence/client-habits.ts';
import { Broker, connect } from '../../../../src/index.ts';
import { remedyFor } from '../../../../src/toolkit/control-api/advice/remedies.ts';
import { clientCli, outputOf } from '../../../support/clients/client-cli.ts';
import { startTestkit } from '../../../support/clusters/front-ends.ts';
import { temporaryFolder } from '../../../support/processes.ts';
import { until } from '../../../support/until.ts';

const { Kafka, Partitioners, CompressionTypes, logLevel } = kafkajs;
const topics = [{ name: 'orders', partitions: 6 }];
const keyed = (prefix = 'k', length = 30) => Array.from({ length }, (_, n) => ({ key: `${prefix}${n}`, value: 'v' }));
const byCrc = (messages) => messages.map((each) => ({ ...each, partition: crc32(each.key) % 6 }));
const summary = async (kafka) => (await kafka.advice()).map(({ clientId, kind }) => `${clientId} ${kind}`);

function client({ bootstrapServers }, clientId) {
  return new Kafka({ brokers: bootstrapServers.split(','), clientId, logLevel: logLevel.NOTHING });
}

async function write(kafka, clientId, { idempotent = true, end = null, ...send } = {}) {
  const producer = client(kafka, clientId).producer({
    idempotent,
    createPartitioner: Partitioners.DefaultPartitioner,
    ...(end && { transactionalId: clientId }),
  });
  await producer.connect();
  const sender = end ? await producer.transaction() : producer;
  await sender.send({ topic: 'orders', messages: keyed(), ...send });
  if (end) await sender[end]();
  await producer.disconnect();
}

async function read(kafka, clientId, { groupId = clientId, readUncommitted = true, topic = 'orders' } = {}) {
  const consumer = client(kafka, clientId).consumer({ groupId, readUncommitted, maxWaitTimeInMs: 20 });
  const committed = new Promise((resolve) => consumer.on(consumer.events.COMMIT_OFFSETS, resolve));
  await consumer.subscribe({ topic, fromBeginning: true });
  await consumer.run({ eachMessage: async () => undefined });
  await committed;
  await consumer.disconnect();
}

test.each(['remote broker', 'cluster'])(
  'names the risks of clients that have left a %s, until a reset',
  async (kind) => {
    const kafka = await startTestkit(kind, { topics });
    await write(kafka, 'careful');
    await read(kafka, 'dirty', { groupId: 'billing' });
    expect(await kafka.advice()).toEqual([]);

    await write(kafka, 'atomic', { end: 'commit' });
    await read(kafka, 'clean', { readUncommitted: false });
    await write(kafka, 'hasty', { idempotent: false, acks: 1 });
    await write(kafka, 'other', { messages: byCrc(keyed()), compression: CompressionTypes.GZIP });
    const advice = await kafka.advice();
    expect(advice).toMatchObject([
      {
        clientId: 'dirty',
        setting: 'isolation.level',
        group: 'billing',
        evidence: expect.stringContaining('"atomic"'),
      },
      { clientId: 'hasty', setting: 'acks', topic: 'orders', evidence: 'Client "hasty" wrote to orders with acks=1.' },
      { clientId: 'hasty', setting: 'enable.idempotence' },
      { clientId: 'other', setting: 'partitioner.class' },
    ]);
    const records = await kafka.records('orders');
    const [one, other] = [...advice[3].evidence.matchAll(/partition (\d+) \(offset (\d+)\)/g)].map(
      ([, partition, offset]) =>
        records.find((each) => each.partition === Number(partition) && each.offset === Number(offset)),
    );
    expect(one.key).toEqual(other.key);
    expect(one.partition).not.toBe(other.partition);

    await kafka.reset();
    await write(kafka, 'careful');
    await read(kafka, 'dirty');
    expect(await kafka.advice()).toEqual([]);
  },
);

test('recognizes two partitioners without a common key, but not from a few keys', async () => {
  const kafka = await startTestkit('broker', { topics });
  await write(kafka, 'java');
  await write(kafka, 'python', { messages: byCrc(keyed('p', 5)) });
  expect(await summary(kafka)).toEqual([]);
  await write(kafka, 'python', { messages: byCrc(keyed('p')) });
  expect(await summary(kafka)).toEqual(['python partitioners-disagree']);
  await kafka.deleteTopic('orders');
  expect(await summary(kafka)).toEqual([]);
});

test('blames no partitioner for a common one, records without keys, broadcasts or added partitions', async () => {
  const kafka = await startTestkit('broker', { topics });
  for (const [partition, id] of ['a', 'b'].entries()) {
    await write(kafka, id, {
      messages: [...byCrc(keyed()), { partition, value: 'v' }, { partition, key: '', value: 'v' }],
    });
  }
  await write(kafka, 'all', { messages: [0, 1, 2].map((partition) => ({ partition, key: 'k1', value: 'v' })) });
  expect(await summary(kafka)).toEqual([]);
  await kafka.reset();
  await write(kafka, 'before');
  await kafka.addPartitions('orders', { count: 7 });
  await write(kafka, 'after');
  expect(await summary(kafka)).toEqual([]);
});

test('finds transactions from before a restart, and names no group that is in doubt', async () => {
  const folder = temporaryFolder('advice');
  onTestFinished(folder.remove);
  const options = { port: 0, dataDir: folder.path, topics };
  {
    await using first = await Broker.start(options);
    await write(first, 'plain');
    await write(first, 'atomic', { end: 'abort' });
  }
  await using kafka = await Broker.start(options);
  await read(kafka, 'shared', { groupId: 'one' });
  await read(kafka, 'shared', { groupId: 'two', readUncommitted: false });
  expect(await kafka.advice()).toMatchObject([{ group: null, evidence: expect.stringContaining('aborted') }]);
});

test('needs Describe on the cluster, and hides the topics and groups that the caller may not describe', async () => {
  let denied = null;
  const authorizer = ({ resourceType }) => resourceType !== denied;
  await using kafka = await Broker.start({ port: 0, ephemeral: true, topics, authorizer });
  await write(kafka, 'atomic', { end: 'commit' });
  await read(kafka, 'dirty');
  const remote = await connect(kafka.bootstrapServers);
  expect(await remote.advice()).toMatchObject([{ group: 'dirty' }]);
  denied = 'GROUP';
  expect(await remote.advice()).toMatchObject([{ group: null }]);
  denied = 'TOPIC';
  expect(await remote.advice()).toEqual([]);
  denied = 'CLUSTER';
  await expect(remote.advice()).rejects.toMatchObject({ code: 'OTTLA_NOT_AUTHORIZED' });
});

test("ottla advice prints the entries as text, and ignores Ottla's own clients", async () => {
  const kafka = await startTestkit('broker', { topics });
  const cli = clientCli('-b', kafka.bootstrapServers);
  await write(kafka, 'careful');
  await kafka.produce('orders', byCrc(keyed()));
  await outputOf(cli('produce orders v --key k1 --partition 0'));
  await outputOf(cli('produce orders v --key k2 --partition 1'));
  expect(await outputOf(cli('advice --check', { isTerminal: true }))).toContain('No risk');
  await write(kafka, 'a\u001b[2J', { idempotent: false, acks: 0 });
  await kafka.records('orders', { atLeast: 92, timeoutMs: 60_000 });
  const shown = await outputOf(cli('advice', { isTerminal: true }));
  expect(shown).toMatch(/^acks-below-all: Client "a\\u001b\[2J" wrote to orders with acks=0\.\n.*\n.*acks=all.*\n$/);
  expect(await cli('advice --check')).toMatchObject({
    exitCode: 7,
    stdout: expect.stringMatching(/^acks-below-all\t/),
  });
  expect(JSON.parse(await outputOf(cli('advice --json')))).toEqual(await kafka.advice());
});

test.each(['broker', 'cluster'])(
  'names a consumer that starts at the latest offset of a %s, after chaos',
  async (kind) => {
    const kafka = await startTestkit(kind, { topics });
    const consumer = client(kafka, 'kafkajs').consumer({ groupId: 'late', maxWaitTimeInMs: 20 });
    const next = (event) => new Promise((resolve) => consumer.on(consumer.events[event], resolve));
    await consumer.subscribe({ topic: 'orders' });
    await Promise.all([next('FETCH'), consumer.run({ eachMessage: async () => undefined })]);
    await Promise.all([next('COMMIT_OFFSETS'), write(kafka, 'careful')]);
    await consumer.disconnect();
    await read(kafka, 'early');
    expect(await kafka.advice()).toEqual([]);
    await (await kafka.chaos()).stop();
    expect(await kafka.advice()).toMatchObject([
      { kind: 'offset-reset-latest', group: 'late', remedy: expect.stringContaining('fromBeginning: true') },
    ]);
  },
);

test.each([CompressionTypes.None, CompressionTypes.GZIP])(
  'reports other records that pass for a duplicate during chaos, but not a retry (codec %i)',
  async (compression) => {
    const kafka = await startTestkit('broker', { topics: [{ name: 'in' }, { name: 'out', partitions: 1 }] });
    await kafka.produce(
      'in',
      [...'xabc'].map((key) => ({ key, value: 'v' })),
    );
    await kafka.chaos({ kinds: ['delay'], clientId: 'nobody' });
    const producer = client(kafka, 'shop').producer({
      idempotent: true,
      createPartitioner: Partitioners.DefaultPartitioner,
    });
    await producer.connect();
    const send = (key) => producer.send({ topic: 'out', compression, messages: [{ key, value: 'v' }] });
    const loseResponse = () => kafka.fault({ api: 'Produce', disconnect: true, when: 'after', times: 1 });
    await loseResponse();
    await send('x');
    expect(await kafka.advice()).toEqual([]);
    await loseResponse();
    await Promise.all([...'abc'].map(send));
    await producer.disconnect();
    expect(await summary(kafka)).toEqual(['shop sequence-reused']);
    await expect(kafka.verifyDelivery({ from: 'in', to: 'out' })).rejects.toThrow(/acknowledged as a duplicate/);
    await kafka.reset();
    expect(await kafka.advice()).toEqual([]);
  },
);

test.each([
  ['broker', 1, []],
  ['broker', 2, [{ clientId: 'shop', topic: 'in', group: 'billing', kind: 'commit-before-output' }]],
  ['cluster', 2, [{ kind: 'commit-before-output' }]],
])('on a %s, judges a commit of %i of 2 records while the last output is held', async (kind, offset, expected) => {
  const kafka = await startTestkit(kind, { topics: [{ name: 'in', partitions: 2 }, { name: 'out' }] });
  const consumer = client(kafka, 'shop').consumer({ groupId: 'billing', maxWaitTimeInMs: 20, heartbeatInterval: 20 });
  const producer = client(kafka, 'shop').producer({
    idempotent: true,
    createPartitioner: Partitioners.DefaultPartitioner,
  });
  const send = () => producer.send({ topic: 'out', messages: [{ value: 'v' }] });
  await kafka.produce('in', [
    { partition: 0, value: 'a' },
    { partition: 0, value: 'b' },
  ]);
  await consumer.subscribe({ topic: 'in', fromBeginning: true });
  await consumer.run({ autoCommit: false, eachMessage: async () => undefined });
  await producer.connect();
  await send();
  const chaos = await kafka.chaos({ seed: 1, kinds: ['delay', 'crash'], crash: () => undefined });
  const sent = send();
  await until(async () => /^Output was held for (?!0\.[01])/.test((await chaos.report()).experiments[0].description));
  await consumer.commitOffsets([{ topic: 'in', partition: 0, offset: String(offset) }]);
  await until(async () => (await kafka.advice()).length >= expected.length);
  // On a slow machine, the hold may already have ended in a crash, which this application survives.
  await chaos.stop().catch(() => undefined);
  await sent;
  await Promise.all([consumer.disconnect(), producer.disconnect()]);
  expect(await kafka.advice()).toMatchObject(expected);
  await kafka.reset();
  await kafka.produce('in', [{ value: 'c' }]);
  await read(kafka, 'shop', { topic: 'in' });
  expect(await kafka.advice()).toEqual([]);
});

test('names only remedies that the library has', () => {
  const idempotence = (identity) => remedyFor('no-idempotence', { clientId: '', ...identity });
  expect(idempotence({ produceVersion: 8 })).not.toMatch(/idempot/i);
  expect(idempotence({ produceVersion: 7 })).toContain('kafkajs 2.2.4 can lose');
  expect(idempotence({ clientId: 'nestjs-consumer-client' })).toMatch(/^Set idempotent: true.*can lose/);
  expect(idempotence({ clientId: 'kafkajs', softwareName: 'librdkafka' })).toMatch(/^Set enable.idempotence/);
  for (const softwareName of ['kgo', 'librdkafka', 'confluent-kafka-go', 'constructor']) {
    expect(remedyFor('commit-overtakes-output', { clientId: '', softwareName })).toMatch(/^Commit the offset/);
  }
});

test('keeps a bounded number of notes and samples', () => {
  const topic = { topicId: 'id', partitions: new Map([0, 1].map((index) => [index, { leaderEpoch: 0 }])) };
  const habits = new ClientHabits();
  habits.image = () => ({ topicsByName: new Map([['orders', topic]]) });
  const entry = { topic: 'orders', partition: 0, records: Buffer.alloc(100) };
  for (let n = 0; n < 3 * HABITS_MAX; n++) {
    habits.produced(
      { clientId: `c${Math.min(n, 2 * HABITS_MAX)}`, connection: { clientSoftwareName: 'unknown' }, receivedAtMs: 1 },
      entry,
      1,
      n,
    );
  }
  const newest = habits.notes.find(({ habit }) => habit.clientId === `c${2 * HABITS_MAX}`);
  expect([habits.notes.length, newest.topic.byClientId.size]).toEqual([HABITS_MAX, HABITS_MAX]);
  expect(newest.samples).toHaveLength(SAMPLES_MAX);
});
