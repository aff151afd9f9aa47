// Typical existing configurations. test/crash/drop-in.test.ts starts brokers from them.
import { describe, expect, test } from 'vitest';
import { formatListener } from '../../../src/config/listeners.ts';
import { loadNodeConfig, type NodeConfig, type NodeConfigSources } from '../../../src/config/node-config.ts';

const KRAFT = `process.roles=broker,controller
node.id=1
controller.listener.names=CONTROLLER
listeners=PLAINTEXT://localhost:9092,CONTROLLER://localhost:9093
controller.quorum.voters=1@localhost:9093
`;
const TWO_ADVERTISED = {
  KAFKA_BROKER_ID: '1',
  KAFKA_ZOOKEEPER_CONNECT: 'zk:2181',
  KAFKA_ADVERTISED_LISTENERS: 'A://kafka:29092,B://localhost:9092',
  KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: 'A:PLAINTEXT,B:PLAINTEXT',
  KAFKA_INTER_BROKER_LISTENER_NAME: 'A',
};

const named = (content: string | Buffer) => ({ path: 'my.properties', bytes: Buffer.from(content) });
const fromEnvironment = (environment: Record<string, string>, more: NodeConfigSources = {}) =>
  loadNodeConfig({ environment, ...more });
const notesOf = ({ notes }: NodeConfig) =>
  notes.map(({ message, fields }) => `${message} ${JSON.stringify(fields)}`).join('\n');
const addressesOf = ({ listeners, advertisedBrokerListeners }: NodeConfig) =>
  [listeners, advertisedBrokerListeners].map((each) => each.map(formatListener).join(','));
const nowhere = () => false;

describe('the profile', () => {
  test.each<[string, NodeConfigSources, string]>([
    ['one variable', { environment: { KAFKA_REQUEST_TIMEOUT_MS: '1000' } }, 'developer'],
    ['an empty file', { file: '' }, 'developer'],
    ['--override process.roles alone', { overrides: new Map([['process.roles', 'broker,controller']]) }, 'developer'],
    ['a KRaft file', { file: KRAFT }, 'kafka'],
    [
      'a file with roles from --override',
      { file: KRAFT.replace(/.*/, ''), overrides: new Map([['process.roles', 'broker,controller']]) },
      'kafka',
    ],
    [
      'a member of a local cluster, with a variable',
      {
        environment: { KAFKA_NUM_PARTITIONS: '3' },
        flags: new Map([['process.roles', 'broker,controller']]),
        clusterSize: 2,
      },
      'developer',
    ],
  ])('of %s', (_name, sources, profile) => {
    expect(loadNodeConfig(sources).profile).toBe(profile);
  });
});

describe('a ZooKeeper-era configuration', () => {
  test('may end a list of listeners with a comma', () => {
    const file =
      'zookeeper.connect=zk\nlisteners=A://:9092,\nadvertised.listeners=A://a:1, \nlistener.security.protocol.map=A:PLAINTEXT,';
    expect(loadNodeConfig({ file }).advertisedBrokerListeners).toMatchObject([{ name: 'A', host: 'a', port: 1 }]);
  });

  test('gets one line about ZooKeeper, and broker.id is the node id', () => {
    const config = loadNodeConfig({
      file: 'broker.id=0\nzookeeper.connect=localhost:2181\nzookeeper.connection.timeout.ms=18000',
    });
    expect(config.nodeId).toBe(0);
    expect(notesOf(config)).toMatch(/^ZooKeeper is not needed.*runs alone.*controller.quorum.voters=.*--brokers 3.*$/);
  });

  test('with a generated id and three replicas works on one broker', () => {
    const config = fromEnvironment({
      ...TWO_ADVERTISED,
      KAFKA_BROKER_ID: '-1',
      KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR: '3',
      KAFKA_CREATE_TOPICS: 'a:1:3',
    });
    expect([
      config.nodeId,
      config.number('offsets.topic.replication.factor'),
      config.topics[0]?.replicationFactor,
    ]).toEqual([1, 1, 1]);
    expect(notesOf(config)).toMatch(/lowered to 1.*KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR.*KAFKA_CREATE_TOPICS/);
  });
});

describe('addresses', () => {
  test.each<[string, NodeConfigSources, string, string]>([
    [
      'advertised listeners alone',
      { environment: TWO_ADVERTISED },
      'A://localhost:29092,B://localhost:9092',
      'A://kafka:29092,B://localhost:9092',
    ],
    [
      'those with --host and --port',
      { environment: TWO_ADVERTISED, listenerFlags: { host: '0.0.0.0', port: 7 } },
      'A://0.0.0.0:29092,B://0.0.0.0:7',
      'A://kafka:29092,B://localhost:7',
    ],
    [
      'those with --advertise',
      { environment: TWO_ADVERTISED, listenerFlags: { advertise: { host: 'h', port: 7 } } },
      'A://localhost:29092,B://localhost:9092',
      'A://kafka:29092,B://h:7',
    ],
    [
      '--advertise alone',
      { listenerFlags: { advertise: { host: '::1', port: 7 } } },
      'PLAINTEXT://localhost:9092',
      'PLAINTEXT://[::1]:7',
    ],
    [
      '--override advertised.listeners',
      { overrides: new Map([['advertised.listeners', 'PLAINTEXT://h:9092']]), listenerFlags: { port: 7 } },
      'PLAINTEXT://localhost:7',
      'PLAINTEXT://h:9092',
    ],
    [
      '--override listeners with --port',
      { overrides: new Map([['listeners', 'PLAINTEXT://127.0.0.1:5']]), listenerFlags: { port: 7 } },
      'PLAINTEXT://127.0.0.1:5',
      'PLAINTEXT://127.0.0.1:5',
    ],
    [
      'a KRaft file with --port',
      { file: KRAFT, listenerFlags: { port: 7 } },
      'PLAINTEXT://localhost:7,CONTROLLER://localhost:9093',
      'PLAINTEXT://localhost:7',
    ],
    [
      'a KRaft file with --host',
      { file: KRAFT, listenerFlags: { host: '0.0.0.0' } },
      'PLAINTEXT://0.0.0.0:9092,CONTROLLER://localhost:9093',
      'PLAINTEXT://localhost:9092',
    ],
    [
      'a port mapping with --port',
      { file: `${KRAFT}advertised.listeners=PLAINTEXT://h:1`, listenerFlags: { port: 7 } },
      'PLAINTEXT://localhost:7,CONTROLLER://localhost:9093',
      'PLAINTEXT://h:1',
    ],
    [
      'a KRaft node without listeners',
      { file: KRAFT.replace(/^listeners=.*/m, 'advertised.listeners=PLAINTEXT://h:1') },
      'PLAINTEXT://localhost:1,CONTROLLER://localhost:9093',
      'PLAINTEXT://h:1',
    ],
    [
      'an advertised host name',
      { environment: { KAFKA_ADVERTISED_HOST_NAME: '127.0.0.1' } },
      'PLAINTEXT://127.0.0.1:9092',
      'PLAINTEXT://127.0.0.1:9092',
    ],
    [
      'port and advertised.port',
      { file: 'port=5\nadvertised.host.name=h\nadvertised.port=6' },
      'PLAINTEXT://localhost:5',
      'PLAINTEXT://h:6',
    ],
    [
      "an application's KAFKA_PORT",
      { environment: { KAFKA_PORT: '5' } },
      'PLAINTEXT://localhost:9092',
      'PLAINTEXT://localhost:9092',
    ],
    [
      "Kubernetes' KAFKA_PORT",
      { environment: { KAFKA_BROKER_ID: '1', KAFKA_PORT: 'tcp://kafka:5' } },
      'PLAINTEXT://localhost:9092',
      'PLAINTEXT://localhost:9092',
    ],
  ])('of %s', (_name, sources, listeners, advertised) => {
    expect(addressesOf(loadNodeConfig(sources))).toEqual([listeners, advertised]);
  });

  test('an advertised host that is not local causes a warning that names --host, unless that is given', () => {
    expect(notesOf(fromEnvironment(TWO_ADVERTISED))).toMatch(/--host 0\.0\.0\.0.*A:\/\/kafka:29092/);
    expect(notesOf(fromEnvironment(TWO_ADVERTISED, { listenerFlags: { host: '0.0.0.0' } }))).not.toContain('--host');
  });
});

describe("the images' variables", () => {
  test.each([
    [{ KAFKA_NUM_PARTITIONS: '1', KAFKA_CFG_NUM_PARTITIONS: '3' }, 'KAFKA_CFG_NUM_PARTITIONS'],
    [{ KAFKA_CFG_NUM_PARTITIONS: '3', KAFKA_NUM_PARTITIONS: '1' }, 'KAFKA_CFG_NUM_PARTITIONS'],
    [{ KAFKA_NUM_PARTITIONS: '1', KAFKA_num_partitions: '3' }, 'KAFKA_num_partitions'],
  ])('a warning names both of two variables that disagree: %j', (variables, winner) => {
    const config = fromEnvironment(variables);
    expect(config.number('num.partitions')).toBe(3);
    expect(notesOf(config)).toContain(`KAFKA_NUM_PARTITIONS is ignored, because ${winner} sets num.partitions too`);
  });

  test('two variables that agree cause no warning', () => {
    const config = fromEnvironment({ KAFKA_NUM_PARTITIONS: '3', KAFKA_CFG_NUM_PARTITIONS: '3' });
    expect(notesOf(config)).not.toContain('NUM_PARTITIONS');
  });

  test("Bitnami's spelling wins, and brings one replica for internal topics", () => {
    const config = fromEnvironment({ KAFKA_CFG_NUM_PARTITIONS: '3', KAFKA_NUM_PARTITIONS: '2' }, { file: KRAFT });
    expect([config.number('num.partitions'), config.number('offsets.topic.replication.factor')]).toEqual([3, 1]);
  });

  test.each([
    [{ KAFKA_CFG_LISTENERS: 'SASL_PLAINTEXT://127.0.0.1:9092' }, /uses SASL, but KAFKA_\w+ is not set/],
    [{ KAFKA_CFG_AUTHORIZER_CLASS_NAME: 'x.Y' }, /KAFKA_CFG_AUTHORIZER_CLASS_NAME: .*access rules/],
    [
      { KAFKA_CLIENT_USERS: 'me', KAFKA_CLIENT_PASSWORDS: 'secret' },
      /^SASL .*KAFKA_CLIENT_USERS, KAFKA_CLIENT_PASSWORDS(?!.*secret)/,
    ],
    [{ KAFKA_SSL_KEYSTORE_FILENAME: 'k.jks' }, /^TLS .*KAFKA_SSL_KEYSTORE_FILENAME/],
    [{ ALLOW_PLAINTEXT_LISTENER: 'no' }, /ALLOW_PLAINTEXT_LISTENER=no/],
  ])('that require security stop the start, even with --port: %j', (environment, message) => {
    expect(() => fromEnvironment(environment, { listenerFlags: { port: 0 } })).toThrow(message);
  });

  test('that require TLS keep it, even with --port', () => {
    const config = fromEnvironment(
      { KAFKA_ADVERTISED_LISTENERS: 'SSL://localhost:9093' },
      { listenerFlags: { port: 0 } },
    );
    expect(config.brokerListeners.map(({ securityProtocol }) => securityProtocol)).toEqual(['SSL']);
  });

  test('give topics, the cluster id and the log level', () => {
    const config = fromEnvironment({
      KAFKA_CREATE_TOPICS: 'orders:3:1, audit:1:1:compact',
      KAFKA_KRAFT_CLUSTER_ID: 'abc',
      KAFKA_LOG4J_ROOT_LOGLEVEL: 'WARN',
      KAFKA_JMX_PORT: '1',
    });
    expect(config).toMatchObject({ clusterId: 'abc', logLevel: 'WARN', notes: [] });
    expect(config.topics).toEqual([
      { name: 'orders', partitions: 3, replicationFactor: 1, configs: new Map() },
      { name: 'audit', partitions: 1, replicationFactor: 1, configs: new Map([['cleanup.policy', 'compact']]) },
    ]);
    const separated = fromEnvironment({
      KAFKA_CREATE_TOPICS: 'a:1:1:compact,delete;b:2:1',
      KAFKA_CREATE_TOPICS_SEPARATOR: ';',
    });
    expect(separated.topics.map(({ name }) => name)).toEqual(['a', 'b']);
  });

  test('in a file are refused, not dropped', () => {
    for (const line of [
      'KAFKA_LISTENERS=SSL://:1',
      'export KAFKA_LISTENERS=SSL://:1',
      '  - KAFKA_LISTENERS=SSL://:1',
    ]) {
      expect(() => loadNodeConfig({ file: named(line) })).toThrow(
        'my.properties line 1: This is an environment variable',
      );
    }
  });
});

describe('messages', () => {
  test('list every problem with its location', () => {
    const file = named(
      '# mine\nnum.partitions=many\nadvertised.listeners=localhost:9092\nlog.retention.ms=0\nlog.dirs=~/k',
    );
    const environment = { KAFKA_AUTO_CREATE_TOPICS_ENABLE: 'yes\x1b[2J', KAFKA_CREATE_TOPICS: 'a:b' };
    let lines: string[] = [];
    try {
      loadNodeConfig({ file, environment, isFormatted: nowhere });
    } catch (error) {
      lines = (error as Error).message.split('\n');
    }
    expect(lines).toEqual([
      'The configuration has 6 problems:',
      expect.stringContaining('KAFKA_CREATE_TOPICS has "a:b"'),
      expect.stringMatching(/line 5: .*~ is not expanded/),
      expect.stringMatching(/my.properties line 2: num.partitions cannot be "many"/),
      expect.stringMatching(/line 3: .*PLAINTEXT:\/\/ is missing/),
      expect.stringContaining('KAFKA_AUTO_CREATE_TOPICS_ENABLE: auto.create.topics.enable cannot be "yes\\u001b[2J"'),
      expect.stringMatching(/line 4: log.retention.ms is too low/),
    ]);
  });

  test.each<[NodeConfigSources, string]>([
    [{ overrides: new Map([['num.partition', '3']]) }, 'did you mean num.partitions?'],
    [{ file: 'retention.ms=1' }, 'did you mean log.retention.ms?'],
    [
      { environment: { KAFKA_CFG_NUM_PARTITION: '3' } },
      'KAFKA_CFG_NUM_PARTITION is not a broker setting and is ignored; did you mean KAFKA_CFG_NUM_PARTITIONS?',
    ],
    [{ environment: { KAFKA_METRIC_REPORTERS: 'io.vendor.Reporter' } }, 'KAFKA_METRIC_REPORTERS is ignored'],
    [{ file: KRAFT }, 'set offsets.topic.replication.factor=1'],
    [
      { file: KRAFT, environment: { KAFKA_PROCESS_ROLES: 'broker,controller' } },
      'set KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR=1',
    ],
  ])('spell a setting as the user did (%#)', (sources, warning) => {
    expect(notesOf(loadNodeConfig(sources))).toContain(warning);
  });

  test('list all that an incomplete KRaft configuration lacks, and misspelt names', () => {
    expect(() => fromEnvironment({ KAFKA_PROCESS_ROLES: 'broker,controller', KAFKA_NUM_PARTITON: '3' })).toThrow(
      /4 problems.*KAFKA_NODE_ID=1.*KAFKA_CONTROLLER_LISTENER_NAMES=.*controller.quorum.voters.*needs a controller listener.*did you mean KAFKA_NUM_PARTITIONS.*remove KAFKA_PROCESS_ROLES/s,
    );
  });

  test('name a Compose file as one', () => {
    expect(() => loadNodeConfig({ file: named('services:\n  kafka:\n    image: apache/kafka') })).toThrow(
      'This is a Compose file',
    );
  });

  test('show the listener that is not the inter-broker one', () => {
    const environment = { ...TWO_ADVERTISED, KAFKA_ADVERTISED_LISTENERS: 'A://localhost:1,B://localhost:2' };
    expect(fromEnvironment(environment).clientListenerName).toBe('B');
  });

  test('do not warn of replicas on one of several controllers', () => {
    expect(notesOf(loadNodeConfig({ file: `${KRAFT}controller.quorum.voters=1@a:1,2@b:1,3@c:1` }))).toBe('');
  });
});

describe('directories', () => {
  test.each([
    ['~/kafka', '~ is not expanded'],
    ['$' + '{HOME}/kafka', 'variables are not expanded'],
    ['"data"', 'quotes would be part of the name'],
    ['data # comment', 'a comment cannot follow a value'],
    ['C:\\tmp\\new', 'a backslash starts an escape'],
    ['C:\\kafka\\logs', 'a backslash starts an escape'],
  ])('%s is refused unless it is formatted', (path, cause) => {
    const file = named(`log.dirs=${path}`);
    expect(() => loadNodeConfig({ file, isFormatted: nowhere })).toThrow(cause);
    expect(loadNodeConfig({ file, isFormatted: () => true }).logDirs).toHaveLength(1);
  });

  test('log.dir counts, also if ./data has data', () => {
    const config = loadNodeConfig({
      overrides: new Map([['log.dir', 'mine']]),
      isFormatted: (path) => path === './data',
    });
    expect([config.logDirs, notesOf(config)]).toEqual([['mine'], '']);
  });
});

describe('a properties file', () => {
  const text = 'broker.id=7\r\nlog.dirs=caf\u00e9\r\n';
  const utf16 = (content: string) => Buffer.from(content, 'utf16le');

  test.each([
    ['UTF-8', Buffer.from(text), true],
    ['UTF-8 with a byte order mark', Buffer.from(`\ufeff${text}`), true],
    ['ISO-8859-1', Buffer.from(text, 'latin1'), false],
    ['ASCII with an escape', Buffer.from(text.replace('\u00e9', '\\u00e9')), false],
    ['UTF-16LE', utf16(`\ufeff${text}`), false],
    ['UTF-16BE', utf16(`\ufeff${text}`).swap16(), false],
  ])('is read in %s', (_name, bytes, warns) => {
    const config = loadNodeConfig({ file: named(bytes), isFormatted: nowhere });
    expect([config.nodeId, config.logDirs]).toEqual([7, ['caf\u00e9']]);
    expect(notesOf(config).includes('write log.dirs=caf\\u00e9')).toBe(warns);
  });

  test('that is not text, or has a broken escape, is named', () => {
    expect(() => loadNodeConfig({ file: named(utf16(text)) })).toThrow(
      'cannot read my.properties: it has a NUL character. Save it as UTF-8.',
    );
    expect(() => loadNodeConfig({ file: named('\nlog.dirs=C:\\users') })).toThrow(
      /my.properties.*Line 2.*forward slashes/,
    );
  });
});

describe('quotes and trailing comments', () => {
  test.each([
    'auto.create.topics.enable="false"',
    'listeners="PLAINTEXT://localhost:9092"',
    "controller.quorum.voters='1@localhost:9093'",
    'listener.security.protocol.map="PLAINTEXT:PLAINTEXT"',
    'inter.broker.listener.name=“PLAINTEXT”',
  ])('%s is refused with the cause', (line) => {
    expect(() => loadNodeConfig({ file: named(line) })).toThrow(/line 1: .*Quotes are part of the value/);
  });

  test('a comment after a listener is refused with the cause', () => {
    expect(() => loadNodeConfig({ file: 'listeners=PLAINTEXT://:9092 # mine' })).toThrow(/A comment cannot follow/);
  });

  test.each(['broker.rack="a"', 'broker.rack=a # the first'])('%s keeps its value, with a warning', (file) => {
    const config = loadNodeConfig({ file });
    expect(config.text('broker.rack')).toBe(file.slice('broker.rack='.length));
    expect(notesOf(config)).toContain('broker.rack is taken literally');
  });
});

test("Bitnami's variables make a node its own quorum only if they name no other controllers", () => {
  const node = {
    KAFKA_CFG_NODE_ID: '0',
    KAFKA_CFG_PROCESS_ROLES: 'controller,broker',
    KAFKA_CFG_LISTENERS: 'PLAINTEXT://:9092,CONTROLLER://:7',
  };
  expect(fromEnvironment(node).quorumBootstrapServers).toEqual([{ host: 'localhost', port: 7 }]);
  expect(fromEnvironment({ ...node, KAFKA_CFG_CONTROLLER_QUORUM_VOTERS: '0@a:7' }).quorumBootstrapServers).toEqual([]);
  expect(() => fromEnvironment({ ...node, KAFKA_INITIAL_CONTROLLERS: '0@a:7:x,1@b:7:y' })).toThrow(
    /bootstrap\.servers/,
  );
});

test("Bitnami's variables need no listeners for a combined node", () => {
  const config = fromEnvironment({
    KAFKA_CFG_NODE_ID: '0',
    KAFKA_CFG_PROCESS_ROLES: 'controller,broker',
    KAFKA_CFG_CONTROLLER_QUORUM_VOTERS: '0@kafka:9093',
  });
  expect(addressesOf(config)[0]).toBe('PLAINTEXT://localhost:9092,CONTROLLER://localhost:9093');
});
