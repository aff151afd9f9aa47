import kafkajs from 'kafkajs';
import { expect, test as plainTest } from 'vitest';
import { Broker, connect } from '../../../../src/index.ts';
import { startTestkit } from '../../../support/clusters/front-ends.ts';
import { temporaryFolder } from '../../../support/processes.ts';

const { Kafka, Partitioners, logLevel } = kafkajs;
const topics = [{ name: 'orders' }, { name: 'refunds' }];
const config = { 'group.min.session.timeout.ms': 100, 'offsets.topic.num.partitions': 1 };
const records = (length) => Array.from({ length }, (_, n) => ({ value: `secret-${n}` }));
const summary = ({ findings }) => findings.map(({ cause, problem }) => (problem ? `${cause}!` : cause));

/** The body gets a broker with five orders. In the causes that `shows` waits for, an exclamation mark means a problem. */
function test(name, body, { kind = 'broker', ...options } = {}) {
  plainTest.concurrent(name, { timeout: 90_000 }, async ({ onTestFinished, expect: own }) => {
    const common = { topics, ...options, config: { ...config, ...options.config } };
    const kafka = await startTestkit(kind, { ...common, onStop: onTestFinished });
    await kafka.produce('orders', records(5));
    const eventually = (read) => own.poll(read, { timeout: 30_000, interval: 200 });
    const client = (more) =>
      new Kafka({ brokers: kafka.bootstrapServers.split(','), logLevel: logLevel.NOTHING, ...more });
    const consume = async ({
      topics = ['orders'],
      fromBeginning = true,
      handle,
      autoCommit = true,
      clientId = 'app',
      sasl,
      ...more
    } = {}) => {
      const consumer = client({ clientId, sasl }).consumer({
        groupId: 'crm',
        maxWaitTimeInMs: 100,
        heartbeatInterval: 200,
        ...more,
      });
      const offsets = [];
      onTestFinished(() => consumer.disconnect());
      await consumer.subscribe({ topics, fromBeginning });
      const eachMessage = async ({ message }) => {
        await handle?.(Number(message.offset));
        offsets.push(Number(message.offset));
      };
      await consumer.run({ autoCommit, eachMessage });
      return Object.assign(consumer, { offsets });
    };
    const shows = async (...causes) => {
      let explanation = { findings: [] };
      await eventually(async () => {
        explanation = await kafka.explain({ group: 'crm' });
        return summary(explanation);
      }).toEqual(causes);
      return explanation.findings[0];
    };
    await body({ kafka, client, consume, shows, eventually, onTestFinished });
  });
}

for (const kind of ['remote broker', 'cluster', 'processes']) {
  test(
    `a skipped backlog outlives its member until the group reads it (${kind})`,
    async ({ kafka, consume, shows }) => {
      const consumer = await consume({ fromBeginning: false });
      await shows('started-at-latest');
      await consumer.disconnect();
      expect(await shows('started-at-latest')).toMatchObject({
        group: 'crm',
        topic: 'orders',
        partition: 0,
        offset: 5,
      });
      const { text, positions } = await kafka.explain();
      expect(text).toMatch(
        /^Note: .* skipped 5 earlier records\. Subscribe with fromBeginning: true.*seek crm --to earliest/,
      );
      expect(positions).toMatchObject([{ group: 'crm', offset: 5 }]);
      const corrected = await consume();
      await shows('caught-up');
      await corrected.disconnect();
      await kafka.produce('orders', records(1));
      await shows('no-members!');
      await kafka.reset();
      expect((await kafka.explain()).positions).toEqual([]);
      await consume({ fromBeginning: false });
      await shows('empty-topic');
    },
    { kind },
  );
}

test('a paused consumer is not fetching, which is no problem', async ({ kafka, consume, shows, eventually }) => {
  const consumer = await consume({ topics: ['refunds'] });
  consumer.pause([{ topic: 'refunds' }]);
  await eventually(async () => {
    await kafka.produce('refunds', records(1));
    return summary(await kafka.explain());
  }).toEqual([expect.stringMatching(/^not-fetching/)]);
  await eventually(async () => (await kafka.explain()).text).toMatch(/held it for (1[1-9]|[2-9]\d) s/);
  await shows('not-fetching');
  consumer.resume([{ topic: 'refunds' }]);
  await shows('caught-up');
});

const lines = [];
const log = (...line) => lines.push(JSON.stringify(line));
test(
  'the log shows each finding once',
  async ({ kafka, consume, eventually }) => {
    const count = (text) => lines.filter((line) => line.includes(text)).length;
    await consume({ fromBeginning: false });
    await eventually(() => count('skipped 5')).toBe(1);
    await consume({ groupId: 'typo', topics: ['ordres'] });
    await eventually(() => count('never had a record')).toBe(1);
    expect(count('skipped 5')).toBe(1);
    expect(JSON.stringify(await kafka.events())).not.toContain('skipped');
  },
  { config: { 'ottla.explain.log.enable': true }, logger: { debug() {}, info: log, warn: log, error: log } },
);

test('a misspelled topic is a problem, and an empty one beside a busy one is not', async ({ consume, shows }) => {
  const consumer = await consume({ topics: ['ordres'] });
  await consumer.disconnect();
  expect((await shows('empty-topic!')).message).toContain('while "orders" has records');
  await consume({ topics: ['orders', 'refunds'] });
  await shows('caught-up');
});

test('names the holder of an idle member, also after that has left', async ({ kafka, consume, shows }) => {
  await consume({ clientId: 'a-forgotten' });
  await shows('caught-up');
  const idle = await consume({ clientId: 'b' });
  expect((await shows('idle-members', 'caught-up')).message).toMatch(
    /held by client "a-forgotten".*nothing for client "b"/,
  );
  await idle.disconnect();
  await kafka.waitFor({ group: 'crm', members: 1 });
  await shows('idle-members', 'caught-up');
});

test('services that share a group ID', async ({ consume, shows }) => {
  await consume({ clientId: 'a' });
  await consume({ clientId: 'b', topics: ['refunds'] });
  expect(await shows('mixed-subscriptions!')).toMatchObject({ topic: 'refunds' });
});

test('a record at which the handler keeps failing', async ({ kafka, consume, shows }) => {
  await kafka.registerSchema('orders-value', { schema: '"string"' });
  const handle = (offset) => (offset === 2 ? Promise.reject(new Error('bad')) : undefined);
  const consumer = await consume({ handle, retry: { initialRetryTime: 50, maxRetryTime: 100, retries: 1000 } });
  await shows('stuck-at-record!');
  await consumer.disconnect();
  const { message, remedy, offset } = await shows('stuck-at-record!', 'no-members');
  expect([offset, message, remedy]).toEqual([
    2,
    expect.stringContaining('does not fit'),
    expect.stringMatching(/To skip it, .* --to 3$/),
  ]);
  expect(message).not.toContain('secret');
  await kafka.seek('crm', { to: { offset: 3 } });
  await consume({ handle });
  await shows('caught-up');
});

test('retries that outlast the session are no slow handler', async ({ kafka, consume, shows }) => {
  const handle = (offset) => (offset === 2 ? Promise.reject(new Error('bad')) : undefined);
  await consume({ handle, sessionTimeout: 4000, retry: { initialRetryTime: 50, maxRetryTime: 100, retries: 1000 } });
  await kafka.events({ kind: 'member-timed-out', waitMs: 30_000 });
  await shows('stuck-at-record!');
});

test('a handler that overruns the session', async ({ consume, shows, onTestFinished }) => {
  let release = () => {};
  const released = new Promise((resolve) => {
    release = resolve;
  });
  await consume({ sessionTimeout: 3000, handle: () => released });
  onTestFinished(release);
  expect((await shows('slow-handler!')).remedy).toContain('sessionTimeout');
  release();
  await shows('slow-handler', 'caught-up');
});

test('an open transaction blocks, and its marker does not', async ({ client, consume, shows, onTestFinished }) => {
  const producer = client().producer({ transactionalId: 'pay', createPartitioner: Partitioners.DefaultPartitioner });
  await producer.connect();
  onTestFinished(() => producer.disconnect());
  const transaction = await producer.transaction();
  await transaction.send({ topic: 'orders', messages: records(1) });
  await consume();
  const finding = await shows('open-transaction');
  expect([finding.offset, finding.command]).toEqual([5, undefined]);
  await transaction.commit();
  await shows('caught-up');
});

test('a group that never commits may store its offsets elsewhere', async ({ consume, shows }) => {
  await consume({ autoCommit: false });
  await shows('not-committing');
});

test('records that were deleted unread, before and after the group continues', async ({ kafka, consume, shows }) => {
  await kafka.seek('crm', { topic: 'orders', to: { offset: 1 } });
  await kafka.trimTopic('orders', { to: { offset: 4 } });
  await shows('deleted-unread!', 'no-members');
  await consume();
  await kafka.waitFor({ group: 'crm', lag: 0 });
  const { message, remedy } = await shows('deleted-unread!');
  expect(message).toContain('3 offsets of orders-0, from offset 1');
  expect(remedy).toContain('If retention deleted them');
});

test('fetches of a shared client ID are attributed to no group', async ({ kafka, consume, shows, eventually }) => {
  await consume({ groupId: 'other', fromBeginning: false });
  const { offsets } = await consume({ autoCommit: false });
  await eventually(() => offsets.length).toBe(5);
  expect((await shows('unknown')).message).toContain('with the same client ID');
  expect((await kafka.explain()).positions).toEqual([]);
});

test('a skipped backlog is a possibility when the client ID is shared', async ({ kafka, consume, shows }) => {
  await consume({ fromBeginning: false });
  await shows('started-at-latest');
  await consume({ groupId: 'other' });
  await kafka.produce('orders', records(1));
  expect((await shows('caught-up')).message).toContain('may have started at the end');
});

test('a pattern misses a newer topic until the consumer restarts', async ({ kafka, consume, shows }) => {
  const consumer = await consume({ topics: [/^late/] });
  await kafka.createTopic('late');
  await kafka.produce('late', records(1));
  expect((await shows('empty-topic')).remedy).toContain('restart the consumer');
  await consumer.disconnect();
  await consume({ topics: [/^late/] });
  await shows('caught-up');
});

test('responses that a fault loses do not accuse the consumer', async ({ kafka, consume, shows }) => {
  const fault = await kafka.fault({ api: 'Fetch', when: 'after', error: 'NOT_LEADER_OR_FOLLOWER', times: 'always' });
  await consume({ retry: { initialRetryTime: 50, maxRetryTime: 100, retries: 1000 } });
  await shows('fault-hit', expect.stringMatching(/^(stuck-at-record|unknown)$/));
  await fault.remove();
  await shows('fault-hit', 'caught-up');
});

const users = ['admin', 'ann'].map((username) => ({ username, password: 'password' }));
test(
  'denials are findings, and findings obey the ACLs',
  async ({ kafka, consume, shows }) => {
    const [admin, ann] = users.map((user) => ({ mechanism: 'plain', ...user }));
    await expect(consume({ sasl: ann })).rejects.toThrow();
    expect((await shows('access-denied!', 'no-members!')).remedy).toMatch(
      /restart.*consumer needs Read.*run: ottla acls .* Write --topic/,
    );
    await consume({ sasl: admin, fromBeginning: false });
    await shows('started-at-latest');
    await kafka.addAcls([{ principal: 'User:ann', group: 'own', operations: ['DESCRIBE'] }]);
    const restricted = await connect(kafka.bootstrapServers, users[1]);
    expect(await restricted.explain()).toEqual({ findings: [], positions: [], text: '' });
    await expect(restricted.explain({ group: 'crm' })).rejects.toMatchObject({ code: 'OTTLA_NOT_AUTHORIZED' });
    await kafka.addAcls([{ principal: 'User:ann', group: 'crm', operations: ['DESCRIBE'] }]);
    const explanation = await restricted.explain();
    expect(summary(explanation)).toEqual(['unknown']);
    expect(JSON.stringify(explanation)).not.toContain('orders');
    expect(explanation.text).toContain('lacks the Read permission');
    expect(explanation.text).not.toContain('Latest events');
    await kafka.addAcls([{ principal: 'User:ann', cluster: true, operations: ['DESCRIBE'] }]);
    const { text } = await restricted.explain();
    expect(text).toContain('topics that you may not describe');
    expect(text).not.toContain('orders');
  },
  { users, acl: true },
);

test(
  "producers' findings obey the ACLs",
  async ({ kafka, client, onTestFinished }) => {
    await kafka.createTopic('secret', { configs: { 'max.message.bytes': 100 } });
    const producer = client({ sasl: { mechanism: 'plain', ...users[0] } }).producer({ retry: { retries: 0 } });
    onTestFinished(() => producer.disconnect());
    await producer.connect();
    await expect(producer.send({ topic: 'secret', messages: [{ value: 'v'.repeat(200) }] })).rejects.toThrow();
    const restricted = await connect(kafka.bootstrapServers, users[1]);
    const allow = (resource) => kafka.addAcls([{ principal: 'User:ann', ...resource, operations: ['DESCRIBE'] }]);
    const text = async () => (await restricted.explain()).text;
    await allow({ group: 'own' });
    expect(await text()).toBe('');
    await allow({ cluster: true });
    expect(await text()).not.toContain('secret');
    await allow({ topic: 'secret' });
    expect(await text()).toContain('secret');
  },
  { users, acl: true },
);

test(
  'a topic that is unassigned because it is denied has one finding',
  async ({ kafka, client, shows, onTestFinished }) => {
    await kafka.addAcls([
      { principal: 'User:ann', group: 'crm', operations: ['READ'] },
      { principal: 'User:ann', topic: 'refunds', operations: ['READ'] },
    ]);
    const ann = client({ clientId: 'app', sasl: { mechanism: 'plain', ...users[1] } });
    // Like kafka-python, this member names a topic for which it has no metadata, and assigns none of it.
    const metadata = kafkajs.AssignerProtocol.MemberMetadata.encode({ version: 0, topics: ['orders', 'refunds'] });
    const assigner = (context) => ({
      ...kafkajs.PartitionAssigners.roundRobin(context),
      protocol: () => ({ name: 'RoundRobinAssigner', metadata }),
    });
    const consumer = ann.consumer({ groupId: 'crm', maxWaitTimeInMs: 100, partitionAssigners: [assigner] });
    onTestFinished(() => consumer.disconnect());
    await consumer.subscribe({ topics: ['refunds'] });
    await consumer.run({ eachMessage: async () => undefined });
    await shows('partitions-unassigned');
    const admin = ann.admin();
    await admin.connect();
    onTestFinished(() => admin.disconnect());
    await expect(admin.fetchTopicMetadata({ topics: ['orders'] })).rejects.toThrow();
    await shows('access-denied!');
  },
  { users, acl: true },
);

plainTest('explains from the stored offsets after a restart, and keeps a name as text', async ({ onTestFinished }) => {
  const folder = temporaryFolder('explain');
  onTestFinished(folder.remove);
  const options = { port: 0, dataDir: folder.path, topics, config };
  const first = await Broker.start(options);
  await first.produce('orders', records(5));
  await first.seek('-a $b\x1b', { topic: 'orders', to: 'latest' });
  await first.stop();
  const kafka = await Broker.start(options);
  onTestFinished(() => kafka.stop());
  await expect.poll(async () => summary(await kafka.explain()), { timeout: 30_000 }).toEqual(['caught-up']);
  expect((await kafka.explain()).text).toMatch(/^Note: Group "-a \$b\\u001b" .* use a new group ID\.$/);
  await expect(kafka.explain({ group: '' })).rejects.toMatchObject({ code: 'OTTLA_INVALID_ARGUMENT' });
});

test('a member that outlives its topic skips new records', async ({ kafka, consume, shows }) => {
  const consumer = await consume();
  await shows('caught-up');
  consumer.pause([{ topic: 'orders' }]);
  await new Promise((resolve) => consumer.on(consumer.events.FETCH_START, resolve));
  await kafka.deleteTopic('orders');
  await kafka.createTopic('orders');
  await kafka.produce('orders', records(8));
  consumer.resume([{ topic: 'orders' }]);
  expect((await shows('topic-recreated!')).message).toContain('skipped 5 records');
});
