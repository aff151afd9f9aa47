// When disk space or file handles run out, appends are rejected and reads continue. Everything resumes when the shortage ends.
import { describe, expect, test } from 'vitest';
import type { LogConfig } from '../../../src/log/log-config.ts';
import type { PartitionLog } from '../../../src/log/partition-log.ts';
import { isPostponed } from '../../../src/log/storage-error.ts';
import { buildEndTransactionBatch } from '../../../src/wire/records/control-batch.ts';
import { allSettled } from '../../support/budgets.ts';
import { letClean, startCleaner } from '../../support/disks/compaction.ts';
import { append, batchOf, NOW_MS, openLog, readValues, VirtualTime } from '../../support/disks/logs.ts';
import { type DiskFault, type DiskOperation, SimulatedDisk } from '../../support/disks/simulated-disk.ts';

function newDisk(): SimulatedDisk {
  const disk = new SimulatedDisk();
  disk.makeDirectory('/data');
  disk.syncDirectory('/');
  return disk;
}

const client = { leaderEpoch: 0, origin: 'client' } as const;
const refused = { kind: 'failed', error: 'KAFKA_STORAGE_ERROR' };
const onWrites = (code: DiskFault) => (operation: DiskOperation) => (operation.kind === 'write' ? code : null);

async function open(disk: SimulatedDisk, config: Partial<LogConfig> = {}) {
  const time = new VirtualTime();
  const paused: PartitionLog[] = [];
  const offline: Error[] = [];
  const options = {
    time,
    onWritesPaused: (log: PartitionLog) => paused.push(log),
    onOffline: (error: Error) => offline.push(error),
  };
  return { ...(await openLog(disk, config, options)), time, paused, offline };
}

describe('a full disk', () => {
  test('keeps pending appends, rejects new ones, serves reads, and resumes by itself when space is freed', async () => {
    const disk = newDisk();
    const { log, directory, time, paused, offline } = await open(disk);
    await append(log, batchOf(['before']));
    disk.fault = onWrites('ENOSPC');
    const waiting = log.appendAsLeader(batchOf(['waits']), client);
    expect(waiting).toMatchObject({ kind: 'appended', firstOffset: 1 });
    await Promise.resolve();
    expect(paused).toEqual([log]);
    expect(log.appendAsLeader(batchOf(['refused']), client)).toMatchObject({
      ...refused,
      message: expect.stringContaining('ENOSPC'),
    });
    expect(log.writtenEndOffset).toBe(1);
    const read = await log.read(0, 1000, { minOneBatch: true, endOffset: 1 });
    expect(read).toMatchObject({ kind: 'records', nextOffset: 1 });
    for (let i = 0; i < 5; i++) time.advance(500);
    expect(paused).toHaveLength(1);
    disk.fault = null;
    time.advance(500);
    if (waiting.kind === 'appended') await waiting.written;
    expect(await append(log, batchOf(['after']))).toBe(2);
    expect(await readValues(log)).toEqual(['before', 'waits', 'after']);
    expect([directory.offline, offline.length]).toEqual([false, 0]);
    await directory.close({ brokerEpoch: 1 });
    expect(await readValues((await openLog(disk)).log)).toEqual(['before', 'waits', 'after']);
  });

  test('has space for the broker’s own files when it has none for records', async () => {
    const disk = newDisk();
    let freeBytes = 1e6;
    disk.volumeSize = () => ({ totalBytes: 100e6, usableBytes: 0, freeBytes });
    const { log, directory, time, paused } = await open(disk);
    const metadata = await directory.openMetadataLog(log.config);
    await append(log, batchOf(['before']));
    freeBytes = 500_050;
    const large = () => batchOf(['x'.repeat(100_000)]);
    const waiting = log.appendAsLeader(large(), client);
    await Promise.resolve();
    expect(paused).toEqual([log]);
    expect(log.appendAsLeader(batchOf(['refused']), client)).toMatchObject({
      ...refused,
      message: expect.stringContaining('500050 bytes are left'),
    });
    await append(metadata, batchOf(['goes on']));
    freeBytes = 700_000;
    time.advance(500);
    if (waiting.kind === 'appended') await waiting.written;
    expect(await readValues(metadata)).toEqual(['goes on']);
  });

  test('counts admitted requests against the free space, and admits none to a log whose writes wait', async () => {
    const disk = newDisk();
    // 750,000 of these bytes stay free.
    disk.volumeSize = () => ({ totalBytes: 100e6, usableBytes: 900_000, freeBytes: 900_000 });
    const { directory, log, time } = await open(disk);
    const admit = (size: number) => directory.admit([{ ...log.topicPartition, records: Buffer.alloc(size) }]);
    expect([admit(100_000), admit(100_000), admit(1)]).toEqual([null, expect.stringContaining('ENOSPC'), null]);
    await append(log, batchOf(['before']));
    disk.fault = onWrites('ENOSPC');
    log.appendAsLeader(batchOf(['waits']), client);
    await allSettled();
    expect(admit(1)).toContain('ENOSPC');
    disk.fault = null;
    time.advance(1000);
    await allSettled();
    expect(admit(1)).toBeNull();
  });

  test('does not block a search by timestamp', async () => {
    const disk = newDisk();
    const { log } = await open(disk);
    await append(log, batchOf(['before'], { nowMs: 1000 }));
    disk.fault = onWrites('ENOSPC');
    log.appendAsLeader(batchOf(['waits'], { nowMs: 2000 }), client);
    expect(await log.offsetForTimestamp(500)).toMatchObject({ offset: 0, timestampMs: 1000 });
    expect(await log.offsetForTimestamp(1500)).toBeNull();
    expect(await log.maxTimestampOffset()).toBeNull();
  });

  test('rejects a retried batch with a retriable error, and reports it as a duplicate once it is written', async () => {
    const disk = newDisk();
    const { log, time } = await open(disk);
    await append(log, batchOf(['first']));
    const batch = () => batchOf(['once'], { producerId: 7, producerEpoch: 0, baseSequence: 0 });
    disk.fault = onWrites('ENOSPC');
    log.appendAsLeader(batch(), client);
    await Promise.resolve();
    expect(log.appendAsLeader(batch(), client)).toMatchObject(refused);
    disk.fault = null;
    time.advance(500);
    expect(log.appendAsLeader(batch(), client)).toMatchObject({ kind: 'duplicate', firstOffset: 1 });
    expect(await readValues(log)).toEqual(['first', 'once']);
  });

  test('keeps the acknowledged records, and no torn batch, after a kill', async () => {
    const disk = newDisk();
    const { log } = await open(disk);
    await append(log, batchOf(['kept']));
    disk.fault = onWrites('ENOSPC');
    log.appendAsLeader(batchOf(['torn'.repeat(100)]), client);
    await Promise.resolve();
    const again = await openLog(disk.crashClone('kill'));
    expect(await readValues(again.log)).toEqual(['kept']);
    expect(await append(again.log, batchOf(['next']))).toBe(1);
  });

  test('makes the shutdown unclean if it is still full', async () => {
    const disk = newDisk();
    const { log, directory } = await open(disk);
    await append(log, batchOf(['kept']));
    disk.fault = onWrites('ENOSPC');
    log.appendAsLeader(batchOf(['lost']), client);
    await Promise.resolve();
    await directory.close({ brokerEpoch: 1 });
    expect(disk.exists('/data/.kafka_cleanshutdown')).toBe(false);
    disk.fault = null;
    expect(await readValues((await openLog(disk)).log)).toEqual(['kept']);
  });

  test.each([10, 1_000_000])('gets a pending write of %i bytes at shutdown if it has space again', async (size) => {
    const disk = newDisk();
    const { log, directory } = await open(disk);
    await append(log, batchOf(['before']));
    disk.fault = onWrites('ENOSPC');
    expect(log.appendAsLeader(batchOf(['x'.repeat(size)]), client)).toMatchObject({ kind: 'appended' });
    for (let turn = 0; turn < 10; turn++) await Promise.resolve();
    disk.fault = null;
    await directory.close({ brokerEpoch: 1 });
    expect(disk.exists('/data/.kafka_cleanshutdown')).toBe(true);
    expect((await openLog(disk)).log.logEndOffset).toBe(2);
  });

  test('allows old segments to be deleted, which frees space', async () => {
    const disk = newDisk();
    const { log, time } = await open(disk, { segmentBytes: 200, retentionBytes: 200 });
    for (let i = 0; i < 6; i++) await append(log, batchOf([`${i}`.repeat(60)]));
    disk.fault = ({ kind }) => (kind === 'write' || kind === 'create' ? 'ENOSPC' : null);
    expect(log.appendAsLeader(batchOf(['x'.repeat(60)]), client)).toMatchObject(refused);
    expect(log.deleteOldSegments(6)).toBeGreaterThan(0);
    disk.fault = null;
    time.advance(500);
    expect(await append(log, batchOf(['x'.repeat(60)]))).toBe(6);
  });

  test('only delays checkpoints', async () => {
    const disk = newDisk();
    const { log, directory, time } = await open(disk);
    await append(log, batchOf(['a']));
    await log.flush();
    disk.fault = (operation) => (operation.path.includes('checkpoint') ? 'ENOSPC' : null);
    directory.checkpoint();
    directory.checkpointHighWatermarks(new Map([['t-0', 1]]));
    await allSettled();
    expect(directory.offline).toBe(false);
    disk.fault = null;
    time.advance(60_000);
    await allSettled();
    expect(String(disk.readFile('/data/recovery-point-offset-checkpoint'))).toContain('t 0 1');
  });

  test('leaves no partially created log', async () => {
    const disk = newDisk();
    const { log, directory } = await open(disk);
    const wanted = { topic: 'new', partition: 0, topicId: log.topicId, config: log.config };
    disk.fault = (operation) => (operation.kind === 'write' ? 'ENOSPC' : null);
    expect(() => directory.createLog(wanted)).toThrow(/ENOSPC/);
    expect([directory.offline, disk.exists('/data/new-0')]).toEqual([false, false]);
    disk.fault = null;
    expect(await append(directory.createLog(wanted), batchOf(['a']))).toBe(0);
  });
});

describe('a roll, an epoch change or a write', () => {
  const CONFIG = { segmentBytes: 300, indexIntervalBytes: 1 };

  test.each<DiskFault>(['ENOSPC', 'EMFILE'])('that fails with %s at any operation is retried later', async (code) => {
    for (let number = 0; ; number++) {
      const disk = newDisk();
      const { log, directory, time, offline } = await open(disk, CONFIG);
      const expected: string[] = [];
      for (const [value, leaderEpoch] of [
        ['a'.repeat(100), 1],
        ['b'.repeat(100), 1],
      ] as const) {
        await append(log, batchOf([value]), leaderEpoch);
        expected.push(value);
      }
      let count = 0;
      let hits = 0;
      disk.fault = ({ kind }) => {
        // A failed sync is not a shortage, because it may have lost data. But a directory sync needs a file handle first.
        const isSync = kind === 'sync' || (kind === 'sync-directory' && code !== 'EMFILE');
        if (isSync || count++ !== number) return null;
        hits++;
        return code;
      };
      // The third append rolls the segment and starts an epoch.
      for (let tries = 0; expected.length < 4; tries++) {
        const value = String(expected.length).repeat(100);
        const appended = log.appendAsLeader(batchOf([value]), { leaderEpoch: 2, origin: 'client' });
        for (let i = 0; i < 10; i++) await Promise.resolve();
        time.advance(500);
        if (appended.kind !== 'appended') {
          expect(tries).toBeLessThan(5);
          continue;
        }
        await appended.written;
        expected.push(value);
      }
      const what = `operation ${number}`;
      expect(offline, what).toEqual([]);
      expect(await readValues(log), what).toEqual(expected);
      disk.fault = null;
      const killed = await openLog(disk.crashClone('kill'), CONFIG);
      expect(await readValues(killed.log), what).toEqual(expected);
      expect(killed.log.latestEpoch, what).toBe(2);
      await directory.close({ brokerEpoch: 1 });
      expect(await readValues((await openLog(disk, CONFIG)).log), what).toEqual(expected);
      if (hits === 0) {
        expect(number).toBeGreaterThan(5);
        return;
      }
    }
  });
});

describe('a truncation', () => {
  const CONFIG = { segmentBytes: 200 };
  const SHORTAGES: readonly (readonly [string, (operation: DiskOperation) => DiskFault | null])[] = [
    ['without space to write', onWrites('ENOSPC')],
    ['without space to create a file', ({ kind }) => (kind === 'create' ? 'ENOSPC' : null)],
    ['without a file descriptor', ({ kind }) => (/^(open|create|list|sync-directory)$/.test(kind) ? 'EMFILE' : null)],
  ];

  const filled = async (disk: SimulatedDisk) => {
    const opened = await open(disk, CONFIG);
    for (let i = 0; i < 6; i++) await append(opened.log, batchOf([`${i}`.repeat(60)]));
    await opened.log.flush();
    opened.directory.checkpoint();
    return opened;
  };

  describe.each(SHORTAGES)('%s', (_, fault) => {
    test.each([
      ['to an offset', (log: PartitionLog) => log.truncateTo(3), 3],
      ['to an empty log', (log: PartitionLog) => log.truncateTo(0), 0],
      ['to a new start offset', (log: PartitionLog) => log.truncateFullyAndStartAt(9), 9],
    ] as const)('%s changes nothing, and can be retried', async (_name, cut, end) => {
      const disk = newDisk();
      const { log, directory, offline } = await filled(disk);
      const before = await readValues(log);
      disk.fault = fault;
      const refusal = await cut(log).catch((error: unknown) => error);
      expect(isPostponed(refusal), String(refusal)).toBe(true);
      disk.fault = null;
      expect([log.logEndOffset, log.flushedEndOffset, offline.length]).toEqual([6, 6, 0]);
      expect(await readValues(log)).toEqual(before);
      for (const kind of ['kill', 'power-loss'] as const) {
        expect(await readValues((await openLog(disk.crashClone(kind), CONFIG)).log)).toEqual(before);
      }
      await cut(log);
      expect(await append(log, batchOf(['next']))).toBe(end);
      const after = [...before.slice(0, end === 9 ? 0 : end), 'next'];
      expect(await readValues(log)).toEqual(after);
      expect(await readValues((await openLog(disk.crashClone('kill'), CONFIG)).log)).toEqual(after);
      await directory.close({ brokerEpoch: 1 });
      expect(await readValues((await openLog(disk, CONFIG)).log)).toEqual(after);
    });
  });
});

describe('a compaction', () => {
  async function dirtyLog() {
    const disk = newDisk();
    const config = { cleanupPolicy: { compact: true, delete: false }, minCleanableDirtyRatio: 0 };
    const opened = await open(disk, config);
    startCleaner(opened.directory, disk, opened.time);
    for (const value of ['1', '2', '3']) {
      await append(opened.log, batchOf([], { records: [{ key: Buffer.from('k'), value: Buffer.from(value) }] }));
      opened.log.roll();
    }
    await opened.log.flush();
    return { disk, ...opened };
  }

  const leftovers = (disk: SimulatedDisk) => disk.list('/data/t-0').filter((name) => /swap|cleaned/.test(name));

  test('that has no file handle for its swap changes nothing, and is retried', async () => {
    const { disk, log, time, offline } = await dirtyLog();
    let isSwapped = false;
    disk.fault = ({ kind, path }) => {
      if (kind === 'rename' && path.includes('.cleaned')) isSwapped = true;
      return isSwapped && kind === 'sync-directory' ? 'EMFILE' : null;
    };
    await letClean(time);
    expect([isSwapped, offline.length]).toEqual([true, 0]);
    expect(await readValues(log)).toEqual(['1', '2', '3']);
    expect(leftovers(disk)).toEqual([]);
    disk.fault = null;
    await letClean(time);
    expect(await readValues(log)).toEqual(['3']);
  });

  test('that finds the disk full is retried after the backoff, and not before', async () => {
    const { disk, log, time, offline } = await dirtyLog();
    let attempts = 0;
    disk.fault = ({ kind, path }) => {
      if (kind !== 'write' || !path.includes('.cleaned')) return null;
      attempts++;
      return 'ENOSPC';
    };
    await letClean(time);
    expect([attempts, offline.length]).toEqual([1, 0]);
    await letClean(time);
    expect(attempts).toBe(2);
    disk.fault = null;
    await letClean(time);
    expect(await readValues(log)).toEqual(['3']);
  });

  test('that runs out of file handles leaves the directory online, and eventually removes its temporary files', async () => {
    const { disk, log, time, offline } = await dirtyLog();
    const needsHandle = new Set(['open', 'create', 'list', 'sync-directory']);
    let isShort = false;
    disk.fault = ({ kind, path }) => {
      if (kind === 'write' && path.includes('.cleaned')) isShort = true;
      return isShort && needsHandle.has(kind) ? 'EMFILE' : null;
    };
    await letClean(time);
    expect([isShort, offline.length]).toEqual([true, 0]);
    disk.fault = null;
    await letClean(time);
    expect(await readValues(log)).toEqual(['3']);
    expect(leftovers(disk)).toEqual([]);
  });

  test('leaves the last free space to the broker’s own files', async () => {
    const { disk, log, time } = await dirtyLog();
    let freeBytes = 250_010;
    disk.volumeSize = () => ({ totalBytes: 100e6, usableBytes: 0, freeBytes });
    await letClean(time);
    expect(await readValues(log)).toEqual(['1', '2', '3']);
    expect(leftovers(disk)).toEqual([]);
    // This is too little space for appends, but the compaction may free some.
    freeBytes = 300_000;
    await letClean(time);
    expect(await readValues(log)).toEqual(['3']);
  });
});

describe('running out of file handles', () => {
  test('takes handles from idle logs for every write of a busy log', async () => {
    const disk = newDisk();
    const { directory, log, paused } = await open(disk, { segmentBytes: 300, indexIntervalBytes: 1 });
    const needsHandle = new Set(['open', 'create', 'list', 'sync-directory']);
    disk.fault = ({ kind }) => (needsHandle.has(kind) && directory.openFileCount >= 3 ? 'EMFILE' : null);
    const names = ['u', 'v', 'w', 'x', 'y', 'z'];
    const others = names.map((topic) =>
      directory.createLog({ topic, partition: 0, topicId: log.topicId, config: log.config }),
    );
    for (let offset = 0; offset < 4; offset++) {
      // Every append starts a new epoch, and every second one rolls the segment.
      for (const each of [log, ...others]) {
        const appended = each.appendAsLeader(batchOf(['x'.repeat(100)]), { leaderEpoch: offset, origin: 'client' });
        expect(appended).toMatchObject({ kind: 'appended', firstOffset: offset });
        await allSettled();
        expect(paused).toEqual([]);
      }
    }
    expect(await readValues(log)).toHaveLength(4);
  });

  test('during an append leaves the log, its producers and its indexes unchanged', async () => {
    const config = { indexIntervalBytes: 1 };
    const producer = { producerId: 7, producerEpoch: 0 };
    /** A follower receives an aborted transaction of two batches, and its marker. */
    const chunk = (baseOffset: number, baseSequence: number) => {
      const data = (index: number) =>
        batchOf(['x'], {
          ...producer,
          baseOffset: baseOffset + index,
          partitionLeaderEpoch: 0,
          baseSequence: baseSequence + index,
          transactional: true,
        });
      const end = { baseOffset: baseOffset + 2, partitionLeaderEpoch: 0, coordinatorEpoch: 0, nowMs: NOW_MS };
      return Buffer.concat([data(0), data(1), buildEndTransactionBatch({ ...producer, ...end, type: 'abort' })]);
    };
    const needsHandle = new Set(['open', 'create', 'list', 'read']);
    for (let handles = 0, wasShort = true; wasShort; handles++) {
      const disk = newDisk();
      const before = await open(disk, config);
      before.log.appendAsFollower(chunk(0, 0), 0);
      await before.directory.close({ brokerEpoch: 1 });
      const { log, offline } = await open(disk, config);
      let used = 0;
      disk.fault = ({ kind }) => (needsHandle.has(kind) && used++ >= handles ? 'EMFILE' : null);
      const appended = log.appendAsFollower(chunk(3, 2), 0);
      disk.fault = null;
      wasShort = used > handles;
      if (appended.kind === 'failed') log.appendAsFollower(chunk(3, 2), 0);
      await log.written();
      const again = await openLog(disk.crashClone('kill'), config);
      for (const each of [log, again.log]) {
        expect([each.logEndOffset, each.abortedTransactions(0, 6).length], `${handles} handles`).toEqual([6, 2]);
        expect(await readValues(each), `${handles} handles`).toHaveLength(4);
      }
      expect(offline).toEqual([]);
    }
  });

  test('delays the sync of a directory, and of a new folder, until a handle is free', async () => {
    const disk = newDisk();
    const { log, directory, time } = await open(disk);
    disk.fault = ({ kind }) => (kind === 'sync-directory' ? 'EMFILE' : null);
    await append(log, batchOf(['a']));
    let isFlushed = false;
    const flushed = log.flush().then(() => {
      isFlushed = true;
    });
    for (let i = 0; i < 3; i++) {
      await allSettled();
      time.advance(500);
    }
    expect([isFlushed, log.flushedEndOffset, directory.offline]).toEqual([false, 0, false]);
    disk.fault = null;
    time.advance(500);
    await flushed;
    expect(await readValues((await openLog(disk.crashClone('power-loss'))).log)).toEqual(['a']);
  });

  test('fails a read, but not the directory', async () => {
    const disk = newDisk();
    const time = new VirtualTime();
    const { log, directory } = await openLog(disk, {}, { time, tailCacheBytesMaxPerLog: 0, openFilesMax: 0 });
    await append(log, batchOf(['a']));
    await append(
      directory.createLog({ topic: 'other', partition: 0, topicId: log.topicId, config: log.config }),
      batchOf(['b']),
    );
    disk.fault = ({ kind }) => (kind === 'open' ? 'EMFILE' : null);
    expect(await log.read(0, 100, { minOneBatch: true, endOffset: 1 })).toMatchObject({ error: 'KAFKA_STORAGE_ERROR' });
    disk.fault = null;
    expect(directory.offline).toBe(false);
    expect(await readValues(log)).toEqual(['a']);
  });
});
