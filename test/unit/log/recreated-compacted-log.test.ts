// A log with the cleaner's offset of its predecessor would keep old values below that offset, and drop their tombstones.
import { expect, test, vi } from 'vitest';
import { isPostponed } from '../../../src/log/storage-error.ts';
import { lastValues, letClean, readCommitted, startCleaner } from '../../support/disks/compaction.ts';
import {
  append,
  batchOf,
  defaultLogConfig,
  openLog,
  openLogDirectory,
  TOPIC_ID,
  VirtualTime,
} from '../../support/disks/logs.ts';
import { CRASHES, SimulatedDisk } from '../../support/disks/simulated-disk.ts';
import { followWindowsRules, hold } from '../../support/disks/windows-rules.ts';

const CHECKPOINT = '/data/cleaner-offset-checkpoint';
const config = {
  ...defaultLogConfig,
  cleanupPolicy: { compact: true, delete: false },
  minCleanableDirtyRatio: 0,
  deleteRetentionMs: 0,
};
const create = (directory, partition = 0) => directory.createLog({ topic: 't', partition, topicId: TOPIC_ID, config });

async function writeSegment(log, key: string, ...values: (string | null)[]) {
  for (const value of values)
    await append(log, batchOf([], { records: [{ key: Buffer.from(key), value: value && Buffer.from(value) }] }));
  log.roll();
  await log.flush();
}

/** Writes and compacts twice, which is enough for a tombstone to expire. */
async function compacted(disk: SimulatedDisk) {
  const time = new VirtualTime();
  const { directory, log } = await openLog(disk, config, { time });
  startCleaner(directory, disk, time);
  for (const value of ['1', '2']) {
    await writeSegment(log, 'kept', value);
    await letClean(time);
  }
  expect(directory.cleanerCheckpoint('t', 0)).toBe(log.logEndOffset);
  return { directory, log };
}

async function expectKeyToStayDeleted(disk: SimulatedDisk, recreated) {
  await writeSegment(recreated, 'deleted', 'old', null);
  for (const { kind, loss } of CRASHES) {
    const { log } = await compacted(disk.crashClone(kind, loss));
    expect(lastValues(await readCommitted(log, log.logEndOffset))).toEqual({ kept: '2' });
  }
}

test('a key stays deleted if the checkpoint was held when the old log was deleted', async () => {
  const disk = followWindowsRules(new SimulatedDisk());
  const { directory } = await compacted(disk);
  const holder = hold(disk, /cleaner-offset-checkpoint$/);
  directory.deleteLog('t', 0);
  holder.release();
  await expectKeyToStayDeleted(disk, create(directory));
});

test('a log is not created while the held checkpoint has its name', async () => {
  const disk = followWindowsRules(new SimulatedDisk());
  const { directory } = await compacted(disk);
  const holder = hold(disk, /cleaner-offset-checkpoint$/);
  directory.deleteLog('t', 0);
  await expect(async () => create(directory)).rejects.toSatisfy(isPostponed);
  expect(create(directory, 1).offline).toBe(false);
  holder.release();
  await expectKeyToStayDeleted(disk, create(directory));
});

test('a key stays deleted if the topic was recreated while the broker was down', async () => {
  const disk = new SimulatedDisk();
  await (await compacted(disk)).directory.close({ brokerEpoch: 0 });
  const directory = openLogDirectory(disk);
  await directory.loadLogs(() => null);
  await expectKeyToStayDeleted(disk, create(directory));
});

test('one write drops the offsets of all deleted logs, and keeps the others', async () => {
  const disk = new SimulatedDisk();
  await (await compacted(disk)).directory.close({ brokerEpoch: 0 });
  disk.writeFile(CHECKPOINT, '0\n4\nt 0 2\nt 1 5\nt 2 5\nt 3 5\n');
  const { directory } = await openLog(disk, config);
  const rename = vi.spyOn(disk, 'rename');
  for (const partition of [1, 2, 3, 4]) create(directory, partition);
  expect(rename.mock.calls.filter(([, to]) => to === CHECKPOINT)).toHaveLength(1);
  expect(String(disk.readFile(CHECKPOINT))).toBe('0\n1\nt 0 2\n');
});

test.each(['truncateTo', 'truncateFullyAndStartAt'])('%s waits for the held checkpoint', async (truncate) => {
  const disk = followWindowsRules(new SimulatedDisk());
  const { log } = await compacted(disk);
  const holder = hold(disk, /cleaner-offset-checkpoint$/);
  for (const _attempt of [1, 2]) await expect(log[truncate](0)).rejects.toSatisfy(isPostponed);
  holder.release();
  await log[truncate](0);
  await expectKeyToStayDeleted(disk, log);
});
