// Tests the image's own decisions: which program runs, where the data goes, which file is read, and when it is healthy.
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, onTestFinished, test } from 'vitest';
import { TOOLS } from '../../../src/cli/kafka-tools/tools.ts';
import { repositoryPath, temporaryFolder } from '../../support/processes.ts';
import { suiteTitle } from '../../support/toolchain.ts';
import { until } from '../../support/until.ts';
import { prepareEngine, useEngine } from './engine.ts';

const toolchain = await prepareEngine();
const READY = 'Kafka Server started';
const DATA = '/var/lib/kafka/data';
const golden = join(repositoryPath, 'test/golden/datadir');
const variables = (values: object) => Object.entries(values).map(([name, value]) => `--env=${name}=${value}`);
const kraft = {
  KAFKA_NODE_ID: 1,
  KAFKA_PROCESS_ROLES: 'broker,controller',
  KAFKA_LISTENERS: 'PLAINTEXT://localhost:9092,CONTROLLER://:9093',
  KAFKA_CONTROLLER_LISTENER_NAMES: 'CONTROLLER',
  KAFKA_CONTROLLER_QUORUM_VOTERS: '1@localhost:9093',
};

describe.skipIf(toolchain.kind === 'missing')(suiteTitle('the image', toolchain), () => {
  const engine = useEngine(toolchain);
  const mount = async (path: string) => `--volume=${await engine.volume()}:${path}`;
  const runArguments = (flags: string[], args: string[]) => [
    ...['run', '--rm', '--network=none', '--no-healthcheck'],
    ...[...flags, engine.image, ...args],
  ];
  const shell = (flags: string[], script: string) => engine.docker(runArguments(flags, ['bash', '-ec', script]));

  /** Waits until the log matches `awaited` or has an error. */
  async function start(flags: string[], args: string[] = [], awaited = READY) {
    const name = await engine.start(['--network=none', '--no-healthcheck', ...flags], args);
    const log = await until(
      () => engine.logs(name),
      (text) => text.includes(awaited) || /^(ottla|\w*[eE]rror): (?!using |warning: )/m.test(text),
    );
    expect(log).toContain(awaited);
    const exec = (...command: string[]) => engine.docker(['exec', name, ...command]);
    const checkHealth = () => exec('node', '/opt/ottla/image/health.cjs');
    return { name, log, exec, checkHealth, data: /^ +data +(.*)/m.exec(log)?.[1] };
  }

  function mountFile(path: string, text: string): string {
    const folder = temporaryFolder('image');
    onTestFinished(folder.remove);
    writeFileSync(join(folder.path, 'file'), text, { mode: 0o755 });
    return `--volume=${folder.path}/file:${path}:ro`;
  }

  async function kafkaVolume(change = ''): Promise<string> {
    const volume = await mount(DATA);
    const script = `cd ${DATA}; tar xzf /golden/main.tar.gz; chown -R 1000 .; ${change}`;
    await shell(['--user=0', volume, `--volume=${golden}:/golden:ro`], script);
    return volume;
  }

  test('runs the broker as process 1 without HTTP, suggests --advertise, and stops cleanly', async () => {
    const { name, log, exec, data } = await start([], ['--topic', 'orders:1']);
    expect(data).toBe('/var/lib/ottla/data');
    expect(log).toMatch(/listens on +0\.0\.0\.0:9092.*--advertise localhost:9092.*process id +1\n.*try +ottla /s);
    expect(log).not.toMatch(/the volume at|http:/);
    expect(await exec('ottla', 'topics', 'list')).toContain('orders');
    expect(await exec('ottla', 'status')).toContain('serving');
    await engine.docker(['stop', name]);
    expect(await engine.logs(name)).toContain('"stopped"');
  });

  test("warns if it starts a broker with another product's variables", async () => {
    const { log } = await start(variables({ CONNECT_BOOTSTRAP_SERVERS: 'kafka:9092' }));
    expect(log).toContain('CONNECT_BOOTSTRAP_SERVERS is a variable of Kafka Connect');
  });

  test('starts from a mounted project file and its seed', async () => {
    const mounts = [
      mountFile('/project/ottla.yaml', 'topics: [{ name: orders, seed: orders.jsonl }]'),
      mountFile('/project/orders.jsonl', '{"value":"first"}'),
    ];
    const { log, exec, data } = await start(mounts, ['--project', '/project/ottla.yaml']);
    expect(data).toBe('/var/lib/ottla/data');
    expect(log).toContain('loaded the seed');
    expect(await exec('ottla', 'topics', 'list')).toContain('orders');
  });

  test("prefers Ottla's commands to Debian's, and passes on another program's exit code", async () => {
    expect(await engine.docker(runArguments([], ['groups', '--help']))).toContain('ottla groups');
    expect(await engine.tryDocker(runArguments([], ['sh', '-c', 'exit 7']))).toMatchObject({ exitCode: 7 });
  });

  async function exitCodeAfter(signal: string, name: string): Promise<number> {
    await engine.docker(['kill', '--signal', signal, name]);
    return Number(await engine.docker(['wait', name], { timeoutMs: 20_000 }));
  }

  test.each([
    ['TERM', ['sleep', 'infinity']],
    ['TERM', ['bash']],
    ['TERM', ['bash', '-c', 'sleep infinity & wait']],
    ['INT', ['bash', '-c', 'sleep infinity; sleep infinity']],
    ['TERM', ['ottla', 'wait', '--timeout', '600']],
    ['INT', ['cub', 'kafka-ready', '-b', 'localhost:9092', '1', '600']],
    ['TERM', ['kafka-console-consumer', '--bootstrap-server', 'localhost:9092', '--topic', 'orders']],
    ['TERM', ['run', '--', 'sleep', 'infinity']],
  ])('ends on SIG%s while it runs %j', async (signal, args) => {
    const name = await engine.start(
      ['--network=none', '--no-healthcheck', '--interactive', ...(args.length === 1 ? ['--tty'] : [])],
      args,
    );
    // The signal must find the command running, because an earlier one has nobody to reach.
    await engine.docker(['exec', name, 'sleep', '1']);
    expect([0, 129, 130, 143]).toContain(await exitCodeAfter(signal, name));
  });

  test('ends on Ctrl-C in a terminal, which signals the command and process 1 at once', async () => {
    const name = await engine.start(['--network=none', '--tty'], ['bash', '-c', 'sleep infinity & echo up; wait']);
    await until(async () => (await engine.logs(name)).includes('up'));
    await engine.tryDocker(['exec', name, 'bash', '-c', 'kill -INT -1 1']);
    expect(Number(await engine.docker(['wait', name], { timeoutMs: 20_000 }))).toBe(130);
  });

  test('ends on SIGTERM while a set-up script runs', async () => {
    const { name } = await start([mountFile('/docker-entrypoint-initdb.d/a.sh', 'sleep infinity')], [], 'running ');
    expect(await exitCodeAfter('TERM', name)).toBe(143);
  });

  test.each([
    ['TERM', 'ottla; sleep infinity', 143],
    ['INT', 'ottla & wait', 130],
    ['TERM', 'ottla & trap "sleep 1; ottla topics list && kill $! && wait && exit 5" TERM; wait', 5],
  ])('stops a broker under a shell cleanly on SIG%s: %s', async (signal, script, exitCode) => {
    const { name } = await start([], ['bash', '-c', script], 'process id');
    expect(await exitCodeAfter(signal, name)).toBe(exitCode);
    expect(await engine.logs(name)).toContain('"stopped"');
  });

  test('reaps orphans, also under a command that waits for none', async () => {
    const { exec } = await start([], ['bash', '-c', 'echo up; exec sleep infinity'], 'up');
    const orphan = Number(await exec('bash', '-c', 'sleep 0.2 & echo $!'));
    await exec('timeout', '10', 'bash', '-c', `while [ -e /proc/${orphan} ]; do sleep 0.1; done`);
  });

  test("refuses Redpanda's command, and shows the equivalent service", async () => {
    const args = ['redpanda', 'start', '--kafka-addr inside://0.0.0.0:9092'];
    const { exitCode, stderr } = await engine.tryDocker(runArguments([], args));
    expect(stderr).toContain('KAFKA_LISTENERS: "INSIDE://0.0.0.0:9092"');
    expect(exitCode).toBe(1);
  });

  test("applies a listener's name with one underscore, also through Confluent's start files", async () => {
    const login = 'org.apache.kafka.common.security.plain.PlainLoginModule required user_app="secret";';
    const settings = {
      ...kraft,
      KAFKA_LISTENERS: `${kraft.KAFKA_LISTENERS},SASL_PLAINTEXT://localhost:9094`,
      KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: 'PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,SASL_PLAINTEXT:SASL_PLAINTEXT',
      KAFKA_LISTENER_NAME_SASL_PLAINTEXT_SASL_ENABLED_MECHANISMS: 'PLAIN',
      KAFKA_LISTENER_NAME_SASL_PLAINTEXT_PLAIN_SASL_JAAS_CONFIG: login,
    };
    const format = 'kafka-storage format -t $(kafka-storage random-uuid) -c /etc/kafka/kafka.properties';
    const script = `cd /etc/confluent/docker; ./configure; ${format}; ./launch`;
    const { exec } = await start(variables(settings), ['bash', '-ec', script]);
    const list = (user: string) =>
      exec('ottla', 'topics', 'list', '--bootstrap=localhost:9094', `--user=${user}`, '--sasl-mechanism=PLAIN');
    await list('app:secret');
    await expect(list('app:wrong')).rejects.toThrow(/password|authentication/i);
  });

  test('serves with the variables of confluent-local, which have no protocol map', async () => {
    const listeners = { KAFKA_ADVERTISED_LISTENERS: 'PLAINTEXT://localhost:29092,PLAINTEXT_HOST://localhost:9092' };
    const { exec } = await start(variables({ ...listeners, KAFKA_PROCESS_ROLES: 'broker,controller' }));
    expect(await exec('kafka-topics', '--bootstrap-server=localhost:9092', '--create', '--topic=a')).toContain(
      'Created',
    );
  });

  test("runs Bitnami's set-up scripts for new data only, and stops if one fails", async () => {
    const script = (text: string) => mountFile('/docker-entrypoint-initdb.d/topics.sh', text);
    const flags = [await mount('/bitnami/kafka'), ...variables(kraft)];
    await start([...flags, script('exit 3')], [], 'topics.sh failed');
    const create = script('kafka-topics.sh --bootstrap-server localhost:9092 --create --topic orders &');
    const { name } = await start([...flags, create], [], 'Created topic orders.');
    await engine.docker(['stop', name]);
    await start([...flags, script('exit 3')]);
  });

  test("accepts Bash's syntax in sh", async () => {
    const script = '[[ -d /tmp ]] && echo -e topic-{1..2}';
    expect((await engine.docker(runArguments([], ['/bin/sh', '-c', script]))).trim()).toBe('topic-1 topic-2');
  });

  test('has every Kafka command of the CLI', async () => {
    await shell([], `for name in ${Object.keys(TOOLS).join(' ')}; do type $name; done`);
  });

  test('lets any user write the folders from which Docker initializes volumes', async () => {
    const folders = `${DATA} /bitnami/kafka{,/data} /tmp/kraft-combined-logs /kafka/kafka-logs /var/lib/ottla/data /opt/kafka /etc/confluent/docker`;
    await shell(['--user=4321:4321'], `for folder in ${folders}; do touch $folder/file; done`);
  });

  test.each([
    ['/var/lib/kafka', DATA],
    ['/tmp', '/tmp/kraft-combined-logs'],
    ['/bitnami', '/bitnami/kafka/data'],
    ['/var/lib/ottla', '/var/lib/ottla/data'],
  ])('stores data in a volume at %s, as any user and with a read-only root', async (path, directory) => {
    const { data, log } = await start([await mount(path), '--user=4321:4321', '--read-only', ...variables(kraft)]);
    expect(data).toBe(directory);
    expect(log).not.toContain('the volume at');
  });

  test('stores no new data in a mounted working directory, but opens the data that is there', async () => {
    const flags = [await mount('/samples'), '--workdir=/samples'];
    const first = await start(flags);
    expect(first.data).toBe('/var/lib/ottla/data');
    expect(await first.exec('ls', '-A', '/samples')).toBe('');
    await shell(['--user=0', ...flags], 'install -d -o 1000 data');
    await engine.docker(['stop', (await start(flags, ['--data-dir=data'])).name]);
    expect((await start(flags)).data).toBe('/samples/data');
  });

  test('prefers a named volume to an anonymous one, and that to its own', async () => {
    expect((await start([`--volume=${DATA}`, await mount('/kafka')])).data).toBe('/kafka/kafka-logs');
    expect((await start([`--volume=${DATA}`])).data).toBe(DATA);
  });

  test("prefers the user's volume to the one that containerd creates for the image", async () => {
    const folder = temporaryFolder('image');
    onTestFinished(folder.remove);
    const source = join(folder.path, 'volumes', 'a'.repeat(64));
    mkdirSync(source, { recursive: true });
    expect((await start([`--volume=${source}:/var/lib/ottla`, await mount(DATA)])).data).toBe(DATA);
  });

  test("keeps the data on the volume when a script edits the image's properties file", async () => {
    const script = 'echo num.partitions=3 >>/opt/kafka/config/kraft/server.properties; /etc/kafka/docker/run';
    expect((await start([await mount(DATA)], ['bash', '-ec', script])).data).toBe(DATA);
  });

  test('warns if a variable overrides the directory that a script has formatted', async () => {
    const file = '/opt/kafka/config/kraft/server.properties';
    const script = `kafka-storage format -t $(kafka-storage random-uuid) -c ${file}; kafka-server-start ${file}`;
    const { log } = await start([`--env=KAFKA_LOG_DIRS=${DATA}`], ['bash', '-ec', script]);
    expect(log).toContain('in /tmp/kraft-combined-logs are not used');
  });

  test('prefers its existing data to another volume and to a mounted file, and keeps the node id', async () => {
    const own = await mount('/var/lib/ottla');
    const first = await start([own, '--env=KAFKA_NODE_ID=7'], ['--topic', 'orders:1']);
    await engine.docker(['kill', first.name]);
    const file = mountFile('/etc/kafka/server.properties', `log.dirs=${DATA}`);
    const { log, exec } = await start([own, await kafkaVolume(), file]);
    expect(log).toContain(`${DATA} gets no data, because /var/lib/ottla/data already holds data`);
    expect(log).toContain('[KafkaServer id=7] started');
    expect(await exec('ottla', 'topics', 'list')).toContain('orders');
  });

  test('refuses the data on an anonymous volume once a usual one is mounted, and both ways on work', async () => {
    const first = await start([], ['--topic', 'orders:1']);
    await engine.docker(['stop', first.name]);
    const flags = [`--volumes-from=${first.name}`, await mount(DATA)];
    const { name, log } = await start(flags, [], 'ottla: ');
    expect(Number(await engine.docker(['wait', name]))).toBe(1);
    for (const directory of [DATA, '/var/lib/ottla/data']) {
      expect(log).toContain(`KAFKA_LOG_DIRS=${directory}.`);
      expect((await start([...flags, `--env=KAFKA_LOG_DIRS=${directory}`])).data).toBe(directory);
    }
  });

  test.each([
    [DATA, ['--env=KAFKA_LOG_DIRS=/tmp/logs'], []],
    [DATA, [], ['--ephemeral']],
    ['/etc/kafka/data', [], []],
    ['/srv/my data', [], []],
  ])('warns about an unused volume at %s with %j %j', async (path, flags, args) => {
    expect((await start([await mount(path), ...flags], args)).log).toContain(`the volume at ${path} `);
  });

  test.each([{}, kraft])('opens a volume that Kafka wrote, with its cluster id (%#)', async (settings) => {
    const { clusterId, topics } = JSON.parse(readFileSync(join(golden, 'main.expected.json'), 'utf8'));
    const { log, exec } = await start([await kafkaVolume(), ...variables(settings)]);
    expect(log).toContain(clusterId);
    const listed = await exec('ottla', 'topics', 'list');
    for (const { name, internal } of topics) if (!internal) expect(listed).toContain(name);
    expect(await exec('ottla', 'consume', 'With.Dots_and-Dashes', '--from-beginning', '--max', '1')).toContain('eev');
  });

  test.each([
    ['ZooKeeper mode', 'sed -i s/version=1/version=0/ meta.properties', []],
    ['--user 1001:0', 'chown -R 1001:0 .; chmod 777 .', []],
    ["as the mount's owner", 'chown 1001 meta.properties; chmod 600 meta.properties', []],
    ['Set the node id to 1', '', ['--env=KAFKA_NODE_ID=2']],
    ['Remove CLUSTER_ID', '', ['--env=CLUSTER_ID=another']],
    ['Set KAFKA_LOG_DIRS', 'mkdir a b; cp meta.properties a; mv meta.properties b', []],
  ])('refuses a volume untouched, and says "%s"', async (advice, change, flags) => {
    const volume = await kafkaVolume(change);
    const listing = () => shell([volume], `find ${DATA} -printf '%p %s %T@\n' | sort`);
    const before = await listing();
    const { name, log } = await start([volume, ...flags], [], 'ottla: ');
    expect(log).toContain(advice);
    expect(log).not.toContain(READY);
    expect(Number(await engine.docker(['wait', name]))).toBe(1);
    expect(await listing()).toBe(before);
  });

  test.each([
    ['/mnt/shared/config/server.properties', []],
    ['/opt/kafka/config/kraft/server.properties', ['/etc/confluent/docker/run']],
    ['/my.properties', ['/my.properties']],
    ['/my.properties', ['kafka-server-start.sh', '/my.properties']],
  ])('reads %s with the command %j, and names the file that it ignores', async (path, args) => {
    const files = [mountFile(path, '\ufeffnode.id=5\r\n'), mountFile('/etc/kafka/server.properties', 'node.id=6')];
    const { log, data } = await start([...files, await mount(DATA)], args);
    expect(log).toContain('[KafkaServer id=5] started');
    expect(log).toContain('/etc/kafka/server.properties is ignored');
    expect(data).toBe(DATA);
  });

  test.each([
    ['server.properties', '--standalone'],
    ['kraft/server.properties', ''],
  ])("runs Kafka's quick start with config/%s, as for Strimzi's image", async (file, flag) => {
    const format = `bin/kafka-storage.sh format ${flag} -t $(bin/kafka-storage.sh random-uuid) -c config/${file}`;
    const { exec } = await start([], ['sh', '-c', `${format} && bin/kafka-server-start.sh config/${file}`]);
    await exec('sh', '-c', 'bin/kafka-topics.sh --bootstrap-server localhost:9092 --list');
  });

  test("serves with the overrides that Strimzi's image gets for ZooKeeper mode", async () => {
    const overrides = ['listeners=PLAINTEXT://0.0.0.0:9092', 'zookeeper.connect=localhost:2181'];
    const script = `bin/kafka-server-start.sh config/server.properties --override ${overrides.join(' --override ')}`;
    await start([], ['sh', '-c', script]);
  });

  test.each([[[]], [['kafka-server-start', 'config/server.properties']]])(
    "logs each of Kafka's started lines once with the command %j, at any log level",
    async (args) => {
      const { log } = await start(variables({ KAFKA_LOG4J_ROOT_LOGLEVEL: 'ERROR' }), args);
      expect(log.match(/(?<=started \(kafka\.server\.)\w+/g)).toEqual(['KafkaServer', 'KafkaRaftServer']);
    },
  );

  test('warns in the banner that a broker for ZooKeeper runs alone, at any log level', async () => {
    const settings = { KAFKA_CFG_ZOOKEEPER_CONNECT: 'localhost:2181', KAFKA_LOG4J_ROOT_LOGLEVEL: 'ERROR' };
    expect((await start(variables(settings))).log).toMatch(
      /warning .*runs alone.*\n.*\n.*image: ottla.*\n.*KAFKA_CFG_PROCESS_ROLES=/,
    );
  });

  test.each([
    ['a controller', { ...kraft, KAFKA_PROCESS_ROLES: 'controller', KAFKA_LISTENERS: 'CONTROLLER://:9093' }, []],
    ['TLS and SASL behind a mapping', {}, ['--tls', '--user=a:b', '--port=7000', '--advertise=localhost:7001']],
    ['a single address', {}, ['--host=127.0.0.2', '--port=0']],
    ['a cluster', {}, ['--brokers=2', '--port=7000']],
  ])('is healthy with %s', async (_name, settings, args) => {
    await (await start(variables(settings), args)).checkHealth();
  });

  test('is neither healthy nor announced without a quorum, and stops on SIGTERM', async () => {
    const voters = { KAFKA_CONTROLLER_QUORUM_VOTERS: '1@localhost:9093,2@localhost:9094' };
    const { name, checkHealth } = await start(variables({ ...kraft, ...voters }), [], '"level"');
    await expect(checkHealth()).rejects.toThrow('the node is starting');
    expect(await engine.logs(name)).not.toContain(READY);
    expect(await exitCodeAfter('TERM', name)).toBe(0);
  });
});
