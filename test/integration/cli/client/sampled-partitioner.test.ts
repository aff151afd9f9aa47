// A keyed write that names no partitioner follows the keys that the topic already has.
import { PassThrough, Readable } from 'node:stream';
import { afterAll, beforeEach, describe, expect, onTestFinished, test } from 'vitest';
import { SeededRandom } from '../../../../src/base/seeded-random.ts';
import { runTool } from '../../../../src/cli/kafka-tools/run-tool.ts';
import { Broker, connect, type NewRecord, type Partitioner } from '../../../../src/index.ts';
import { partitionOf } from '../../../../src/toolkit/client/records/partitioner.ts';
import { clientCli, outputOf } from '../../../support/clients/client-cli.ts';

const keysOf = (prefix: string, length = 12): string[] => Array.from({ length }, (_, n) => `${prefix}-${n}`);
const recordsOf = (keys: readonly string[], more: Partial<NewRecord> = {}): NewRecord[] =>
  keys.map((key) => ({ key, value: 'v', ...more }));
const KEYS = keysOf('key');
const NEW_KEYS = keysOf('new');
const placed = (partitioner: Partitioner, keys: readonly string[], count = 6): (number | null)[] =>
  keys.map((key) => partitionOf(Buffer.from(key), count, partitioner));
const CLIENTS = ['java', 'librdkafka', 'sarama'] as const;
const partitionsOf = (records) => records.map(({ partition }) => partition);

const config = { 'num.partitions': 6 };
const broker = await Broker.start({ port: 0, ephemeral: true, config });
const cli = clientCli('--bootstrap', broker.bootstrapServers);
const fill = (partitioner: Partitioner, records = recordsOf(KEYS)) => broker.produce('t', records, { partitioner });
const written = async (keys: readonly string[], kafka: Pick<Broker, 'produce'> = broker): Promise<number[]> =>
  (await kafka.produce('t', recordsOf(keys))).map(({ partition }) => partition);

async function expectAllAs(partitioner: Partitioner, count: number, kafka = broker): Promise<void> {
  const records = await kafka.records('t');
  const keys = records.map(({ key }) => String(key));
  expect(records.map(({ partition }) => partition)).toEqual(placed(partitioner, keys));
  expect(records).toHaveLength(count);
}

beforeEach(() => broker.reset({ deleteTopics: true }));
afterAll(() => broker.stop());

describe.each(CLIENTS)('a topic of %s', (partitioner) => {
  test.each<[string, () => Promise<unknown>]>([
    ['produce()', () => written(NEW_KEYS)],
    ['HTTP', async () => written(NEW_KEYS, await connect(broker.bootstrapServers))],
    ['--tombstone', () => outputOf(cli(['produce', 't', '--tombstone', ...KEYS]))],
    ['copy', () => outputOf(cli('copy source t'))],
    ['copyRecords()', async () => expect(await broker.copyRecords('source', { to: 't' })).not.toHaveProperty('notes')],
  ])('is followed by %s', async (_, write) => {
    await broker.produce('source', recordsOf(KEYS), { partitioner: 'sarama' });
    await fill(partitioner);
    await write();
    await expectAllAs(partitioner, 24);
  });
});

test('a named partitioner wins, and a reset leaves no evidence', async () => {
  await fill('librdkafka');
  const positions = await fill('java');
  expect(positions.map(({ partition }) => partition)).toEqual(placed('java', KEYS));
  await fill('librdkafka');
  await broker.reset();
  expect(await written(KEYS)).toEqual(placed('java', KEYS));
});

test.each<[string, NewRecord[]]>([
  ['a record with a named partition', [{ key: 'key-0', value: 'v', partition: 0 }]],
  ['records without keys', Array.from({ length: 600 }, (_, n) => ({ value: 'v', partition: n % 6 }))],
  ['tombstones that missed', KEYS.map((key, n) => ({ key, value: null, partition: placed('java', KEYS)[n]! }))],
])('the evidence outlasts %s', async (_, records) => {
  await fill('librdkafka');
  await broker.produce('t', records);
  expect(await written(NEW_KEYS)).toEqual(placed('librdkafka', NEW_KEYS));
});

test.each<[string, Partial<NewRecord>]>([
  ['tombstones', { value: null }],
  ['large records', { value: 'x'.repeat(500_000) }],
])('%s are evidence too', async (_, fields) => {
  await fill('librdkafka', recordsOf(KEYS, fields));
  expect(await written(NEW_KEYS)).toEqual(placed('librdkafka', NEW_KEYS));
});

test('the newest keys decide after the producers have changed', async () => {
  await fill('java', recordsOf(keysOf('old', 500), { timestamp: Date.now() - 1000 }));
  await fill('librdkafka');
  expect(await written(NEW_KEYS)).toEqual(placed('librdkafka', NEW_KEYS));
});

test('keys that no partitioner explains are no evidence', async () => {
  await fill('random');
  const kept = KEYS.map((key, n) => (CLIENTS.some((name) => placed(name, [key])[0] === n % 6) ? n % 6 : null));
  expect(await written([...NEW_KEYS, ...KEYS])).toEqual([
    ...placed('java', NEW_KEYS),
    ...placed('java', KEYS).map((partition, n) => kept[n] ?? partition),
  ]);
});

test('a single key may fit by chance, so it decides only a write that repeats it', async () => {
  expect(placed('librdkafka', ['alice'])).not.toEqual(placed('java', ['alice']));
  await fill('librdkafka', recordsOf(['alice']));
  expect(await written(['alice'])).toEqual(placed('librdkafka', ['alice']));
  expect(await written(KEYS)).toEqual(placed('java', KEYS));
});

test.each([3, 50])('a key that was pinned in %i partitions decides for no other key', async (partitions) => {
  await broker.createTopic('t', { partitions });
  const [partition] = placed('librdkafka', ['a'], partitions);
  await broker.produce('t', [{ key: 'a', value: 'v', partition }]);
  expect(await written(['a', ...KEYS])).toEqual([partition, ...placed('java', KEYS, partitions)]);
});

test.each([
  [50, [0, 1]],
  [6, [0, 1, 0]],
  [3, [0, 0, 0, 0, 0, 1]],
])('in %i partitions, keys that were pinned to %j do not look like added partitions', async (partitions, pins) => {
  // By chance, librdkafka would put them there if the topic had two partitions, and Java would not.
  const records = pins.map((partition, n) => {
    const isPlaced = (name, key, count) => placed(name, [key], count)[0] === partition;
    const fits = (key) =>
      isPlaced('librdkafka', key, 2) && ![2, partitions].some((count) => isPlaced('java', key, count));
    const key = keysOf(`pinned-${n}`, 50).find(fits);
    return { key, value: 'v', partition, timestamp: Date.now() - 1000 + n };
  });
  await broker.createTopic('t', { partitions });
  await broker.produce('t', records);
  expect(await written(KEYS)).toEqual(placed('java', KEYS, partitions));
});

test.each(Array.from({ length: 25 }, (_, seed) => seed))(
  'no key depends on the others of its call, with seed %i',
  async (seed) => {
    const random = new SeededRandom(seed);
    const partitions = [2, 3, 6, 20][random.below(4)];
    const keys = keysOf(`seed-${seed}`, 6);
    const history = Array.from({ length: 1 + random.below(6) }, () => {
      const key = keys[random.below(4)];
      const places = [...CLIENTS.flatMap((name) => placed(name, [key], partitions)), random.below(partitions)];
      return {
        key,
        value: random.below(5) === 0 ? null : 'v',
        partition: places[random.below(4)],
        timestamp: Date.now(),
      };
    });
    const noise = Array.from({ length: [0, 20, 300][random.below(3)] }, () => ({ value: 'v' }));
    const call = keys.map((key) => ({ key, value: random.below(2) === 0 ? null : 'v' }));
    const write = async (topic, records) => {
      await broker.createTopic(topic, { partitions });
      await broker.produce(topic, [...history, ...noise]);
      return partitionsOf(await broker.produce(topic, records));
    };

    const alone = await Promise.all(call.map((record) => write(record.key, [record])));
    expect(await write('together', call)).toEqual(alone.flat());
  },
);

describe("a tombstone goes to its key's newest value", () => {
  const tombstones = recordsOf(KEYS, { value: null });
  const deletions = async () =>
    new Map(
      (await broker.records('t')).flatMap(({ key, value, partition }) =>
        value === null ? [[String(key), partition]] : [],
      ),
    );
  const byKey = (partitions) => new Map(KEYS.map((key, n) => [key, partitions[n]]));
  const earlier = (keys = KEYS) => recordsOf(keys, { timestamp: Date.now() - 1000 });

  test.each<[string, () => Promise<unknown>]>([
    ['produce()', () => broker.produce('t', tombstones)],
    ['HTTP', async () => (await connect(broker.bootstrapServers)).produce('t', tombstones)],
    ['--tombstone', () => outputOf(cli(['produce', 't', '--tombstone', ...KEYS]))],
    ['--json', () => outputOf(cli(['produce', 't', '--json', ...tombstones.map((each) => JSON.stringify(each))]))],
    ['copy', () => outputOf(cli('copy source t'))],
  ])('with %s, although newer keys follow another partitioner', async (_, write) => {
    await broker.produce('source', tombstones);
    await fill('java', earlier());
    await fill('librdkafka', recordsOf(keysOf('service', 20)));
    await write();
    expect(await deletions()).toEqual(byKey(placed('java', KEYS)));
  });

  test.each([
    [40, 200],
    [3, 5000],
  ])('in %i partitions, after %i other records', async (partitions, count) => {
    await broker.createTopic('t', { partitions });
    await fill('java', earlier());
    await fill('librdkafka', recordsOf(keysOf('service', count)));
    expect(partitionsOf(await broker.produce('t', tombstones))).toEqual(placed('java', KEYS, partitions));
  });

  test('if the key has moved, was pinned or is empty', async () => {
    await fill('java', earlier());
    await fill('librdkafka');
    await broker.produce('t', recordsOf(['pinned', ''], { partition: 5 }));
    const positions = await broker.produce('t', recordsOf([...KEYS, 'pinned', '', 'absent'], { value: null }));
    expect(partitionsOf(positions)).toEqual([...placed('librdkafka', KEYS), 5, 5, ...placed('librdkafka', ['absent'])]);
  });

  test('if the same call or an earlier part of a pipe has written that value', async () => {
    await fill('java', earlier([...KEYS, ...NEW_KEYS]));
    await fill('librdkafka', recordsOf(keysOf('service', 20)));
    const call = [...recordsOf(NEW_KEYS), { key: 'pinned', value: 'v', partition: 5 }];
    const positions = await broker.produce('t', [...call, ...call.map(({ key }) => ({ key, value: null }))]);
    const expected = [...placed('librdkafka', NEW_KEYS), 5];
    expect(partitionsOf(positions)).toEqual([...expected, ...expected]);

    const input = new PassThrough();
    const running = outputOf(cli('produce t --key-separator : --null -', { input }));
    input.write(`absent:-\n${KEYS.map((key) => `${key}:v\n`).join('')}`);
    await broker.records('t', { atLeast: 83 });
    input.end(KEYS.map((key) => `${key}:-\n`).join(''));
    await running;
    const deleted = await deletions();
    expect(KEYS.map((key) => deleted.get(key))).toEqual(placed('librdkafka', KEYS));
  });

  test('in a seed, also after a reset', async () => {
    const records = [...recordsOf(KEYS, { partition: 5 }), ...tombstones];
    const seeded = await Broker.start({ port: 0, ephemeral: true, topics: [{ name: 't', partitions: 6, records }] });
    onTestFinished(() => seeded.stop());
    expect(partitionsOf(await seeded.records('t'))).toEqual(Array(24).fill(5));
    await seeded.produce('t', recordsOf(NEW_KEYS));
    await seeded.reset();
    expect(partitionsOf(await seeded.records('t'))).toEqual(Array(24).fill(5));
  });
});

test.each<[Partitioner, number, number, number]>([
  ['java', 1, 2, 0],
  ['java', 1, 6, 0],
  ['java', 3, 6, 0],
  ['librdkafka', 3, 4, 0],
  ['librdkafka', 1, 6, 2],
  ['sarama', 4, 12, 1],
  ['librdkafka', 3, 6, 20],
])(
  'values follow %s after %i partitions became %i, and %i more keys came',
  async (partitioner, before, after, more) => {
    await broker.createTopic('t', { partitions: before });
    await fill(partitioner, recordsOf([...KEYS, ...NEW_KEYS], { timestamp: Date.now() - 1000 }));
    await broker.addPartitions('t', { count: after - before });
    if (more > 0) await fill(partitioner, recordsOf(keysOf('later', more)));
    expect(await written(KEYS)).toEqual(placed(partitioner, KEYS, after));
    const deleted = await broker.produce('t', recordsOf(NEW_KEYS, { value: null }));
    expect(partitionsOf(deleted)).toEqual(placed(partitioner, NEW_KEYS, before));
  },
);

test('a pipe keeps its partitioner while another producer writes', async () => {
  await fill('librdkafka');
  const input = new PassThrough();
  const running = outputOf(cli('produce t --key-separator :', { input }));
  input.write('first:piped\n');
  await broker.records('t', { atLeast: 13 });
  await fill('sarama', recordsOf(keysOf('other', 200)));
  input.end(NEW_KEYS.map((key) => `${key}:piped\n`).join(''));
  await running;
  const piped = (await broker.records('t')).filter(({ value }) => String(value) === 'piped');
  const keys = piped.map(({ key }) => String(key));
  expect([keys.length, piped.map(({ partition }) => partition)]).toEqual([13, placed('librdkafka', keys)]);
});

test('kafka-console-producer always uses java', async () => {
  await fill('librdkafka');
  const stdin = Readable.from([Buffer.from(KEYS.map((key) => `${key}\tconsole\n`).join(''))]);
  const sink = new PassThrough().resume();
  const words = `kafka-console-producer --topic t --property parse.key=true --bootstrap-server ${broker.bootstrapServers}`;
  await runTool(words.split(' '), { stdin, stdout: sink, stderr: sink }, async () => 1);
  const records = (await broker.records('t')).filter(({ value }) => String(value) === 'console');
  const keys = records.map(({ key }) => String(key));
  expect([keys.length, records.map(({ partition }) => partition)]).toEqual([12, placed('java', keys)]);
});

test('the sample uses up no fault', async () => {
  await fill('librdkafka');
  for (const api of ['Fetch', 'ListOffsets'] as const)
    await broker.fault({ api, error: 'NOT_LEADER_OR_FOLLOWER', times: 1 });
  await outputOf(cli(['produce', 't', '--tombstone', ...KEYS]));
  await written(KEYS);
  await expectAllAs('librdkafka', 36);
  expect(await broker.events({ kind: 'fault-hit' })).toEqual([]);
});

test('a user who may only write gets java, and no denial is logged', async () => {
  const secured = await Broker.start({
    port: 0,
    ephemeral: true,
    config: { ...config, 'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer' },
  });
  onTestFinished(() => secured.stop());
  await secured.produce('t', recordsOf(keysOf('old')), { partitioner: 'librdkafka' });
  await secured.addAcls([{ principal: 'User:ANONYMOUS', topic: 't', operations: ['WRITE', 'DESCRIBE_CONFIGS'] }]);
  const command = ['produce', 't', '--tombstone', '--no-topic-schema'];
  await outputOf(clientCli('--bootstrap', secured.bootstrapServers)([...command, ...KEYS]));
  const tombstones = (await secured.records('t')).filter(({ value }) => value === null);
  const keys = tombstones.map(({ key }) => String(key));
  expect(tombstones.map(({ partition }) => partition)).toEqual(placed('java', keys));
  expect(await secured.events({ kind: 'access-denied' })).toEqual([]);
});

test('a frozen broker does not hold up a write to another one', async () => {
  const cluster = await Broker.start({ brokers: 3, port: 0, ephemeral: true });
  onTestFinished(() => cluster.stop());
  await cluster.createTopic('t', { partitions: 6, replicas: 1 });
  await cluster.produce('t', recordsOf(keysOf('old', 60)), { partitioner: 'librdkafka' });
  const { partitions } = await cluster.topic('t');
  const keys = KEYS.filter((key) => partitions[placed('librdkafka', [key])[0]!]!.leader !== 3);
  await cluster.pause(3);
  const startMs = performance.now();
  expect(await written(keys, cluster)).toEqual(placed('librdkafka', keys));
  expect(performance.now() - startMs).toBeLessThan(3000);
});

test('a quota on reading does not hold up a write', async () => {
  await fill('librdkafka', recordsOf(KEYS, { value: 'x'.repeat(50_000) }));
  await broker.setQuotas({ clientId: '<default>' }, { consumer_byte_rate: 1024 });
  const startMs = performance.now();
  expect(await cli('produce t v --key a')).toMatchObject({ exitCode: 0, stderr: expect.stringContaining('quota') });
  expect(performance.now() - startMs).toBeLessThan(5000);
});
