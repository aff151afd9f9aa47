/** An in-memory file system for ephemeral brokers and tests. Crash tests use test/support/disks/simulated-disk.ts. */
import {
  type FileHandle,
  type FileLock,
  type FileStat,
  type FileSystem,
  HELD_BY_THIS_PROCESS,
  type LockRefusal,
  type OpenMode,
  UNKNOWN_VOLUME_SIZE,
  type VolumeSize,
} from './file-system.ts';
import { MemoryFile, PageAllocator } from './memory-file.ts';
import { NameMap } from './name-map.ts';

class MemoryDirectory {
  readonly kind = 'directory';
  readonly entries: NameMap<MemoryFile | MemoryDirectory>;
  modifiedMs = 0;

  constructor(ignoresCase: boolean) {
    this.entries = new NameMap(ignoresCase);
  }

  release(): void {
    for (const [name, entry] of this.entries) {
      this.entries.delete(name);
      entry.release();
    }
  }
}

export interface MemoryFileSystemOptions {
  /** The clock that sets a file's `modifiedMs`. If this option is absent, `modifiedMs` is always 0. */
  readonly nowMs?: () => number;
  /**
   * Schedules an action for the next event-loop iteration. It is used to free large files gradually. If this option is
   * absent, files are freed at once.
   */
  readonly nextIteration?: (action: () => void) => void;
  /** If true, names that differ only in case refer to the same file, as on macOS and Windows. */
  readonly ignoresCase?: boolean;
}

export class MemoryFileSystem implements FileSystem {
  readonly #root: MemoryDirectory;
  readonly #allocator: PageAllocator;
  readonly #locks = new Set<MemoryFile | MemoryDirectory | undefined>();
  readonly #nowMs: () => number;

  constructor(options: MemoryFileSystemOptions = {}) {
    this.#root = new MemoryDirectory(options.ignoresCase ?? false);
    this.#allocator = new PageAllocator(options.nextIteration);
    this.#nowMs = options.nowMs ?? (() => 0);
  }

  /** The memory that all files occupy. */
  get usedBytes(): number {
    return this.#allocator.bytes;
  }

  /** Deletes everything. */
  clear(): void {
    this.#root.release();
  }

  open(path: string, mode: OpenMode): FileHandle {
    return new MemoryFileHandle(path, this.#file(path, mode), mode === 'write', this.#nowMs);
  }

  #file(path: string, mode: OpenMode): MemoryFile {
    const { parent, name } = this.#parent('open', path);
    let node = parent.entries.get(name);
    if (node === undefined) {
      if (mode === 'read') throw failure('ENOENT', 'open', path);
      node = new MemoryFile(this.#allocator);
      node.modifiedMs = this.#nowMs();
      parent.entries.set(name, node);
    }
    if (node.kind === 'directory') throw failure('EISDIR', 'open', path);
    return node;
  }

  exists(path: string): boolean {
    return this.#find(path) !== undefined;
  }

  list(path: string): string[] {
    return this.#directory('scandir', path).entries.keys().sort();
  }

  stat(path: string): FileStat {
    const node = this.#find(path);
    if (node === undefined) throw failure('ENOENT', 'stat', path);
    const isDirectory = node.kind === 'directory';
    return { size: isDirectory ? 0 : node.size, modifiedMs: node.modifiedMs, isDirectory };
  }

  readFile(path: string): Buffer {
    const node = this.#find(path);
    if (node === undefined) throw failure('ENOENT', 'open', path);
    if (node.kind === 'directory') throw failure('EISDIR', 'read', path);
    return node.content();
  }

  writeFile(path: string, data: Uint8Array | string): void {
    const file = this.#file(path, 'write');
    file.truncate(0);
    file.write(typeof data === 'string' ? Buffer.from(data) : data, 0);
    file.modifiedMs = this.#nowMs();
  }

  makeDirectory(path: string): void {
    let directory = this.#root;
    for (const name of parts(path)) {
      let next = directory.entries.get(name);
      if (next === undefined) {
        next = new MemoryDirectory(directory.entries.ignoresCase);
        next.modifiedMs = this.#nowMs();
        directory.entries.set(name, next);
      }
      if (next.kind === 'file') throw failure('ENOTDIR', 'mkdir', path);
      directory = next;
    }
  }

  rename(from: string, to: string): void {
    const source = this.#parent('rename', from);
    const node = source.parent.entries.get(source.name);
    if (node === undefined) throw failure('ENOENT', 'rename', from);
    const target = this.#parent('rename', to);
    const existing = target.parent.entries.get(target.name);
    const replaced = existing === node ? undefined : existing;
    if (replaced?.kind === 'directory' && replaced.entries.size > 0) throw failure('ENOTEMPTY', 'rename', to);
    source.parent.entries.delete(source.name);
    target.parent.entries.set(target.name, node);
    replaced?.release();
  }

  async removeAsync(path: string): Promise<void> {
    this.remove(path);
  }

  remove(path: string): void {
    const node = this.#find(path);
    if (node === undefined) return;
    if (node.kind === 'directory') throw failure('EISDIR', 'rm', path);
    this.removeDirectory(path);
  }

  removeDirectory(path: string): void {
    const node = this.#find(path);
    if (node === undefined) return;
    const { parent, name } = this.#parent('rm', path);
    parent.entries.delete(name);
    node.release();
  }

  syncDirectory(path: string): void {
    this.#directory('open', path);
  }

  async syncDirectoryAsync(path: string): Promise<void> {
    this.syncDirectory(path);
  }

  volumeSize(): VolumeSize {
    return UNKNOWN_VOLUME_SIZE;
  }

  lock(path: string): FileLock | LockRefusal {
    this.open(path, 'write').close();
    const file = this.#find(path);
    if (this.#locks.has(file)) return HELD_BY_THIS_PROCESS;
    this.#locks.add(file);
    return { release: () => void this.#locks.delete(file) };
  }

  #find(path: string): MemoryFile | MemoryDirectory | undefined {
    return this.#resolve(parts(path));
  }

  #resolve(names: readonly string[]): MemoryFile | MemoryDirectory | undefined {
    let node: MemoryFile | MemoryDirectory | undefined = this.#root;
    for (const name of names) {
      if (node?.kind !== 'directory') return undefined;
      node = node.entries.get(name);
    }
    return node;
  }

  #directory(call: string, path: string): MemoryDirectory {
    const node = this.#find(path);
    if (node === undefined) throw failure('ENOENT', call, path);
    if (node.kind === 'file') throw failure('ENOTDIR', call, path);
    return node;
  }

  #parent(call: string, path: string): { parent: MemoryDirectory; name: string } {
    const names = parts(path);
    const name = names.pop();
    if (name === undefined) throw failure('EISDIR', call, path);
    const parent = this.#resolve(names);
    if (parent === undefined) throw failure('ENOENT', call, path);
    if (parent.kind === 'file') throw failure('ENOTDIR', call, path);
    return { parent, name };
  }
}

class MemoryFileHandle implements FileHandle {
  readonly path: string;
  readonly #file: MemoryFile;
  readonly #writable: boolean;
  readonly #nowMs: () => number;
  #open = true;

  constructor(path: string, file: MemoryFile, writable: boolean, nowMs: () => number) {
    this.path = path;
    this.#file = file;
    file.retain();
    this.#writable = writable;
    this.#nowMs = nowMs;
  }

  #check(call: string, writing: boolean): void {
    if (!this.#open || (writing && !this.#writable)) throw failure('EBADF', call, this.path);
  }

  size(): number {
    this.#check('fstat', false);
    return this.#file.size;
  }

  async writev(buffers: readonly Uint8Array[], position: number): Promise<void> {
    // The write completes asynchronously, as on a real disk.
    await null;
    this.writevSync(buffers, position);
  }

  writevSync(buffers: readonly Uint8Array[], position: number): void {
    this.#check('write', true);
    let at = position;
    for (let i = 0; i < buffers.length; i++) {
      this.#file.write(buffers[i]!, at);
      at += buffers[i]!.length;
    }
    this.#file.modifiedMs = this.#nowMs();
  }

  async read(target: Buffer, targetStart: number, length: number, position: number): Promise<number> {
    await null;
    return this.readSync(target, targetStart, length, position);
  }

  readSync(target: Buffer, targetStart: number, length: number, position: number): number {
    this.#check('read', false);
    return this.#file.read(target, targetStart, length, position);
  }

  truncate(size: number): void {
    this.#check('ftruncate', true);
    this.#file.truncate(size);
    this.#file.modifiedMs = this.#nowMs();
  }

  async sync(): Promise<void> {
    await null;
    this.syncSync();
  }

  syncSync(): void {
    this.#check('fsync', false);
  }

  close(): void {
    this.#check('close', false);
    this.#open = false;
    this.#file.release();
  }

  [Symbol.dispose](): void {
    this.close();
  }
}

function parts(path: string): string[] {
  return path.split('/').filter((part) => part !== '' && part !== '.');
}

function failure(code: string, call: string, path: string): Error {
  return Object.assign(new Error(`${code}: ${call} '${path}'`), { code, syscall: call, path });
}
