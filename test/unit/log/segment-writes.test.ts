import { setImmediate } from 'node:timers/promises';
import { describe, expect, test } from 'vitest';
import type { LogDirectory } from '../../../src/log/directory/log-directory.ts';
import { append, batchOf, defaultLogConfig, openLog, readValues, TOPIC_ID } from '../../support/disks/logs.ts';
import { SlowDisk } from '../../support/disks/slow-disk.ts';

const client = { leaderEpoch: 0, origin: 'client' } as const;

function manyLogs(directory: LogDirectory, count: number) {
  return Array.from({ length: count }, (_, partition) =>
    directory.createLog({ topic: 'many', partition, topicId: TOPIC_ID, config: defaultLogConfig }),
  );
}

test.each([
  [{}, true],
  [{ flushMs: 1000 }, true],
  [{ flushMs: 0 }, false],
  [{ flushMessages: 100 }, false],
])('with %j, whether a write is brief is %s', async (config, isBrief) => {
  expect((await openLog(new SlowDisk(), config)).log.writesBriefly).toBe(isBrief);
});

describe('while the disk has a backlog', () => {
  test('small writes wait off the event loop, unacknowledged, and later ones queue behind them', async () => {
    const disk = new SlowDisk();
    let hasBacklog = false;
    const { directory, log } = await openLog(disk, {}, { hasDiskBacklog: () => hasBacklog });
    disk.holdWrites();
    await append(log, batchOf(['a']));
    hasBacklog = true;
    const appended = [append(log, batchOf(['b']))];
    await setImmediate();
    hasBacklog = false;
    appended.push(append(log, batchOf(['c'])));
    await setImmediate();
    expect([log.writtenEndOffset, log.logEndOffset]).toEqual([1, 3]);
    disk.letWrites();
    expect(await Promise.all(appended)).toEqual([1, 2]);
    await directory.kill();
    expect(await readValues((await openLog(disk)).log)).toEqual(['a', 'b', 'c']);
  });

  test('a log lags when megabytes queue behind a write, but not for the appends of one event-loop iteration', async () => {
    const disk = new SlowDisk();
    const { log } = await openLog(disk, {}, { hasDiskBacklog: () => true });
    const appendMegabytes = () => Array.from({ length: 20 }, () => append(log, batchOf(['x'.repeat(100_000)])));
    disk.holdWrites();
    const appended = appendMegabytes();
    expect(log.isLagging).toBe(false);
    await setImmediate();
    expect(log.isLagging).toBe(false);
    appended.push(...appendMegabytes());
    expect(log.isLagging).toBe(true);
    disk.letWrites();
    await Promise.all(appended);
    expect(log.isLagging).toBe(false);
  });

  test('a log also lags when whole segments are queued, however small', async () => {
    const disk = new SlowDisk();
    const { log } = await openLog(disk, { segmentBytes: 150_000 }, { hasDiskBacklog: () => true });
    disk.holdWrites();
    const appended = Array.from({ length: 3 }, () => append(log, batchOf(['x'.repeat(100_000)])));
    await setImmediate();
    expect(log.isLagging).toBe(true);
    disk.letWrites();
    await Promise.all(appended);
  });

  test('a segment that is committed elsewhere is not deleted while its write is in flight', async () => {
    const disk = new SlowDisk();
    const { directory, log } = await openLog(disk, { flushMessages: 1 }, { hasDiskBacklog: () => true });
    disk.holdWrites();
    const appended = [append(log, batchOf(['a']))];
    log.roll();
    appended.push(append(log, batchOf(['b'])));
    await setImmediate();
    log.advanceLogStartOffset(2);
    expect([log.deleteOldSegments(2), log.deleteSegmentsBefore(2)]).toEqual([0, 0]);
    disk.letWrites();
    await Promise.all(appended);
    expect([log.deleteOldSegments(2), directory.offline]).toEqual([1, false]);
  });

  test('writes in flight do not all count on the same free space', async () => {
    const disk = new SlowDisk();
    // Five of these megabytes are for the broker's own files.
    disk.volumeSize = () => ({ totalBytes: 1e9, usableBytes: 6e6, freeBytes: 6e6 });
    const paused: unknown[] = [];
    const { directory } = await openLog(
      disk,
      {},
      { hasDiskBacklog: () => true, onWritesPaused: (log) => paused.push(log) },
    );
    disk.holdWrites();
    for (const log of manyLogs(directory, 60)) log.appendAsLeader(batchOf(['x'.repeat(100_000)]), client);
    await setImmediate();
    expect(paused).toHaveLength(51);
  });

  test('a shutdown completes although a write in flight finds the disk full', async () => {
    const disk = new SlowDisk();
    const open = disk.open.bind(disk);
    disk.open = (path, mode) => {
      const handle = open(path, mode);
      const writev = handle.writev;
      handle.writev = async (_buffers, position) => {
        await writev([], position);
        throw Object.assign(new Error('ENOSPC'), { code: 'ENOSPC' });
      };
      return handle;
    };
    const { directory, log } = await openLog(disk, {}, { hasDiskBacklog: () => true });
    disk.holdWrites();
    const refused = expect(append(log, batchOf(['a']))).rejects.toThrow('ENOSPC');
    await setImmediate();
    const closed = directory.close({ brokerEpoch: 1 });
    await setImmediate();
    disk.letWrites();
    await Promise.all([closed, refused]);
  });

  test('a thousand logs do not all keep their files open', async () => {
    const disk = new SlowDisk();
    const { directory } = await openLog(disk, {}, { hasDiskBacklog: () => true, openFilesMax: 10 });
    disk.holdWrites();
    const appended = manyLogs(directory, 1000).map((log) => append(log, batchOf(['a'])));
    await setImmediate();
    expect(directory.openFileCount).toBeLessThan(300);
    disk.letWrites();
    expect(new Set(await Promise.all(appended))).toEqual(new Set([0]));
  });

  test("a kill waits for a thread's write in flight, which would otherwise land in the next incarnation's log", async () => {
    const disk = new SlowDisk();
    const { directory, log } = await openLog(disk, {}, { hasDiskBacklog: () => true });
    disk.holdWrites();
    const refused = expect(append(log, batchOf(['unacknowledged']))).rejects.toThrow('abandoned');
    await setImmediate();
    const restarted = directory.kill().then(async () => append((await openLog(disk)).log, batchOf(['acknowledged'])));
    await setImmediate();
    disk.letWrites();
    const [offset] = await Promise.all([restarted, refused]);
    await setImmediate();
    const file = disk.readFile('/data/t-0/00000000000000000000.log').toString('latin1');
    expect([offset, file.match(/(un)?acknowledged/g)]).toEqual([1, ['unacknowledged', 'acknowledged']]);
  });
});
