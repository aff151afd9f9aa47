import { afterAll, beforeAll, expect, it } from 'vitest';
import { Broker, type Cluster } from '../../../../src/index.ts';
import { startTestkit } from '../../../support/clusters/front-ends.ts';
import { call } from '../../control-api/http/http-client.ts';
import { transactionalProducer } from '../browse/browser.ts';

const START = Date.now() - 60_000;
let kafka: Cluster;
const address = () => kafka.bootstrapServers.split(',')[0]!;
const textsOf = async (topic) => (await kafka.records(topic)).map((record) => record.text());
const numbersOf = async (topic) => (await textsOf(topic)).sort().join('');

beforeAll(async () => {
  kafka = await Broker.start({ brokers: 3, port: 0, ephemeral: true, topics: [{ name: 'numbers', partitions: 2 }] });
  await kafka.produce(
    'numbers',
    [0, 1, 2, 3, 4, 5].map((value) => ({ key: 'k', value, partition: value % 2, timestamp: START + value })),
  );
});
afterAll(() => kafka.stop());

it('keeps the bytes of keys, values and headers, and gives each copy the current time', async () => {
  const headers = [
    ['a', Buffer.from([255])],
    ['a', null],
  ];
  await kafka.produce('bytes', [{ key: Buffer.from([254]), value: null, headers, timestamp: START }]);
  expect(await kafka.copyRecords('bytes', { to: 'bytes-copy' })).toEqual({
    copied: 1,
    scanned: 1,
    failures: { count: 0, reasons: [] },
  });
  const [copy] = await kafka.records('bytes-copy');
  expect(copy).toMatchObject({ key: Buffer.from([254]), value: null, rawHeaders: headers });
  expect(copy!.timestamp).toBeGreaterThanOrEqual(START + 60_000);
});

it.each([
  [{ filter: 'value > 2' }, '345'],
  [{ search: '4' }, '4'],
  [{ partition: 1, max: 2 }, '13'],
  [{ startOffset: 1, endOffset: 2 }, '23'],
  [{ since: new Date(START + 1), until: START + 4 }, '123'],
])('copies range %#, and counts it in a dry run', async (range, expected) => {
  const to = `range-${expected}`;
  expect((await kafka.copyRecords('numbers', { to, ...range, dryRun: true })).copied).toBe(expected.length);
  await expect(kafka.topic(to)).rejects.toMatchObject({ code: 'OTTLA_NOT_FOUND' });
  await kafka.copyRecords('numbers', { to, ...range });
  expect(await numbersOf(to)).toBe(expected);
});

it('gives "now" the time of the dry run whose start it continues', async () => {
  const step = async (fields) =>
    (await call(address(), 'POST /api/v1/topics/aging/copy', { body: { to: 'aged', filter: 'time < now', ...fields } }))
      .json;
  const timestamp = Date.now() + 3000;
  await kafka.produce('aging', [
    { value: 'old', timestamp: START },
    { value: 'new', timestamp },
  ]);
  const { copied, startCursor: cursor } = await step({ dryRun: true });
  await expect.poll(Date.now, { timeout: 10_000 }).toBeGreaterThan(timestamp);
  expect([copied, (await step({ cursor })).copied]).toEqual([1, 1]);
});

it('keeps partitions and timestamps on request, and writes nothing if partitions are missing', async () => {
  const options = { to: 'exact', keepPartitions: true, keepTimestamps: true };
  await kafka.createTopic('exact', { partitions: 1 });
  await expect(kafka.copyRecords('numbers', options)).rejects.toThrow(
    /has 1 partition, but keeping the partitions needs 2/,
  );
  await expect(kafka.copyRecords('numbers', { ...options, dryRun: true })).rejects.toThrow(/needs 2/);
  await kafka.addPartitions('exact', { total: 2 });
  await kafka.copyRecords('numbers', options);
  const contentOf = async (name) => (await kafka.records(name)).map(({ topic, ...content }) => content);
  expect(await contentOf('exact')).toEqual(await contentOf('numbers'));
});

it('omits aborted and open transactions', async () => {
  await kafka.createTopic('transactional');
  const producer = await transactionalProducer(address(), 'copy');
  for (const value of ['commit', 'abort', 'open']) {
    const transaction = await producer.transaction();
    await transaction.send({ topic: 'transactional', messages: [{ value }] });
    await transaction[value]?.();
  }
  await kafka.copyRecords('transactional', { to: 'committed' });
  expect(await textsOf('committed')).toEqual(['commit']);
});

it('copies a record that fits only when it is compressed', async () => {
  await kafka.produce('large', [{ value: 'x'.repeat(3_000_000) }], { compression: 'gzip' });
  await kafka.copyRecords('large', { to: 'large-copy' });
  expect((await textsOf('large-copy'))[0]).toHaveLength(3_000_000);
});

it('says where to continue after a record that the target refuses', async () => {
  await kafka.createTopic('compacted', { configs: { 'cleanup.policy': 'compact' } });
  await kafka.produce(
    'mixed',
    Array.from({ length: 5001 }, (_, value) => ({ key: value < 5000 ? value : null, value })),
  );
  await expect(kafka.copyRecords('mixed', { to: 'compacted' })).rejects.toThrow(
    /offset 5000 of partition 0.*copied 5000 records\. Still to copy: partition 0 from offset 5000/i,
  );
});

it('names the offset of every partition that is left', async () => {
  await kafka.createTopic('wide', { partitions: 12 });
  await kafka.createTopic('wide-copy', { configs: { 'cleanup.policy': 'compact' } });
  const recordOf = (_, index) => ({ key: index < 5000 ? index : null, value: '', partition: index % 12 });
  await kafka.produce(
    'wide',
    Array.from({ length: 5012 }, recordOf).map((record, index) => ({ ...record, timestamp: START + index })),
  );
  const { message } = await kafka.copyRecords('wide', { to: 'wide-copy' }).catch((error) => error);
  expect(message.match(/partition \d+ from offset \d+/g)).toHaveLength(12);
});

it.each([
  ['keyless', { 'cleanup.policy': 'compact' }, /needs a key/],
  ['small', { 'max.message.bytes': 70 }, /max.message.bytes/],
  ['recent', { 'message.timestamp.before.max.ms': 1000 }, /timestamp/i],
  ['validated', { 'confluent.value.schema.validation': true }, /no schema id/],
])('foresees in a dry run that the target refuses a record: %s', async (to, configs, message) => {
  await kafka.createTopic(to, { configs });
  await kafka.produce(`for-${to}`, [{ value: 'a value of some length', timestamp: START }]);
  for (const dryRun of [true, false]) {
    await expect(kafka.copyRecords(`for-${to}`, { to, keepTimestamps: true, dryRun })).rejects.toThrow(message);
  }
});

it.each([
  [{}, { 'cleanup.policy': 'compact' }, { 'retention.ms': '-1' }],
  [{}, { 'retention.ms': '9223372036854775807' }, { 'retention.ms': '9223372036854775807' }],
  [{}, { 'retention.ms': 3_600_000, 'retention.bytes': 10_000_000 }, {}],
  [{ 'log.retention.hours': 1 }, { 'retention.ms': 7_200_000 }, { 'retention.ms': '7200000' }],
  [{ 'log.retention.ms': -1 }, { 'retention.ms': 9_000_000_000 }, {}],
  [
    { 'log.retention.bytes': 10_000_000 },
    { 'cleanup.policy': 'compact' },
    { 'retention.ms': '-1', 'retention.bytes': '-1' },
  ],
])(
  'gives a new target the longer retention of the defaults %j and the source %j',
  async (config, configs, expected) => {
    const broker = await startTestkit('broker', { config, topics: [{ name: 'source', configs }, 'existing'] });
    await broker.produce('source', [{ key: 'k', value: 'v' }]);
    for (const to of ['new', 'existing']) await broker.copyRecords('source', { to });
    expect((await broker.topic('new')).configs).toEqual(expected);
    expect((await broker.topic('existing')).configs).toEqual({});
  },
);

it('lets a dry run pass what schema validation accepts', async () => {
  const { id } = await kafka.registerSchema('checked-value', { type: 'AVRO', schema: '"int"' });
  await kafka.createTopic('checked', { configs: { 'confluent.value.schema.validation': true } });
  await kafka.produce('for-checked', [{ key: 'plain', value: Buffer.from([0, 0, 0, 0, id, 2]) }, { value: null }]);
  for (const dryRun of [true, false])
    expect(await kafka.copyRecords('for-checked', { to: 'checked', dryRun })).toMatchObject({ copied: 2 });
});

it('foresees in a dry run what happens to a target that does not exist', async () => {
  const copy = (broker, to) => broker.copyRecords('source', { to, dryRun: true });
  const start = (config) =>
    startTestkit('broker', { config, topics: [{ name: 'source', configs: { 'cleanup.policy': 'delete' } }] });
  const compacting = await start({ 'log.cleanup.policy': 'compact' });
  const strict = await start({ 'auto.create.topics.enable': false });
  for (const broker of [compacting, strict]) await broker.produce('source', [{ value: 'v' }]);
  await expect(copy(compacting, 'new')).rejects.toThrow(/needs a key/);
  await expect(copy(strict, 'new')).rejects.toThrow(/create the topic first/);
  await expect(copy(compacting, '__consumer_offsets')).rejects.toThrow(/internal/);
  await expect(compacting.topic('new')).rejects.toMatchObject({ code: 'OTTLA_NOT_FOUND' });
});

it.each([
  [{ to: 'numbers' }, /to itself/],
  [{ to: '__consumer_offsets' }, /internal/],
  [{ to: 'other', startOffset: 2, endOffset: 1 }, /before its start/],
  [{ to: 'other', partition: 2 }, /no partition 2/],
  [{ to: 'other', cursor: 'e30' }, /cursor is not valid/],
  [{}, /to is required/],
])('refuses %j', async (options, message) => {
  await expect(kafka.copyRecords('numbers', options)).rejects.toThrow(message);
});

it('copies each record once and in order, in steps, while the source grows and a leader is killed', async () => {
  for (const name of ['growing', 'stepped']) await kafka.createTopic(name, { partitions: 3, replicas: 3 });
  await kafka.produce(
    'growing',
    Array.from({ length: 18_000 }, (_, value) => ({ value, partition: value % 3 })),
  );
  let [steps, step] = [0, { cursor: undefined }];
  do {
    const body = { to: 'stepped', stepMs: 0, cursor: step.cursor };
    const response = await call(address(), 'POST /api/v1/topics/growing/copy', { body });
    expect(response.status, response.text).toBe(200);
    step = response.json;
    await kafka.produce('growing', [{ value: 'late' }]);
    if (++steps === 2) await kafka.kill(3);
  } while (step.cursor !== null);
  expect(steps).toBeGreaterThan(3);
  expect(step).toMatchObject({ copied: 18_000, scanned: 18_000, remaining: 0 });
  const copies = await kafka.records('stepped');
  expect(copies).toHaveLength(18_000);
  expect(copies.filter((copy) => copy.text() !== String(3 * copy.offset + copy.partition))).toEqual([]);
});
