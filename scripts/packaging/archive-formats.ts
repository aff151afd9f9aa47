// Converts folders in memory to and from tar and zip files.
import { type Zippable, zipSync } from 'fflate';
import { entriesSync, PackSync, WriteEntry } from 'tar';
import { modeOf, type TreeFile } from './file-tree.ts';

/** Every file gets this time, so that the same input gives the same archive. Zip stores local time, and tar UTC. */
const MODIFIED = '2020-01-01T00:00:00';
/** `unzip` applies modes, and keeps names that are not ASCII, only for entries from this system. */
const UNIX = 3;
const REGULAR_FILE = 0o100000;

/** Returns the regular files. */
export function readTar(tar: Buffer): TreeFile[] {
  return Iterator.from(entriesSync(tar, { strict: true }))
    .filter(({ type }) => type === 'File')
    .map((entry) => ({ path: entry.path, content: Buffer.from(entry.arrayBuffer()) }))
    .toArray();
}

export function writeTar(files: readonly TreeFile[]): Buffer {
  const pack = new PackSync({ strict: true });
  const shared = { uid: 0, gid: 0, mtime: new Date(`${MODIFIED}Z`) };
  for (const file of files) pack.add(new WriteEntry({ ...shared, path: file.path, mode: modeOf(file) }, file.content));
  return Buffer.concat([...pack.end()]);
}

export function writeZip(files: readonly TreeFile[]): Buffer {
  const entries: Zippable = {};
  for (const file of files) entries[file.path] = [file.content, { attrs: (REGULAR_FILE | modeOf(file)) << 16 }];
  return Buffer.from(zipSync(entries, { mtime: MODIFIED, os: UNIX }));
}
