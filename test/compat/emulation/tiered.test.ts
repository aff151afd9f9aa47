// Compares tiered topics with an Apache Kafka that really uploads segments, and passes a data directory between the two.

import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { errorOf, first, PlainClient, resourceTypes } from '../../support/clients/plain-client.ts';
import {
  type Configs,
  createTopic,
  EAGERLY_TIERED,
  fill,
  lookUp,
  POSITIONS,
  QUICK_RETENTION,
  readOffsets,
  TIERED,
  TURNED_OFF,
  untilOffset,
} from '../../support/clients/tiered-topics.ts';
import {
  type BrokerOptions,
  type RunningBroker,
  startApacheKafka,
  startOttla,
} from '../../support/clusters/brokers.ts';
import { downloadJars, prepareJava, suiteTitle, toolsOf } from '../../support/toolchain.ts';
import { until } from '../../support/until.ts';

const toolchain = await prepareJava();
const timeout = 400_000;

const properties = {
  ...QUICK_RETENTION,
  'remote.log.storage.system.enable': 'true',
  'remote.log.storage.manager.class.name': 'org.apache.kafka.server.log.remote.storage.LocalTieredStorage',
  'remote.log.metadata.manager.listener.name': 'PLAINTEXT',
  'remote.log.manager.task.interval.ms': '200',
  'rsm.config.dir': '<data>-remote',
  'rlmm.config.remote.log.metadata.topic.replication.factor': '1',
  'rlmm.config.remote.log.metadata.topic.min.isr': '1',
  'rlmm.config.remote.log.metadata.topic.num.partitions': '1',
};

/** Returns every combination of the values. */
function combinations(values: Readonly<Record<string, readonly string[]>>): Configs[] {
  return Object.entries(values).reduce<Configs[]>(
    (all, [name, texts]) => all.flatMap((configs) => texts.map((text) => ({ ...configs, [name]: text }))),
    [{}],
  );
}

const definitions = [
  ...combinations({
    'remote.storage.enable': ['true', ' TRUE ', 'false', 'yes'],
    'cleanup.policy': ['delete', 'compact', 'delete,compact', 'delete,delete', ''],
  }),
  ...['ms', 'bytes'].flatMap((unit) =>
    combinations({
      'remote.storage.enable': ['true'],
      'remote.log.copy.disable': ['true', 'false'],
      [`retention.${unit}`]: ['-2', '-1', '0', '1000', '9223372036854775806'],
      [`local.retention.${unit}`]: ['-2', '-1', '0', '1000', '1001', '9223372036854775807'],
      [`remote.copy.lag.${unit}`]: ['-1', '1000', '1001'],
    }),
  ),
  { 'retention.ms': '1', 'local.retention.ms': '2' },
];

const brokers: RunningBroker[] = [];
const clients: PlainClient[] = [];

async function connect(broker: RunningBroker): Promise<PlainClient> {
  const client = await PlainClient.open(broker.bootstrap);
  clients.push(client);
  return client;
}

async function start(kind: RunningBroker['kind'], options: BrokerOptions = {}) {
  const java = toolsOf(toolchain);
  const classPath = `${java.classPath}:${await downloadJars('kafka-tiered-jars', 'pom-tiered.xml')}`;
  const all = { properties, ...options };
  const broker = await (kind === 'ottla' ? startOttla(all) : startApacheKafka({ ...java, classPath }, all));
  brokers.push(broker);
  return { broker, client: await connect(broker) };
}

afterAll(async () => {
  for (const client of clients) client.close();
  for (const broker of brokers.reverse()) await broker.remove();
});

describe.skipIf(toolchain.kind === 'missing')(suiteTitle('Tiered topics', toolchain), { timeout }, () => {
  let apache: Awaited<ReturnType<typeof start>>;
  let ottla: typeof apache;

  beforeAll(async () => {
    [apache, ottla] = await Promise.all([start('apache'), start('ottla')]);
  }, timeout);

  async function compare<Result>(what: unknown, ask: (client: PlainClient) => Promise<Result>): Promise<Result> {
    const [expected, actual] = await Promise.all([ask(apache.client), ask(ottla.client)]);
    expect.soft(actual, JSON.stringify(what)).toEqual(expected);
    return expected;
  }

  test('are validated alike when they are created or their configs are replaced', async () => {
    await compare('create', (client) => createTopic(client, 'replaced', TIERED));
    const seen = new Set<string>();
    for (const values of definitions) {
      seen.add(await compare(values, (client) => createTopic(client, 'new', values, { validateOnly: true })));
      const configs = Object.entries(values).map(([name, value]) => ({ name, value }));
      const resources = [{ resourceType: resourceTypes.topic, resourceName: 'replaced', configs }];
      await compare(resources, async (client) =>
        errorOf(first(await client.send('AlterConfigs', 2, { resources, validateOnly: true }), 'responses')),
      );
    }
    expect(seen).toEqual(new Set(['NONE', 'INVALID_CONFIG']));
  });

  test('are turned on, made read-only and turned off alike', async () => {
    await compare('create', (client) => createTopic(client, 'altered', { 'cleanup.policy': 'compact' }));
    for (const [values, error] of [
      [TIERED, 'INVALID_CONFIG'],
      [{ ...TIERED, 'cleanup.policy': 'delete', 'local.retention.ms': '1000' }, 'NONE'],
      [{ 'retention.ms': '999' }, 'INVALID_CONFIG'],
      [{ 'remote.log.copy.disable': 'true' }, 'INVALID_CONFIG'],
      [{ 'remote.log.copy.disable': 'true', 'local.retention.ms': '-2' }, 'NONE'],
      [{ 'remote.storage.enable': 'false' }, 'INVALID_CONFIG'],
      [TURNED_OFF, 'NONE'],
      [TIERED, 'NONE'],
    ] as const) {
      const alter = async (client: PlainClient) => errorOf(await client.setConfigs('topic', 'altered', values));
      expect(await compare(values, alter)).toBe(error);
    }
  });

  test.each(['ms', 'bytes'])("the broker's local retention in %s is validated alike", async (unit) => {
    for (const values of combinations({
      [`log.retention.${unit}`]: ['-1', '1000'],
      [`log.local.retention.${unit}`]: ['-2', '-1', '1000', '1001'],
    })) {
      const configs = Object.entries(values).map(([name, value]) => ({ name, value, configOperation: 0 }));
      const resources = [{ resourceType: resourceTypes.broker, resourceName: '1', configs }];
      await compare(values, async (client) =>
        errorOf(first(await client.send('IncrementalAlterConfigs', 1, { resources, validateOnly: true }), 'responses')),
      );
    }
  });

  test.each([
    ['plain', {}],
    ['tiered', TIERED],
    ['read-only', { ...TIERED, 'remote.log.copy.disable': 'true' }],
  ])('a %s topic without uploads has the same special offsets', async (name, configs) => {
    const deleteBefore = (offset: number) => (client: PlainClient) =>
      client.send('DeleteRecords', 2, {
        topics: [{ name, partitions: [{ partitionIndex: 0, offset }] }],
        timeoutMs: 20_000,
      });
    await compare('create', (client) => createTopic(client, name, configs));
    const steps: Record<string, (client: PlainClient) => Promise<unknown>> = {
      empty: (client) => fill(client, name, 0),
      filled: (client) => fill(client, name, 3),
      trimmed: deleteBefore(2),
    };
    for (const [state, step] of Object.entries(steps)) {
      await compare(state, step);
      for (const position of Object.keys(POSITIONS) as (keyof typeof POSITIONS)[]) {
        await compare([state, position], (client) => lookUp(client, name, position));
      }
    }
    await compare('emptied', deleteBefore(3));
    await compare('emptied', (client) => lookUp(client, name, 'pending'));
  });

  test('in a mixed cluster, Ottla refuses a new replica and never skips remote records', async () => {
    const { client } = apache;
    const clusterId = (await client.send('Metadata', 12, { topics: [] }))['clusterId'] as string;
    const member = await start('ottla', {
      joins: { nodeId: 2, clusterId, controllers: `127.0.0.1:${apache.broker.controllerPort}` },
    });
    expect(await createTopic(client, 'refused', TIERED, { brokerIds: [2] })).toBe('NONE');
    await until(() => member.broker.output().includes('refused a replica'));
    expect((await lookUp(member.client, 'refused', 'latest')).error).toBe('KAFKA_STORAGE_ERROR');
    await client.setConfigs('topic', 'refused', TURNED_OFF);
    await fill(member.client, 'refused', 1);

    await createTopic(client, 'behind', {}, { brokerIds: [1, 2] });
    await fill(client, 'behind', 1);
    await member.broker.stop();
    await client.setConfigs('topic', 'behind', EAGERLY_TIERED);
    await until(async () => (await client.describeConfigs('topic', 'behind')).get('remote.storage.enable') === 'true');
    await fill(client, 'behind', 5);
    await untilOffset(client, 'behind', 'local', 2);
    await member.broker.restart();
    await until(() => member.broker.output().includes('the leader moved to remote storage'));
    const metadata = await client.send('Metadata', 12, { topics: [{ name: 'behind' }] });
    expect(first(metadata, 'topics', 'partitions')['isrNodes']).toEqual([1]);
    await member.broker.stop();
  });

  test("Kafka uploads Ottla's records, and Ottla then refuses to lose them", async () => {
    const own = await start('ottla');
    const { dataPath } = own.broker;
    await createTopic(own.client, 'moved', { ...EAGERLY_TIERED, 'retention.bytes': '2500' });
    await createTopic(own.client, 'copied', { ...EAGERLY_TIERED, 'local.retention.bytes': '-2' });
    await fill(own.client, 'copied', 3);
    await fill(own.client, 'moved', 6);
    await untilOffset(own.client, 'moved', 'earliest', 2);
    await own.broker.kill();
    await own.broker.restart();
    await (await connect(own.broker)).setConfigs('topic', 'moved', { 'retention.bytes': '-1' });
    await own.broker.stop();

    const kafka = await start('apache', { dataPath });
    await untilOffset(kafka.client, 'moved', 'local', 5);
    await untilOffset(kafka.client, 'copied', 'tiered', 1);
    expect(await readOffsets(kafka.client, 'moved')).toEqual([2, 3, 4, 5]);
    await kafka.broker.stop();

    const checkpointPath = join(dataPath, 'log-start-offset-checkpoint');
    const files = () =>
      [checkpointPath, join(dataPath, 'moved-0', 'leader-epoch-checkpoint')].map((path) => readFileSync(path, 'utf8'));
    const before = files();
    for (let attempt = 0; attempt < 2; attempt++) {
      await expect(own.broker.restart()).rejects.toThrow(/cannot read: offsets 2 to 4 of \S+moved-0\. No topic/);
    }
    expect(own.broker.output()).not.toMatch(/^\s+at /m);
    expect(files()).toEqual(before);

    writeFileSync(checkpointPath, before[0]!.replace('moved 0 2', 'moved 0 5'));
    await own.broker.restart();
    const client = await connect(own.broker);
    expect(await readOffsets(client, 'moved')).toEqual([5]);
    expect(await readOffsets(client, 'copied')).toEqual([0, 1, 2]);
  });
});
