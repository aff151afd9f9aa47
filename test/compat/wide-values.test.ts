// Values beyond 2^53 from clients: timestamps in nanoseconds, committed offsets and producer ids.

import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, describe, expect, test } from 'vitest';
import { Broker, type Settings } from '../../src/index.ts';
import { errorOf, first, PlainClient } from '../support/clients/plain-client.ts';
import { until } from '../support/until.ts';
import { type WideRecord, wideBatch } from '../support/wide-batches.ts';

const LONG_MAX = 2n ** 63n - 1n;
const LONG_MIN = -(2n ** 63n);
const SAFE_MAX = 2n ** 53n - 1n;
const NANOS = 1_790_000_000_000_000_000n;
const MAX_TIMESTAMP = -3;
const ANY_TIME = { 'message.timestamp.after.max.ms': `${LONG_MAX}` };
/** Every batch begins a new segment, and the cleaner runs as soon as one is closed. */
const COMPACTED = { 'cleanup.policy': 'compact', 'segment.index.bytes': 4, 'min.cleanable.dirty.ratio': 0 };

let broker: Broker;
let client: PlainClient;
let dataDir: string | null = null;

async function start(configs: Settings, storage: 'memory' | 'disk' = 'memory'): Promise<void> {
  if (storage === 'disk') dataDir ??= mkdtempSync(join(tmpdir(), 'ottla-wide-'));
  broker = await Broker.start({
    port: 0,
    ...(dataDir === null ? { ephemeral: true } : { dataDir }),
    topics: [{ name: 't', configs }],
    config: { 'log.cleaner.backoff.ms': 5, 'log.initial.task.delay.ms': 0, 'offsets.topic.num.partitions': 1 },
  });
  client = await PlainClient.open(broker.bootstrapServers);
}

async function stop(): Promise<void> {
  client.close();
  await broker.stop();
}

afterEach(async () => {
  await stop();
  if (dataDir !== null) rmSync(dataDir, { recursive: true });
  dataDir = null;
});

const stamped = (...timestamps: bigint[]): WideRecord[] =>
  timestamps.map((timestamp) => ({ timestamp, key: 'k', value: 'v' }));

async function append(records: readonly WideRecord[]): Promise<void> {
  expect(errorOf(await client.produce('t', wideBatch(records)))).toBe('NONE');
}

const stored = async () => (await client.batches('t')).flatMap(({ records }) => records);

const partitionFiles = (suffix: string): string[] =>
  readdirSync(join(dataDir!, 't-0'))
    .filter((name) => name.endsWith(suffix))
    .sort()
    .map((name) => join(dataDir!, 't-0', name));

describe('ListOffsets', () => {
  test('finds a record between two timestamps in nanoseconds', async () => {
    await start(ANY_TIME);
    await append(stamped(NANOS, NANOS + 1000n));
    expect(await client.listOffset('t', NANOS + 500n)).toEqual({ offset: 1, timestamp: NANOS + 1000n });
  });

  const batches = [
    [1_700_000_000_000n, SAFE_MAX - 1n],
    [SAFE_MAX],
    [SAFE_MAX + 1n, 5n, SAFE_MAX + 2n],
    [NANOS + 1n, NANOS],
    [NANOS + 3n],
    [NANOS + 2n],
    [NANOS + 4n, NANOS + 5n],
    [0n, LONG_MAX - 1n],
    [LONG_MAX - 2n, LONG_MAX, LONG_MAX],
    [NANOS + 6n],
  ];
  const timestamps = batches.flat();
  const segmented = {
    ...ANY_TIME,
    'internal.segment.bytes': 260,
    'index.interval.bytes': 0,
    'segment.ms': `${LONG_MAX}`,
  };

  async function expectExactSearches(): Promise<void> {
    for (const target of timestamps.flatMap((at) => [at - 1n, at, at + 1n])) {
      if (target < 0n || target > LONG_MAX) continue;
      const offset = timestamps.findIndex((timestamp) => timestamp >= target);
      expect(await client.listOffset('t', target), `${target}`).toEqual({ offset, timestamp: timestamps[offset] });
    }
    const largest = { offset: timestamps.indexOf(LONG_MAX), timestamp: LONG_MAX };
    expect(await client.listOffset('t', MAX_TIMESTAMP)).toEqual(largest);
  }

  const timeIndexes = (): bigint[][] =>
    partitionFiles('.timeindex').map((path) => {
      const bytes = readFileSync(path);
      return Array.from({ length: bytes.length / 12 }, (_, entry) => bytes.readBigInt64BE(entry * 12));
    });

  async function storeSegments(): Promise<void> {
    await start(segmented, 'disk');
    for (const batch of batches) await append(stamped(...batch));
    await expectExactSearches();
    await stop();
  }

  test('is exact across segments, after a restart and after recovery', async () => {
    await storeSegments();
    // Three batches fit a segment. The first batch of a segment gets no entry of its own.
    const indexes = [[SAFE_MAX, SAFE_MAX + 2n], [NANOS + 3n], [LONG_MAX - 1n, LONG_MAX], [NANOS + 6n]];
    expect(timeIndexes()).toEqual(indexes);
    await start(segmented, 'disk');
    await expectExactSearches();
    await stop();

    for (const name of ['.kafka_cleanshutdown', 'recovery-point-offset-checkpoint']) rmSync(join(dataDir!, name));
    for (const path of partitionFiles('.timeindex')) rmSync(path);
    await start(segmented, 'disk');
    await expectExactSearches();
    await stop();
    expect(timeIndexes()).toEqual(indexes);
  });

  test('is exact with stored time indexes that end at 2^53-1', async () => {
    await storeSegments();
    for (const path of partitionFiles('.timeindex')) {
      const entry = readFileSync(path).subarray(0, 12);
      entry.writeBigInt64BE(SAFE_MAX);
      writeFileSync(path, entry);
    }
    await start(segmented, 'disk');
    await expectExactSearches();
  });
});

describe('Produce', () => {
  test('corrects a max timestamp that is wrong by one nanosecond', async () => {
    await start(ANY_TIME);
    await client.produce('t', wideBatch(stamped(NANOS, NANOS + 1n), { maxTimestamp: NANOS }));
    expect(await client.batches('t')).toMatchObject([{ maxTimestamp: NANOS + 1n }]);
  });

  test('keeps timestamps when the topic has its own compression', async () => {
    await start({ ...ANY_TIME, 'compression.type': 'gzip' });
    const records = stamped(NANOS + 1n, 0n, LONG_MAX, SAFE_MAX, -1n);
    await append(records);
    expect(await client.batches('t')).toMatchObject([
      { isGzip: true, baseTimestamp: NANOS + 1n, maxTimestamp: LONG_MAX, records },
    ]);
  });

  test('applies limits beyond 2^53 and names the exact timestamp', async () => {
    await start({ 'message.timestamp.after.max.ms': `${NANOS}`, 'message.timestamp.before.max.ms': `${NANOS}` });
    await append(stamped(NANOS, -NANOS / 2n));
    for (const timestamp of [2n * NANOS + 1n, -NANOS - 1n]) {
      const response = await client.produce('t', wideBatch(stamped(timestamp)));
      expect(errorOf(response)).toBe('INVALID_TIMESTAMP');
      expect(first(response, 'recordErrors')['batchIndexErrorMessage']).toContain(`has timestamp ${timestamp},`);
    }
  });

  test('returns the exact timestamp for a duplicate and in DescribeProducers, also after a restart', async () => {
    const batch = () => wideBatch(stamped(NANOS + 1n), { producerId: 7n });
    await start(ANY_TIME, 'disk');
    await client.produce('t', batch());
    await stop();
    await start(ANY_TIME, 'disk');
    expect(await client.produce('t', batch())).toMatchObject({ baseOffset: 0, logAppendTimeMs: NANOS + 1n });
    const described = await client.send('DescribeProducers', 0, { topics: [{ name: 't', partitionIndexes: [0] }] });
    expect(first(described, 'topics', 'partitions', 'activeProducers')).toMatchObject({ lastTimestamp: NANOS + 1n });
  });

  test('rejects producer ids that it cannot tell apart, instead of dropping their records as duplicates', async () => {
    await start({});
    for (const producerId of [SAFE_MAX, LONG_MAX - 1n, LONG_MAX, LONG_MIN]) {
      const response = await client.produce('t', wideBatch(stamped(1n), { producerId }));
      expect(errorOf(response)).toBe('INVALID_RECORD');
      expect(response['errorMessage']).toContain(`Producer id ${producerId} is out of range`);
    }
    const topics = [{ name: 't', partitionIndexes: [0] }];
    const ended = await client.send('WriteTxnMarkers', 1, { markers: [{ producerId: LONG_MAX, topics }] });
    expect(errorOf(first(ended, 'markers', 'topics', 'partitions'))).toBe('INVALID_REQUEST');
    expect(await client.listOffset('t', -1)).toMatchObject({ offset: 0 });
  });
});

describe('compaction', () => {
  /** Returns the batch of `records` after the cleaner has removed the first of them. */
  async function compacted(records: readonly WideRecord[]) {
    await append(records);
    await append([{ timestamp: 1n, key: 'active', value: 'v' }]);
    const batches = await until(
      () => client.batches('t'),
      ([batch]) => batch!.records.length < records.length,
    );
    return batches[0]!;
  }

  const withTombstone = (timestamp: bigint): WideRecord[] => [
    { timestamp, key: 'a', value: 'old' },
    { timestamp: timestamp + 1n, key: 'a', value: null },
    { timestamp: timestamp + 3n, key: 'b', value: 'v' },
  ];

  test('keeps a tombstone without a horizon when delete.retention.ms is Long.MAX_VALUE', async () => {
    await start({ ...COMPACTED, 'delete.retention.ms': `${LONG_MAX}` });
    const records = withTombstone(BigInt(Date.now()));
    expect(await compacted(records)).toMatchObject({ hasDeleteHorizon: false, records: records.slice(1) });

    // A later cleaning still runs, and still keeps the tombstone.
    await append([{ timestamp: 2n, key: 'b', value: 'new' }]);
    await append([{ timestamp: 3n, key: 'last', value: 'v' }]);
    const left = await until(stored, (all) => all.filter(({ key }) => key === 'b').length === 1);
    expect(left[0]).toEqual(records[1]);
  });

  test('writes a delete horizon beyond 2^53 exactly', async () => {
    await start({ ...COMPACTED, 'delete.retention.ms': `${NANOS}` });
    const before = BigInt(Date.now());
    const records = withTombstone(before);
    const batch = await compacted(records);
    expect(batch).toMatchObject({ hasDeleteHorizon: true, records: records.slice(1) });
    expect(batch.baseTimestamp - NANOS).toBeGreaterThanOrEqual(before);
    expect(batch.baseTimestamp - NANOS).toBeLessThanOrEqual(BigInt(Date.now()));
  });

  test.each([NANOS, LONG_MAX - 3n, SAFE_MAX - 1n])('keeps timestamps from %s on', async (timestamp) => {
    await start({ ...COMPACTED, ...ANY_TIME });
    const records = withTombstone(timestamp);
    expect(await compacted(records)).toMatchObject({
      hasDeleteHorizon: true,
      maxTimestamp: timestamp + 3n,
      records: records.slice(1),
    });
    expect(await client.listOffset('t', timestamp + 2n)).toEqual({ offset: 2, timestamp: timestamp + 3n });
  });
});

describe('offsets', () => {
  test('are committed and fetched exactly, also after a restart', async () => {
    const offsets = [SAFE_MAX, SAFE_MAX + 2n, LONG_MAX, LONG_MIN];
    await start({}, 'disk');
    await client.findCoordinator('group', 'g');
    for (const offset of offsets) expect(await client.commitOffset(`g${offset}`, 't', offset)).toBe('NONE');
    for (const offset of offsets) expect(await client.committedOffset(`g${offset}`, 't')).toBe(offset);
    await stop();
    await start({}, 'disk');
    for (const offset of offsets) expect(await client.committedOffset(`g${offset}`, 't')).toBe(offset);
  });

  test.each([LONG_MAX, LONG_MIN])('of %s are out of range for DeleteRecords and Fetch', async (offset) => {
    await start({});
    await append(stamped(1n));
    const deleted = await client.send('DeleteRecords', 2, {
      topics: [{ name: 't', partitions: [{ partitionIndex: 0, offset }] }],
    });
    expect(errorOf(first(deleted, 'topics', 'partitions'))).toBe('OFFSET_OUT_OF_RANGE');
    const fetched = await client.send('Fetch', 12, {
      topics: [{ topic: 't', partitions: [{ partition: 0, fetchOffset: offset, partitionMaxBytes: 1000 }] }],
    });
    expect(errorOf(first(fetched, 'responses', 'partitions'))).toBe('OFFSET_OUT_OF_RANGE');
    expect(await stored()).toHaveLength(1);
  });
});
