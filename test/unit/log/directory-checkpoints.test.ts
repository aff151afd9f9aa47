import { expect, test } from 'vitest';
import { allSettled } from '../../support/budgets.ts';
import { append, batchOf, defaultLogConfig, openLog, TOPIC_ID, VirtualTime } from '../../support/disks/logs.ts';
import { SimulatedDisk } from '../../support/disks/simulated-disk.ts';
import { SlowDisk } from '../../support/disks/slow-disk.ts';

const INTERVAL_MS = 60_000;

/** Flushes three records and leaves their checkpoint in flight, waiting for the disk. */
async function underWay() {
  const disk = new SlowDisk();
  const time = new VirtualTime();
  const { directory, log } = await openLog(disk, {}, { time });
  for (const value of ['a', 'b', 'c']) await append(log, batchOf([value]));
  await log.flush();
  disk.holdSyncs();
  time.advance(INTERVAL_MS);
  await allSettled();
  const file = (name: string): string => {
    const path = `/data/${name}-offset-checkpoint`;
    return disk.exists(path) ? String(disk.readFile(path)) : 'absent';
  };
  return {
    disk,
    directory,
    log,
    recoveryPoints: () => file('recovery-point'),
    highWatermarks: () => file('replication'),
  };
}

test('a checkpoint waits for the disk without blocking its caller', async () => {
  const { disk, log, recoveryPoints } = await underWay();
  expect(recoveryPoints()).toBe('absent');
  expect(await append(log, batchOf(['d']))).toBe(3);
  disk.letSyncs();
  await allSettled();
  expect(recoveryPoints()).toContain('t 0 3');
});

test('a truncation during a checkpoint determines the final recovery point', async () => {
  const { disk, log, recoveryPoints } = await underWay();
  const cut = log.truncateTo(1);
  await allSettled();
  disk.letSyncs();
  await cut;
  await allSettled();
  expect(recoveryPoints()).toContain('t 0 1');
});

test("a log that is recreated during a checkpoint does not inherit the old log's offset", async () => {
  const { disk, directory, recoveryPoints } = await underWay();
  directory.deleteLog('t', 0);
  directory.createLog({ topic: 't', partition: 0, topicId: TOPIC_ID, config: defaultLogConfig });
  disk.letSyncs();
  await allSettled();
  expect(recoveryPoints()).not.toContain('t 0 3');
});

test('a saved log start offset is in the file, even if an older checkpoint was in flight', async () => {
  const disk = new SlowDisk();
  const time = new VirtualTime();
  const { log } = await openLog(disk, {}, { time });
  for (const value of ['a', 'b', 'c']) await append(log, batchOf([value]));
  disk.holdSyncs();
  log.advanceLogStartOffset(1);
  time.advance(1000);
  log.advanceLogStartOffset(2);
  let isSaved = false;
  const saved = log.saveLogStartOffset().then(() => {
    isSaved = true;
  });
  await allSettled();
  expect(isSaved).toBe(false);
  disk.letSyncs();
  await saved;
  expect(String(disk.readFile('/data/log-start-offset-checkpoint'))).toContain('t 0 2');
});

test('a shutdown writes the checkpoint that was in flight', async () => {
  const { disk, directory, recoveryPoints, highWatermarks } = await underWay();
  directory.checkpointHighWatermarks(new Map([['t-0', 2]]));
  const closed = directory.close({ brokerEpoch: 1 });
  disk.letSyncs();
  await closed;
  expect([recoveryPoints(), highWatermarks()]).toEqual(['0\n1\nt 0 3\n', '0\n1\nt 0 2\n']);
});

test('a kill discards the checkpoint that was in flight', async () => {
  const { disk, directory, recoveryPoints } = await underWay();
  directory.abandon();
  disk.letSyncs();
  await allSettled();
  expect(recoveryPoints()).toBe('absent');
});

/** Appends and flushes three records, each in its own segment. */
async function threeSegments(disk: SimulatedDisk) {
  const time = new VirtualTime();
  const { log } = await openLog(disk, { segmentBytes: 100 }, { time });
  for (const value of ['a', 'b', 'c']) await append(log, batchOf([value]));
  await log.flush();
  const startAfterPowerLoss = async () =>
    (await openLog(disk.crashClone('power-loss', { unsynced: 'none' }))).log.logStartOffset;
  return { log, time, startAfterPowerLoss };
}

test('a log start offset counts as saved only when a full disk has space again', async () => {
  const disk = new SimulatedDisk();
  const { log, time, startAfterPowerLoss } = await threeSegments(disk);
  disk.fault = ({ path }) => (path.includes('log-start-offset') ? 'ENOSPC' : null);
  log.advanceLogStartOffset(2);
  await log.saveLogStartOffset();
  time.advance(1000);
  await allSettled();
  expect(log.savedLogStartOffset).toBe(0);
  disk.fault = null;
  time.advance(1000);
  await allSettled();
  expect([await startAfterPowerLoss(), log.savedLogStartOffset]).toEqual([2, 2]);
});

test('a saved log start offset survives a power loss that undoes the removal of segments', async () => {
  const { log, startAfterPowerLoss } = await threeSegments(new SimulatedDisk());
  log.advanceLogStartOffset(2);
  expect(log.deleteOldSegments(3)).toBe(2);
  await log.saveLogStartOffset();
  expect([await startAfterPowerLoss(), log.savedLogStartOffset]).toEqual([2, 2]);
});

test('the saved log start offset is lowered when the log restarts at a lower offset', async () => {
  const { log } = await threeSegments(new SimulatedDisk());
  log.advanceLogStartOffset(2);
  await log.saveLogStartOffset();
  await log.truncateFullyAndStartAt(0);
  await append(log, batchOf(['a', 'b']));
  log.advanceLogStartOffset(1);
  expect(log.savedLogStartOffset).toBe(0);
});

test('overlapping saves do not cancel each other', async () => {
  const disk = new SimulatedDisk();
  const { log } = await threeSegments(disk);
  const waitingSyncs: (() => void)[] = [];
  const open = disk.open.bind(disk);
  disk.open = (path, mode) => {
    const handle = open(path, mode);
    const sync = handle.sync.bind(handle);
    handle.sync = () => new Promise<void>((resolve) => waitingSyncs.push(resolve)).then(sync);
    return handle;
  };
  const saved: number[] = [];
  for (const offset of [1, 2]) {
    log.advanceLogStartOffset(offset);
    void log.saveLogStartOffset().then(() => saved.push(offset));
    await allSettled();
  }
  for (let syncs = 0; syncs < 20; syncs++) {
    waitingSyncs.shift()?.();
    await allSettled();
  }
  expect(saved).toEqual([1, 2]);
});
