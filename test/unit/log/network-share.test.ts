// An SMB share refuses to rename a file onto one that is open, even if the broker does not run on Windows.
import { expect, test } from 'vitest';
import { ReplacedFile } from '../../../src/io/atomic-write.ts';
import { allSettled } from '../../support/budgets.ts';
import { letClean, startCleaner } from '../../support/disks/compaction.ts';
import { append, batchOf, openLog, readValues, VirtualTime } from '../../support/disks/logs.ts';
import { CRASHES, crashPoints, SimulatedDisk } from '../../support/disks/simulated-disk.ts';
import { followWindowsRules } from '../../support/disks/windows-rules.ts';

const EPOCHS = '/data/t-0/leader-epoch-checkpoint';

/** `stallSync` makes the next asynchronous sync of a path wait, and returns the function that ends the wait. */
function share() {
  const disk = Object.assign(followWindowsRules(new SimulatedDisk()), { protectsOpenFiles: false });
  const stalls = new Map<string, Promise<void>>();
  const open = disk.open.bind(disk);
  disk.open = (path, mode) => {
    const handle = open(path, mode);
    const sync = async () => {
      const stall = stalls.get(path);
      stalls.delete(path);
      await stall;
      await handle.sync();
    };
    return { ...handle, sync };
  };
  const stallSync = (path: string) => {
    let resume = () => {};
    stalls.set(path, new Promise((resolve) => (resume = resolve)));
    return resume;
  };
  return { disk, stallSync };
}

test('a checkpoint is replaced twice at once while an earlier write is being synced', async () => {
  const { disk, stallSync } = share();
  const file = new ReplacedFile(disk, '/checkpoint');
  const resume = stallSync('/checkpoint.tmp');
  const first = file.write('first');
  file.writeNow('second', 'now');
  file.writeNow('third', 'now');
  resume();
  expect([await first, String(disk.readFile('/checkpoint'))]).toEqual([false, 'third']);
});

test('later writes of a checkpoint overtake one whose sync is slow', async () => {
  const { disk, stallSync } = share();
  const file = new ReplacedFile(disk, '/checkpoint');
  const resume = stallSync('/checkpoint.tmp');
  const writes: Promise<unknown>[] = [];
  for (const text of ['first', 'second', 'third']) {
    writes.push(file.write(text).catch((error) => error));
    await allSettled();
  }
  resume();
  expect((await Promise.all(writes)).at(-1)).toBe(true);
  expect(String(disk.readFile('/checkpoint'))).toBe('third');
});

test('a leader epoch begins while the first one is being synced, and a crash at any point keeps the epochs', async () => {
  const { disk, stallSync } = share();
  const { log } = await openLog(disk);
  await append(log, batchOf(['a']), 0);
  const resume = stallSync(EPOCHS);
  const flushed = log.flush();
  await allSettled();

  const points = await crashPoints(
    disk,
    async () => void (await append(log, batchOf(['b']), 1)),
    () => undefined,
  );
  resume();
  await flushed;
  expect(String(disk.readFile(EPOCHS))).toBe('0\n2\n0 0\n1 1\n');
  expect(disk.list('/data/t-0').filter((name) => name.endsWith('.deleted'))).toEqual([]);

  expect(points.length).toBeGreaterThan(CRASHES.length);
  for (const point of points) {
    const recovered = (await openLog(point.disk)).log;
    const epochs = (await readValues(recovered)).map((_, offset) => recovered.epochForOffset(offset));
    expect(epochs).toEqual([0, 1].slice(0, epochs.length));
    if (epochs.length > 0) expect(point.disk.exists(`${EPOCHS}.deleted`)).toBe(false);
  }
});

test('the leader epoch checkpoint stays if it cannot be replaced for another reason', async () => {
  const { disk } = share();
  const { directory, log } = await openLog(disk);
  await append(log, batchOf(['a']), 0);
  disk.fault = ({ kind, path }) => (kind === 'rename' && path === `${EPOCHS}.tmp` ? 'EACCES' : null);
  await expect(append(log, batchOf(['b']), 1)).rejects.toThrow('KAFKA_STORAGE_ERROR');
  expect([directory.offline, String(disk.readFile(EPOCHS))]).toEqual([true, '0\n1\n0 0\n']);
});

test('a segment is compacted twice while a read has its first version open', async () => {
  const { disk } = share();
  const time = new VirtualTime();
  const config = { cleanupPolicy: { compact: true, delete: false }, minCleanableDirtyRatio: 0, fileDeleteDelayMs: 1e9 };
  const { directory, log } = await openLog(disk, config, { time });
  startCleaner(directory, disk, time);
  const reader = disk.open('/data/t-0/00000000000000000000.log', 'write');

  for (const value of ['1', '2']) {
    await append(log, batchOf([], { records: [{ key: Buffer.from('key'), value: Buffer.from(value) }] }));
    log.roll();
    await log.flush();
    await letClean(time);
  }
  reader.close();
  expect(directory.offline).toBe(false);
  expect(await readValues(log)).toEqual(['2']);
});
