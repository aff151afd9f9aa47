import type { FileHandle, FileSystem } from './file-system.ts';

/**
 * Replaces a small file so that a crash at any moment leaves the old or the new content, never a mixture:
 * temporary file, fsync, rename, fsync of the directory. The temporary name is Kafka's (`<name>.tmp`).
 */
export function atomicWriteFile(fileSystem: FileSystem, path: string, data: Uint8Array | string): void {
  replaceFile(fileSystem, path, data, true);
  fileSystem.syncDirectory(directoryOf(path));
}

/** The content is there for good, the name when the caller has synced the directory. */
export function writeSynced(fileSystem: FileSystem, path: string, data: Uint8Array | string): void {
  const handle = openWith(fileSystem, path, data);
  try {
    handle.syncSync();
  } finally {
    handle.close();
  }
}

/** As atomicWriteFile, but after a power loss it may be the old one until the caller syncs the directory. */
export function replaceFileSynced(fileSystem: FileSystem, path: string, data: Uint8Array | string): void {
  replaceFile(fileSystem, path, data, true);
}

/** As atomicWriteFile, but only a killed process is survived: the caller syncs later, or can do without after a power loss. */
export function replaceFileUnsynced(fileSystem: FileSystem, path: string, data: Uint8Array | string): void {
  replaceFile(fileSystem, path, data, false);
}

/**
 * A small file that is replaced again and again, as by `atomicWriteFile`, but without holding up everybody while the disk is busy.
 * What was begun later stays, in whatever order they end.
 */
export class ReplacedFile {
  readonly #fileSystem: FileSystem;
  readonly #path: string;
  #lastWrite = 0;

  constructor(fileSystem: FileSystem, path: string) {
    this.#fileSystem = fileSystem;
    this.#path = path;
  }

  /** False: something younger took its place. */
  async write(data: string): Promise<boolean> {
    const write = ++this.#lastWrite;
    const temporary = temporaryOf(this.#path);
    const handle = openWith(this.#fileSystem, temporary, data);
    try {
      await handle.sync();
    } finally {
      handle.close();
    }
    if (write !== this.#lastWrite) return false;
    this.#fileSystem.rename(temporary, this.#path, 'later');
    await this.#fileSystem.syncDirectoryAsync(directoryOf(this.#path));
    return true;
  }

  writeNow(data: string): void {
    this.cancel();
    atomicWriteFile(this.#fileSystem, this.#path, data);
  }

  /** What is under way does not replace the file any more. */
  cancel(): void {
    this.#lastWrite++;
  }
}

function replaceFile(fileSystem: FileSystem, path: string, data: Uint8Array | string, syncContent: boolean): void {
  const temporary = temporaryOf(path);
  const handle = openWith(fileSystem, temporary, data);
  try {
    if (syncContent) handle.syncSync();
  } finally {
    handle.close();
  }
  fileSystem.rename(temporary, path);
}

const temporaryOf = (path: string): string => `${path}.tmp`;
const directoryOf = (path: string): string => path.slice(0, path.lastIndexOf('/')) || '/';

/** Open, with this content, which is not synced. */
function openWith(fileSystem: FileSystem, path: string, data: Uint8Array | string): FileHandle {
  const handle = fileSystem.open(path, 'write');
  try {
    // Only where it has content: ext4 sends a file that was cut to nothing to the disk when it is closed, and the caller may wait for that.
    if (handle.size() > 0) handle.truncate(0);
    handle.writevSync([typeof data === 'string' ? Buffer.from(data) : data], 0);
    return handle;
  } catch (error) {
    handle.close();
    throw error;
  }
}
