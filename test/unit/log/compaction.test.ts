import { describe, expect, test } from 'vitest';
import { groupSegments } from '../../../src/log/cleaner/compaction.ts';
import { KeyOffsetMap } from '../../../src/log/cleaner/key-offset-map.ts';
import type { CleanerSettings } from '../../../src/log/cleaner/log-cleaner.ts';
import { readOffsetCheckpoint } from '../../../src/log/directory/checkpoint-file.ts';
import type { LogConfig } from '../../../src/log/log-config.ts';
import type { PartitionLog } from '../../../src/log/partition-log.ts';
import { StorageError } from '../../../src/log/storage-error.ts';
import { buildEndTransactionBatch } from '../../../src/wire/records/control-batch.ts';
import * as header from '../../../src/wire/records/record-batch.ts';
import type { BatchOptions } from '../../../src/wire/records/records.ts';
import { cleanerSettings, lastValues, letClean, readCommitted, startCleaner } from '../../support/disks/compaction.ts';
import { append, batchOf, NOW_MS, openLog, readAll, readBatches, VirtualTime } from '../../support/disks/logs.ts';
import { SimulatedDisk } from '../../support/disks/simulated-disk.ts';

const COMPACTED: Partial<LogConfig> = {
  cleanupPolicy: { compact: true, delete: false },
  minCleanableDirtyRatio: 0,
  deleteRetentionMs: 10_000,
};

async function compactedLog(config: Partial<LogConfig> = {}, fileSystem = new SimulatedDisk()) {
  const time = new VirtualTime();
  const { log, directory } = await openLog(fileSystem, { ...COMPACTED, ...config }, { time });
  startCleaner(directory, fileSystem, time);
  return { log, directory, time, fileSystem };
}

/** `k=v`, or `k` for a tombstone. */
function keyed(pairs: string, options: Partial<BatchOptions> = {}): Buffer {
  return batchOf([], {
    ...options,
    records: pairs.split(' ').map((pair) => {
      const [key, value] = pair.split('=');
      return { key: Buffer.from(key!), value: value === undefined ? null : Buffer.from(value) };
    }),
  });
}

function transactional(pairs: string, producerId: number, baseSequence: number): Buffer {
  return keyed(pairs, { producerId, producerEpoch: 0, baseSequence, transactional: true });
}

async function endTransaction(log: PartitionLog, producerId: number, type: 'abort' | 'commit'): Promise<void> {
  const marker = buildEndTransactionBatch({ producerId, producerEpoch: 0, type, coordinatorEpoch: 0, nowMs: NOW_MS });
  const result = log.appendAsLeader(marker, { leaderEpoch: 0, origin: 'coordinator' });
  if (result.kind === 'failed') throw new Error(`${result.error}: ${result.message}`);
  await result.written;
}

const shown = async (log: PartitionLog) =>
  (await readAll(log)).map(({ offset, key, value, control }) =>
    control ? `${offset}:marker` : `${offset}:${key}${value === null ? '' : `=${value}`}`,
  );

describe('compaction', () => {
  test('keeps the last record of each key at its offset, and never touches the active segment', async () => {
    const { log, time } = await compactedLog();
    await append(log, keyed('a=1 b=1 a=2'));
    await append(log, keyed('c=1 a=3'));
    log.roll();
    await append(log, keyed('a=4 a=5'));
    await letClean(time);
    expect(await shown(log)).toEqual(['1:b=1', '3:c=1', '4:a=3', '5:a=4', '6:a=5']);
    expect([log.logStartOffset, log.logEndOffset]).toEqual([0, 7]);
    expect((await readBatches(log)).map((bytes) => [header.baseOffset(bytes, 0), header.lastOffset(bytes, 0)])).toEqual(
      [
        [0, 2],
        [3, 4],
        [5, 6],
      ],
    );
  });

  test('saves its progress in cleaner-offset-checkpoint, and cleans the clean part again along with new dirty records', async () => {
    const { log, time, fileSystem } = await compactedLog();
    await append(log, keyed('a=1 b=1'));
    log.roll();
    await letClean(time);
    expect(readOffsetCheckpoint(fileSystem, '/data/cleaner-offset-checkpoint').get('t-0')).toBe(2);
    await append(log, keyed('a=2'));
    log.roll();
    await letClean(time);
    expect(await shown(log)).toEqual(['1:b=1', '2:a=2']);
    expect(log.segmentCount).toBe(2);
    expect(readOffsetCheckpoint(fileSystem, '/data/cleaner-offset-checkpoint').get('t-0')).toBe(3);
  });

  test('waits until the dirty part is large enough, or a record is older than max.compaction.lag.ms', async () => {
    const { log, time } = await compactedLog({ minCleanableDirtyRatio: 0.6 });
    await append(log, keyed('a=1 b=1'));
    log.roll();
    await letClean(time);
    await append(log, keyed('a=2 b=2'));
    log.roll();
    await letClean(time);
    expect(log.segmentCount).toBe(3);
    log.updateConfig({ ...log.config, maxCompactionLagMs: 100_000 });
    await letClean(time);
    expect(log.segmentCount).toBe(3);
    time.advance(100_000);
    await letClean(time);
    expect(await shown(log)).toEqual(['2:a=2', '3:b=2']);
  });

  test('skips records that are younger than min.compaction.lag.ms or above the high watermark', async () => {
    const { log, time } = await compactedLog({ minCompactionLagMs: 60_000 });
    for (const [index, pair] of ['a=1', 'a=2', 'a=3'].entries()) {
      await append(log, keyed(pair, { nowMs: NOW_MS + index * 60_000 }));
      log.roll();
    }
    time.advance(70_000 - 1000);
    await letClean(time);
    // The first two segments are old enough, but the third is not.
    expect(await shown(log)).toEqual(['0:a=1', '1:a=2', '2:a=3']);
    time.advance(60_000);
    await letClean(time);
    expect(await shown(log)).toEqual(['1:a=2', '2:a=3']);
  });

  test('removes a tombstone in the second cleaning, and only after delete.retention.ms', async () => {
    const { log, time } = await compactedLog();
    await append(log, keyed('a=1 b=1'));
    await append(log, keyed('a'));
    log.roll();
    await letClean(time);
    expect(await shown(log)).toEqual(['1:b=1', '2:a']);
    const horizons = (await readBatches(log)).map((bytes) => header.deleteHorizonMs(bytes, 0));
    expect(horizons).toEqual([null, time.nowMs() + 10_000]);
    expect((await readAll(log))[1]!.timestamp).toBe(NOW_MS);
    await append(log, keyed('c=1'));
    log.roll();
    time.advance(5000);
    await letClean(time);
    expect(await shown(log)).toEqual(['1:b=1', '2:a', '3:c=1']);
    time.advance(5000);
    await append(log, keyed('c=2'));
    log.roll();
    await letClean(time);
    expect(await shown(log)).toEqual(['1:b=1', '4:c=2']);
  });

  test("keeps a producer's last batch, without its records, so that a retry is still recognized", async () => {
    const { log, time, fileSystem } = await compactedLog();
    const batchOfProducer = () => keyed('a=1', { producerId: 5, producerEpoch: 2, baseSequence: 0 });
    await append(log, batchOfProducer());
    await append(log, keyed('a=2'));
    log.roll();
    await letClean(time);
    expect((await readBatches(log)).map((bytes) => header.recordCount(bytes, 0))).toEqual([0, 1]);
    const crashed = fileSystem.crashClone('kill');
    for (const name of crashed.list('/data/t-0')) if (name.endsWith('.snapshot')) crashed.remove(`/data/t-0/${name}`);
    const { log: reopened } = await openLog(crashed, COMPACTED);
    const retry = reopened.appendAsLeader(batchOfProducer(), { leaderEpoch: 0, origin: 'client' });
    expect(retry).toMatchObject({ kind: 'duplicate', firstOffset: 0 });
  });

  test('keeps the compression, timestamps, headers and epochs of rebuilt batches', async () => {
    for (const compressionType of ['gzip', 'snappy', 'lz4', 'zstd'] as const) {
      const { log, time } = await compactedLog();
      const records = ['a', 'b', 'a'].map((key, index) => ({
        key: Buffer.from(key),
        value: Buffer.from(`${index}`.repeat(50)),
        timestamp: NOW_MS + index * 7,
        headers: [{ key: 'h', value: Buffer.from([index]) }],
      }));
      await append(log, batchOf([], { records, compressionType }), 3);
      const before = await readAll(log);
      log.roll();
      await letClean(time);
      expect(await readAll(log)).toEqual(before.slice(1));
      const [bytes] = await readBatches(log);
      expect(header.compressionType(header.attributes(bytes!, 0))).toBe(compressionType);
      expect(header.computeCrc(bytes!, 0)).toBe(header.crc(bytes!, 0));
      expect(await log.offsetForTimestamp(NOW_MS + 14)).toMatchObject({ offset: 2, timestampMs: NOW_MS + 14 });
    }
  });

  test('resumes at the offset where the key map became full', async () => {
    const fileSystem = new SimulatedDisk();
    const time = new VirtualTime();
    const { log, directory } = await openLog(fileSystem, COMPACTED, { time });
    // The map's 20 slots hold 18 keys.
    startCleaner(directory, fileSystem, time, { settings: () => ({ ...cleanerSettings, dedupeBufferSize: 20 * 24 }) });
    const keys = Array.from({ length: 50 }, (_, i) => `k${i}`);
    for (const round of [1, 2, 3]) {
      for (const key of keys) await append(log, keyed(`${key}=${round}`));
      log.roll();
    }
    await letClean(time);
    expect(await shown(log)).toEqual(keys.map((key, i) => `${100 + i}:${key}=3`));
    expect(readOffsetCheckpoint(fileSystem, '/data/cleaner-offset-checkpoint').get('t-0')).toBe(150);
  });

  test('gives up on an unreadable log and continues with the others', async () => {
    const { log, directory, time, fileSystem } = await compactedLog();
    const other = directory.createLog({
      topic: 't',
      partition: 1,
      topicId: log.topicId,
      config: log.config,
    });
    for (const each of [log, other]) {
      await append(each, keyed('a=1 a=2'));
      each.roll();
    }
    const path = '/data/t-0/00000000000000000000.log';
    const bytes = fileSystem.readFile(path);
    bytes[bytes.length - 3]! ^= 1;
    fileSystem.writeFile(path, bytes);
    await letClean(time);
    expect(directory.offline).toBe(false);
    expect(await shown(other)).toEqual(['1:a=2']);
    expect(fileSystem.readFile(path)).toEqual(bytes);
    expect(fileSystem.list('/data/t-0').filter((name) => name.endsWith('.cleaned'))).toEqual([]);
  });

  test('resumes on an unreadable log once its damaged part is gone and its config has changed', async () => {
    const { log, directory, time, fileSystem } = await compactedLog();
    await append(log, keyed('a=1 a=2'));
    log.roll();
    const path = '/data/t-0/00000000000000000000.log';
    const bytes = fileSystem.readFile(path);
    bytes[bytes.length - 3]! ^= 1;
    fileSystem.writeFile(path, bytes);
    await letClean(time);
    expect(directory.cleaning.uncleanable).toBe(1);
    await append(log, keyed('b=1 b=2'));
    log.roll();
    log.advanceLogStartOffset(2);
    await letClean(time);
    expect(await shown(log)).toEqual(['2:b=1', '3:b=2']);
    log.updateConfig({ ...log.config });
    await letClean(time);
    expect(await shown(log)).toEqual(['3:b=2']);
    expect(directory.cleaning.uncleanable).toBe(0);
  });
});

describe('compaction and transactions', () => {
  test('a replica that was restored from a copy of the running log keeps its aborted transactions', async () => {
    const { log, directory, fileSystem } = await compactedLog();
    await append(log, transactional('a=1', 7, 0));
    await endTransaction(log, 7, 'abort');
    await directory.close({ brokerEpoch: 1 });
    fileSystem.remove('/data/t-0/00000000000000000000.txnindex');
    fileSystem.remove('/data/t-0/00000000000000000002.snapshot');

    const restored = await openLog(fileSystem, {}, { isReplicated: true });
    expect(restored.log.abortedTransactions(0, 2)).toMatchObject([{ producerId: 7 }]);
  });

  test('a transaction index that was emptied after a clean stop is rebuilt', async () => {
    const { log, directory, fileSystem } = await compactedLog();
    await append(log, transactional('a=1', 7, 0));
    await endTransaction(log, 7, 'abort');
    await directory.close({ brokerEpoch: 1 });
    fileSystem.writeFile('/data/t-0/00000000000000000000.txnindex', '');

    expect((await openLog(fileSystem)).log.abortedTransactions(0, 2)).toMatchObject([{ producerId: 7 }]);
  });

  test('a log whose transaction index is unreadable is not compacted, and its directory stays online', async () => {
    const { log, directory, time, fileSystem } = await compactedLog();
    await append(log, transactional('a=1', 7, 0));
    await endTransaction(log, 7, 'abort');
    await append(log, keyed('a=2 b=3 b=4'));
    log.roll();
    await log.flush();
    const path = '/data/t-0/00000000000000000000.txnindex';
    fileSystem.fault = (operation) => (operation.path === path ? 'EMFILE' : null);
    await letClean(time);
    expect(() => log.abortedTransactions(0, 5)).toThrow(StorageError);
    fileSystem.fault = null;
    const index = fileSystem.readFile(path);
    fileSystem.writeFile(path, 'broken');
    expect(() => log.abortedTransactions(0, 5)).toThrow(StorageError);
    fileSystem.writeFile(path, index);
    expect([await shown(log), directory.offline]).toEqual([['0:a=1', '1:marker', '2:a=2', '3:b=3', '4:b=4'], false]);
    await letClean(time);
    expect(await shown(log)).toEqual(['1:marker', '2:a=2', '4:b=4']);
  });

  test('aborted records are removed, and the marker stays until they are all gone and its delete horizon has passed', async () => {
    const { log, time } = await compactedLog();
    await append(log, keyed('a=0'));
    await append(log, transactional('a=1 b=1', 7, 0));
    log.roll();
    await endTransaction(log, 7, 'abort');
    // A later batch ensures that the aborted one is not the producer's last.
    await append(log, transactional('c=1', 7, 2));
    await endTransaction(log, 7, 'commit');
    log.roll();
    await letClean(time);
    expect(await shown(log)).toEqual(['0:a=0', '3:marker', '4:c=1', '5:marker']);
    expect(log.abortedTransactions(0, 6)).toMatchObject([{ producerId: 7, firstOffset: 1, lastOffset: 3 }]);
    await append(log, keyed('d=1'));
    log.roll();
    await letClean(time);
    expect(await shown(log)).toEqual(['0:a=0', '3:marker', '4:c=1', '5:marker', '6:d=1']);
    expect(log.abortedTransactions(0, 6)).toEqual([]);
    time.advance(10_000);
    await append(log, keyed('d=2'));
    log.roll();
    await letClean(time);
    expect(await shown(log)).toEqual(['0:a=0', '4:c=1', '5:marker', '7:d=2']);
  });

  test('nothing at or above the last stable offset is cleaned', async () => {
    const { log, time } = await compactedLog();
    await append(log, keyed('a=1 a=2'));
    log.roll();
    await append(log, transactional('a=3', 7, 0));
    log.roll();
    await append(log, keyed('a=4'));
    log.roll();
    await letClean(time);
    expect(await shown(log)).toEqual(['1:a=2', '2:a=3', '3:a=4']);
    await endTransaction(log, 7, 'abort');
    log.roll();
    await letClean(time);
    expect(await shown(log)).toEqual(['3:a=4', '4:marker']);
    expect(lastValues(await readCommitted(log, log.writtenEndOffset))).toEqual({ a: '4' });
  });

  test('a marker is not lost if it is in a later segment than its records and is cleaned in another pass', async () => {
    const { log, time, fileSystem } = await compactedLog();
    await append(log, transactional('a=aborted', 7, 0));
    await append(log, transactional('b=1', 8, 0));
    log.roll();
    await endTransaction(log, 7, 'abort');
    await append(log, keyed('x=1'));
    log.roll();
    await letClean(time);
    await endTransaction(log, 8, 'commit');
    await append(log, transactional('z=1', 7, 1));
    await endTransaction(log, 7, 'commit');
    log.roll();
    for (let round = 0; round < 4; round++) {
      await letClean(time);
      expect(lastValues(await readCommitted(log, log.writtenEndOffset))).toMatchObject({ b: '1', x: '1', z: '1' });
      expect((await readCommitted(log, log.writtenEndOffset)).map(({ value }) => String(value))).not.toContain(
        'aborted',
      );
      const { log: reopened } = await openLog(fileSystem.crashClone('kill'), COMPACTED);
      expect(reopened.lastStableOffset(reopened.logEndOffset)).toBe(reopened.logEndOffset);
      time.advance(20_000);
      await append(log, keyed(`y=${round}`));
      log.roll();
    }
  });
});

describe('a cleaning in progress', () => {
  /** Returns a log with a cleaning in progress. Each step of the cleaning waits for the clock to advance. */
  async function underWay() {
    const fileSystem = new SimulatedDisk();
    const time = new VirtualTime();
    const { log, directory } = await openLog(fileSystem, COMPACTED, { time });
    let settings: CleanerSettings = { ...cleanerSettings, bytesPerSecond: 1 };
    startCleaner(directory, fileSystem, time, { settings: () => settings });
    const change = (changed: Partial<CleanerSettings>) => {
      settings = { ...settings, ...changed };
      directory.cleanerSettingsChanged();
    };
    for (const pairs of ['a=1 b=1', 'a=2 b=2']) {
      await append(log, keyed(pairs));
      log.roll();
    }
    await append(log, keyed('a=3'));
    time.advance(1001);
    expect(log.isCleaning).toBe(true);
    const finish = async () => {
      for (let i = 0; i < 50; i++) {
        time.advance(200_000);
        for (let j = 0; j < 10; j++) await null;
      }
    };
    return { log, directory, fileSystem, time, finish, change };
  }

  const leftovers = (fileSystem: SimulatedDisk) =>
    fileSystem.list('/data/t-0').filter((name) => /\.(cleaned|swap)$/.test(name));

  test('does not block appends and reads', async () => {
    const { log, finish } = await underWay();
    await append(log, keyed('b=3'));
    log.roll();
    expect(await shown(log)).toHaveLength(6);
    await finish();
    expect(lastValues(await readAll(log))).toEqual({ a: '3', b: '3' });
    expect(log.isCleaning).toBe(false);
  });

  test('resumes at once when the I/O limit is raised, and the next one follows the new backoff', async () => {
    const { log, time, change } = await underWay();
    time.advance(10);
    expect(log.isCleaning).toBe(true);
    change({ bytesPerSecond: Number.MAX_VALUE });
    await letClean(time);
    expect(log.isCleaning).toBe(false);
    expect(lastValues(await readAll(log))).toEqual({ a: '3', b: '2' });
    log.roll();
    change({ backoffMs: 60_000 });
    await letClean(time);
    expect(await shown(log)).toEqual(['2:a=2', '3:b=2', '4:a=3']);
    change({ backoffMs: 100 });
    await letClean(time);
    expect(await shown(log)).toEqual(['3:b=2', '4:a=3']);
  });

  test('is aborted by a truncation, and the log is cleaned again', async () => {
    const { log, fileSystem, finish } = await underWay();
    await log.truncateTo(3);
    expect(log.isCleaning).toBe(false);
    await finish();
    expect(lastValues(await readAll(log))).toEqual({ a: '1', b: '1' });
    expect(log.logEndOffset).toBe(2);
    expect(leftovers(fileSystem)).toEqual([]);
  });

  test('is aborted when the log is deleted, and a new log with the same name starts dirty', async () => {
    const { directory, log, fileSystem, finish } = await underWay();
    const { config, topicId } = log;
    directory.deleteLog('t', 0);
    const again = directory.createLog({ topic: 't', partition: 0, topicId, config });
    await append(again, keyed('k=1 k=2'));
    again.roll();
    await finish();
    expect(await shown(again)).toEqual(['1:k=2']);
    expect(leftovers(fileSystem)).toEqual([]);
    expect(fileSystem.list('/data').filter((name) => name.endsWith('-delete'))).toEqual([]);
  });

  test('is aborted when the topic is no longer compacted', async () => {
    const { log, directory, fileSystem, finish } = await underWay();
    log.updateConfig({ ...log.config, cleanupPolicy: { compact: false, delete: true } });
    expect(log.isCleaning).toBe(false);
    await finish();
    expect(log.segmentCount).toBe(3);
    expect(leftovers(fileSystem)).toEqual([]);
    await directory.close({ brokerEpoch: 1 });
  });

  test('is aborted by a shutdown, which does not wait for it', async () => {
    const { log, directory, fileSystem } = await underWay();
    await directory.close({ brokerEpoch: 1 });
    expect(log.isCleaning).toBe(false);
    expect(leftovers(fileSystem)).toEqual([]);
    const { log: reopened } = await openLog(fileSystem, COMPACTED);
    expect(await readAll(reopened)).toHaveLength(5);
  });

  test('takes the directory offline on a disk error', async () => {
    const { log, directory, fileSystem, finish } = await underWay();
    const open = fileSystem.open.bind(fileSystem);
    fileSystem.open = (path, mode) => {
      if (path.endsWith('.cleaned')) throw Object.assign(new Error('EIO: write'), { code: 'EIO', syscall: 'write' });
      return open(path, mode);
    };
    await finish();
    expect(directory.offline).toBe(true);
    expect(log.offline).toBe(true);
  });
});

test('segments are merged as long as they fit into one segment', () => {
  const segment = (baseOffset: number, sizeInBytes: number) => ({
    baseOffset,
    sizeInBytes,
    offsetIndexSize: 8,
    timeIndexSize: 12,
  });
  const bases = (segments: ReturnType<typeof segment>[], limits: object) =>
    groupSegments(segments, {
      segmentBytes: 100,
      segmentIndexBytes: 1000,
      firstUncleanableOffset: 0x1_0000_0000,
      ...limits,
    }).map((group) => group.map(({ baseOffset }) => baseOffset));
  expect(bases([segment(0, 60), segment(10, 40), segment(20, 1)], { firstUncleanableOffset: 30 })).toEqual([
    [0, 10],
    [20],
  ]);
  expect(
    bases([segment(0, 1), segment(10, 1), segment(20, 1)], { segmentIndexBytes: 24, firstUncleanableOffset: 30 }),
  ).toEqual([[0, 10], [20]]);
  expect(bases([segment(0, 1), segment(10, 1)], {})).toEqual([[0], [10]]);
  expect(bases([segment(0, 1), segment(10, 0)], {})).toEqual([[0, 10]]);
});

test('the key map holds the last offset of each key, whatever its bytes', () => {
  const map = new KeyOffsetMap(3000, new Uint8Array(16).fill(9));
  const keys = Array.from({ length: 2500 }, (_, i) => Buffer.from(`${'x'.repeat(i % 13)}${i}`));
  for (const round of [0, 1]) for (const [i, key] of keys.entries()) map.put(key, 0, key.length, round * 10_000 + i);
  for (const [i, key] of keys.entries()) expect(map.get(key, 0, key.length)).toBe(10_000 + i);
  expect(map.size).toBe(2500);
  expect(map.get(Buffer.from('absent'), 0, 6)).toBe(-1);
  expect(map.get(Buffer.alloc(0), 0, 0)).toBe(-1);
});
