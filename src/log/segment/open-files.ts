/**
 * A cache of open segment files. At most `openMax` idle files stay open, so thousands of idle partitions need no file
 * descriptors. A LogFile is opened on first use and closed when it is evicted. The caches of all directories and
 * brokers in a process also share one budget of descriptors.
 */

import type { DescriptorBudget } from '../../io/descriptor-budget.ts';
import type { FileHandle, FileSystem } from '../../io/file-system.ts';
import { DELETED_SUFFIX, LOG_SUFFIX, type SegmentPlace } from '../log-files.ts';
import { isFailedSync, isHandleShortage } from '../storage-error.ts';
import { PendingOperations } from './pending-operations.ts';

export class LogFile {
  handle: FileHandle | null = null;
  /** The number of reads, writes and syncs in flight. The file stays open while this number is above 0. */
  users = 0;
  /** Whether the file was used since the last eviction scan. */
  recentlyUsed = false;
  /** Whether to close the file as soon as its last user releases it. */
  closing = false;
  /** Whether the file was deleted. It must not be opened again, because that would recreate it. */
  removed = false;
  readonly #place: SegmentPlace;

  constructor(place: SegmentPlace) {
    this.#place = place;
  }

  get path(): string {
    return this.#place.path(LOG_SUFFIX);
  }
}

/** The caches that have open files, for each budget. */
const cachesOfBudget = new WeakMap<DescriptorBudget, Set<OpenFiles>>();

export class OpenFiles {
  /** A file system that closes an idle file and retries when an operation runs out of file descriptors. */
  readonly fileSystem: FileSystem;
  readonly pending: PendingOperations;
  readonly #openMax: number;
  readonly #budget: DescriptorBudget | undefined;
  /** The caches that share the budget and have open files. */
  readonly #sharing: Set<OpenFiles>;
  readonly #open = new Set<LogFile>();
  #removedWhileOpen = 0;

  constructor(fileSystem: FileSystem, openMax: number, budget?: DescriptorBudget) {
    this.fileSystem = withHandleRetry(fileSystem, () => this.#closeOneOfLargest(null));
    this.pending = new PendingOperations(budget);
    this.#openMax = openMax;
    this.#budget = budget;
    this.#sharing = (budget && cachesOfBudget.get(budget)) ?? new Set();
    if (budget !== undefined) cachesOfBudget.set(budget, this.#sharing);
  }

  get openCount(): number {
    return this.#open.size;
  }

  /** Each `acquire` must be matched by one `release`. */
  acquire(file: LogFile): FileHandle {
    let handle = file.handle;
    if (handle === null) {
      if (file.removed) throw new Error(`${file.path} was deleted`);
      handle = this.open(file.path);
      file.handle = handle;
      this.#open.add(file);
      this.#sharing.add(this);
      if (this.#open.size > this.#openMax) this.#closeOne(file);
      while (this.#isOverBudget() && this.#closeOneOfLargest(file));
    }
    file.users++;
    file.recentlyUsed = true;
    return handle;
  }

  /** Opens a file outside the cache. The caller must close it. */
  open(path: string): FileHandle {
    return this.fileSystem.open(path, 'write');
  }

  /** Opens, syncs and closes a file synchronously, outside the cache. */
  sync(path: string): void {
    const handle = this.open(path);
    try {
      handle.syncSync();
    } finally {
      handle.close();
    }
  }

  release(file: LogFile): void {
    file.users--;
    if (file.closing && file.users === 0) this.close(file);
  }

  /** Closes the file immediately, or after its last user has released it. */
  close(file: LogFile): void {
    if (file.users > 0) {
      file.closing = true;
      return;
    }
    file.closing = false;
    if (file.handle === null) return;
    file.handle.close();
    file.handle = null;
    this.#open.delete(file);
    if (this.#open.size === 0) this.#sharing.delete(this);
  }

  /** Closes and removes the file. Its name can be used again at once, even while reads are in flight. */
  remove(file: LogFile): void {
    this.close(file);
    file.removed = true;
    let { path } = file;
    if (file.handle !== null && this.fileSystem.protectsOpenFiles === true) {
      path = `${path}.${++this.#removedWhileOpen}${DELETED_SUFFIX}`;
      this.fileSystem.rename(file.path, path);
    }
    this.fileSystem.remove(path);
  }

  #isOverBudget(): boolean {
    let count = 0;
    for (const cache of this.#sharing) count += cache.openCount;
    return this.#budget?.allows('cached', count) === false;
  }

  /** Evicts from the largest cache that has an idle file, so that an idle broker gives way to a busy one. */
  #closeOneOfLargest(except: LogFile | null): boolean {
    return [...this.#sharing].sort((a, b) => b.openCount - a.openCount).some((cache) => cache.#closeOne(except));
  }

  /** Evicts one idle file using the second-chance algorithm. Returns false if no file can be closed. */
  #closeOne(except: LogFile | null): boolean {
    for (let attempts = 2 * this.#open.size; attempts > 0; attempts--) {
      const candidate = this.#open.values().next().value;
      if (candidate === undefined) return false;
      if (candidate !== except && candidate.users === 0 && !candidate.recentlyUsed) {
        this.close(candidate);
        return true;
      }
      candidate.recentlyUsed = false;
      this.#open.delete(candidate);
      this.#open.add(candidate);
    }
    return false;
  }
}

/** Wraps `fileSystem` so that an operation that runs out of file descriptors is retried after closing one file. */
function withHandleRetry(fileSystem: FileSystem, closeIdleFile: () => boolean): FileSystem {
  const retrying = <Result>(act: () => Result): Result => {
    try {
      return act();
    } catch (error) {
      if (!isHandleShortage(error) || isFailedSync(error) || !closeIdleFile()) throw error;
      return act();
    }
  };
  return {
    protectsOpenFiles: fileSystem.protectsOpenFiles === true,
    open: (path, mode) => retrying(() => fileSystem.open(path, mode)),
    list: (path) => retrying(() => fileSystem.list(path)),
    readFile: (path) => retrying(() => fileSystem.readFile(path)),
    writeFile: (path, data) => retrying(() => fileSystem.writeFile(path, data)),
    removeDirectory: (path) => retrying(() => fileSystem.removeDirectory(path)),
    syncDirectory: (path) => retrying(() => fileSystem.syncDirectory(path)),
    syncDirectoryAsync: (path) => fileSystem.syncDirectoryAsync(path),
    exists: (path) => fileSystem.exists(path),
    stat: (path) => fileSystem.stat(path),
    makeDirectory: (path) => fileSystem.makeDirectory(path),
    rename: (from, to, mode) => fileSystem.rename(from, to, mode),
    remove: (path) => fileSystem.remove(path),
    removeAsync: (path) => fileSystem.removeAsync(path),
    volumeSize: (path) => fileSystem.volumeSize(path),
    lock: (path) => fileSystem.lock(path),
  };
}
