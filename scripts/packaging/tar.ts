// The ustar format, for regular files only. The build cannot rely on a `tar` command, whose options differ by system.
import { MODIFIED, modeOf, type TreeFile } from './file-tree.ts';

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

function headerOf(file: TreeFile): Buffer {
  // The name holds 100 bytes, and the prefix holds the folders before it.
  const [, prefix = '', name] = /^(?:([ -~]{1,155})\/)?([ -~]{1,100})$/.exec(file.path) ?? [];
  if (name === undefined) throw new Error(`The path ${file.path} is too long for a tar file, or is not ASCII.`);
  const header = Buffer.alloc(BLOCK_BYTES);
  const writeOctal = (value: number, offset: number, bytes: number): number =>
    header.write(`${value.toString(8).padStart(bytes - 1, '0')}\0`, offset);
  header.write(name, 0);
  writeOctal(modeOf(file), 100, 8);
  writeOctal(0, 108, 8); // user
  writeOctal(0, 116, 8); // group
  writeOctal(file.content.length, 124, 12);
  writeOctal(MODIFIED.getTime() / 1000, 136, 12);
  header.write('0', 156); // a regular file
  header.write('ustar\x0000', 257);
  header.write(prefix, 345);
  // The checksum is computed with spaces in its own field.
  header.fill(' ', 148, 156);
  const checksum = header.reduce((sum, byte) => sum + byte, 0);
  writeOctal(checksum, 148, 7);
  return header;
}

export function writeTar(files: readonly TreeFile[]): Buffer {
  const entries = files.flatMap((file) => {
    return [headerOf(file), file.content, Buffer.alloc(padded(file.content.length) - file.content.length)];
  });
  return Buffer.concat([...entries, Buffer.alloc(2 * BLOCK_BYTES)]);
}
