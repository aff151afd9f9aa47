// Log directories keep to their share of the process's file descriptors, however many logs are used at once.
import { setImmediate } from 'node:timers/promises';
import { describe, expect, test } from 'vitest';
import { DescriptorBudget } from '../../../src/io/descriptor-budget.ts';
import { StorageError } from '../../../src/log/storage-error.ts';
import { startError } from '../../../src/node/node-options.ts';
import { append, batchOf, openLog, readValues, VirtualTime } from '../../support/disks/logs.ts';
import { SimulatedDisk } from '../../support/disks/simulated-disk.ts';

const LIMIT = 64;
const LOGS = 100;

/** `handles` counts the open files of all disks that share it. */
function countingOpenFiles(disk, handles) {
  const open = disk.open.bind(disk);
  disk.open = (path, mode) => {
    const handle = open(path, mode);
    const close = handle.close.bind(handle);
    handles.peak = Math.max(handles.peak, ++handles.open);
    handle.close = () => {
      handles.open--;
      close();
    };
    return handle;
  };
  return disk;
}

async function openLogs(descriptors, handles, config = {}) {
  const disk = countingOpenFiles(new SimulatedDisk(), handles);
  disk.makeDirectory('/data');
  const options = { descriptors, openFilesMax: 500, tailCacheBytesMax: 0, hasDiskBacklog: () => true };
  const { directory, log } = await openLog(disk, config, options);
  const logs = Array.from({ length: LOGS }, (_, partition) =>
    directory.createLog({ topic: 'u', partition, topicId: log.topicId, config: log.config }),
  );
  return { directory, logs };
}

test.each([{}, { flushMessages: 1 }])('simultaneous writes, syncs and reads share the budget: %j', async (config) => {
  const handles = { open: 0, peak: 0 };
  const { directory, logs } = await openLogs(new DescriptorBudget(() => LIMIT), handles, config);
  await Promise.all(logs.map((log, index) => append(log, batchOf([`${index}`]))));
  expect(await Promise.all(logs.map((log) => readValues(log)))).toEqual(logs.map((_log, index) => [`${index}`]));
  expect(handles.peak).toBeLessThanOrEqual(LIMIT / 2);
  await directory.close({ brokerEpoch: 1 });
  expect(handles.open).toBe(0);
});

test('an idle directory gives half of its files to a busy one', async () => {
  const [budget, handles] = [new DescriptorBudget(() => LIMIT), { open: 0, peak: 0 }];
  const both = [await openLogs(budget, handles), await openLogs(budget, handles)];
  for (const { logs } of both) for (const log of logs) await append(log, batchOf(['x']));
  expect(both.map(({ directory }) => directory.openFileCount)).toEqual([LIMIT / 8, LIMIT / 8]);
});

describe('a log with more unsynced segments than descriptors', () => {
  const VALUES = Array.from({ length: 2 * LIMIT }, (_, index) => `${index}`);
  const config = { segmentBytes: 100 };
  const options = { descriptors: new DescriptorBudget(() => LIMIT), hasDiskBacklog: () => false };

  /** The appends roll faster than the segments are synced. */
  async function burst(handles, time = new VirtualTime()) {
    const disk = countingOpenFiles(new SimulatedDisk(), handles);
    disk.makeDirectory('/data');
    disk.syncDirectory('/');
    const { directory, log } = await openLog(disk, config, { ...options, time });
    await Promise.all(VALUES.map((value) => append(log, batchOf([value]))));
    return { disk, directory, log };
  }

  test('syncs them within the budget after many rolls', async () => {
    const handles = { open: 0, peak: 0 };
    const { disk, log } = await burst(handles);
    await log.flush();
    expect(handles.peak).toBeLessThanOrEqual(LIMIT / 2);
    const { log: reopened } = await openLog(disk.crashClone('power-loss'), config);
    expect(await readValues(reopened)).toEqual(VALUES);
  });

  test('syncs them within the budget after a recovery', async () => {
    const handles = { open: 0, peak: 0 };
    const killed = countingOpenFiles((await burst({ open: 0, peak: 0 })).disk.crashClone('kill'), handles);
    await openLog(killed, config, options);
    expect(handles.peak).toBeLessThanOrEqual(LIMIT / 2);
    const { log } = await openLog(killed.crashClone('power-loss'), config);
    expect(await readValues(log)).toEqual(VALUES);
  });

  test('resumes the sync after a lack of descriptors', async () => {
    const time = new VirtualTime();
    const { disk, log } = await burst({ open: 0, peak: 0 }, time);
    disk.fault = ({ kind }) => (kind === 'open' ? 'EMFILE' : null);
    const flushed = log.flush();
    expect(await Promise.race([flushed, setImmediate('waiting')])).toBe('waiting');
    disk.fault = null;
    time.advance(500);
    await flushed;
    const { log: reopened } = await openLog(disk.crashClone('power-loss'), config);
    expect(await readValues(reopened)).toEqual(VALUES);
  });

  test('skips the segments that a truncation removes during the sync', async () => {
    const { disk, directory, log } = await burst({ open: 0, peak: 0 });
    const flushed = log.flush();
    await log.truncateTo(LIMIT);
    await flushed;
    await directory.close({ brokerEpoch: 1 });
    const { log: reopened } = await openLog(disk.crashClone('power-loss'), config);
    expect(await readValues(reopened)).toEqual(VALUES.slice(0, LIMIT));
  });
});

test.each([
  ['EMFILE', 'ulimit -n'],
  ['ENFILE', 'fs.file-max'],
])('a start that fails with %s names the remedy', (code, remedy) => {
  const cause = Object.assign(new Error(`${code}: too many open files`), { code, syscall: 'open' });
  for (const error of [cause, new StorageError(cause.message, { cause })]) {
    expect((startError(error) as Error).message).toContain(remedy);
  }
});
