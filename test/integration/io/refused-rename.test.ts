import * as fs from 'node:fs';
import { expect, onTestFinished, test, vi } from 'vitest';
import { ReplacedFile } from '../../../src/io/atomic-write.ts';
import { NodeFileSystem } from '../../../src/io/node-file-system.ts';
import { temporaryFolder } from '../../support/processes.ts';

// Like an SMB share, this refuses a rename onto a file that is open.
vi.mock('node:fs', async (importOriginal) => {
  const real = await importOriginal<typeof fs>();
  const openPaths = new Map<number, string>();
  return {
    ...real,
    openSync(path: string, flags: number, mode?: number) {
      const descriptor = real.openSync(path, flags, mode);
      openPaths.set(descriptor, path);
      return descriptor;
    },
    closeSync(descriptor: number) {
      openPaths.delete(descriptor);
      real.closeSync(descriptor);
    },
    renameSync(from: string, to: string) {
      if ([...openPaths.values()].includes(to)) throw Object.assign(new Error('EACCES: rename'), { code: 'EACCES' });
      real.renameSync(from, to);
    },
  };
});

function checkpoint() {
  const { path: root, remove } = temporaryFolder('refused');
  onTestFinished(remove);
  const path = `${root}/checkpoint`;
  return { path, file: new ReplacedFile(new NodeFileSystem(), path) };
}

test('a checkpoint is replaced on a file system that protects open files', async () => {
  const { path, file } = checkpoint();
  for (const text of ['first', 'second', 'third']) await file.write(text);
  expect(fs.readFileSync(path, 'utf8')).toBe('third');
});

test('a checkpoint that another program has open keeps its content', async () => {
  const { path, file } = checkpoint();
  await file.write('first');
  const descriptor = fs.openSync(path, 'r');
  await expect(file.write('second')).rejects.toThrow('EACCES');
  fs.closeSync(descriptor);
  expect(fs.readFileSync(path, 'utf8')).toBe('first');
});
