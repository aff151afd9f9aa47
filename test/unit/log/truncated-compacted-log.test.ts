import { expect, test } from 'vitest';
import { lastValues, letClean, readCommitted, startCleaner } from '../../support/disks/compaction.ts';
import { append, batchOf, openLog, VirtualTime } from '../../support/disks/logs.ts';
import { SimulatedDisk } from '../../support/disks/simulated-disk.ts';

const config = { cleanupPolicy: { compact: true, delete: false }, minCleanableDirtyRatio: 0, deleteRetentionMs: 0 };
const record = (key: string, value: string | null) => ({
  key: Buffer.from(key),
  value: value === null ? null : Buffer.from(value),
});

// Below its offset, the cleaner would drop a tombstone and keep the value that it deletes.
test('a key stays deleted after a truncation inside a compacted batch', async () => {
  const disk = new SimulatedDisk();
  const time = new VirtualTime();
  const { directory, log } = await openLog(disk, config, { time });
  startCleaner(directory, disk, time);
  const writeAndCompact = async (...batches: ReturnType<typeof record>[][]) => {
    for (const records of batches) await append(log, batchOf([], { records }));
    log.roll();
    await log.flush();
    await letClean(time);
  };
  await writeAndCompact([record('kept', '0')], [record('a', '1'), record('b', '2'), record('c', '3')]);
  expect(directory.cleanerCheckpoint('t', 0)).toBe(4);

  await log.truncateTo(3);
  expect(log.logEndOffset).toBe(1);
  await writeAndCompact([record('deleted', 'old')], [record('deleted', null)], [record('kept', '1')]);
  await writeAndCompact([record('kept', '2')]);
  expect(lastValues(await readCommitted(log, log.logEndOffset))).toEqual({ kept: '2' });
});
