// The ustar format, for regular files only. The build cannot rely on a `tar` command, whose options differ by system.
import type { TreeFile } from './file-tree.ts';

const BLOCK_BYTES = 512;
const padded = (bytes: number): number => Math.ceil(bytes / BLOCK_BYTES) * BLOCK_BYTES;

export function readTar(tar: Buffer): TreeFile[] {
  const files: TreeFile[] = [];
  let extendedPath: string | undefined;
  for (let start = 0; start < tar.length && tar[start] !== 0; ) {
    const field = (offset: number, bytes: number): string =>
      tar.toString('utf8', start + offset, start + offset + bytes).split('\0', 1)[0]!;
    const size = Number.parseInt(field(124, 12), 8);
    const content = tar.subarray(start + BLOCK_BYTES, start + BLOCK_BYTES + size);
    const type = field(156, 1);
    if (type === '0' || type === '') {
      files.push({ path: extendedPath ?? [field(345, 155), field(0, 100)].filter(Boolean).join('/'), content });
    }
    // A pax header holds the path of the next entry, if that path is too long for the entry's own header.
    extendedPath = type === 'x' ? /^\d+ path=(.*)$/m.exec(content.toString())?.[1] : undefined;
    start += BLOCK_BYTES + padded(size);
  }
  return files;
}
