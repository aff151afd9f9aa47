// Ottla and Apache Kafka 4.4.0 in one cluster over SASL_SSL with ACLs on, under a controller of either. Node 1 is the controller and
// a broker. Node 2 is only a broker, so it forwards, and it enforces the ACLs and users that the other implementation wrote.

import { Kafka, logLevel, Partitioners } from 'kafkajs';
import { afterEach, describe, expect, test } from 'vitest';
import { sendToEachPartition } from '../../support/clients/kafkajs.ts';
import { NodeAdmin, type NodeAdminOptions } from '../../support/clients/node-admin.ts';
import {
  type BrokerOptions,
  ottlaMainPath,
  REFERENCE_RELEASE,
  type RunningBroker,
  startApacheKafka,
  startOttla,
} from '../../support/clusters/brokers.ts';
import { kafkajsSecurity, securedNodeSettings } from '../../support/clusters/secured.ts';
import { runOrThrow } from '../../support/processes.ts';
import { prepareJava, suiteTitle, toolsOf } from '../../support/toolchain.ts';
import { clusterIdOf, expectSameBytes } from '../java/mixed-cluster.ts';

const toolchain = await prepareJava();
const PATIENT = { timeout: 120_000 };
/** Only Linux has this loopback address by default. */
const CLIENT_HOST = process.platform === 'linux' ? '127.0.0.2' : '127.0.0.1';

describe.skipIf(toolchain.kind === 'missing')(suiteTitle('secured clusters with Apache Kafka 4.4.0', toolchain), () => {
  const closing: (() => unknown)[] = [];

  afterEach(async () => {
    for (const close of closing.splice(0).reverse()) await close();
  });

  async function start(kind: RunningBroker['kind'], options: BrokerOptions): Promise<RunningBroker> {
    // Ottla formats the directory, which saves the start of a JVM.
    const runStorageTool = (args: readonly string[]) => runOrThrow(process.execPath, [ottlaMainPath(), ...args]);
    const broker = await (kind === 'ottla'
      ? startOttla(options)
      : startApacheKafka(toolsOf(toolchain), { ...options, runStorageTool }));
    closing.push(() => broker.remove());
    return broker;
  }

  async function clientOf({ bootstrap }: RunningBroker, options: Omit<NodeAdminOptions, 'bootstrap'>) {
    const client = await NodeAdmin.open({ bootstrap, ...options });
    closing.push(() => client.close());
    return client;
  }

  test.each([
    ['ottla', 'apache'],
    ['apache', 'ottla'],
  ] as const)('an %s controller and an %s broker', async (controllerKind, brokerKind) => {
    const properties = {
      ...(await securedNodeSettings()),
      // Sessions between the nodes end during the test.
      'listener.name.controller.plain.connections.max.reauth.ms': '5000',
      'listener.name.plaintext.scram-sha-512.connections.max.reauth.ms': '5000',
      'sasl.mechanism.inter.broker.protocol': 'SCRAM-SHA-512',
      'offsets.topic.num.partitions': '1',
      'transaction.state.log.num.partitions': '1',
      'replica.fetch.backoff.ms': '200',
    };
    const first = await start(controllerKind, { properties, releaseVersion: REFERENCE_RELEASE });
    const firstAdmin = await clientOf(first, { user: 'admin' });
    expect(await firstAdmin.addScramUser('node')).toBe('NONE');
    const joins = { nodeId: 2, clusterId: clusterIdOf(first), controllers: `127.0.0.1:${first.controllerPort}` };
    const second = await start(brokerKind, { properties, joins });

    const admin = await clientOf(second, { user: 'admin' });
    expect(await admin.addScramUser('carol')).toBe('NONE');
    const errors = await admin.allow(
      { user: 'carol', operations: ['CREATE', 'ALTER_CONFIGS'], type: 'TOPIC', prefix: 'carol-', host: CLIENT_HOST },
      { user: 'carol', operations: ['WRITE', 'READ'], type: 'TOPIC', prefix: 'carol-' },
      { user: 'carol', operations: ['READ'], type: 'GROUP', prefix: 'carol-' },
      { user: 'carol', operations: ['WRITE'], type: 'TRANSACTIONAL_ID', prefix: 'carol-' },
    );
    expect(errors).toEqual(['NONE']);
    for (const each of [firstAdmin, admin]) await expect.poll(() => each.aclCount(), PATIENT).toBe(6);

    // The controller sees the caller's principal and host, not those of the broker, which is a super user on 127.0.0.1.
    const login = { user: 'carol', mechanism: 'SCRAM-SHA-512' } as const;
    const carol = await clientOf(second, { ...login, localAddress: CLIENT_HOST });
    const bob = await clientOf(second, { user: 'bob', localAddress: CLIENT_HOST });
    await expect.poll(() => carol.createTopic('carol-orders', [1, 2], [2, 1]), PATIENT).toBe('NONE');
    expect(await carol.createTopic('other')).toBe('TOPIC_AUTHORIZATION_FAILED');
    expect(await bob.createTopic('carol-more')).toBe('TOPIC_AUTHORIZATION_FAILED');
    expect(await carol.alterTopicConfig('carol-orders')).toBe('NONE');
    expect(await bob.alterTopicConfig('carol-orders')).toBe('TOPIC_AUTHORIZATION_FAILED');
    if (CLIENT_HOST !== '127.0.0.1') {
      expect(await (await clientOf(second, login)).createTopic('carol-more')).toBe('TOPIC_AUTHORIZATION_FAILED');
    }
    const implicit = async () => (await carol.topic('carol-implicit', { allowAutoTopicCreation: true })).error;
    await expect.poll(implicit, PATIENT).toBe('NONE');

    expect(await bob.topic('carol-orders')).toMatchObject({ error: 'TOPIC_AUTHORIZATION_FAILED' });
    await expect((await clientOf(second, { ...login, user: 'dave' })).topic('any')).rejects.toThrow('login failed');

    // Each broker leads one partition, so replication, verification and markers go both ways.
    const kafka = new Kafka({
      brokers: [second.bootstrap],
      logLevel: logLevel.NOTHING,
      connectionTimeout: 30_000,
      authenticationTimeout: 30_000,
      reauthenticationThreshold: 2000,
      retry: { initialRetryTime: 50, retries: 200, maxRetryTime: 500 },
      ...(await kafkajsSecurity('carol', 'SCRAM-SHA-512')),
    });
    const producer = kafka.producer({
      transactionalId: 'carol-tx',
      maxInFlightRequests: 1,
      createPartitioner: Partitioners.DefaultPartitioner,
    });
    closing.push(() => producer.disconnect());
    await producer.connect();
    for (const outcome of ['abort', 'commit'] as const) {
      const transaction = await producer.transaction();
      await sendToEachPartition(transaction, 'carol-orders', [`${outcome} 0`, `${outcome} 1`]);
      await transaction[outcome]();
    }
    const read: string[] = [];
    const consumer = kafka.consumer({ groupId: 'carol-readers', maxWaitTimeInMs: 100 });
    closing.push(() => consumer.disconnect());
    await consumer.subscribe({ topic: 'carol-orders', fromBeginning: true });
    await consumer.run({ eachMessage: async ({ message }) => void read.push(String(message.value)) });
    await expect.poll(() => read.toSorted(), PATIENT).toEqual(['commit 0', 'commit 1']);
    await expectSameBytes(first, second, 'carol-orders');
    expect(await carol.topic('carol-orders')).toEqual({ error: 'NONE', leaders: [1, 2], isrSizes: [2, 2] });
    expect(first.output() + second.output()).not.toContain('security settings prevent');
  });
});
