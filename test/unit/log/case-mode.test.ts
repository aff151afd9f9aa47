import { expect, test } from 'vitest';
import { MemoryFileSystem } from '../../../src/io/memory-file-system.ts';
import { SimulatedDisk } from '../../support/disks/simulated-disk.ts';

test("the log's tests run a second time on disks that ignore case and preserve it", ({ task }) => {
  for (const disk of [new MemoryFileSystem(), new SimulatedDisk()]) {
    disk.makeDirectory('/Orders-0');
    expect(disk.exists('/orders-0')).toBe(task.file.projectName === 'compat-case-insensitive');
    expect(disk.list('/')).toEqual(['Orders-0']);
  }
});
