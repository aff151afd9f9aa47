// A program written against release 5dc382f that uses every export, type, option, method and property of its package.
// It is compiled and run as an ES module and as CommonJS. Do not change it to make it pass.
import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import kafkajs from 'kafkajs';
import {
  Broker,
  type BrokerOptions,
  type BrokerTopic,
  type ChangedConfigs,
  Cluster,
  type ClusterOptions,
  type LogSink,
  type NewTopic,
  type Policies,
  type Settings,
} from 'ottla';

const TOPIC_RESOURCE = 2;
const host = '127.0.0.1';

async function withAdmin(bootstrapServers: string, use: (admin: kafkajs.Admin) => Promise<void>): Promise<void> {
  const admin = new kafkajs.Kafka({ brokers: bootstrapServers.split(','), logLevel: 0 }).admin();
  await admin.connect();
  await use(admin).finally(() => admin.disconnect());
}

async function until(what: string, condition: () => boolean): Promise<void> {
  for (let attempt = 0; !condition(); attempt++) {
    assert.ok(attempt < 3000, `timed out waiting until ${what}`);
    await new Promise((resolve) => setTimeout(resolve, 20));
  }
}

const seen: string[] = [];
const policies: Policies = {
  createTopic(topic: NewTopic): void {
    const name: string = topic.name;
    const counts: (number | null)[] = [topic.partitions, topic.replicationFactor];
    const assignments: ReadonlyMap<number, readonly number[]> | null = topic.assignments;
    const configs: ReadonlyMap<string, string> = topic.configs;
    if (!name.startsWith('forbidden')) return;
    seen.push(JSON.stringify([name, counts, assignments && [...assignments], [...configs]]));
    throw new Error('not this one');
  },
  alterConfig(change: ChangedConfigs): void {
    const type: 'topic' | 'broker' | 'group' | 'client-metrics' = change.resourceType;
    const name: string = change.resourceName;
    const configs: ReadonlyMap<string, string | null> = change.configs;
    if (configs.get('retention.ms') !== '7') return;
    seen.push(JSON.stringify([type, name, configs.get('retention.ms')]));
    throw new Error('not now');
  },
};

async function assertPoliciesApply(admin: kafkajs.Admin): Promise<void> {
  const configEntries = [{ name: 'retention.ms', value: '5' }];
  const counted = { topic: 'forbidden-a', numPartitions: 2, replicationFactor: 1, configEntries };
  const assigned = { topic: 'forbidden-b', replicaAssignment: [{ partition: 0, replicas: [1] }] };
  await assert.rejects(admin.createTopics({ topics: [counted, assigned] }));
  const resources = [{ type: TOPIC_RESOURCE, name: 'orders', configEntries: [{ name: 'retention.ms', value: '7' }] }];
  await assert.rejects(admin.alterConfigs({ validateOnly: false, resources }), { type: 'POLICY_VIOLATION' });
  assert.deepEqual(seen.splice(0), [
    '["forbidden-a",[2,1],null,[["retention.ms","5"]]]',
    '["forbidden-b",[null,null],[[0,[1]]],[]]',
    '["topic","orders","7"]',
  ]);
}

const lines: [string, object | undefined][] = [];
const collect = (message: string, fields?: object): void => void lines.push([message, fields]);
const logger: LogSink = { debug: collect, info: collect, warn: collect, error: collect };
const config: Settings = {
  'num.partitions': 3,
  'auto.create.topics.enable': false,
  'compression.type': 'producer',
  'log.retention.ms': undefined,
};

async function oneBroker(): Promise<void> {
  const topics: readonly BrokerTopic[] = [
    { name: 'orders', partitions: 2, replicas: 1, configs: { 'cleanup.policy': 'compact' } },
    { name: 'plain' },
  ];
  const options: BrokerOptions = {
    port: 0,
    host,
    ephemeral: false,
    dataDir: 'one',
    config,
    topics,
    policies,
    metricsPort: 0,
    logger,
  };
  const broker: Broker = await Broker.start(options);
  assert.ok(broker instanceof Broker);
  const bootstrapServers: string = broker.bootstrapServers;
  const nodeId: number = broker.nodeId;
  const clusterId: string = broker.clusterId;
  const metricsPort: number | null = broker.metricsPort;
  assert.match(bootstrapServers, /^127\.0\.0\.1:\d+$/);
  assert.equal(nodeId, 1);
  assert.equal((await fetch(`http://${host}:${metricsPort}/readyz`)).status, 200);
  assert.ok(
    lines.some(([, fields]) => fields && 'bootstrapServers' in fields && fields.bootstrapServers === bootstrapServers),
  );
  await withAdmin(bootstrapServers, async (admin) => {
    assert.equal((await admin.describeCluster()).clusterId, clusterId);
    const metadata = await admin.fetchTopicMetadata();
    assert.deepEqual(metadata.topics.map(({ name, partitions }) => `${name} ${partitions.length}`).sort(), [
      'orders 2',
      'plain 3',
    ]);
    const resources = [{ type: TOPIC_RESOURCE, name: 'orders', configNames: ['cleanup.policy'] }];
    const described = await admin.describeConfigs({ includeSynonyms: false, resources });
    assert.equal(described.resources[0]?.configEntries[0]?.configValue, 'compact');
    await assertPoliciesApply(admin);
  });
  await assert.rejects(Broker.start({ port: 0, dataDir: 'one' }), Error);
  const stopped: Promise<void> = broker.stop();
  await stopped;
  await broker.stop();

  // The same port and data again, and disposal releases both.
  const port = Number(bootstrapServers.split(':')[1]);
  for (let round = 0; round < 2; round++) {
    await using again = await Broker.start({ port, dataDir: 'one', topics, logger: {} });
    assert.deepEqual([again.bootstrapServers, again.clusterId, again.metricsPort], [bootstrapServers, clusterId, null]);
  }
}

async function defaults(): Promise<void> {
  const ephemeral: AsyncDisposable = await Broker.start({ port: 0, ephemeral: true });
  await ephemeral[Symbol.asyncDispose]();
  assert.equal(existsSync('data'), false);
  await (await Broker.start({ port: 0 })).stop();
  assert.equal(existsSync('data/meta.properties'), true);
  await assert.rejects(Broker.start({ port: 0, ephemeral: true, config: { 'num.partitions': 'many' } }), Error);
  // These two are only compiled: one would take port 9092, and the other would print.
  void ((): Promise<Broker> => Broker.start());
  void (console satisfies LogSink);
}

async function threeBrokers(): Promise<void> {
  const options: ClusterOptions = {
    brokers: 3,
    port: 0,
    host,
    dataDir: 'three',
    config: { ...config, 'broker.session.timeout.ms': 1500, 'broker.heartbeat.interval.ms': 200 },
    topics: [{ name: 'orders', partitions: 2, replicas: 3 }],
    policies,
    logger,
  };
  const cluster: Cluster = await Broker.start(options);
  assert.ok(cluster instanceof Cluster);
  const nodeIds: readonly number[] = cluster.nodeIds;
  const clusterId: string = cluster.clusterId;
  const bootstrapServers: string = cluster.bootstrapServers;
  assert.deepEqual(nodeIds, [1, 2, 3]);
  assert.equal(bootstrapServers.split(',').length, 3);
  await withAdmin(bootstrapServers, async (admin) => {
    assert.equal((await admin.describeCluster()).clusterId, clusterId);
    await assertPoliciesApply(admin);
  });
  assert.equal(cluster.leaderOf('unknown'), null);
  await until(
    'both partitions have a leader',
    () => cluster.leaderOf('orders') !== null && cluster.leaderOf('orders', 1) !== null,
  );

  const leader: number | null = cluster.leaderOf('orders', 0);
  assert.ok(leader !== null);
  await cluster.kill(leader);
  await until('another broker leads', () => ![null, leader].includes(cluster.leaderOf('orders')));
  await cluster.restart(leader);

  await until('a controller is active', () => cluster.controllerId !== null);
  const controllerId: number | null = cluster.controllerId;
  assert.ok(controllerId !== null);
  await cluster.isolate(controllerId);
  await until('another controller is active', () => ![null, controllerId].includes(cluster.controllerId));
  await cluster.heal(controllerId);
  assert.equal(cluster.bootstrapServers, bootstrapServers);
  await cluster.stop();
  await cluster[Symbol.asyncDispose]();
  assert.equal(existsSync('three/cluster.json'), true);
}

async function main(): Promise<void> {
  await defaults();
  await oneBroker();
  await threeBrokers();
  await using ephemeral = await Broker.start({ brokers: 1, port: 0, ephemeral: true });
  assert.deepEqual(ephemeral.nodeIds, [1]);
}

// The process has to end by itself: a stopped broker leaves nothing running.
void main().then(() => console.log('done'));
