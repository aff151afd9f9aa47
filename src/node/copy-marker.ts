/**
 * A file in the data directory that exists only while a snapshot is being copied into it. If a start finds it, the
 * previous start was interrupted, and the directory must not be served.
 */
import { errorMessage } from '../base/error-text.ts';
import { atomicWriteFile } from '../io/atomic-write.ts';
import type { FileSystem } from '../io/file-system.ts';
import { MemoryFileSystem } from '../io/memory-file-system.ts';
import { COPY_MARKER_FILE } from '../quorum/directory-contents.ts';
import { StartError } from './public-errors.ts';

const CONTENT = 'A snapshot is being copied into this directory. If no broker is running, delete the directory.\n';

export class CopyMarker {
  readonly #fileSystem: FileSystem;
  readonly #directory: string;
  readonly #path: string;

  constructor(fileSystem: FileSystem, directory: string) {
    this.#fileSystem = fileSystem;
    this.#directory = directory;
    this.#path = `${directory}/${COPY_MARKER_FILE}`;
  }

  /** Throws StartError if the marker exists. */
  assertAbsent(): void {
    if (!this.#fileSystem.exists(this.#path)) return;
    throw new StartError(
      `${this.#directory} holds only a part of a snapshot, because the start that copies it has not finished. If that ` +
        'start is no longer running, delete the data directory, and start from the snapshot again.',
    );
  }

  /** Call this before the snapshot's topics are created. */
  write(): void {
    atomicWriteFile(this.#fileSystem, this.#path, CONTENT);
  }

  /** Runs the copy, and removes the marker if it succeeds. Rejects with StartError. */
  async removeAfter(copy: () => Promise<void>): Promise<void> {
    try {
      await copy();
    } catch (cause) {
      const reason = errorMessage(cause).replace(/\.?$/, '.');
      const advice =
        this.#fileSystem instanceof MemoryFileSystem ? '' : ' Delete the data directory before the next attempt.';
      throw new StartError(`The snapshot could not be copied: ${reason}${advice}`, { cause });
    }
    this.#fileSystem.remove(this.#path);
    // If a power loss restored the file, the next start would refuse a directory that clients have written to.
    this.#fileSystem.syncDirectory(this.#directory);
  }
}
