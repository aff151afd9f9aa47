/** Implements `FileSystem` with node:fs. Only entry points and the code that assembles a broker create an instance. */
import * as fs from 'node:fs';
import { dirname } from 'node:path';
import type { Clock } from '../base/clock.ts';
import { freeLater } from './deferred-free.ts';
import { acquireFileLock } from './file-lock.ts';
import type {
  FileHandle,
  FileLock,
  FileStat,
  FileSystem,
  LockRefusal,
  OpenMode,
  RenameMode,
  VolumeSize,
} from './file-system.ts';
import { HeldRenames } from './held-renames.ts';
import { detachLink, detachSwapLink, isLink } from './linked-file.ts';
import { removeFile } from './remove-file.ts';
import { volumeSizeOf } from './volume-size.ts';

/** POSIX's IOV_MAX. libuv does not split a longer list of buffers, and the kernel rejects such a list. */
const WRITEV_BUFFERS_MAX = 1024;

export class NodeFileSystem implements FileSystem {
  readonly protectsOpenFiles = process.platform === 'win32';
  readonly #clock: Clock | undefined;
  #heldRenames: HeldRenames | undefined;

  constructor(clock?: Clock) {
    this.#clock = clock;
  }

  open(path: string, mode: OpenMode): FileHandle {
    if (mode === 'write' && detachLink(path)) this.syncDirectory(dirname(path));
    const flags = mode === 'read' ? fs.constants.O_RDONLY : fs.constants.O_RDWR | fs.constants.O_CREAT;
    return new NodeFileHandle(path, fs.openSync(path, flags, 0o644));
  }

  exists(path: string): boolean {
    return fs.existsSync(path);
  }

  list(path: string): string[] {
    return fs.readdirSync(path).sort();
  }

  stat(path: string): FileStat {
    const entry = fs.lstatSync(path);
    const isLink = entry.isSymbolicLink();
    const stat = isLink ? fs.statSync(path) : entry;
    return { size: stat.size, modifiedMs: stat.mtimeMs, isDirectory: stat.isDirectory(), isLink };
  }

  readFile(path: string): Buffer {
    return fs.readFileSync(path);
  }

  writeFile(path: string, data: Uint8Array | string): void {
    if (isLink(path)) removeFile(path);
    fs.writeFileSync(path, data);
  }

  makeDirectory(path: string): void {
    try {
      fs.mkdirSync(path, { recursive: true });
    } catch (error) {
      // A recursive call reports most failures, such as a read-only file system, as ENOENT. A plain call names the cause.
      if ((error as NodeJS.ErrnoException).code !== 'ENOENT' || dirname(path) === path) throw error;
      this.makeDirectory(dirname(path));
      fs.mkdirSync(path);
    }
  }

  rename(from: string, to: string, mode: RenameMode = 'now'): void {
    detachSwapLink(from);
    const rename = (): void => fs.renameSync(from, to);
    // A folder is usually held by the broker's own I/O, which cannot end while the event loop is blocked.
    if (this.protectsOpenFiles && !this.stat(from).isDirectory) {
      this.#heldRenames ??= new HeldRenames(this.#clock);
      this.#heldRenames.retry(to, mode, rename);
    } else if (mode === 'later') freeLater(to, rename);
    else rename();
  }

  removeAsync(path: string): Promise<void> {
    return fs.promises.rm(path, { force: true });
  }

  remove(path: string): void {
    // Most calls remove a file that does not exist. Checking first is ten times cheaper than a failed unlink.
    if (fs.existsSync(path)) removeFile(path);
  }

  removeDirectory(path: string): void {
    fs.rmSync(path, { recursive: true, force: true });
  }

  syncDirectory(path: string): void {
    // Windows cannot open a directory, and NTFS journals directory changes anyway.
    if (process.platform === 'win32') return;
    const descriptor = fs.openSync(path, fs.constants.O_RDONLY);
    try {
      fs.fsyncSync(descriptor);
    } finally {
      fs.closeSync(descriptor);
    }
  }

  async syncDirectoryAsync(path: string): Promise<void> {
    if (process.platform === 'win32') return;
    const directory = await fs.promises.open(path, fs.constants.O_RDONLY);
    try {
      await directory.sync();
    } finally {
      await directory.close();
    }
  }

  volumeSize(path: string): VolumeSize {
    return volumeSizeOf(path);
  }

  lock(path: string): FileLock | LockRefusal {
    return acquireFileLock(path, this.#clock?.nowMs());
  }
}

class NodeFileHandle implements FileHandle {
  readonly path: string;
  readonly #descriptor: number;

  constructor(path: string, descriptor: number) {
    this.path = path;
    this.#descriptor = descriptor;
  }

  size(): number {
    return fs.fstatSync(this.#descriptor).size;
  }

  writev(buffers: readonly Uint8Array[], position: number): Promise<void> {
    return new Promise((resolve, reject) => {
      this.#writevFrom(buffers, position, resolve, reject);
    });
  }

  #writevFrom(
    buffers: readonly Uint8Array[],
    position: number,
    resolve: () => void,
    reject: (error: Error) => void,
  ): void {
    if (buffers.length === 0) {
      resolve();
      return;
    }
    const wanted = totalSize(buffers, WRITEV_BUFFERS_MAX);
    const done = (error: Error | null, count: number) => {
      if (error) reject(error);
      else if (count === wanted && buffers.length <= WRITEV_BUFFERS_MAX) resolve();
      else if (count === 0 && wanted > 0) reject(shortWrite(this.path));
      else this.#writevFrom(remaining(buffers, count), position + count, resolve, reject);
    };
    if (buffers.length === 1) {
      fs.write(this.#descriptor, buffers[0]!, 0, wanted, position, done);
    } else {
      // One call writes at most WRITEV_BUFFERS_MAX buffers, and `done` continues with the rest.
      const list = buffers.length <= WRITEV_BUFFERS_MAX ? buffers : buffers.slice(0, WRITEV_BUFFERS_MAX);
      fs.writev(this.#descriptor, list as Uint8Array[], position, done);
    }
  }

  writevSync(buffers: readonly Uint8Array[], position: number): void {
    let rest = buffers;
    let at = position;
    while (rest.length > 0) {
      const list = rest.length <= WRITEV_BUFFERS_MAX ? rest : rest.slice(0, WRITEV_BUFFERS_MAX);
      const wanted = totalSize(list, list.length);
      const count =
        list.length === 1
          ? fs.writeSync(this.#descriptor, list[0]!, 0, wanted, at)
          : fs.writevSync(this.#descriptor, list as Uint8Array[], at);
      if (count === 0 && wanted > 0) throw shortWrite(this.path);
      if (count === wanted && list === rest) return;
      at += count;
      rest = count === wanted ? rest.slice(list.length) : remaining(rest, count);
    }
  }

  read(target: Buffer, targetStart: number, length: number, position: number): Promise<number> {
    return new Promise((resolve, reject) => {
      this.#readFrom(target, targetStart, length, position, 0, resolve, reject);
    });
  }

  #readFrom(
    target: Buffer,
    targetStart: number,
    length: number,
    position: number,
    already: number,
    resolve: (count: number) => void,
    reject: (error: Error) => void,
  ): void {
    fs.read(this.#descriptor, target, targetStart, length, position, (error, count) => {
      if (error) reject(error);
      else if (count === length || count === 0) resolve(already + count);
      else
        this.#readFrom(target, targetStart + count, length - count, position + count, already + count, resolve, reject);
    });
  }

  readSync(target: Buffer, targetStart: number, length: number, position: number): number {
    let total = 0;
    while (total < length) {
      const count = fs.readSync(this.#descriptor, target, targetStart + total, length - total, position + total);
      if (count === 0) break;
      total += count;
    }
    return total;
  }

  truncate(size: number): void {
    fs.ftruncateSync(this.#descriptor, size);
  }

  sync(): Promise<void> {
    return new Promise((resolve, reject) => {
      fs.fsync(this.#descriptor, (error) => (error ? reject(error) : resolve()));
    });
  }

  syncSync(): void {
    fs.fsyncSync(this.#descriptor);
  }

  close(): void {
    fs.closeSync(this.#descriptor);
  }

  [Symbol.dispose](): void {
    this.close();
  }
}

function totalSize(buffers: readonly Uint8Array[], countMax: number): number {
  let total = 0;
  for (let i = 0; i < buffers.length && i < countMax; i++) total += buffers[i]!.length;
  return total;
}

/** Returns `buffers` without its first `count` bytes. */
function remaining(buffers: readonly Uint8Array[], count: number): Uint8Array[] {
  let skip = count;
  let index = 0;
  while (index < buffers.length && skip >= buffers[index]!.length) skip -= buffers[index++]!.length;
  const rest = buffers.slice(index);
  if (skip > 0) rest[0] = rest[0]!.subarray(skip);
  return rest;
}

/** On some systems, a full disk makes a write return zero bytes instead of an error. */
function shortWrite(path: string): Error {
  return Object.assign(new Error(`ENOSPC: nothing could be written to ${path}`), { code: 'ENOSPC', path });
}
