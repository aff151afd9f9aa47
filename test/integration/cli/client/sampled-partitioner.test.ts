// A keyed write that names no partitioner follows the keys that the topic already has.
import { PassThrough, Readable } from 'node:stream';
import { afterAll, beforeEach, describe, expect, onTestFinished, test } from 'vitest';
import { runTool } from '../../../../src/cli/kafka-tools/run-tool.ts';
import { Broker, connect, type NewRecord, type Partitioner } from '../../../../src/index.ts';
import { partitionOf } from '../../../../src/toolkit/client/records/partitioner.ts';
import { clientCli, outputOf } from '../../../support/clients/client-cli.ts';

const keysOf = (prefix: string, length = 12): string[] => Array.from({ length }, (_, n) => `${prefix}-${n}`);
const recordsOf = (keys: readonly string[], more: Partial<NewRecord> = {}): NewRecord[] =>
  keys.map((key) => ({ key, value: 'v', ...more }));
const KEYS = keysOf('key');
const NEW_KEYS = keysOf('new');
const placed = (partitioner: Partitioner, keys: readonly string[]): (number | null)[] =>
  keys.map((key) => partitionOf(Buffer.from(key), 6, partitioner));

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

beforeEach(() => broker.reset());
afterAll(() => broker.stop());

describe.each(['java', 'librdkafka', 'sarama'] as const)('a topic of %s', (partitioner) => {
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
  expect(await written(KEYS)).toEqual(placed('java', KEYS));
});

test('a single key may fit by chance, so it decides only a write that repeats it', async () => {
  expect(placed('librdkafka', ['alice'])).not.toEqual(placed('java', ['alice']));
  await fill('librdkafka', recordsOf(['alice']));
  expect(await written(['alice'])).toEqual(placed('librdkafka', ['alice']));
  expect(await written(KEYS)).toEqual(placed('java', KEYS));
});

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
