// A copy keeps the order of each key, and reports what it could not copy.
import { afterAll, expect, it, onTestFinished, vi } from 'vitest';
import { Broker } from '../../../../src/index.ts';
import { CopyWriter } from '../../../../src/toolkit/client/copy/copy-writer.ts';
import { call } from '../../control-api/http/http-client.ts';
import { transactionalProducer } from '../browse/browser.ts';

const START = Date.now() - 600_000;
const kafka = await Broker.start({ port: 0, ephemeral: true });
afterAll(() => kafka.stop());
const many = (length, recordOf) => Array.from({ length }, (_, index) => recordOf(index));
const textsOf = async (topic) => (await kafka.records(topic)).map((record) => record.text()!.trim());
const step = (topic, cursor?) =>
  call(kafka.bootstrapServers, `POST /api/v1/topics/${topic}/copy`, {
    body: { to: `${topic}-copy`, stepMs: 0, cursor },
  });

async function finish(topic, cursor?) {
  const { json, status, text } = await step(topic, cursor);
  expect(status, text).toBe(200);
  return json.cursor === null ? json : finish(topic, json.cursor);
}

async function begin(topic) {
  await kafka.produce(
    topic,
    many(6000, (value) => ({ value })),
  );
  return (await step(topic)).json;
}

it('leaves every key on its last value after the source has gained a partition', async () => {
  await kafka.createTopic('grown', { partitions: 2 });
  await kafka.produce(
    'grown',
    many(100, (key) => ({ key, value: 'old', timestamp: START })),
  );
  await kafka.addPartitions('grown', { total: 3 });
  await kafka.produce(
    'grown',
    many(100, (key) => ({ key, value: 'new' })),
  );
  await kafka.createTopic('grown-copy', { partitions: 3 });
  expect(await kafka.copyRecords('grown', { to: 'grown-copy' })).not.toHaveProperty('notes');
  const last = new Map((await kafka.records('grown-copy')).map((record) => [String(record.key), record.text()]));
  expect([...last.values()]).toEqual(many(100, () => 'new'));
});

it.each(['none', 'gzip'])(
  'has the order of records() across fetches and steps, with compression %s',
  async (compression) => {
    const topic = `merged-${compression}`;
    await kafka.createTopic(topic, { partitions: 12 });
    // The partitions differ in size, and the timestamps repeat and go backwards.
    const records = many(7000, (n) => ({
      value: String(n).padEnd(1200),
      partition: (n * n) % 11,
      timestamp: START + (n >> 2) + ((n * 7) % 13),
    }));
    await kafka.produce(topic, records, { compression });
    expect(await finish(topic)).toMatchObject({ copied: 7000, scanned: 7000, notes: [] });
    const expected = await textsOf(topic);
    expect((await textsOf(`${topic}-copy`)).join()).toBe(expected.join());
    await kafka.copyRecords(topic, { to: `${topic}-oldest`, max: 20, keepPartitions: true, keepTimestamps: true });
    expect(await textsOf(`${topic}-oldest`)).toEqual(expected.slice(0, 20));
  },
);

it('reports the records that were deleted between two steps, or before the given start', async () => {
  const { cursor, copied } = await begin('emptied');
  await kafka.emptyTopic('emptied');
  expect(await finish('emptied', cursor)).toMatchObject({
    copied,
    notes: [expect.stringContaining(`${6000 - copied} offsets of partition 0 from offset ${copied}`)],
  });
  expect((await kafka.copyRecords('emptied', { to: 'other', startOffset: 10, endOffset: 15 })).notes).toEqual([
    expect.stringContaining('5 offsets of partition 0 from offset 10'),
  ]);
  expect(await kafka.copyRecords('emptied', { to: 'other' })).not.toHaveProperty('notes');
});

it('refuses to continue in a topic that was created again', async () => {
  const { cursor, copied } = await begin('replaced');
  await kafka.deleteTopic('replaced');
  await kafka.produce(
    'replaced',
    many(6000, () => ({ value: 'unrelated' })),
  );
  expect(await step('replaced', cursor)).toMatchObject({ status: 404, text: expect.stringContaining('created again') });
  expect(await kafka.records('replaced-copy')).toHaveLength(copied);
});

it('reports an open transaction only if it hides a part of the range', async () => {
  await kafka.createTopic('open', { partitions: 2 });
  await kafka.produce('open', [{ value: 'before' }]);
  const transaction = await (await transactionalProducer(kafka.bootstrapServers, 'open')).transaction();
  await transaction.send({ topic: 'open', messages: [{ value: 'open', partition: 0 }] });
  await kafka.produce('open', [{ value: 'after' }]);
  const copy = (options?) => kafka.copyRecords('open', { to: 'open-copy', ...options });
  expect(await copy()).toMatchObject({
    copied: 1,
    notes: [expect.stringMatching(/open transaction.*partition 0 from offset 1/)],
  });
  expect(await copy({ endOffset: 1 })).not.toHaveProperty('notes');
  expect(await copy({ partition: 1 })).not.toHaveProperty('notes');
  await transaction.abort();
  expect(await copy()).toEqual({ copied: 2, scanned: 4, failures: expect.anything() });
});

it.each([1, 2])('keeps no aborted records in memory while it collects a write from %d partitions', async (count) => {
  const topic = `aborted-${count}`;
  await kafka.createTopic(topic, { partitions: count });
  await kafka.createTopic(`${topic}-copy`, { partitions: 3 });
  const producer = await transactionalProducer(kafka.bootstrapServers, topic);
  for (let index = 0; index < 12; index++) {
    const partition = index % count;
    const transaction = await producer.transaction();
    await transaction.send({ topic, messages: [{ value: Buffer.alloc(600_000), partition }] });
    await transaction.abort();
    await kafka.produce(topic, [{ value: 'committed', partition }]);
  }
  const write = vi.spyOn(CopyWriter.prototype, 'write');
  onTestFinished(() => write.mockRestore());
  expect(await kafka.copyRecords(topic, { to: `${topic}-copy` })).toMatchObject({ copied: 12 });
  for (const [records] of write.mock.calls) {
    const held = [...new Set(records.map(({ value }) => value!.buffer))];
    expect(held.reduce((sum, { byteLength }) => sum + byteLength, 0)).toBeLessThan(2_000_000);
  }
});

it('gives a new target the partitions that it must keep, unless the broker creates no topics', async () => {
  const topic = { name: 'wide', partitions: 4, records: [{ value: 1, partition: 2 }] };
  const options = { to: 'wide-copy', keepPartitions: true };
  await kafka.createTopic('wide', { partitions: 4 });
  await kafka.produce('wide', topic.records);
  await kafka.copyRecords('wide', options);
  expect(await kafka.topic('wide-copy')).toMatchObject({ partitionCount: 4 });
  expect(await kafka.records('wide-copy')).toMatchObject([{ partition: 2 }]);

  const config = { 'auto.create.topics.enable': false };
  const strict = await Broker.start({ port: 0, ephemeral: true, topics: [topic], config });
  onTestFinished(() => strict.stop());
  await expect(strict.copyRecords('wide', options)).rejects.toThrow('create the topic first');
});
