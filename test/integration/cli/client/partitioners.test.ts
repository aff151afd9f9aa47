// Every way of writing a key can hash it as another client does.
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { crc32 } from 'node:zlib';
import { afterAll, beforeEach, expect, test } from 'vitest';
import { Broker, connect } from '../../../../src/index.ts';
import { clientCli } from '../../../support/clients/client-cli.ts';

const keys = Array.from({ length: 12 }, (_, n) => `key-${n}`);
const records = keys.map((key) => ({ key, value: 'v' }));
const topics = ['librdkafka', 'random'].map((name) => ({ name, records, partitioner: name }));
const broker = await Broker.start({ port: 0, ephemeral: true, topics, config: { 'num.partitions': 6 } });
const cli = clientCli('--bootstrap', broker.bootstrapServers);
const folder = mkdtempSync(join(tmpdir(), 'ottla-partitioners-'));
const placesIn = async (topic) =>
  new Set((await broker.records(topic)).map(({ key, partition }) => `${key} ${partition}`));
const AS_KCAT = new Set(keys.map((key) => `${key} ${crc32(key) % 6}`));
const ROUND_ROBIN = new Set(keys.map((key, index) => `${key} ${index % 6}`));
const atStartup = [await placesIn('librdkafka'), await placesIn('random')];
const tombstones = (...flags) => cli(['produce', 'librdkafka', '--tombstone', ...keys, ...flags]);

function configured(text) {
  writeFileSync(join(folder, 'kcat.conf'), text);
  return ['--command-config', join(folder, 'kcat.conf')];
}

beforeEach(() => broker.reset());
afterAll(async () => {
  rmSync(folder, { recursive: true });
  await broker.stop();
});

test('a seed has the same partitions at startup and after a reset', async () => {
  expect(atStartup).toEqual([AS_KCAT, ROUND_ROBIN]);
  expect([await placesIn('librdkafka'), await placesIn('random')]).toEqual(atStartup);
});

test('produce takes the partitioner over HTTP', async () => {
  const remote = await connect(broker.bootstrapServers);
  await remote.produce('hashed', records, { partitioner: 'consistent' });
  await remote.produce('spread', records, { partitioner: 'random' });
  expect([await placesIn('hashed'), await placesIn('spread')]).toEqual([AS_KCAT, ROUND_ROBIN]);
  await expect(remote.produce('hashed', records, { partitioner: 'saram' })).rejects.toThrow('sarama');
});

test.each([
  ['partitioner=fnv1a', ['--partitioner', 'librdkafka']],
  ['partitioner = consistent_random \r\n', []],
  ['topic.partitioner=consistent', []],
])('tombstones and copies follow %j and the flags %j', async (text, flags) => {
  const all = [...configured(text), ...flags];
  expect(await tombstones(...all)).toMatchObject({ exitCode: 0, stderr: '' });
  const { stdout } = await cli(['copy', 'librdkafka', 'copies', '--json', ...all]);
  expect(JSON.parse(stdout)).toEqual({ copied: 24, scanned: 24, failures: expect.anything() });
  expect([await placesIn('librdkafka'), await placesIn('copies')]).toEqual([AS_KCAT, AS_KCAT]);
});

test('a copy to a topic without keys uses java, and says if the source has another partitioner', async () => {
  const note = expect.stringContaining('partitioned as by librdkafka');
  const { stdout, stderr } = await cli('copy librdkafka copies --json');
  expect([JSON.parse(stdout).notes, stderr]).toEqual([[note], note]);
  expect(await placesIn('copies')).not.toEqual(AS_KCAT);
  await broker.createTopic('single', { partitions: 1 });
  expect(await broker.copyRecords('librdkafka', { to: 'single', max: 12 })).not.toHaveProperty('notes');
});

test('a partitioner that cannot be followed is never ignored silently', async () => {
  expect((await tombstones(...configured('partitioner=murmur'))).stderr).toMatch(/kcat\.conf.*murmur2/);
  expect(await broker.records('librdkafka')).toHaveLength(12);
  expect((await tombstones(...configured('partitioner.class=shop.ByRegion'))).stderr).toContain('partitioner.class');
  const start = (topic) => Broker.start({ port: 0, ephemeral: true, topics: [{ name: 'a', ...topic }] });
  await expect(start({ partitioner: 'saram', records })).rejects.toThrow('sarama');
  await expect(start({ partitioner: 'sarama' })).rejects.toThrow("only to its 'records'");
});
