// Deleting many segments yields to the event loop, so anything may happen to the log between two steps.
import { expect, test } from 'vitest';
import type { LogConfig } from '../../../src/log/log-config.ts';
import { allSettled, OneStepTurns } from '../../support/budgets.ts';
import { letClean, startCleaner } from '../../support/disks/compaction.ts';
import { append, batchOf, NOW_MS, openLog, readValues, VirtualTime } from '../../support/disks/logs.ts';
import { SimulatedDisk } from '../../support/disks/simulated-disk.ts';

const DAY_MS = 86_400_000;
const OLD = 20;

/** Creates twenty expired segments and an active one that has not expired. */
async function oldLog(config: Partial<LogConfig> = {}) {
  const [disk, time] = [new SimulatedDisk(), new VirtualTime()];
  const { log, directory } = await openLog(disk, { retentionMs: DAY_MS, ...config }, { time });
  for (let index = 0; index <= OLD; index++) {
    log.roll();
    const records = [{ key: Buffer.from(`k${index}`), value: Buffer.from(`v${index}`) }];
    await append(log, batchOf([], { records, nowMs: index < OLD ? NOW_MS - 2 * DAY_MS : NOW_MS }));
  }
  const logFiles = (): number => disk.list('/data/t-0').filter((name) => name.endsWith('.log')).length;
  const startRetention = (timeBudget: OneStepTurns): void => {
    const intervals = { checkIntervalMs: DAY_MS, initialDelayMs: 0, producerExpirationCheckIntervalMs: DAY_MS };
    directory.startRetention({ ...intervals, highWatermark: () => log.writtenEndOffset, timeBudget });
    time.advance(0);
  };
  /** Runs steps until the first segment is gone. */
  const begin = () => {
    const steps = log.deleteOldSegmentsInSteps(() => log.writtenEndOffset);
    while (log.segmentCount > OLD) steps.next();
    return steps;
  };
  return { disk, time, log, directory, logFiles, startRetention, begin };
}

const countdown = Array.from({ length: OLD + 1 }, (_, index) => OLD + 1 - index);

test('retention pauses after each segment, and the log start offset moves before the first file', async () => {
  const { log, logFiles, startRetention } = await oldLog();
  const seen = new Map<number, number>();
  startRetention(new OneStepTurns(() => seen.set(logFiles(), log.logStartOffset)));
  await allSettled();
  expect([...seen]).toEqual(countdown.map((files) => [files, files > OLD ? 0 : OLD]));
  expect(await readValues(log, OLD)).toEqual([`v${OLD}`]);
});

test('the segments below a DeleteRecords offset are removed in the same way', async () => {
  const { log, logFiles, startRetention } = await oldLog({ retentionMs: -1 });
  log.advanceLogStartOffset(OLD);
  const seen = new Set<number>();
  startRetention(new OneStepTurns(() => seen.add(logFiles())));
  await allSettled();
  expect([...seen]).toEqual(countdown.slice(1));
});

test('the cleaner does the same for compacted logs', async () => {
  const { disk, time, directory, logFiles } = await oldLog({ cleanupPolicy: { compact: true, delete: true } });
  const seen = new Set<number>();
  startCleaner(directory, disk, time, { timeBudget: new OneStepTurns(() => seen.add(logFiles())) });
  await letClean(time);
  await allSettled();
  expect([...seen]).toEqual(countdown);
});

test('a log that is emptied between two steps keeps what is appended afterwards', async () => {
  const { log, begin } = await oldLog();
  const steps = begin();
  await log.truncateFullyAndStartAt(0);
  for (const value of ['a', 'b']) {
    await append(log, batchOf([value]));
    log.roll();
  }
  expect(steps.next()).toEqual({ done: true, value: 1 });
  expect(await readValues(log, 0)).toEqual(['a', 'b']);
});

test('a close between two steps leaves no timer, and the next start finishes the work', async () => {
  const { disk, time, log, directory, logFiles, begin } = await oldLog();
  const steps = begin();
  expect(log.sizeInBytes).toBe(
    disk
      .list('/data/t-0')
      .reduce((sum, name) => sum + (name.endsWith('.log') ? disk.stat(`/data/t-0/${name}`).size : 0), 0),
  );
  await directory.close({ brokerEpoch: 1 });
  expect(steps.next().done).toBe(true);
  expect([logFiles(), time.scheduledCount]).toEqual([OLD, 0]);
  const reopened = (await openLog(disk, { retentionMs: -1 })).log;
  expect(reopened.logStartOffset).toBe(OLD);
  reopened.deleteOldSegments(reopened.logEndOffset);
  expect([logFiles(), await readValues(reopened, OLD)]).toEqual([1, [`v${OLD}`]]);
});

test('concurrent timestamp searches check the time budget one by one', async () => {
  const { disk, log } = await oldLog();
  const events: string[] = [];
  const timeBudget = { isSpent: () => events.push('check') < 0, nextIteration: async () => {} };
  const open = disk.open.bind(disk);
  log.closeFiles();
  disk.open = (...args) => {
    if (args[0].endsWith('.log') && events.at(-1) !== 'search') events.push('search');
    return open(...args);
  };
  await Promise.all([log.offsetForTimestamp(0, timeBudget), log.offsetForTimestamp(NOW_MS, timeBudget)]);
  expect(events).toEqual(['check', 'search', 'check', 'search']);
});
