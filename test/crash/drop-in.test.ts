// Starts the built CLI with the configurations that people already have. test/unit/config/drop-in.test.ts has the detailed cases.
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { connect, createServer, type Socket } from 'node:net';
import { join } from 'node:path';
import kafkajs from 'kafkajs';
import { describe, expect, onTestFinished, test } from 'vitest';
import { RawConnection } from '../support/clients/raw-client.ts';
import { brokersAt, expectRoundTrip, UserProject, withAdmin } from '../support/clusters/user-project.ts';
import { freePort, freePortRow } from '../support/processes.ts';

const CLUSTER_ID = 'q1Sh-9_ISia_zwGINzRvyQ';

const kraftFile = (port: number, controllerPort: number): string => `process.roles=broker,controller
node.id=1
controller.listener.names=CONTROLLER
listeners=PLAINTEXT://127.0.0.1:${port},CONTROLLER://127.0.0.1:${controllerPort}
controller.quorum.voters=1@127.0.0.1:${controllerPort}
log.dirs=data
group.initial.rebalance.delay.ms=0
`;

const partitionsOf = async (port: number, topic: string) =>
  (await withAdmin(port, (admin) => admin.fetchTopicMetadata({ topics: [topic] }))).topics[0]!.partitions;

const isFormatted = (project: UserProject, folder: string): boolean =>
  existsSync(join(project.path, folder, 'meta.properties'));

async function request(port: number, message: Parameters<RawConnection['send']>[0]) {
  const client = await RawConnection.open({ host: '127.0.0.1', port });
  try {
    return await client.send(message);
  } finally {
    client.close();
  }
}

/** Forwards a port. Returns a function that counts the connections forwarded so far. */
async function mapPort({ outer, inner }: { outer: number; inner: number }): Promise<() => number> {
  const sockets: Socket[] = [];
  const server = createServer({ noDelay: true }, (client) => {
    const broker = connect({ host: '127.0.0.1', port: inner, noDelay: true });
    sockets.push(client, broker);
    client.on('error', () => broker.destroy()).pipe(broker);
    broker.on('error', () => client.destroy()).pipe(client);
  });
  await new Promise<void>((resolve) => server.listen(outer, '127.0.0.1', resolve));
  onTestFinished(() => {
    server.close();
    for (const socket of sockets) socket.destroy();
  });
  return () => sockets.length / 2;
}

describe('a ZooKeeper-era configuration', () => {
  test('in a file starts with its broker id, and keeps records and offsets across kill -9', async () => {
    const [project, port] = [new UserProject(), await freePort()];
    const file = project.write('server.properties', 'broker.id=0\nlog.dirs=data\nzookeeper.connect=localhost:0\n');
    const first = await project.start([file, '--port', `${port}`]);
    expect(first.output()).toMatch(/ZooKeeper is not needed.*--brokers/);
    expect(await brokersAt(port)).toEqual([`0@127.0.0.1:${port}`]);
    await expectRoundTrip(port);
    await first.stop('SIGKILL');

    await project.start([file, '--port', `${port}`]);
    await expectRoundTrip(port, { values: ['d'] });
    expect(await withAdmin(port, (admin) => admin.fetchTopicOffsets('events'))).toMatchObject([
      { low: '0', high: '4' },
    ]);
  });

  test('in environment variables listens on every advertised port', async () => {
    const [project, a, b] = [new UserProject(), await freePort(), await freePort()];
    await project.start([], {
      KAFKA_BROKER_ID: '1',
      KAFKA_ZOOKEEPER_CONNECT: 'zk:2181',
      KAFKA_ADVERTISED_LISTENERS: `A://localhost:${a},B://localhost:${b}`,
      KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: 'A:PLAINTEXT,B:PLAINTEXT',
      KAFKA_INTER_BROKER_LISTENER_NAME: 'A',
    });
    expect([await brokersAt(a), await brokersAt(b)]).toEqual([[`1@localhost:${a}`], [`1@localhost:${b}`]]);
    await expectRoundTrip(b);
  });

  test('for one of three brokers accepts acks=all and transactions', async () => {
    const [project, port] = [new UserProject(), await freePort()];
    const names = ['default', 'offsets.topic', 'transaction.state.log'].map((name) => `${name}.replication.factor=3\n`);
    const text = `broker.id=2\nport=${port}\nzookeeper.connect=zk:2181\nmin.insync.replicas=2\n${names.join('')}`;
    const broker = await project.start([project.write('server.properties', text)]);
    expect(broker.output()).toContain('replica counts are lowered');
    await expectRoundTrip(port, { inTransaction: true });
  });

  test('with its old data is refused, and the directory is unchanged', async () => {
    const project = new UserProject();
    project.write('old/meta.properties', 'version=0\nbroker.id=0\n');
    project.write('old/orders-0/00000000000000000000.log', 'records');
    project.write('old/recovery-point-offset-checkpoint', '0\n1\norders 0 7\n');
    project.write('old/.kafka_cleanshutdown', '');
    const contents = () =>
      readdirSync(project.path, { recursive: true, withFileTypes: true }).map((entry) => {
        const path = join(entry.parentPath, entry.name);
        return [path, entry.isFile() ? readFileSync(path, 'utf8') : null];
      });
    const before = contents();
    for (const more of [[], ['--brokers', '2']]) {
      const output = await project.refusal(['--data-dir', 'old', '--port', '0', ...more]);
      expect(output).toMatch(/old was written by Apache Kafka in ZooKeeper mode.*--data-dir/);
      expect(contents()).toEqual(before);
    }
  });
});

describe('a partial configuration', () => {
  test.each([
    ['one variable', { KAFKA_NUM_PARTITIONS: '3' }, null, 3],
    ['a file of one line', {}, 'num.partitions=3', 3],
    ["an application's variable", { KAFKA_REQUEST_TIMEOUT_MS: '20000' }, null, 1],
  ])('of %s starts a developer broker', async (_name, variables, text, partitions) => {
    const [project, port] = [new UserProject(), await freePort()];
    const file = text === null ? [] : [project.write('one.properties', text)];
    await project.start([...file, '--port', `${port}`], variables);
    await expectRoundTrip(port);
    expect(await partitionsOf(port, 'events')).toHaveLength(partitions);
  });
});

describe('Docker image variables', () => {
  test("with Bitnami's names fail the start if they request security that cannot be provided", async () => {
    const project = new UserProject();
    const output = await project.refusal(['--port', '0'], {
      KAFKA_CFG_LISTENERS: `SASL_PLAINTEXT://127.0.0.1:${await freePort()}`,
      KAFKA_CFG_AUTHORIZER_CLASS_NAME: 'com.example.Authorizer',
    });
    expect(output).toMatch(/uses SASL, but KAFKA_\w+ is not set/);
    expect(output).toMatch(/KAFKA_CFG_AUTHORIZER_CLASS_NAME: .*access rules/);
    expect(readdirSync(project.path)).toEqual([]);
  });

  test("with Bitnami's names configure a KRaft node with one replica for internal topics", async () => {
    const [project, port, controllerPort] = [new UserProject(), await freePort(), await freePort()];
    await project.start(['--port', `${port}`], {
      KAFKA_CFG_NODE_ID: '5',
      KAFKA_CFG_PROCESS_ROLES: 'controller,broker',
      KAFKA_CFG_LISTENERS: `PLAINTEXT://127.0.0.1:${port},CONTROLLER://127.0.0.1:${controllerPort}`,
      KAFKA_CFG_CONTROLLER_QUORUM_VOTERS: `5@127.0.0.1:${controllerPort}`,
      KAFKA_CFG_GROUP_INITIAL_REBALANCE_DELAY_MS: '0',
      KAFKA_CFG_NUM_PARTITIONS: '3',
      KAFKA_KRAFT_CLUSTER_ID: CLUSTER_ID,
    });
    await expectRoundTrip(port);
    expect(await partitionsOf(port, 'events')).toHaveLength(3);
    expect(await withAdmin(port, (admin) => admin.describeCluster())).toMatchObject({ clusterId: CLUSTER_ID });
  });

  test('create topics, and set the advertised host, the cluster id and the log level', async () => {
    const [project, port] = [new UserProject(), await freePort()];
    const broker = await project.start(['--port', `${port}`], {
      KAFKA_CREATE_TOPICS: 'orders:3:1,audit:1:1:compact',
      KAFKA_ADVERTISED_HOST_NAME: 'localhost',
      KAFKA_CLUSTER_ID: CLUSTER_ID,
      KAFKA_LOG4J_ROOT_LOGLEVEL: 'WARN',
    });
    await withAdmin(port, async (admin) => {
      expect((await admin.listTopics()).sort()).toEqual(['audit', 'orders']);
      expect(await admin.describeCluster()).toMatchObject({
        clusterId: CLUSTER_ID,
        brokers: [{ host: 'localhost', port }],
      });
      const { resources } = await admin.describeConfigs({
        includeSynonyms: false,
        resources: [{ type: kafkajs.ConfigResourceTypes.TOPIC, name: 'audit', configNames: ['cleanup.policy'] }],
      });
      expect(resources[0]!.configEntries).toMatchObject([{ configValue: 'compact' }]);
    });
    expect(await partitionsOf(port, 'orders')).toHaveLength(3);
    await expectRoundTrip(port, { topic: 'orders' });
    expect(broker.output()).not.toContain('"msg":"serving"');
  });
});

describe('a KRaft properties file', () => {
  test('with three replicas for offsets logs the setting to add, at startup and at first use', async () => {
    const [project, port] = [new UserProject(), await freePort()];
    const broker = await project.start([project.write('server.properties', kraftFile(port, await freePort()))]);
    const warnings = () => broker.output().split('offsets.topic.replication.factor=1').length - 1;
    await expect.poll(warnings, { timeout: 10_000 }).toBe(1);
    await request(port, { api: 'FindCoordinator', version: 1, body: { key: 'readers', keyType: 0 } });
    await expect.poll(warnings, { timeout: 10_000 }).toBe(2);
  });

  test('keeps its controller listener with --port and --host', async () => {
    const [project, port, controllerPort] = [new UserProject(), await freePort(), await freePort()];
    const text = `${kraftFile(await freePort(), controllerPort)}offsets.topic.replication.factor=1`;
    await project.start([project.write('server.properties', text), '--port', `${port}`, '--host', 'localhost']);
    expect(await brokersAt(port)).toEqual([`1@localhost:${port}`]);
    await expectRoundTrip(port);
    expect(await request(controllerPort, { api: 'ApiVersions', version: 0, body: {} })).toMatchObject({
      body: { errorCode: 0 },
    });
  });
});

describe('directories', () => {
  test('log.dir is used', async () => {
    const [project, port] = [new UserProject(), await freePort()];
    const args = ['--override', 'log.dir=mine', '--port', `${port}`];
    const first = await project.start(args);
    await expectRoundTrip(port);
    await first.stop();
    expect(readdirSync(project.path)).toEqual(['mine']);
  });

  const TEXT = 'log.dirs=café\r\nnum.partitions=2\r\n';
  test.each([
    ['UTF-8 with a byte order mark', Buffer.from(`\ufeff${TEXT}`), true],
    ['UTF-16', Buffer.from(`\ufeff${TEXT}`, 'utf16le'), false],
    ['ISO-8859-1', Buffer.from(TEXT, 'latin1'), false],
  ])('a file in %s is read correctly', async (_name, bytes, warns) => {
    const [project, port] = [new UserProject(), await freePort()];
    const broker = await project.start([project.write('server.properties', bytes), '--port', `${port}`]);
    await expectRoundTrip(port);
    expect(await partitionsOf(port, 'events')).toHaveLength(2);
    expect(isFormatted(project, 'café')).toBe(true);
    expect(broker.output().includes('would decode to a different path')).toBe(warns);
  });

  test.each([
    ['~/kafka', '~ is not expanded'],
    // biome-ignore lint/suspicious/noTemplateCurlyInString: This is a shell variable.
    ['${HOME}/kafka', 'variables are not expanded'],
    ['"data"', 'quotes would be part of the name'],
    ['data # comment', 'a comment cannot follow a value'],
    ['C:\\tmp\\new', 'a backslash starts an escape'],
  ])('log.dirs=%s is refused with the reason', async (path, cause) => {
    const project = new UserProject();
    const output = await project.refusal([project.write('my.properties', `log.dirs=${path}`), '--port', '0']);
    expect(output).toContain('my.properties line 1');
    expect(output).toContain(cause);
    expect(readdirSync(project.path)).toEqual(['my.properties']);
  });

  test('an already formatted directory with a suspicious name stays in use', async () => {
    const [project, port] = [new UserProject(), await freePort()];
    await (await project.start(['--data-dir', 'data # comment', '--port', '0'])).stop();
    await project.start([project.write('my.properties', 'log.dirs=data # comment'), '--port', `${port}`]);
    await expectRoundTrip(port);
    expect(readdirSync(project.path).sort()).toEqual(['data # comment', 'my.properties']);
  });
});

describe('configuration mistakes', () => {
  test("a vendor's metric reporter and misspelled names only cause warnings", async () => {
    const [project, port] = [new UserProject(), await freePort()];
    const file = project.write('my.properties', 'metric.reporters=com.example.Reporter\nretention.ms=60000');
    const broker = await project.start([file, '--override', 'num.partition=3', '--port', `${port}`]);
    await expectRoundTrip(port);
    expect(broker.output()).toContain('metric.reporters is ignored');
    expect(broker.output()).toContain('did you mean num.partitions?');
    expect(broker.output()).toContain('did you mean log.retention.ms?');
  });

  test('a listener without a protocol is refused with the missing prefix', async () => {
    const output = await new UserProject().refusal([
      '--port',
      '0',
      '--override',
      'advertised.listeners=localhost:9092',
    ]);
    expect(output).toContain('PLAINTEXT:// is missing');
  });
});

describe('--advertise', () => {
  test('keeps the clients of one broker on the mapped port', async () => {
    const [project, inner, outer] = [new UserProject(), await freePort(), await freePort()];
    await project.start(['--port', `${inner}`, '--advertise', `127.0.0.1:${outer}`]);
    const forwarded = await mapPort({ outer, inner });
    await expectRoundTrip(inner);
    expect(forwarded()).toBeGreaterThan(0);
    expect(await brokersAt(outer)).toEqual([`1@127.0.0.1:${outer}`]);
  });

  test('lets three brokers replicate while they cannot reach the advertised addresses', async () => {
    const [project, inner, outer] = [new UserProject(), await freePortRow(3), await freePortRow(3)];
    // Only the client can resolve this name.
    const args = ['--brokers', '3', '--port', `${inner}`, '--advertise', `outside.invalid:${outer}`];
    await project.start(args, {
      KAFKA_CREATE_TOPICS: 'events:3:3',
      KAFKA_MIN_INSYNC_REPLICAS: '3',
      KAFKA_OFFSETS_TOPIC_NUM_PARTITIONS: '1',
    });
    const mappings = await Promise.all(
      [0, 1, 2].map((index) => mapPort({ outer: outer + index, inner: inner + index })),
    );
    expect(await brokersAt(outer)).toEqual([0, 1, 2].map((index) => `${index + 1}@outside.invalid:${outer + index}`));
    await expectRoundTrip(outer);
    expect((await partitionsOf(outer, 'events')).map(({ isr }) => isr.length)).toEqual([3, 3, 3]);
    for (const forwarded of mappings) expect(forwarded()).toBeGreaterThan(0);
  });
});

test('--brokers 2 applies KAFKA_ settings, KAFKA_CREATE_TOPICS and --log-level', async () => {
  const [project, port] = [new UserProject(), await freePortRow(2)];
  const cluster = await project.start(['--brokers', '2', '--port', `${port}`, '--log-level', 'warn'], {
    KAFKA_NUM_PARTITIONS: '4',
    KAFKA_OFFSETS_TOPIC_NUM_PARTITIONS: '1',
    KAFKA_CREATE_TOPICS: 'orders:3:2',
    KAFKA_NUM_PARTITION: '1',
  });
  expect((await partitionsOf(port, 'orders')).map(({ replicas }) => replicas.length)).toEqual([2, 2, 2]);
  await expectRoundTrip(port);
  expect(await partitionsOf(port + 1, 'events')).toHaveLength(4);
  expect(cluster.output().match(/did you mean KAFKA_NUM_PARTITIONS/g)).toHaveLength(1);
  expect(cluster.output()).not.toContain('"level":"info"');
});
