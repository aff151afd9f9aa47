// A setup file: every in-memory and simulated disk of a test ignores case, as the disks of macOS and Windows do, and
// follows Windows' rules for open files.
import { expect, vi } from 'vitest';
import { MemoryFileSystem } from '../../../src/io/memory-file-system.ts';
import { SimulatedDisk } from './simulated-disk.ts';
import { followWindowsRules } from './windows-rules.ts';

vi.mock('../../../src/io/name-map.ts', async (importOriginal) => {
  const { NameMap } = await importOriginal<typeof import('../../../src/io/name-map.ts')>();
  return {
    NameMap: class extends NameMap<unknown> {
      constructor() {
        super(true);
      }
    },
  };
});

followWindowsRules(MemoryFileSystem.prototype);
followWindowsRules(SimulatedDisk.prototype);

// Test files share a worker and its modules, so check before each file that the mock is still in effect.
const disk = new MemoryFileSystem();
disk.writeFile('/Name', '');
expect(disk.exists('/name')).toBe(true);
