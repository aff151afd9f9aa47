// Runs unmodified Kafka Connect 4.3.1 and MirrorMaker. A worker with exactly-once sources is killed while it is working, and records and
// groups are mirrored between Apache Kafka and Ottla in both directions. Every connection to Ottla uses SASL_SSL.

import { appendFileSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, describe, expect, test } from 'vitest';
import { type RunningBroker, startApacheKafka, startTested } from '../../support/clusters/brokers.ts';
import { javaSecurity, propertiesText, securedNodeSettings } from '../../support/clusters/secured.ts';
import { freePort, type RunningProcess, startProcess, temporaryFolder } from '../../support/processes.ts';
import {
  type JavaToolchain,
  javaArguments,
  prepareJava,
  previousRelease,
  suiteTitle,
  toolsOf,
} from '../../support/toolchain.ts';
import { ToolHost, type ToolName } from './tool-host.ts';

const toolchain = await prepareJava();
const HEAP = '256m';
/** Long enough for a JVM to start, and to wait for other JVMs, on a busy machine. */
const WAIT_MS = 90_000;
const security = await javaSecurity('admin');

function securityWith(...prefixes: readonly string[]): Record<string, string> {
  const entries = Object.entries(security);
  return Object.fromEntries(prefixes.flatMap((prefix) => entries.map(([name, value]) => [`${prefix}${name}`, value])));
}

describe.skipIf(toolchain.kind === 'missing')(suiteTitle('Kafka Connect 4.3.1', toolchain), () => {
  const folder = temporaryFolder('connect');
  const securityPath = join(folder.path, 'client.properties');
  let ottla: RunningBroker;
  let tools: ToolHost;
  /** The file connectors and MirrorMaker are not published for 4.4.0. */
  let connect: JavaToolchain;
  let running: RunningProcess | null = null;

  beforeAll(async () => {
    tools = new ToolHost(toolsOf(toolchain));
    connect = await previousRelease(toolsOf(toolchain));
    writeFileSync(securityPath, propertiesText(security));
    ottla = await startTested({
      properties: {
        ...(await securedNodeSettings()),
        'group.min.session.timeout.ms': '500',
        'transaction.abort.timed.out.transaction.cleanup.interval.ms': '500',
      },
    });
  });

  afterEach(async ({ task }) => {
    if (task.result?.state === 'fail') console.error(running?.output(), ottla.output());
    await running?.stop('SIGKILL');
    running = null;
  });

  afterAll(async () => {
    await tools?.stop();
    await ottla?.remove();
    folder.remove();
  });

  function start(mainClass: string, properties: Readonly<Record<string, string>>): void {
    const path = join(folder.path, 'connect.properties');
    writeFileSync(path, propertiesText(properties));
    running = startProcess('java', javaArguments(connect, HEAP, mainClass, [path]));
  }

  function connectionTo(broker: RunningBroker): string[] {
    return ['--bootstrap-server', broker.bootstrap, ...(broker === ottla ? ['--command-config', securityPath] : [])];
  }

  async function output(broker: RunningBroker, tool: ToolName, ...args: string[]): Promise<string> {
    const { stdout } = await tools.run(tool, [...connectionTo(broker), ...args], { timeoutMs: WAIT_MS });
    return stdout;
  }

  /** The first `count` committed records of a topic with one partition, as the official consumer prints them. */
  function recordsOf(broker: RunningBroker, topic: string, count: number, ...args: string[]): Promise<string> {
    const options = ['--from-beginning', '--isolation-level', 'read_committed', '--max-messages', String(count)];
    return output(broker, 'kafka-console-consumer', '--topic', topic, ...options, ...args);
  }

  test('writes each line of a file to the topic exactly once, even though the worker is killed', {
    timeout: 240_000,
  }, async () => {
    const [source, sink] = [join(folder.path, 'source.txt'), join(folder.path, 'sink.txt')];
    const lines: string[] = [];
    const append = (count: number): void => {
      const more = Array.from({ length: count }, (_, index) => `line ${lines.length + index}`);
      lines.push(...more);
      appendFileSync(source, more.map((line) => `${line}\n`).join(''));
    };
    const restPort = await freePort();
    const startWorker = (): void =>
      start('org.apache.kafka.connect.cli.ConnectDistributed', {
        'bootstrap.servers': ottla.bootstrap,
        ...securityWith('', 'admin.', 'producer.', 'consumer.'),
        'group.id': 'connect',
        'key.converter': 'org.apache.kafka.connect.storage.StringConverter',
        'value.converter': 'org.apache.kafka.connect.storage.StringConverter',
        'config.storage.topic': 'connect-configs',
        'config.storage.replication.factor': '1',
        'offset.storage.topic': 'connect-offsets',
        'offset.storage.replication.factor': '1',
        'offset.storage.partitions': '1',
        'status.storage.topic': 'connect-status',
        'status.storage.replication.factor': '1',
        'status.storage.partitions': '1',
        'exactly.once.source.support': 'enabled',
        'offset.flush.interval.ms': '500',
        'session.timeout.ms': '3000',
        'heartbeat.interval.ms': '300',
        'scheduled.rebalance.max.delay.ms': '0',
        'plugin.discovery': 'service_load',
        listeners: `http://127.0.0.1:${restPort}`,
      });
    const configure = async (name: string, config: Readonly<Record<string, string>>): Promise<number> => {
      const body = JSON.stringify({ 'tasks.max': '1', ...config });
      const headers = { 'content-type': 'application/json' };
      const url = `http://127.0.0.1:${restPort}/connectors/${name}/config`;
      return fetch(url, { method: 'PUT', headers, body }).then(
        ({ status }) => status,
        () => 0,
      );
    };
    const sunk = (): string[] => {
      try {
        return readFileSync(sink, 'utf8').split('\n').slice(0, -1);
      } catch {
        return [];
      }
    };

    append(1000);
    startWorker();
    const fromFile = {
      'connector.class': 'org.apache.kafka.connect.file.FileStreamSourceConnector',
      'exactly.once.support': 'required',
      // The next worker first reads the offsets topic to its end, so it waits for the transaction that the killed worker left open.
      'producer.override.transaction.timeout.ms': '10000',
      'topic.creation.default.partitions': '1',
      'topic.creation.default.replication.factor': '1',
      file: source,
      topic: 'lines',
      'batch.size': '50',
    };
    const created = 201;
    await expect.poll(() => configure('source', fromFile), { timeout: WAIT_MS }).toBe(created);
    const toFile = {
      'connector.class': 'org.apache.kafka.connect.file.FileStreamSinkConnector',
      'consumer.override.isolation.level': 'read_committed',
      'consumer.override.auto.offset.reset': 'earliest',
      'consumer.override.session.timeout.ms': '3000',
      'consumer.override.heartbeat.interval.ms': '300',
      file: sink,
      topics: 'lines',
    };
    await expect.poll(() => configure('sink', toFile), { timeout: WAIT_MS }).toBe(created);
    await expect.poll(() => sunk().length, { timeout: WAIT_MS }).toBeGreaterThan(0);
    append(20_000);
    await expect.poll(() => sunk().length, { timeout: WAIT_MS, interval: 5 }).toBeGreaterThan(1000);
    await running!.stop('SIGKILL');
    append(1000);
    startWorker();
    // A sink may rewrite records that it had not committed.
    const distinct = (): number => new Set(sunk()).size;
    // The limit applies to a stall, because some 400 transactions can take longer than that on a busy machine.
    for (let count = distinct(); count < lines.length; count = distinct()) {
      await expect.poll(distinct, { timeout: WAIT_MS, interval: 500 }).toBeGreaterThan(count);
    }
    expect(distinct()).toBe(lines.length);
    expect(await recordsOf(ottla, 'lines', lines.length)).toBe(lines.map((line) => `${line}\n`).join(''));
  });

  test('MirrorMaker replicates records and groups from Apache Kafka to Ottla, and back', {
    timeout: 240_000,
  }, async () => {
    const apache = await startApacheKafka(toolsOf(toolchain));
    try {
      const sides = { apache, ottla } as const;
      const values = Array.from({ length: 50 }, (_, index) => `value ${index}`);
      for (const [name, broker] of Object.entries(sides)) {
        await output(broker, 'kafka-topics', '--create', '--topic', 'orders', '--config', 'retention.ms=86400000');
        const producer = [...connectionTo(broker), '--topic', 'orders'];
        const keyed = ['--reader-property', 'parse.key=true', '--reader-property', 'parse.headers=true'];
        const stdin = values.map((value, index) => `from:${name}\tkey ${index}\t${value}\n`).join('');
        const { exitCode, stderr } = await tools.run('kafka-console-producer', [...producer, ...keyed], { stdin });
        expect(exitCode, stderr).toBe(0);
        const consumed = ['--group', 'readers', '--from-beginning', '--max-messages', String(values.length)];
        await output(broker, 'kafka-console-consumer', '--topic', 'orders', ...consumed);
      }
      const each = (names: Readonly<Record<string, string>>): Record<string, string> =>
        Object.fromEntries(
          ['apache->ottla', 'ottla->apache'].flatMap((flow) =>
            Object.entries(names).map(([name, value]) => [`${flow}.${name}`, value]),
          ),
        );
      start('org.apache.kafka.connect.mirror.MirrorMaker', {
        clusters: 'apache,ottla',
        'apache.bootstrap.servers': apache.bootstrap,
        'ottla.bootstrap.servers': ottla.bootstrap,
        ...securityWith('ottla.'),
        ...each({ enabled: 'true', topics: 'orders', groups: 'readers' }),
        'sync.group.offsets.enabled': 'true',
        'sync.group.offsets.interval.seconds': '1',
        'emit.checkpoints.interval.seconds': '1',
        'refresh.groups.interval.seconds': '1',
        'offset.lag.max': '0',
        // MirrorMaker and each cluster's worker read this setting separately, and scan the whole class path without it.
        'plugin.discovery': 'service_load',
        'apache.plugin.discovery': 'service_load',
        'ottla.plugin.discovery': 'service_load',
        ...Object.fromEntries(
          ['', 'checkpoints.topic.', 'heartbeats.topic.', 'offset-syncs.topic.', 'offset.storage.']
            .concat('status.storage.', 'config.storage.')
            .map((prefix) => [`${prefix}replication.factor`, '1']),
        ),
      });
      const shown = ['timestamp', 'headers', 'key'].flatMap((part) => ['--formatter-property', `print.${part}=true`]);
      for (const [from, to] of [
        ['apache', 'ottla'],
        ['ottla', 'apache'],
      ] as const) {
        const mirrored = `${from}.orders`;
        const original = await recordsOf(sides[from], 'orders', values.length, ...shown);
        expect(original).toContain(`from:${from}\tkey 49\tvalue 49\n`);
        const endOffset = () => output(sides[to], 'kafka-get-offsets', '--topic', mirrored);
        await expect.poll(endOffset, { timeout: WAIT_MS }).toBe(`${mirrored}:0:${values.length}\n`);
        expect(await recordsOf(sides[to], mirrored, values.length, ...shown)).toBe(original);
        const config = await output(sides[to], 'kafka-topics', '--describe', '--topic', mirrored);
        expect(config).toContain('retention.ms=86400000');
        const group = () => output(sides[to], 'kafka-consumer-groups', '--describe', '--group', 'readers');
        await expect.poll(group, { timeout: WAIT_MS }).toMatch(new RegExp(`${mirrored} +0 +${values.length} `));
      }
      expect(running!.output()).not.toMatch(/ERROR|plugin\.discovery/);
    } finally {
      await apache.remove();
    }
  });
});
