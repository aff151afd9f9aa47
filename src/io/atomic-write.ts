import type { FileHandle, FileSystem, RenameMode } from './file-system.ts';

/**
 * Replaces a small file so that a crash at any moment leaves the old or the new content, never a mixture:
 *
 * 1. Write and fsync a temporary file, which has the same name as in Kafka (`<name>.tmp`).
 * 2. Rename the temporary file to `path`.
 * 3. Fsync the directory.
 */
export function atomicWriteFile(
  fileSystem: FileSystem,
  path: string,
  data: Uint8Array | string,
  mode?: RenameMode,
): void {
  replaceFile(fileSystem, path, data, true, mode);
  fileSystem.syncDirectory(directoryOf(path));
}

/** Writes and fsyncs a file. Its directory entry is durable only after the caller syncs the directory. */
export function writeSynced(fileSystem: FileSystem, path: string, data: Uint8Array | string): void {
  const handle = openWith(fileSystem, path, data);
  try {
    handle.syncSync();
  } finally {
    handle.close();
  }
}

/** Like atomicWriteFile, but a power loss may restore the old file until the caller syncs the directory. */
export function replaceFileSynced(fileSystem: FileSystem, path: string, data: Uint8Array | string): void {
  replaceFile(fileSystem, path, data, true);
}

/**
 * Like atomicWriteFile, but without fsync. The new content survives a process crash. It survives a power loss only
 * after it has been synced.
 */
export function replaceFileUnsynced(fileSystem: FileSystem, path: string, data: Uint8Array | string): void {
  replaceFile(fileSystem, path, data, false);
}

/**
 * A small file that is replaced repeatedly. It works like `atomicWriteFile`, but does not block the event loop while
 * the disk is busy. The write that started last wins, regardless of the order in which writes complete.
 */
export class ReplacedFile {
  readonly #fileSystem: FileSystem;
  readonly #path: string;
  #lastWrite = 0;
  /**
   * Each of these syncs has the temporary file open. That file must not be renamed into place meanwhile, because
   * Windows and SMB shares would refuse to replace it the next time.
   */
  readonly #syncsInFlight = new Set<Promise<void>>();

  constructor(fileSystem: FileSystem, path: string) {
    this.#fileSystem = fileSystem;
    this.#path = path;
  }

  /** Resolves to false if a later write or `cancel` superseded this write. */
  async write(data: string): Promise<boolean> {
    const write = ++this.#lastWrite;
    const temporary = temporaryOf(this.#path);
    const synced = syncAndClose(openWith(this.#fileSystem, temporary, data));
    this.#syncsInFlight.add(synced);
    try {
      await synced;
    } finally {
      this.#syncsInFlight.delete(synced);
    }

    if (write === this.#lastWrite && this.#syncsInFlight.size > 0) await Promise.allSettled(this.#syncsInFlight);
    if (write !== this.#lastWrite) return false;
    this.#fileSystem.rename(temporary, this.#path, 'later');
    await this.#fileSystem.syncDirectoryAsync(directoryOf(this.#path));
    return true;
  }

  writeNow(data: string, mode: RenameMode): void {
    this.cancel();
    const fileSystem = this.#fileSystem;
    const isTemporaryOpen = this.#syncsInFlight.size > 0;
    const temporary = temporaryOf(isTemporaryOpen ? temporaryOf(this.#path) : this.#path);
    writeSynced(fileSystem, temporary, data);
    fileSystem.rename(temporary, this.#path, mode);
    fileSystem.syncDirectory(directoryOf(this.#path));
  }

  /** Prevents in-flight writes from replacing the file. */
  cancel(): void {
    this.#lastWrite++;
  }
}

async function syncAndClose(handle: FileHandle): Promise<void> {
  try {
    await handle.sync();
  } finally {
    handle.close();
  }
}

function replaceFile(
  fileSystem: FileSystem,
  path: string,
  data: Uint8Array | string,
  syncContent: boolean,
  mode?: RenameMode,
): void {
  const temporary = temporaryOf(path);
  const handle = openWith(fileSystem, temporary, data);
  try {
    if (syncContent) handle.syncSync();
  } finally {
    handle.close();
  }
  fileSystem.rename(temporary, path, mode);
}

const temporaryOf = (path: string): string => `${path}.tmp`;
const directoryOf = (path: string): string => path.slice(0, path.lastIndexOf('/')) || '/';

/** Opens a file and replaces its content, without syncing it. */
function openWith(fileSystem: FileSystem, path: string, data: Uint8Array | string): FileHandle {
  const handle = fileSystem.open(path, 'write');
  try {
    // Truncate only a non-empty file. After a truncation to zero, ext4 flushes the file on close, which can block.
    if (handle.size() > 0) handle.truncate(0);
    handle.writevSync([typeof data === 'string' ? Buffer.from(data) : data], 0);
    return handle;
  } catch (error) {
    handle.close();
    throw error;
  }
}
