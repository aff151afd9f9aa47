// The built CLI in a folder where none of the packages that it loads on demand can be found.
import { cpSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test, vi } from 'vitest';
import { Broker } from '../../../src/index.ts';
import { errorName } from '../../../src/wire/errors.ts';
import type { CompressionType } from '../../../src/wire/records/record-batch.ts';
import { buildBatch } from '../../../src/wire/records/records.ts';
import { type Body, RawConnection } from '../../support/clients/raw-client.ts';
import { type RunningProcess, repositoryPath, run, startProcess, temporaryFolder } from '../../support/processes.ts';

const folder = temporaryFolder('missing-packages');
const cli = join(folder.path, 'dist/bundle/main.cjs');
const dataDir = join(folder.path, 'data');
const patience = { timeout: 60_000 };
const storedAtMs = Date.now();
let broker: RunningProcess;
let connection: RawConnection;

async function connectTo(bootstrapServers: string): Promise<void> {
  connection = await RawConnection.open({ host: '127.0.0.1', port: Number(bootstrapServers.split(':').at(-1)) });
}

async function send(api: string, version: number, body: Body): Promise<Body> {
  const response = await connection.send({ api, version, body });
  if (response.kind !== 'answer') throw new Error(`${api}: ${response.kind}`);
  return response.body;
}

const errorOf = (entry: Body): string => errorName(entry['errorCode'] as number);

/** Sends one request with a batch for each of the partitions 0, 1, … */
async function produce(name: string, codecs: readonly CompressionType[]): Promise<Body[]> {
  const records = ['old', 'new'].map((value) => ({
    key: Buffer.from('key'),
    value: Buffer.from(value),
    timestamp: storedAtMs,
  }));
  const partitionData = codecs.map((compressionType, index) => ({
    index,
    records: buildBatch({ compressionType, records, nowMs: storedAtMs }),
  }));
  const { responses } = await send('Produce', 9, { acks: -1, timeoutMs: 30_000, topicData: [{ name, partitionData }] });
  return (responses as Body[])[0]!['partitionResponses'] as Body[];
}

async function expectLogLine(level: string, packageName: string): Promise<void> {
  const line = new RegExp(`"level":"${level}".*"${packageName}\\\\" cannot be loaded.*npm install`);
  await vi.waitFor(() => expect(broker.output()).toMatch(line), { timeout: 10_000 });
}

beforeAll(async () => {
  for (const path of ['package.json', 'dist/bundle']) {
    cpSync(join(repositoryPath, path), join(folder.path, path), { recursive: true });
  }
  const topics = ['stored', 'orders'].map((name) => ({ name, partitions: 2 }));
  const complete = await Broker.start({ port: 0, dataDir, topics });
  await connectTo(complete.bootstrapServers);
  expect((await produce('stored', ['snappy'])).map(errorOf)).toEqual(['NONE']);
  connection.close();
  await complete.stop();
  broker = startProcess(process.execPath, [cli, '--host', '127.0.0.1', '--port', '0', '--data-dir', dataDir], {
    env: {},
  });
  await connectTo(await vi.waitUntil(() => /"bootstrapServers":"([^"]+)"/.exec(broker.output())?.[1], patience));
});

afterAll(async () => {
  connection.close();
  await broker.stop();
  folder.remove();
});

test('without snappy only the partition with a snappy batch fails, and the response and the log name the package', async () => {
  const partitions = await produce('orders', ['none', 'snappy']);
  expect(partitions.map(errorOf)).toEqual(['NONE', 'UNKNOWN_SERVER_ERROR']);
  expect(partitions[1]!['errorMessage']).toContain('"snappy"');
  expect(partitions[1]!['errorMessage']).not.toContain(folder.path);
  await expectLogLine('error', 'snappy');
});

test('without the zstd addon the broker accepts zstd batches', async () => {
  expect((await produce('orders', ['zstd'])).map(errorOf)).toEqual(['NONE']);
});

test('without re2js a valid expression is not reported as invalid', async () => {
  expect(errorOf(await send('ListTransactions', 2, { transactionalIdPattern: 'a.*' }))).toBe('UNKNOWN_SERVER_ERROR');
  await expectLogLine('error', 're2js');
  const heartbeat = {
    groupId: 'readers',
    memberId: 'member',
    memberEpoch: 0,
    rebalanceTimeoutMs: 30_000,
    subscribedTopicRegex: 'a.*',
    topicPartitions: [],
  };
  await vi.waitFor(
    async () => {
      await send('FindCoordinator', 3, { key: 'readers' });
      expect(errorOf(await send('ConsumerGroupHeartbeat', 1, heartbeat))).toBe('UNKNOWN_SERVER_ERROR');
    },
    { timeout: 10_000 },
  );
});

test('without the native CRC library the broker serves and warns', async () => {
  await expectLogLine('warn', '@node-rs/crc32');
});

test('without the LZ4 library the broker accepts lz4 batches and warns', async () => {
  const value = Buffer.from(Array.from({ length: 5000 }, (_, i) => i * i).join());
  const records = buildBatch({ compressionType: 'lz4', records: [{ key: null, value }], nowMs: storedAtMs });
  const topicData = [{ name: 'orders', partitionData: [{ index: 0, records }] }];
  const { responses } = await send('Produce', 9, { acks: -1, timeoutMs: 30_000, topicData });
  expect(((responses as Body[])[0]!['partitionResponses'] as Body[]).map(errorOf)).toEqual(['NONE']);
  await expectLogLine('warn', '@foxglove/wasm-lz4');
});

test('without the Prometheus client a start with metrics fails with a message instead of a stack', async () => {
  const args = [cli, '--ephemeral', '--port', '0', '--metrics-port', '0'];
  const { exitCode, stderr } = await run(process.execPath, args, { env: {} });
  expect(exitCode).toBe(1);
  expect(stderr).toMatch(/^ottla: .*"@prometheus-io\/client" cannot be loaded.*npm install.*\n$/);
});

test('a timestamp search in a stored snappy batch fails without taking the log directory offline', async () => {
  const topics = [{ name: 'stored', partitions: [{ partitionIndex: 0, timestamp: storedAtMs }] }];
  const listed = await send('ListOffsets', 7, { replicaId: -1, topics });
  expect(((listed['topics'] as Body[])[0]!['partitions'] as Body[]).map(errorOf)).toEqual(['UNKNOWN_SERVER_ERROR']);
  expect((await produce('stored', ['none'])).map(errorOf)).toEqual(['NONE']);
});
