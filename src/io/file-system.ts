/**
 * The interface to the file system. `node-file-system.ts` implements it on disk, and `memory-file-system.ts` in memory
 * for ephemeral brokers and tests. test/support/disks/simulated-disk.ts loses unsynced data in a simulated crash.
 *
 * Opening, listing and small-file operations are synchronous. They happen at startup, on a segment roll or in a
 * checkpoint, where a trip through the thread pool would cost more than the call. Segment appends and reads, the hot
 * path, also have asynchronous forms.
 * Errors are Node's (`code` ENOENT, ENOSPC, EIO, …) in every implementation.
 */
export interface FileSystem {
  /**
   * True on Windows. An open file can be renamed and removed there too, but it cannot be replaced, its folder cannot be
   * renamed, and after a removal its name may stay in use until it is closed.
   */
  readonly protectsOpenFiles?: boolean;
  open(path: string, mode: OpenMode): FileHandle;
  exists(path: string): boolean;
  /** Returns the sorted names in a directory. Throws ENOENT. */
  list(path: string): string[];
  stat(path: string): FileStat;
  readFile(path: string): Buffer;
  /** Writes a whole file in place. The write is neither atomic nor synced. */
  writeFile(path: string, data: Uint8Array | string): void;
  /** Creates a directory and its missing parents. */
  makeDirectory(path: string): void;
  /** Renames a file, replacing any existing file at `to`. */
  rename(from: string, to: string, mode?: RenameMode): void;
  /** Deletes a file. It does nothing if the file does not exist. */
  remove(path: string): void;
  /** Like `remove`, but on the thread pool, because freeing the blocks of a large file can take long. */
  removeAsync(path: string): Promise<void>;
  /** Deletes a directory and everything below it. It does nothing if the directory does not exist. */
  removeDirectory(path: string): void;
  /** Makes creations, renames and deletions in a directory durable. */
  syncDirectory(path: string): void;
  /** Like `syncDirectory`, but on the thread pool, because it may wait for other writes to the disk. */
  syncDirectoryAsync(path: string): Promise<void>;
  /** Returns the size and free space of the volume that holds `path`. */
  volumeSize(path: string): VolumeSize;
  /** Takes an exclusive lock that is released when this process exits, or reports which process holds it. */
  lock(path: string): FileLock | LockRefusal;
}

/** Sizes in bytes, or -1 if unknown. */
export interface VolumeSize {
  readonly totalBytes: number;
  /** The space available to unprivileged users. */
  readonly usableBytes: number;
  /** The space available to this process. For root, it includes the blocks that some file systems reserve. */
  readonly freeBytes: number;
}

export const UNKNOWN_VOLUME_SIZE: VolumeSize = { totalBytes: -1, usableBytes: -1, freeBytes: -1 };

/**
 * `read` requires an existing file. `write` opens for reading and writing, creates the file, and never truncates it.
 */
export type OpenMode = 'read' | 'write';

export interface FileStat {
  size: number;
  modifiedMs: number;
  isDirectory: boolean;
  /** True if the path is a symbolic link. The other fields then describe its target. */
  isLink?: boolean;
}

/** A lock is `missing` if its file was deleted, and `taken` if the file no longer names this holder. */
export type LockState = 'held' | 'missing' | 'taken';

export interface FileLock {
  /** Checks the lock file. Omitted if no other process can reach it. */
  state?(): LockState;
  release(): void;
}

export interface LockRefusal {
  /** Describes the process that holds the lock, as a noun phrase such as "Ottla (process 4711)". */
  readonly holder: string;
  /** False if there is no way to check whether the holder is still running, as when it ran on another machine. */
  readonly isCertain: boolean;
}

export const HELD_BY_THIS_PROCESS: LockRefusal = { holder: 'another broker in this process', isCertain: true };

export function isRefusal(lock: FileLock | LockRefusal): lock is LockRefusal {
  return 'holder' in lock;
}

/** Returns a message that says which process holds the directory's lock, and what to do about it. */
export function lockRefusalMessage(directory: string, lockPath: string, { holder, isCertain }: LockRefusal): string {
  if (isCertain)
    return `${directory} is in use by ${holder}. Stop that broker first, or choose another data directory.`;
  return (
    `${directory} was locked by ${holder}, and it is not possible to check from here whether that broker still runs. ` +
    `If it does, stop it first. If it does not, delete ${lockPath} and start again.`
  );
}

/** Declare a handle with `using` only for reading. If a write and the close both failed, their error codes would be lost. */
export interface FileHandle extends Disposable {
  readonly path: string;
  size(): number;
  /** Writes all buffers consecutively, starting at `position`. */
  writev(buffers: readonly Uint8Array[], position: number): Promise<void>;
  writevSync(buffers: readonly Uint8Array[], position: number): void;
  /** Reads up to `length` bytes at `position` into `target`. Resolves to the byte count, which is short only at EOF. */
  read(target: Buffer, targetStart: number, length: number, position: number): Promise<number>;
  readSync(target: Buffer, targetStart: number, length: number, position: number): number;
  truncate(size: number): void;
  /** fsync. */
  sync(): Promise<void>;
  syncSync(): void;
  close(): void;
}

/**
 * Determines what `rename` waits for.
 *
 * - `now`, the default, frees the disk space of the file that it replaces, because callers on a full disk need that
 *   space. On Windows, it blocks for up to a second while another program has one of the files open.
 * - `brief` blocks for at most about 50 ms in that case, for a caller that can postpone its work.
 * - `later` is like `brief`, but frees the space in the background, so the rename does not wait for a busy disk either.
 */
export type RenameMode = 'now' | 'brief' | 'later';
