// Three nodes whose every listener is SASL_SSL, with ACLs on. The tests share the cluster and run in order.
import { type Consumer, Kafka, logLevel, Partitioners, type Producer } from 'kafkajs';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { loggerTo } from '../../../../src/base/logger.ts';
import { systemPlatform } from '../../../../src/node/platform.ts';
import { sendToEachPartition } from '../../../support/clients/kafkajs.ts';
import { NodeAdmin } from '../../../support/clients/node-admin.ts';
import { TestCluster } from '../../../support/clusters/cluster.ts';
import { jaasOf, kafkajsSecurity, propertiesText, securedNodeSettings } from '../../../support/clusters/secured.ts';
import { StallFreeClock } from '../../../support/clusters/stall-free-clock.ts';

const NODE_IDS = [1, 2, 3];
const PATIENT = { timeout: 60_000 };
/** A node sends requests until 600 ms before its session ends. On the real clock, a longer stall would make one arrive too late. */
const clock = new StallFreeClock();
const warnings: string[] = [];
const clients: NodeAdmin[] = [];
const committed: string[] = [];
let cluster: TestCluster;
let kafka: Kafka;
let producer: Producer;
let consumer: Consumer | undefined;

async function clientOf(nodeId: number, user: string): Promise<NodeAdmin> {
  const client = await NodeAdmin.open({ bootstrap: cluster.bootstrap[nodeId - 1]!, user });
  clients.push(client);
  return client;
}

/** Writes to all three leaders, so that verification and markers cross between the brokers. */
async function transact(name: string, outcome: 'commit' | 'abort'): Promise<void> {
  const values = [0, 1, 2].map((partition) => `${name} ${partition}`);
  const transaction = await producer.transaction();
  await sendToEachPartition(transaction, 'alice-orders', values);
  await transaction[outcome]();
  if (outcome === 'commit') committed.push(...values);
}

beforeAll(async () => {
  const settings = {
    ...(await securedNodeSettings('CTRL')),
    'sasl.mechanism.inter.broker.protocol': 'SCRAM-SHA-512',
    'listener.name.plaintext.scram-sha-512.sasl.jaas.config': jaasOf('SCRAM-SHA-512', 'node', { accepted: ['node'] }),
    // The nodes' sessions end several times during these tests.
    'listener.name.plaintext.scram-sha-512.connections.max.reauth.ms': '3000',
    'listener.name.ctrl.plain.connections.max.reauth.ms': '3000',
    // Only the detection of a dead process can move a leader within a test's time.
    'broker.session.timeout.ms': '600000',
    'replica.fetch.wait.max.ms': '200',
    'replica.lag.time.max.ms': '30000',
    'controller.quorum.fetch.timeout.ms': '2000',
  };
  const warn = (message: string, fields?: object) => void warnings.push(`${message} ${JSON.stringify(fields)}`);
  const platform = { ...systemPlatform, clock };
  cluster = await TestCluster.start(propertiesText(settings), loggerTo({ warn, error: warn }), platform);
  const retry = { initialRetryTime: 50, retries: 200, maxRetryTime: 300 };
  kafka = new Kafka({
    brokers: cluster.bootstrap,
    logLevel: logLevel.NOTHING,
    retry,
    connectionTimeout: PATIENT.timeout,
    authenticationTimeout: PATIENT.timeout,
    ...(await kafkajsSecurity('alice')),
  });
  producer = kafka.producer({
    transactionalId: 'alice-tx',
    maxInFlightRequests: 1,
    createPartitioner: Partitioners.DefaultPartitioner,
  });
});

afterAll(async () => {
  for (const client of clients) client.close();
  await Promise.all([producer?.disconnect(), consumer?.disconnect()]);
  await cluster?.remove();
  clock.stop();
});

test('the controller authorizes the caller, whichever broker receives the request', async () => {
  const admin = await clientOf(1, 'admin');
  const errors = await admin.allow(
    { user: 'alice', operations: ['CREATE', 'WRITE', 'READ', 'ALTER_CONFIGS'], type: 'TOPIC', prefix: 'alice-' },
    { user: 'alice', operations: ['READ'], type: 'GROUP', prefix: 'alice-' },
    { user: 'alice', operations: ['WRITE'], type: 'TRANSACTIONAL_ID', prefix: 'alice-' },
  );
  expect(errors).toEqual(['NONE']);
  for (const nodeId of NODE_IDS) {
    const [local, alice, bob] = await Promise.all(['admin', 'alice', 'bob'].map((user) => clientOf(nodeId, user)));
    await expect.poll(() => local!.aclCount(), PATIENT).toBe(6);
    const topic = `alice-${nodeId}`;
    expect(await bob!.createTopic(topic)).toBe('TOPIC_AUTHORIZATION_FAILED');
    expect(await alice!.createTopic(topic)).toBe('NONE');
    expect(await bob!.alterTopicConfig(topic)).toBe('TOPIC_AUTHORIZATION_FAILED');
    expect(await alice!.alterTopicConfig(topic)).toBe('NONE');
    const implicit = async () => (await alice!.topic(`${topic}-implicit`, { allowAutoTopicCreation: true })).error;
    await expect.poll(implicit, PATIENT).toBe('NONE');
  }
});

test('transactions are replicated, and survive the death and the restart of a leader', async () => {
  const alice = await clientOf(1, 'alice');
  expect(await alice.createTopic('alice-orders', [1, 2, 3], [2, 3, 1], [3, 1, 2])).toBe('NONE');
  await producer.connect();
  await transact('first', 'commit');
  await transact('second', 'abort');

  await cluster.killNode(3);
  await expect.poll(() => alice.topic('alice-orders'), PATIENT).toMatchObject({ leaders: [1, 2, 1] });
  await transact('third', 'commit');
  await cluster.startNode(3);
  await expect.poll(() => alice.topic('alice-orders'), PATIENT).toMatchObject({ isrSizes: [3, 3, 3] });
  await transact('fourth', 'commit');

  const read: string[] = [];
  consumer = kafka.consumer({ groupId: 'alice-readers', maxWaitTimeInMs: 100 });
  await consumer.subscribe({ topic: 'alice-orders', fromBeginning: true });
  await consumer.run({ eachMessage: async ({ message }) => void read.push(String(message.value)) });
  await expect.poll(() => read.toSorted(), PATIENT).toEqual(committed.toSorted());
});

test('the restarted node enforces the ACLs', async () => {
  expect(await (await clientOf(3, 'bob')).topic('alice-orders')).toMatchObject({ error: 'TOPIC_AUTHORIZATION_FAILED' });
  expect(await (await clientOf(3, 'alice')).topic('alice-orders')).toMatchObject({ error: 'NONE' });
});

test('the connections between the nodes cause no warning', () => {
  expect(warnings.filter((line) => /SASL|TLS|security|User:(node|ANONYMOUS)/.test(line))).toEqual([]);
});
