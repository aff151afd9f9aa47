import { describe, expect, test } from 'vitest';
import { atomicWriteFile, ReplacedFile } from '../../../src/io/atomic-write.ts';
import { allSettled } from '../../support/budgets.ts';
import { CRASHES, crashPoints, SimulatedDisk } from '../../support/disks/simulated-disk.ts';
import { SlowDisk } from '../../support/disks/slow-disk.ts';

const PATH = '/d/file';

function newFile(): { disk: SlowDisk; file: ReplacedFile; text: () => string } {
  const disk = new SlowDisk();
  disk.makeDirectory('/d');
  atomicWriteFile(disk, PATH, 'old');
  return { disk, file: new ReplacedFile(disk, PATH), text: () => String(disk.readFile(PATH)) };
}

describe('a file that is replaced asynchronously', () => {
  test('keeps its old content until the new content is synced', async () => {
    const { disk, file, text } = newFile();
    disk.holdSyncs();
    const written = file.write('new');
    await allSettled();
    expect(text()).toBe('old');
    disk.letSyncs();
    expect(await written).toBe(true);
    expect(text()).toBe('new');
  });

  test('ends with the latest write, in whatever order the disk completes them', async () => {
    const { disk, file, text } = newFile();
    disk.holdSyncs();
    const first = file.write('first, which is the longest');
    await allSettled();
    const second = file.write('second');
    disk.letSyncs();
    expect(await Promise.all([first, second])).toEqual([false, true]);
    expect(text()).toBe('second');
  });

  test('is not overwritten by a write that was superseded by writeNow or cancelled', async () => {
    const { disk, file, text } = newFile();
    disk.holdSyncs();
    const first = file.write('first');
    await allSettled();
    file.writeNow('now');
    expect(text()).toBe('now');
    const second = file.write('second');
    file.cancel();
    disk.letSyncs();
    expect(await Promise.all([first, second])).toEqual([false, false]);
    expect(text()).toBe('now');
  });

  test('has either the old or the new content after a crash at any point', async () => {
    const disk = new SimulatedDisk();
    disk.makeDirectory('/d');
    disk.syncDirectory('/');
    atomicWriteFile(disk, PATH, 'old');
    const points = await crashPoints(
      disk,
      async () => {
        await new ReplacedFile(disk, PATH).write('new');
      },
      () => undefined,
    );
    const found = points.map((point) => String(point.disk.readFile(PATH)));
    expect(new Set(found)).toEqual(new Set(['old', 'new']));
    // The content is durable once the write has resolved.
    expect(new Set(found.slice(-CRASHES.length))).toEqual(new Set(['new']));
  });
});
