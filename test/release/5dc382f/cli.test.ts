/**
 * Every command, flag, environment variable, exit code and HTTP route of release 5dc382f, used as a script would. The wording of
 * banners, help and error messages is not part of the promise. Do not change these tests to make them pass.
 */
import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeEach, describe, expect, onTestFinished, test } from 'vitest';
import { freePort, freePortRow, run, temporaryFolder } from '../../support/processes.ts';
import { parseExposition } from '../../unit/http/exposition-parser.ts';
import { CliProcess, cliOf, eventually, testedPackage } from '../cli-process.ts';
import { ClusterClient, firstIn, listIn } from '../cluster-client.ts';
import { readConfigs, resourceTypes } from '../stored-state.ts';
import { WORKLOAD_ARGUMENTS, Workload } from '../workload.ts';

const CLUSTER_ID = 'MkU3OEVBNTcwNTJENDM2Qg';
const DIRECTORY_ID = 'JEXY6aqzQY-32P5TStzaFg';
const root = temporaryFolder('release-cli');
let cwd: string;

beforeEach(() => {
  cwd = join(root.path, String(readdirSync(root.path).length));
  mkdirSync(cwd);
});
afterAll(() => root.remove());

/** Arguments are separated by spaces. */
const ottla = (args: string) => run(process.execPath, [cliOf(testedPackage), ...args.split(' ')], { cwd, env: {} });
const exitCodeOf = async (args: string) => (await ottla(args)).exitCode;
const start = (args: string, env: NodeJS.ProcessEnv = {}) =>
  new CliProcess(args.split(' ').filter(Boolean), { cwd, env });
const get = (port: unknown, path: string, method = 'GET') => fetch(`http://127.0.0.1:${port}${path}`, { method });

async function connect(cli: CliProcess, brokers = 1): Promise<ClusterClient> {
  const client = await ClusterClient.connect(await cli.bootstrapServers(brokers));
  onTestFinished(() => client.close());
  return client;
}

/** `name:partitions:replicas` of each topic. */
async function topicsOf(client: ClusterClient): Promise<string[]> {
  return listIn(await client.send('Metadata', 12, { topics: null }), 'topics')
    .map(
      (topic) =>
        `${topic['name']}:${listIn(topic, 'partitions').length}:${listIn(firstIn(topic, 'partitions'), 'replicaNodes').length}`,
    )
    .sort();
}

async function settingsOf(client: ClusterClient, nodeId: number, names: string[]): Promise<Record<string, unknown>> {
  const resources = [{ resourceType: resourceTypes.broker, resourceName: String(nodeId), configurationKeys: names }];
  const configs = listIn(firstIn(await client.send('DescribeConfigs', 4, { resources }), 'results'), 'configs');
  return Object.fromEntries(configs.map(({ name, value }) => [name, value]));
}

/** A complete configuration of node 7, without `log.dirs`. */
async function nodeSettings(): Promise<{ settings: Record<string, string>; controller: string }> {
  const controller = `127.0.0.1:${await freePort()}`;
  const settings = {
    'node.id': '7',
    'process.roles': 'broker,controller',
    listeners: `PLAINTEXT://127.0.0.1:${await freePort()},CONTROLLER://${controller}`,
    'controller.listener.names': 'CONTROLLER',
    'controller.quorum.bootstrap.servers': controller,
  };
  return { settings, controller };
}

/** Writes server.properties, and returns the controller's address. */
async function writeProperties(more: Record<string, string> = {}): Promise<string> {
  const { settings, controller } = await nodeSettings();
  const lines = Object.entries({ ...settings, 'log.dirs': 'logs', ...more }).map(
    ([name, value]) => `${name}=${value}\n`,
  );
  writeFileSync(join(cwd, 'server.properties'), lines.join(''));
  return controller;
}

describe('release 5dc382f: start', () => {
  test('is the default command, logs where it serves, keeps its data in ./data and stops on each signal', async () => {
    for (const signal of ['SIGTERM', 'SIGINT', 'SIGHUP'] as const) {
      await using cli = start('--port 0', { CLUSTER_ID });
      expect(await cli.line('serving')).toMatchObject({
        level: 'info',
        time: expect.stringMatching(/^\d{4}-\d\d-\d\dT[\d:.]+Z$/),
        name: 'node',
        bootstrapServers: expect.stringMatching(/^localhost:\d+$/),
        nodeId: 1,
        roles: ['broker', 'controller'],
        clusterId: CLUSTER_ID,
        kafkaRelease: expect.stringMatching(/^\d+\.\d+/),
        advertised: expect.anything(),
        data: [expect.stringMatching(/data$/)],
        startMs: expect.any(Number),
      });
      expect(await cli.stop(signal)).toBe(0);
      expect(cli.lines('stopping')).toMatchObject([{ signal }]);
    }
    expect(existsSync(join(cwd, 'data/meta.properties'))).toBe(true);
  });

  test('takes --host, --port, --data-dir, --topic and --override, and exits with 1 if its port or directory is taken', async () => {
    const port = await freePort();
    await using cli = start(
      `start --host 127.0.0.1 --port ${port} --data-dir mine --override num.partitions=4 --override message.max.bytes=5000 ` +
        '--topic plain --topic two:2 --topic table:3:1:cleanup.policy=compact,delete,retention.ms=1000',
    );
    expect(await cli.bootstrapServers()).toBe(`127.0.0.1:${port}`);
    const client = await connect(cli);
    expect(await topicsOf(client)).toEqual(['plain:4:1', 'table:3:1', 'two:2:1']);
    expect(await readConfigs(client, 'topic', 'table')).toEqual([
      "topic 'table' cleanup.policy=compact,delete",
      "topic 'table' retention.ms=1000",
    ]);
    expect(await settingsOf(client, 1, ['message.max.bytes'])).toEqual({ 'message.max.bytes': '5000' });
    expect(readdirSync(cwd)).toEqual(['mine']);
    expect(await exitCodeOf(`--host 127.0.0.1 --port ${port} --ephemeral`)).toBe(1);
    expect(await exitCodeOf('--port 0 --data-dir mine')).toBe(1);
  });

  test('ranks --override above flags, flags above KAFKA_ variables, and those above the properties file', async () => {
    await writeProperties({ 'num.partitions': '2', 'message.max.bytes': '2000', 'log.retention.hours': '2' });
    expect(await exitCodeOf(`format -c server.properties -t ${CLUSTER_ID} -s`)).toBe(0);
    const env = { KAFKA_NUM_PARTITIONS: '3', KAFKA_MESSAGE_MAX_BYTES: '3000', KAFKA_LOG_DIRS: 'elsewhere' };
    await using cli = start('server.properties --no-format --data-dir logs --override num.partitions=4', env);
    expect(
      await settingsOf(await connect(cli), 7, ['num.partitions', 'message.max.bytes', 'log.retention.hours']),
    ).toEqual({
      'num.partitions': '4',
      'message.max.bytes': '3000',
      'log.retention.hours': '2',
    });
    expect(readdirSync(cwd).sort()).toEqual(['logs', 'server.properties']);
  });

  test('is configured by variables alone, as the official container image is', async () => {
    const { settings, controller } = await nodeSettings();
    const { 'controller.quorum.bootstrap.servers': _dynamic, ...rest } = settings;
    const metricsPort = await freePort();
    const all = {
      ...rest,
      'controller.quorum.voters': `7@${controller}`,
      'log.dirs': 'logs',
      'ottla.metrics.host': '127.0.0.1',
      'ottla.metrics.port': String(metricsPort),
    };
    const variables = Object.entries(all).map(([name, value]) => [
      `KAFKA_${name.toUpperCase().replaceAll('.', '_')}`,
      value,
    ]);
    await using cli = start('', { ...Object.fromEntries(variables), CLUSTER_ID, KAFKA_HEAP_OPTS: '-Xmx1G' });
    expect(await cli.line('serving')).toMatchObject({ nodeId: 7, clusterId: CLUSTER_ID });
    expect((await get(metricsPort, '/readyz')).status).toBe(200);
  });

  test('--brokers starts a cluster whose ports count up', async () => {
    const [port, metricsPort] = [await freePortRow(3), await freePortRow(3)];
    const args = `--brokers 3 --host 127.0.0.1 --port ${port} --metrics-port ${metricsPort} --ephemeral`;
    await using cli = start(`${args} --topic orders:2:3 --topic plain --override num.partitions=4`, { CLUSTER_ID });
    const addresses = [0, 1, 2].map((index) => `127.0.0.1:${port + index}`);
    expect(await cli.line('the cluster serves')).toMatchObject({
      bootstrapServers: addresses.join(','),
      clusterId: CLUSTER_ID,
    });
    const client = await connect(cli, 3);
    await eventually(async () =>
      expect(await topicsOf(client)).toEqual(['orders:2:3', expect.stringMatching(/^plain:4:/)]),
    );
    for (const [index, bootstrapServers] of addresses.entries()) {
      const node = index + 1;
      expect(cli.lines('serving')).toContainEqual(expect.objectContaining({ node, nodeId: node, bootstrapServers }));
      expect(cli.lines('a broker is started')).toContainEqual(
        expect.objectContaining({ node, processId: expect.any(Number) }),
      );
      expect((await get(metricsPort + index, '/healthz')).status).toBe(200);
    }
    expect(await cli.stop()).toBe(0);
    expect(readdirSync(cwd)).toEqual([]);
  });

  test.each([
    ['--port 0 --no-format', 1],
    ['--port 0 --ephemeral --override num.partitions=many', 1],
    ['missing.properties', 1],
    ['--no-such-flag', 2],
    ['--port 65536', 2],
    ['--ephemeral --data-dir mine', 2],
  ])('%s exits with %i and says why on standard error', async (args, exitCode) => {
    expect(await ottla(args)).toMatchObject({ exitCode, stderr: expect.stringMatching(/\w/) });
  });
});

describe('release 5dc382f: the metrics port', () => {
  test('serves /healthz, /readyz, and /metrics with every name, kind and label', async () => {
    await using cli = start(`--port 0 --metrics-port 0 ${WORKLOAD_ARGUMENTS.join(' ')}`);
    const { host, port } = await cli.line('serving metrics and health');
    expect(host).toBe('127.0.0.1');
    await new Workload(await connect(cli), Date.now()).writeEverything();
    for (const path of ['/healthz', '/readyz', '/metrics']) {
      const statuses = ['GET', 'HEAD', 'POST'].map(async (method) => (await get(port, path, method)).status);
      expect(await Promise.all(statuses), path).toEqual([200, 200, 405]);
    }
    expect((await get(port, '/no-such-route')).status).toBe(404);

    const response = await get(port, '/metrics');
    expect(response.headers.get('content-type')).toMatch(/^text\/plain/);
    const scraped = parseExposition(await response.text()).families.flatMap(({ name, kind, samples }) => [
      `${name} ${kind}`,
      ...samples.flatMap(({ labels }) => Object.keys(labels).map((label) => `${name} ${label}`)),
    ]);
    const promised = readFileSync(join(import.meta.dirname, 'metrics.txt'), 'utf8')
      .trim()
      .split('\n')
      .flatMap((line) => {
        const [name, ...kindAndLabels] = line.split(' ');
        return kindAndLabels.map((word) => `${name} ${word}`);
      });
    expect(promised.filter((one) => !scraped.includes(one))).toEqual([]);
  });

  test('/readyz returns 503 and /healthz 200 while the broker waits for its controller', async () => {
    const controller = `127.0.0.1:${await freePort()}`;
    await writeProperties({
      'process.roles': 'broker',
      listeners: 'PLAINTEXT://127.0.0.1:0',
      'controller.quorum.bootstrap.servers': controller,
    });
    await using cli = start('server.properties --metrics-port 0', { CLUSTER_ID });
    const { port } = await cli.line('serving metrics and health');
    expect([(await get(port, '/readyz')).status, (await get(port, '/healthz')).status]).toEqual([503, 200]);
  });
});

describe('release 5dc382f: wait', () => {
  test('exits with 0 once a broker serves, with 1 after --timeout, and with 2 for a malformed address', async () => {
    const port = await freePort();
    expect(await exitCodeOf(`wait --bootstrap 127.0.0.1:${port} --timeout 0.1`)).toBe(1);
    const waiting = exitCodeOf(`wait --bootstrap 127.0.0.1:${port}`);
    await using _cli = start(`--ephemeral --port ${port}`);
    expect(await waiting).toBe(0);
    expect(await exitCodeOf('wait --bootstrap no-port')).toBe(2);
    expect(readdirSync(cwd)).toEqual([]);
  });
});

describe.each([
  { form: 'short', c: '-c', t: '-t', s: '-s', I: '-I', N: '-N', r: '-r', f: '-f', S: '-S', g: '-g' },
  {
    form: 'long',
    c: '--config',
    t: '--cluster-id',
    s: '--standalone',
    I: '--initial-controllers',
    N: '--no-initial-controllers',
    r: '--release-version',
    f: '--feature',
    S: '--add-scram',
    g: '--ignore-formatted',
  },
])('release 5dc382f: format with $form flags', ({ c, t, s, I, N, r, f, S, g }) => {
  const format = `format ${c} server.properties ${t} ${CLUSTER_ID}`;
  const metaProperties = () => readFileSync(join(cwd, 'logs/meta.properties'), 'utf8');

  test('formats a standalone node with a release, features and users, and does so only once', async () => {
    await writeProperties();
    const features = `${r} 4.0 ${f} group.version=0 ${f} transaction.version=1`;
    const users = `${S} SCRAM-SHA-256=[name=alice,password=secret] ${S} SCRAM-SHA-512=[name=bob,password=secret]`;
    expect(await exitCodeOf(`${format} ${s} ${features} ${users}`)).toBe(0);
    expect(await exitCodeOf(`${format} ${s}`)).toBe(1);
    expect(await exitCodeOf(`${format} ${s} ${g}`)).toBe(0);

    await using cli = start('start server.properties --no-format');
    expect(await cli.line('serving')).toMatchObject({ nodeId: 7, clusterId: CLUSTER_ID });
    const client = await connect(cli);
    const versions = await client.send('ApiVersions', 4, { clientSoftwareName: 'test', clientSoftwareVersion: '1' });
    expect(
      listIn(versions, 'finalizedFeatures')
        .map((one) => `${one['name']}=${one['maxVersionLevel']}`)
        .sort(),
    ).toEqual(['kraft.version=1', 'metadata.version=25', 'transaction.version=1']);
    const credentials = await client.send('DescribeUserScramCredentials', 0, { users: null });
    expect(
      listIn(credentials, 'results')
        .map(({ user }) => user)
        .sort(),
    ).toEqual(['alice', 'bob']);
  });

  test('formats one of the initial controllers', async () => {
    const controller = await writeProperties();
    expect(await exitCodeOf(`${format} ${I} 7@${controller}:${DIRECTORY_ID}`)).toBe(0);
    expect(metaProperties()).toContain(`directory.id=${DIRECTORY_ID}`);
  });

  test('formats a controller that joins later, and exits with 1 on wrong usage', async () => {
    await writeProperties();
    expect(await exitCodeOf(`${format} ${s} ${N}`)).toBe(1);
    expect(await exitCodeOf(`${format} ${N}`)).toBe(0);
    expect(metaProperties()).toContain(`cluster.id=${CLUSTER_ID}`);
  });
});

describe('release 5dc382f: version and help', () => {
  test.each(['-v', '--version'])('%s prints the version alone', async (args) => {
    const { version } = JSON.parse(readFileSync(join(testedPackage, 'package.json'), 'utf8'));
    expect(await ottla(args)).toMatchObject({ exitCode: 0, stdout: `${version}\n` });
  });

  test.each([
    ['--help', '--port'],
    ['-h', '--port'],
    ['help', '--port'],
    ['start -h', '--port'],
    ['help wait', '--bootstrap'],
    ['format --help', '--cluster-id'],
  ])('%s exits with 0 and mentions %s', async (args, flag) => {
    expect(await ottla(args)).toMatchObject({ exitCode: 0, stdout: expect.stringContaining(flag) });
  });
});
