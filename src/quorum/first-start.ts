/**
 * Removes the files that were created when a broker or cluster failed to start for the first time, so that the next
 * attempt finds the directories as they were. Otherwise, files left by a single broker would prevent a cluster
 * (`--brokers`) from starting there, and files left by a cluster would prevent a single broker from starting.
 *
 * An entry is removed only if it is new and is a file or folder that a broker writes. Nothing at all is removed if any
 * directory was formatted before, if another process has locked any directory, or if any partition has a record.
 */
import { dirname, resolve } from 'node:path';
import { CLUSTER_METADATA_TOPIC } from '../base/topic-name.ts';
import { type FileLock, type FileSystem, isRefusal } from '../io/file-system.ts';
import { GITIGNORE } from '../io/make-directory.ts';
import { NodeFileSystem } from '../io/node-file-system.ts';
import { removeEmptyDirectory } from '../io/remove-empty-directory.ts';
import { META_PROPERTIES } from '../log/directory/directory-files.ts';
import { folderContent, removeLogFolder } from '../log/directory/log-folders.ts';
import { isSegmentFile, LOCK_FILE, LOG_SUFFIX, parseDirectoryName } from '../log/log-files.ts';
import { CLUSTER_FILE, isBrokerEntry } from './directory-contents.ts';

export class FirstStart {
  readonly #fileSystem: FileSystem;
  /** The entries that each data directory had before startup. */
  readonly #before = new Map<string, ReadonlySet<string>>();
  /** The content of each directory's `.gitignore`, to which formatting adds lines. */
  readonly #ignoreFiles = new Map<string, Buffer>();
  /** The data directories and parent directories that did not exist before startup. */
  readonly #missing = new Set<string>();

  private constructor(fileSystem: FileSystem, directories: readonly string[]) {
    this.#fileSystem = fileSystem;
    for (const directory of directories.map((path) => resolve(path))) {
      this.#before.set(directory, new Set(fileSystem.exists(directory) ? fileSystem.list(directory) : []));
      const ignoreFile = `${directory}/${GITIGNORE}`;
      if (fileSystem.exists(ignoreFile) && !fileSystem.stat(ignoreFile).isLink)
        this.#ignoreFiles.set(directory, fileSystem.readFile(ignoreFile));
      for (let path = directory; !fileSystem.exists(path) && path !== dirname(path); path = dirname(path)) {
        this.#missing.add(path);
      }
    }
  }

  /** Call this before anything is written. Returns null if a directory is already formatted or the disk is not real. */
  static begin(fileSystem: FileSystem, directories: readonly string[]): FirstStart | null {
    if (!(fileSystem instanceof NodeFileSystem)) return null;
    try {
      const isFormatted = (path: string): boolean =>
        fileSystem.exists(`${path}/${META_PROPERTIES}`) || fileSystem.exists(`${path}/${CLUSTER_FILE}`);
      return directories.some(isFormatted) ? null : new FirstStart(fileSystem, directories);
    } catch {
      // Ignore an unreadable directory here, because the broker's startup reports it.
      return null;
    }
  }

  /**
   * Removes what the failed startup created. Call this after the directory locks have been released. Never throws.
   */
  undo(): void {
    const fileSystem = this.#fileSystem;
    const locks: FileLock[] = [];
    try {
      try {
        const directories = [...this.#before.keys()].filter((path) => fileSystem.exists(path));
        for (const directory of directories) {
          const lock = fileSystem.lock(`${directory}/${LOCK_FILE}`);
          if (isRefusal(lock)) return;
          locks.push(lock);
        }
        if (directories.some((directory) => this.#hasRecords(directory))) return;
        // Go in reverse order, so that a cluster's directory and its cluster.json are removed after its brokers' data.
        for (const directory of directories.reverse()) this.#removeNewEntries(directory);
      } finally {
        for (const lock of locks) lock.release();
      }
    } catch {
      // Ignore this error, so that the caller reports why startup failed. Files that cannot be removed stay in place.
    }
    this.removeEmptyDirectories();
  }

  /**
   * Removes only the directories that startup created and that are still empty. Call this instead of `undo` if startup
   * never locked the directories, because any files in them may then belong to another broker.
   */
  removeEmptyDirectories(): void {
    for (const path of [...this.#missing].sort((a, b) => b.length - a.length)) removeEmptyDirectory(path);
  }

  /**
   * Whether any partition in `directory` has records. Even a failed start can leave records: a cluster's brokers start
   * one by one, so some may have acknowledged records before another broker failed.
   */
  #hasRecords(directory: string): boolean {
    const fileSystem = this.#fileSystem;
    return fileSystem.list(directory).some((name) => {
      const parsed = parseDirectoryName(name);
      if (parsed.kind === 'other' || parsed.topic === CLUSTER_METADATA_TOPIC) return false;
      const path = `${directory}/${name}`;
      if (folderContent(fileSystem, path) !== 'log') return false;
      const segments = fileSystem.list(path).filter((file) => isSegmentFile(file, LOG_SUFFIX));
      return segments.some((file) => fileSystem.stat(`${path}/${file}`).size > 0);
    });
  }

  #removeNewEntries(directory: string): void {
    const fileSystem = this.#fileSystem;
    const before = this.#before.get(directory)!;
    // Remove `meta.properties` first. If the removal is interrupted, the directory then looks unformatted, and not like
    // a formatted directory that has lost its metadata log.
    fileSystem.remove(`${directory}/${META_PROPERTIES}`);
    for (const name of fileSystem.list(directory)) {
      if (before.has(name) || name.startsWith(LOCK_FILE) || this.#before.has(`${directory}/${name}`)) continue;
      // Keep stray logs. They existed before startup, and look new only because the broker renamed them.
      if (parseDirectoryName(name).kind === 'stray' || !isBrokerEntry(fileSystem, directory, name)) continue;
      const path = `${directory}/${name}`;
      if (fileSystem.stat(path).isDirectory) removeLogFolder(fileSystem, path);
      else fileSystem.remove(path);
    }
    if (!before.has(GITIGNORE)) fileSystem.remove(`${directory}/${GITIGNORE}`);
    else this.#restoreIgnoreFile(directory);
    this.#removeTemporaryLockFiles(directory, before);
  }

  #restoreIgnoreFile(directory: string): void {
    const path = `${directory}/${GITIGNORE}`;
    const before = this.#ignoreFiles.get(directory);
    if (before !== undefined && this.#fileSystem.stat(path).size > before.length)
      this.#fileSystem.writeFile(path, before);
  }

  /** A broker that was killed while taking the lock leaves a temporary file and a socket, both named after its pid. */
  #removeTemporaryLockFiles(directory: string, before: ReadonlySet<string>): void {
    const own = `${LOCK_FILE}.${process.pid.toString(36)}-`;
    for (const name of this.#fileSystem.list(directory)) {
      if (name.startsWith(`${LOCK_FILE}.`) && !name.startsWith(own) && !before.has(name)) {
        this.#fileSystem.remove(`${directory}/${name}`);
      }
    }
  }
}
