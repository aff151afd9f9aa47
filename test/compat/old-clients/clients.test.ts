// Real clients that need the request versions and message formats that Apache Kafka 4.0 removed.
import { Kafka, logLevel, Partitioners } from 'kafkajs';
import { describe, expect, onTestFinished, test } from 'vitest';
import { Broker } from '../../../src/index.ts';
import { startOttla } from '../../support/clusters/brokers.ts';
import { runOrThrow } from '../../support/processes.ts';
import { suiteTitle, toolsOf } from '../../support/toolchain.ts';
import { preparePrograms } from './programs.ts';

const programs = await preparePrograms();
const COUNT = 30;
const CODECS = ['none', 'gzip', 'snappy', 'lz4'];
const GROUPS = { groups: 'readers', state: 'Empty' };
const CLIENTS = [
  {
    name: 'kafka-node 5',
    codecs: ['none', 'gzip', 'snappy'],
    facts: { ...GROUPS, retention: '86400000' },
    topics: ['created:2', 'doomed:1'],
  },
  { name: 'Java 0.10.2', codecs: CODECS, facts: {}, topics: ['doomed:1'] },
  { name: 'Java 1.1', codecs: CODECS, facts: { retention: '86400000', stored: 'true' }, topics: ['created:2'] },
  { name: 'sarama as 0.10.2', codecs: CODECS, facts: GROUPS, topics: ['created:2'] },
  { name: 'kafka-python as 0.10.0', codecs: CODECS, facts: GROUPS, topics: ['created:2'] },
  // This one uses message format v0, with the incorrect LZ4 checksum. Its release had no SaslHandshake.
  { name: 'kafka-python as 0.9', codecs: CODECS, facts: {}, topics: ['doomed:1'], lacksSasl: true },
];

async function runClient(name, bootstrap, args, env = {}) {
  const [command, ...first] = toolsOf(programs)[name];
  const options = { env: { ...process.env, ...env }, timeoutMs: 60_000 };
  return (await runOrThrow(command, [...first, bootstrap, ...args.map(String)], options)).split('\n').slice(0, -1);
}

async function started(options = {}) {
  const kafka = await Broker.start({ ephemeral: true, port: 0, ...options });
  onTestFinished(() => kafka.stop());
  return kafka;
}

const keysOf = (codecs) => codecs.flatMap((codec) => Array.from({ length: COUNT }, (_, index) => `${codec}-${index}`));
const linesOf = (records) =>
  records.map(({ partition, offset, key, value }) => `${partition} ${offset} ${key} ${value}`);

async function transactionalProducer(kafka) {
  const client = new Kafka({ brokers: [kafka.bootstrapServers], logLevel: logLevel.NOTHING });
  const producer = client.producer({ transactionalId: 'tx', createPartitioner: Partitioners.DefaultPartitioner });
  await producer.connect();
  onTestFinished(() => producer.disconnect());
  return producer;
}

describe.skipIf(programs.kind === 'missing')(suiteTitle('old clients', programs), () => {
  describe.each(CLIENTS)('$name', ({ name, codecs, facts, topics, lacksSasl }) => {
    test('produces with every codec, consumes in a group and administers a cluster', async () => {
      const kafka = await started({ brokers: 3 });
      const client = (...args) => runClient(name, kafka.bootstrapServers, args);
      await kafka.createTopic('orders', {
        partitions: 3,
        replicas: 3,
        configs: { 'retention.ms': '86400000' },
      });
      await kafka.createTopic('doomed', { partitions: 1 });

      await client('produce', 'orders', codecs, COUNT);
      const stored = await kafka.records('orders');
      const expected = keysOf(codecs).map((key) => `${key} ${key.repeat(20)}`);
      expect(stored.map(({ key, value }) => `${key} ${value}`).sort()).toEqual(expected.sort());
      expect((await client('consume', 'orders', 'readers', stored.length)).sort()).toEqual(linesOf(stored).sort());

      const [{ offset }] = await kafka.produce('orders', [
        { partition: 0, key: 'new', value: 'v', headers: { h: '1' } },
      ]);
      expect(await client('consume', 'orders', 'readers', 1)).toEqual([`0 ${offset} new v`]);

      const printed = Object.fromEntries((await client('admin', 'orders', 'readers')).map((line) => line.split(' ')));
      const end = String(offset + 1);
      expect(printed).toEqual({ partitions: '3', first: '0', end, committed: end, ...facts });
      const listed = async () => (await kafka.topics()).map((topic) => `${topic.name}:${topic.partitionCount}`);
      await expect.poll(listed, { timeout: 30_000 }).toEqual([...topics, 'orders:3']);
      expect(await kafka.events({ kind: 'old-client', clientId: 'old' })).not.toEqual([]);
    });

    test('reads a compacted topic that a current client wrote in transactions', async () => {
      const kafka = await started();
      const configs = {
        'cleanup.policy': 'compact',
        'delete.retention.ms': '8640000000',
        'min.cleanable.dirty.ratio': '0',
      };
      await kafka.createTopic('state', { partitions: 1, configs });
      const producer = await transactionalProducer(kafka);
      const write = async (end, ...keys) => {
        const transaction = await producer.transaction();
        await transaction.send({
          topic: 'state',
          messages: keys.map((key) => ({ key, value: key === 'gone' ? null : end })),
        });
        await transaction[end]();
      };
      for (const codec of codecs) {
        await kafka.setTopicConfigs('state', { 'compression.type': codec === 'none' ? 'uncompressed' : codec });
        await write('commit', 'a', `${codec}-1`, 'b', `${codec}-2`, 'gone');
        await write('abort', 'a');
      }
      await kafka.advance('8d');
      await kafka.produce('state', [{ key: 'last', value: 'v' }]);

      const stored = await kafka.records('state', { isolation: 'read_uncommitted' });
      expect(stored).toHaveLength(2 * codecs.length + 4);
      const lines = await runClient(name, kafka.bootstrapServers, ['consume', 'state', 'readers', stored.length]);
      // kafka-node ignores the offsets inside a compressed message, and counts back from the last one.
      const compared = (line) => (name === 'kafka-node 5' ? line.replace(/ \d+/, '') : line);
      expect(lines.map(compared).sort()).toEqual(linesOf(stored).map(compared).sort());
    });

    if (lacksSasl) return;
    test('logs in with SASL PLAIN', async () => {
      const kafka = await started({ users: [{ username: 'alice', password: 'secret' }] });
      await kafka.createTopic('orders');
      await runClient(name, kafka.bootstrapServers, ['produce', 'orders', 'gzip', COUNT], { ALICE_PASSWORD: 'secret' });
      expect(await kafka.records('orders')).toHaveLength(COUNT);
    });
  });

  test('old records and committed offsets survive kill -9', async () => {
    const broker = await startOttla({ properties: { 'ottla.old.clients.enable': 'true', 'num.partitions': '1' } });
    onTestFinished(() => broker.remove());
    const keysRead = async (name, group, count) =>
      (await runClient(name, broker.bootstrap, ['consume', 'orders', group, count])).map((line) => line.split(' ')[2]);
    await runClient('kafka-python as 0.9', broker.bootstrap, ['produce', 'orders', 'lz4', COUNT]);
    expect(await keysRead('sarama as 0.10.2', 'readers', COUNT)).toEqual(keysOf(['lz4']));
    await runClient('kafka-node 5', broker.bootstrap, ['produce', 'orders', 'snappy', COUNT]);
    await broker.kill();
    await broker.restart();
    expect(await keysRead('Java 0.10.2', 'readers', COUNT)).toEqual(keysOf(['snappy']));
    expect(await keysRead('Java 1.1', 'others', 2 * COUNT)).toEqual(keysOf(['lz4', 'snappy']));
  });
});
