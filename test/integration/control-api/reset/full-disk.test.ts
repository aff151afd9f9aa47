import { readdirSync, statSync } from 'node:fs';
import { expect, it, onTestFinished, vi } from 'vitest';
import { Broker } from '../../../../src/index.ts';
import { NodeFileSystem } from '../../../../src/io/node-file-system.ts';
import { buildBatch } from '../../../../src/wire/records/records.ts';
import { errorOf } from '../../../support/clients/plain-client.ts';
import { temporaryFolder } from '../../../support/processes.ts';
import { until } from '../../../support/until.ts';
import { CONFIG, clientOf, read, write } from './clients.ts';

const totalBytes = 4 * 2 ** 20;
const LARGE = 'x'.repeat(500_000);

/** Gives each log directory a small volume of its own. */
function smallDisk() {
  const folder = temporaryFolder('reset');
  const volume = vi.spyOn(NodeFileSystem.prototype, 'volumeSize').mockImplementation((path) => {
    const names = readdirSync(path, { recursive: true }).filter((name) => name.includes('.log'));
    const sizes = names.map((name) => statSync(`${path}/${name}`, { throwIfNoEntry: false })?.size ?? 0);
    const freeBytes = sizes.reduce((free, size) => free - size, totalBytes);
    return { totalBytes, freeBytes, usableBytes: freeBytes };
  });
  onTestFinished(() => {
    volume.mockRestore();
    folder.remove();
  });
  return { dataDir: folder.path, config: { ...CONFIG, 'ottla.reset.enable': true } };
}

/**
 * Segments roll by size, before the broker's timer would roll them early. Each segment's memory is rounded up to pages,
 * so the number of records that fit would otherwise depend on when that timer fires.
 */
const smallMemory = () => ({
  ephemeral: true,
  config: { ...CONFIG, 'ottla.ephemeral.max.bytes': 4 * totalBytes, 'log.segment.bytes': 2 * totalBytes },
});

it.each([
  ['disk', 1, smallDisk],
  ['disk', 3, smallDisk],
  ['memory', 1, smallMemory],
])('frees the full %s of %i brokers at once', async (_, brokers, storage) => {
  const kafka = await Broker.start({ brokers, port: 0, topics: [{ name: 'orders', replicas: brokers }], ...storage() });
  onTestFinished(() => kafka.stop());
  const client = await clientOf(kafka.bootstrapServers.split(',')[kafka.leaderOf('orders')! - 1]!);
  const batch = buildBatch({ nowMs: Date.now(), records: [{ key: null, value: Buffer.from(LARGE) }] });
  const fill = async () => {
    let count = 0;
    while (count < 50 && errorOf(await client.produce('orders', batch)) === 'NONE') count++;
    expect(count).toBeLessThan(50);
    return count;
  };
  await write(kafka, 'orders', LARGE);
  const snapshot = await kafka.snapshot();
  const capacity = await fill();
  await kafka.reset(snapshot);
  expect(await read(kafka, 'orders')).toHaveLength(1);
  expect(await fill()).toBeGreaterThanOrEqual(capacity - 1);
  await kafka.reset();
  expect(await fill()).toBeGreaterThanOrEqual(capacity);
  await kafka.reset(snapshot);
  await kafka.kill(1);
  await kafka.restart(1);
  expect(await read(kafka, 'orders')).toHaveLength(1);
});

async function fullOfMemory(brokers: number) {
  const config = { ...CONFIG, 'ottla.ephemeral.max.bytes': totalBytes };
  const topics = [{ name: 'orders', replicas: brokers }];
  const kafka = await Broker.start({ brokers, port: 0, ephemeral: true, topics, config });
  onTestFinished(() => kafka.stop());
  const register = (subject) => kafka.registerSchema(subject, { type: 'AVRO', schema: '"string"' });
  await register('first');
  const snapshot = await kafka.snapshot();
  await register('second');
  const client = await clientOf(kafka.bootstrapServers.split(',')[kafka.leaderOf('orders')! - 1]!);
  const batch = buildBatch({ nowMs: Date.now(), records: [{ key: null, value: Buffer.from(LARGE) }] });
  await until(async () => errorOf(await client.produce('orders', batch)) === 'KAFKA_STORAGE_ERROR');
  await expect(register('third')).rejects.toThrow('memory limit');
  return { kafka, snapshot, register };
}

it.each([
  ['a reset of the schemas', 1, (kafka) => kafka.reset({ schemas: true })],
  ['a reset of the schemas', 3, (kafka) => kafka.reset({ schemas: true })],
  ['a reset to a snapshot', 1, (kafka, snapshot) => kafka.reset(snapshot, { schemas: true, deleteTopics: true })],
  ['deleting the topic', 1, (kafka) => kafka.deleteTopic('orders')],
  ['trimming the topic', 1, (kafka) => kafka.trimTopic('orders', { to: 'latest' })],
  ['trimming the topic', 3, (kafka) => kafka.trimTopic('orders', { to: 'latest' })],
  ['a lower retention.bytes', 1, (kafka) => kafka.setTopicConfigs('orders', { 'retention.bytes': '0' })],
  ['advancing the time', 1, (kafka) => kafka.advance('8d')],
])('%s frees the full memory of %i brokers', async (_, brokers, free) => {
  const { kafka, snapshot, register } = await fullOfMemory(brokers);
  await free(kafka, snapshot);
  await until(() => register('third').catch(() => false));
});

it('removes subjects even if the memory stays full', async () => {
  const { kafka } = await fullOfMemory(1);
  await kafka.deleteSubject('second');
  expect(await kafka.schemas()).toHaveLength(1);
  await kafka.reset({ schemas: true, keepTopics: ['orders'] });
  expect(await kafka.schemas()).toEqual([]);
});
