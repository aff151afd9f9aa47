// Runs kafkajs against several brokers in one process, started as an application's test would start them.
import { promises as dns } from 'node:dns';
import { once } from 'node:events';
import { rmSync } from 'node:fs';
import { createServer } from 'node:net';
import { join } from 'node:path';
import { Kafka, logLevel } from 'kafkajs';
import { afterEach, describe, expect, test, vi } from 'vitest';
import { Broker, type Cluster, type ClusterOptions } from '../../src/index.ts';
import { RawConnection } from '../support/clients/raw-client.ts';
import { describeQuorum } from '../support/clusters/process-cluster.ts';
import { freePort, freePortRow, temporaryFolder } from '../support/processes.ts';
import { until } from '../support/until.ts';

const clusters: Cluster[] = [];
const closed: (() => Promise<unknown>)[] = [];

async function start(options: Partial<ClusterOptions> = {}): Promise<Cluster> {
  const cluster = await Broker.start({ brokers: 3, port: 0, ...options });
  clusters.push(cluster);
  return cluster;
}

function clientOf(cluster: Cluster): Kafka {
  const retry = { initialRetryTime: 50, retries: 1000, maxRetryTime: 300 };
  return new Kafka({
    brokers: cluster.bootstrapServers.split(','),
    requestTimeout: 5000,
    logLevel: logLevel.NOTHING,
    retry,
  });
}

afterEach(async () => {
  for (const close of closed.splice(0).reverse()) await close().catch(() => undefined);
  for (const cluster of clusters.splice(0)) await cluster.stop();
});

/** Sends records one by one, with idempotence and acks=all, until it is stopped. */
async function load(kafka: Kafka, topic: string) {
  const producer = kafka.producer({ idempotent: true, maxInFlightRequests: 1 });
  await producer.connect();
  closed.push(() => producer.disconnect());
  const acknowledged: string[] = [];
  let isOn = true;
  const run = async (): Promise<void> => {
    for (let number = 0; isOn; number++) {
      const value = String(number);
      await producer.send({ topic, acks: -1, messages: [{ value }] });
      acknowledged.push(value);
    }
  };
  const ended = run();
  ended.catch(() => undefined);
  return {
    acknowledged,
    /** Waits for `count` more acknowledgements. */
    async advance(count: number): Promise<void> {
      const target = acknowledged.length + count;
      await Promise.race([until(() => acknowledged.length >= target), ended]);
    },
    async stop(): Promise<void> {
      isOn = false;
      await ended;
    },
  };
}

const inSync = async (kafka: Kafka, topic: string): Promise<number> => {
  const admin = kafka.admin();
  await admin.connect();
  try {
    const { topics } = await admin.fetchTopicMetadata({ topics: [topic] });
    return Math.min(...topics[0]!.partitions.map(({ isr }) => isr.length));
  } finally {
    await admin.disconnect();
  }
};

/** Returns the number of voters that have reached the high watermark, according to the active controller. */
async function voterCount(cluster: Cluster): Promise<number> {
  const { highWatermark = -1, voters = [] } = (await describeQuorum(cluster.bootstrapServers)) ?? {};
  return voters.filter(({ logEndOffset }) => logEndOffset >= highWatermark).length;
}

const replicated = { name: 't', partitions: 1, replicas: 3, configs: { 'min.insync.replicas': '2' } };

describe('a cluster of three brokers in one process', () => {
  test('stores each acknowledged record once while leaders are killed, restarted and isolated', async () => {
    const cluster = await start({ ephemeral: true, topics: [replicated] });
    expect(cluster.nodeIds).toEqual([1, 2, 3]);
    expect(cluster.bootstrapServers.split(',')).toHaveLength(3);
    const kafka = clientOf(cluster);
    const consumer = kafka.consumer({ groupId: 'g', sessionTimeout: 6000, heartbeatInterval: 200 });
    await consumer.connect();
    closed.push(() => consumer.disconnect());
    await consumer.subscribe({ topic: 't', fromBeginning: true });
    const consumed: string[] = [];
    await consumer.run({
      eachMessage: async ({ message }) => {
        consumed.push(message.value!.toString());
      },
    });
    const producing = await load(kafka, 't');
    await producing.advance(50);

    const killed = cluster.leaderOf('t')!;
    await cluster.kill(killed);
    await producing.advance(50);
    expect(cluster.leaderOf('t')).not.toBe(killed);
    await cluster.restart(killed);
    await until(async () => (await inSync(kafka, 't')) === 3);

    const isolated = cluster.leaderOf('t')!;
    await cluster.isolate(isolated);
    await producing.advance(50);
    expect(cluster.leaderOf('t')).not.toBe(isolated);
    await cluster.heal(isolated);
    await until(async () => (await inSync(kafka, 't')) === 3);

    // Restart the active controller cleanly.
    await until(() => cluster.controllerId !== null);
    await cluster.restart(cluster.controllerId!);
    await producing.advance(50);
    await producing.stop();

    const { acknowledged } = producing;
    // Uncommitted records may be redelivered to the group, but the log holds each record once.
    await until(() => new Set(consumed).size >= acknowledged.length);
    expect([...new Set(consumed)]).toEqual(acknowledged);
    const admin = kafka.admin();
    await admin.connect();
    closed.push(() => admin.disconnect());
    const [offsets] = await admin.fetchTopicOffsets('t');
    expect(Number(offsets!.high)).toBe(acknowledged.length);
  });

  test('shrinks the ISR while the controller is still handling a request that the leader forwarded', async () => {
    const cluster = await start({
      ephemeral: true,
      topics: [replicated],
      // Only the leader can remove the follower from the ISR, and the forwarded request never times out.
      config: {
        'replica.lag.time.max.ms': 1000,
        'broker.session.timeout.ms': 300_000,
        'replica.socket.timeout.ms': 300_000,
      },
    });
    await until(() => cluster.controllerId !== null);
    if (cluster.leaderOf('t') === cluster.controllerId) await cluster.restart(cluster.controllerId!);
    await until(async () => cluster.controllerId !== null && (await inSync(clientOf(cluster), 't')) === 3);
    const leader = cluster.leaderOf('t')!;
    const address = cluster.bootstrapServers.split(',')[leader - 1]!;
    const connection = await RawConnection.open({ host: '127.0.0.1', port: Number(address.split(':')[1]) });
    closed.push(async () => connection.close());
    const lookup = vi.spyOn(dns, 'lookup').mockReturnValue(new Promise(() => undefined) as never);
    closed.push(async () => lookup.mockRestore());
    const entity = [{ entityType: 'ip', entityName: 'never.answered' }];
    const ops = [{ key: 'connection_creation_rate', value: 10, remove: false }];
    void connection.send({ api: 'AlterClientQuotas', version: 1, body: { entries: [{ entity, ops }] } });
    await until(() => lookup.mock.calls.length > 0);

    const producing = await load(clientOf(cluster), 't');
    await producing.advance(1);
    await cluster.isolate(cluster.nodeIds.find((id) => id !== leader && id !== cluster.controllerId)!);
    await producing.advance(50);
    await producing.stop();
  });

  test('fails over from a killed broker long before its session expires, even if it was the active controller', async () => {
    const config = { 'broker.session.timeout.ms': 3_600_000 };
    const cluster = await start({ ephemeral: true, topics: [replicated], config });
    const kafka = clientOf(cluster);
    const producing = await load(kafka, 't');
    for (const nodeId of cluster.nodeIds) {
      await producing.advance(10);
      await cluster.kill(nodeId);
      await until(() => cluster.leaderOf('t') !== nodeId);
      await producing.advance(10);
      // The session of its previous incarnation must not block the restart.
      await cluster.restart(nodeId);
      await until(async () => (await inSync(kafka, 't')) === 3);
    }
    await producing.stop();
  });

  test('keeps its data across a restart, and recovers a broker whose disk was lost', async () => {
    const folder = temporaryFolder('local-cluster');
    const dataDir = join(folder.path, 'data');
    const first = await start({ dataDir, topics: [replicated] });
    await expect(start({ dataDir })).rejects.toThrow(/The cluster in .* is already running/);
    const producing = await load(clientOf(first), 't');
    await producing.advance(20);
    await producing.stop();
    await first.stop();
    await expect(start({ dataDir, brokers: 2 })).rejects.toThrow(/holds a cluster of 3 brokers, not 2/);

    const second = await start({ dataDir });
    expect(second.clusterId).toBe(first.clusterId);
    for (const nodeId of second.nodeIds) {
      await second.kill(nodeId);
      rmSync(join(dataDir, `broker-${nodeId}`), { recursive: true });
      await second.restart(nodeId);
      await until(async () => (await inSync(clientOf(second), 't')) === 3);
      await until(async () => (await voterCount(second)) === 3);
    }
    const admin = clientOf(second).admin();
    await admin.connect();
    closed.push(() => admin.disconnect());
    expect(await admin.fetchTopicOffsets('t')).toMatchObject([
      { partition: 0, high: String(producing.acknowledged.length) },
    ]);
    await second.stop();
    folder.remove();
  });

  test('grows when it is started with more brokers', { timeout: 120_000 }, async () => {
    const folder = temporaryFolder('local-cluster');
    const dataDir = join(folder.path, 'data');
    const two = await start({ dataDir, brokers: 2, topics: [{ name: 't', partitions: 1, replicas: 2 }] });
    const producing = await load(clientOf(two), 't');
    await producing.advance(20);
    await producing.stop();
    await two.stop();

    // A cluster that failed to grow is unchanged.
    const port = await freePortRow(4);
    const taken = createServer().listen(port + 3, '127.0.0.1');
    await once(taken, 'listening');
    await expect(start({ dataDir, brokers: 4, port })).rejects.toThrow(`Cannot listen on port ${port + 3} `);
    taken.close();
    const unchanged = await start({ dataDir, brokers: 2 });
    await unchanged.restart(2);
    await unchanged.stop();

    const four = await start({ dataDir, brokers: 4, topics: [{ name: 'wide', partitions: 1, replicas: 4 }] });
    expect(four.clusterId).toBe(two.clusterId);
    expect(four.nodeIds).toEqual([1, 2, 3, 4]);
    await until(async () => (await inSync(clientOf(four), 'wide')) === 4);
    // A cluster of two brokers has one controller, and a cluster of four has three.
    await until(async () => (await voterCount(four)) === 3);
    // A follower that left the ISR in the shutdown cannot be elected until it has rejoined.
    await until(async () => (await inSync(clientOf(four), 't')) === 2);
    await four.kill(1);
    // Broker 1 led `t` if it was the last to stop. kafkajs tries no other broker until there is a new leader.
    await until(() => four.leaderOf('t') === 2);
    const admin = clientOf(four).admin();
    await admin.connect();
    closed.push(() => admin.disconnect());
    const offsets = { partition: 0, high: String(producing.acknowledged.length) };
    expect(await admin.fetchTopicOffsets('t')).toMatchObject([offsets]);
    await four.stop();
    folder.remove();
  });

  // kafkajs waits forever for a connection to close if it was already closed before the first request was written.
  test('is reachable by new clients whose bootstrap list starts with an isolated broker', async () => {
    const cluster = await start({ ephemeral: true, topics: [replicated] });
    const [isolated, ...others] = cluster.bootstrapServers.split(',');
    await cluster.isolate(1);
    for (const other of [...others, ...others]) {
      const kafka = new Kafka({ brokers: [isolated!, other], logLevel: logLevel.NOTHING });
      const admin = kafka.admin();
      await admin.connect();
      closed.push(() => admin.disconnect());
      // This broker may be the last to learn of the topic.
      await until(async () => (await admin.listTopics()).includes('t'));
    }
  });

  test('explains why an operation is impossible', async () => {
    const cluster = await start({ ephemeral: true });
    await expect(cluster.kill(4)).rejects.toThrow('There is no broker 4. The broker IDs are 1, 2, 3.');
    await cluster.kill(2);
    await cluster.kill(2);
    await expect(cluster.isolate(2)).rejects.toThrow('Broker 2 cannot be isolated, because it is down.');
    await cluster.stop();
    await cluster.stop();
    await expect(cluster.restart(2)).rejects.toThrow('The cluster has been stopped.');
  });
});

test('refuses per-broker settings, and an invalid size or port range', async () => {
  await expect(start({ ephemeral: true, config: { 'node.id': '7' } })).rejects.toThrow(
    'node.id cannot be set for a cluster, because each broker',
  );
  await expect(start({ ephemeral: true, brokers: 1, config: { listeners: 'PLAINTEXT://:0' } })).rejects.toThrow(
    'leave out the brokers option',
  );
  await expect(start({ ephemeral: true, brokers: 0 })).rejects.toThrow('A cluster has 1 to 1000 brokers, not 0.');
  await expect(start({ ephemeral: true, port: 65_534 })).rejects.toThrow(
    '3 brokers starting at port 65534 would need ports above 65535.',
  );
});

test('accepts numbers, booleans and undefined as setting values', async () => {
  const cluster = await start({
    ephemeral: true,
    brokers: 1,
    config: { 'num.partitions': 3, 'auto.create.topics.enable': false, 'log.retention.ms': undefined },
    topics: [{ name: 't', configs: { 'segment.ms': 60_000 } }],
  });
  const admin = clientOf(cluster).admin();
  await admin.connect();
  closed.push(() => admin.disconnect());
  const { topics } = await admin.fetchTopicMetadata({ topics: ['t'] });
  expect(topics[0]?.partitions).toHaveLength(3);
});

test('names a data directory that it cannot use', async () => {
  await expect(start({ dataDir: '/dev/null' })).rejects.toThrow(
    "Cannot use /dev/null as the cluster's data directory: EEXIST",
  );
});

test('fails to start if a port is in use, although the other brokers wait for that one', async () => {
  const first = await Broker.start({ port: await freePort(), ephemeral: true });
  closed.push(() => first.stop());
  const port = Number(first.bootstrapServers.split(':')[1]);
  // The other brokers would wait forever.
  const config = { 'initial.broker.registration.timeout.ms': '2147483647' };
  await expect(start({ ephemeral: true, brokers: 2, port, config })).rejects.toThrow(
    `Cannot listen on port ${port} for listener PLAINTEXT (127.0.0.1): the port is already in use.`,
  );
});

test.each([1, 2, 4])('a cluster of size %i serves clients', async (brokers) => {
  const cluster = await start({ ephemeral: true, brokers, topics: [{ name: 't', replicas: brokers }] });
  const kafka = clientOf(cluster);
  const producing = await load(kafka, 't');
  await producing.advance(3);
  await producing.stop();
  const admin = kafka.admin();
  await admin.connect();
  closed.push(() => admin.disconnect());
  expect((await admin.describeCluster()).brokers.map(({ nodeId }) => nodeId).sort()).toEqual(cluster.nodeIds);
});
