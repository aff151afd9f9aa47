// Writes zip files without the Zip64 extension, which is needed only from 4 GiB or 65,535 files.
import { crc32, deflateRawSync } from 'node:zlib';
import { MODIFIED, type TreeFile } from './file-tree.ts';

const LOCAL_HEADER = 0x04034b50;
const CENTRAL_HEADER = 0x02014b50;
const END_OF_DIRECTORY = 0x06054b50;
const VERSION_2_0 = 20;
const UTF8_NAMES = 0x800;
const DEFLATE = 8;
const DOS_DATE =
  ((MODIFIED.getUTCFullYear() - 1980) << 9) | ((MODIFIED.getUTCMonth() + 1) << 5) | MODIFIED.getUTCDate();

/** Throws if a value does not fit. */
function unsigned(bytes: 2 | 4, ...values: number[]): Buffer {
  const buffer = Buffer.alloc(bytes * values.length);
  for (const [index, value] of values.entries()) buffer.writeUIntLE(value, index * bytes, bytes);
  return buffer;
}

export function writeZip(files: readonly TreeFile[]): Buffer {
  const entries: Buffer[] = [];
  const directory: Buffer[] = [];
  let position = 0;
  for (const { path, content } of files) {
    const name = Buffer.from(path);
    const compressed = deflateRawSync(content);
    const description = [
      unsigned(2, VERSION_2_0, UTF8_NAMES, DEFLATE, 0, DOS_DATE),
      unsigned(4, crc32(content), compressed.length, content.length),
      unsigned(2, name.length, 0),
    ];
    const entry = Buffer.concat([unsigned(4, LOCAL_HEADER), ...description, name, compressed]);
    entries.push(entry);
    directory.push(unsigned(4, CENTRAL_HEADER), unsigned(2, VERSION_2_0), ...description);
    // The zeros are the comment's length, the disk number and the attributes.
    directory.push(unsigned(2, 0, 0, 0), unsigned(4, 0, position), name);
    position += entry.length;
  }
  const listing = Buffer.concat(directory);
  const end = [
    unsigned(4, END_OF_DIRECTORY),
    unsigned(2, 0, 0, files.length, files.length),
    unsigned(4, listing.length, position),
    unsigned(2, 0),
  ];
  return Buffer.concat([...entries, listing, ...end]);
}
