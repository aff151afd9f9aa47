// A setup file: every in-memory and simulated disk of a test ignores case, as the disks of macOS and Windows do.
import { vi } from 'vitest';

vi.mock('../../src/io/name-map.ts', async (importOriginal) => {
  const { NameMap } = await importOriginal<typeof import('../../src/io/name-map.ts')>();
  return {
    NameMap: class extends NameMap<unknown> {
      constructor() {
        super(true);
      }
    },
  };
});
