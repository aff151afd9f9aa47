// Converts folders in memory to and from tar and zip files.
import { type Zippable, zipSync } from 'fflate';
import { Header, PackSync, Parser, ReadEntry } from 'tar';
import { modeOf, type TreeFile } from './file-tree.ts';

/** Every file gets this time, so that the same input gives the same archive. Zip stores local time, and tar UTC. */
const MODIFIED = '2020-01-01T00:00:00';
/** `unzip` applies modes, and keeps names that are not ASCII, only for entries from this system. */
const UNIX = 3;
const REGULAR_FILE = 0o100000;

/** Returns the regular files. */
export function readTar(tar: Buffer): TreeFile[] {
  const files: TreeFile[] = [];
  const onReadEntry = (entry: ReadEntry): void => {
    const chunks: Buffer[] = [];
    if (entry.type === 'File') entry.on('end', () => files.push({ path: entry.path, content: Buffer.concat(chunks) }));
    entry.on('data', (chunk) => chunks.push(chunk));
  };
  new Parser({ strict: true, onReadEntry }).end(tar);
  return files;
}

export function writeTar(files: readonly TreeFile[]): Buffer {
  const chunks: Buffer[] = [];
  const pack = new PackSync({ strict: true }).on('data', (chunk) => chunks.push(chunk));
  const shared = { type: 'File', uid: 0, gid: 0, mtime: new Date(`${MODIFIED}Z`) } as const;
  for (const file of files) {
    const entry = new ReadEntry(
      new Header({ ...shared, path: file.path, size: file.content.length, mode: modeOf(file) }),
    );
    pack.add(entry.end(file.content));
  }
  pack.end();
  return Buffer.concat(chunks);
}

export function writeZip(files: readonly TreeFile[]): Buffer {
  const entries: Zippable = {};
  for (const file of files) entries[file.path] = [file.content, { attrs: (REGULAR_FILE | modeOf(file)) << 16 }];
  return Buffer.from(zipSync(entries, { mtime: MODIFIED, os: UNIX }));
}
