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

describe('a file that is replaced beside other work', () => {
  test('says the old until the new is synced', async () => {
    const { disk, file, text } = newFile();
    disk.holdSyncs();
    const written = file.write('new');
    await allSettled();
    expect(text()).toBe('old');
    disk.letSyncs();
    expect(await written).toBe(true);
    expect(text()).toBe('new');
  });

  test('is replaced by the youngest, in whatever order the disk is done', async () => {
    const { disk, file, text } = newFile();
    disk.holdSyncs();
    const first = file.write('first, which is the longest');
    await allSettled();
    const second = file.write('second');
    disk.letSyncs();
    expect(await Promise.all([first, second])).toEqual([false, true]);
    expect(text()).toBe('second');
  });

  test('is not replaced again by what was begun before it was written at once, or given up', async () => {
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

  test('is the old one or the new one, whenever the machine stops', async () => {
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
    // Durable when it says so.
    expect(new Set(found.slice(-CRASHES.length))).toEqual(new Set(['new']));
  });
});
