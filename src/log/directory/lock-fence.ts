/**
 * Stops a broker's writes to a directory that was deleted, or whose lock another process has taken. From then on, every
 * change through `fileSystem` fails like a disk error. A write is also checked after it has ended, so that a record which
 * the next start may miss is not acknowledged.
 */
import type { TimerHandle } from '../../base/clock.ts';
import type { FileHandle, FileSystem, LockState } from '../../io/file-system.ts';
import { CLEAN_SHUTDOWN_MARKER, LOCK_FILE } from '../log-files.ts';
import { lacksMetaProperties, META_PROPERTIES } from './directory-files.ts';
import type { LogDirectoryOptions } from './directory-types.ts';

/** How long a successful check is trusted. Deleting the lock and starting another broker takes longer than this. */
const TRUSTED_MS = 10;
const IDLE_CHECK_MS = 1000;

type LockFenceOptions = Pick<LogDirectoryOptions, 'path' | 'fileSystem' | 'clock' | 'timer'>;

export class LockFence {
  readonly fileSystem: FileSystem;
  readonly #options: LockFenceOptions;
  readonly #lockState: () => LockState;
  #trustedUntilMs = -Infinity;
  #idleCheck: TimerHandle | null = null;
  #loss: Error | null = null;
  #isFormatted = false;
  #isMarkerRemoved = false;

  constructor(options: LockFenceOptions, lockState: () => LockState) {
    this.#options = options;
    this.#lockState = lockState;
    this.fileSystem = fencedFileSystem(options.fileSystem, {
      assertHeld: () => {
        this.#check();
        if (this.#loss !== null) throw this.#loss;
      },
      checkNow: () => this.checkNow(),
    });
  }

  /** From now on, the directory counts as deleted if it has no `meta.properties`. */
  formatted(): void {
    this.#isFormatted = true;
  }

  /** From now until `stopWatching`, a clean-shutdown marker is another broker's. */
  markerRemoved(): void {
    this.#isMarkerRemoved = true;
  }

  /** Reports a loss even if nothing is written. */
  watch(onLoss: (error: Error) => void): void {
    this.#idleCheck?.cancel();
    this.#idleCheck = this.#options.timer.schedule(IDLE_CHECK_MS, () => {
      this.#check();
      if (this.#loss === null) this.watch(onLoss);
      else onLoss(this.#loss);
    });
  }

  /** Call this before writing the clean-shutdown marker. Writes remain fenced. */
  stopWatching(): void {
    this.checkNow();
    this.#idleCheck?.cancel();
    this.#isMarkerRemoved = false;
  }

  /** Returns the loss, if there is one, without trusting an earlier check. */
  checkNow(): Error | null {
    this.#trustedUntilMs = -Infinity;
    this.#check();
    return this.#loss;
  }

  #check(): void {
    const { clock, fileSystem, path } = this.#options;
    const nowMs = clock.monotonicMs();
    if (nowMs < this.#trustedUntilMs || this.#loss !== null) return;

    // `rm -r data/*` leaves the lock, and writes to a deleted file that is still open succeed.
    if (this.#isFormatted && lacksMetaProperties(fileSystem, path)) {
      const message =
        `${path} was deleted or moved, or has lost its ${META_PROPERTIES}, so this broker no longer writes there. ` +
        'If you need its records, restore what is missing. Then start the broker again.';
      this.#loss = diskError(message, 'ESTALE');
      return;
    }

    const state = this.#lockState();
    if (state === 'held') {
      this.#trustedUntilMs = nowMs + TRUSTED_MS;
      return;
    }

    // A broker that has started and stopped since the last check leaves no lock, but it leaves its marker.
    const hasForeignMarker = this.#isMarkerRemoved && fileSystem.exists(`${path}/${CLEAN_SHUTDOWN_MARKER}`);
    if (state === 'missing' && !hasForeignMarker) return;
    const message =
      `Another process has taken or overwritten ${path}/${LOCK_FILE}, so this broker no longer writes there. ` +
      'Start it again when no other broker uses the directory.';
    this.#loss = diskError(message, 'ENOLCK');
  }
}

/** The code is never ENOENT, which some callers expect and ignore. */
function diskError(message: string, code: 'ESTALE' | 'ENOLCK'): Error {
  return Object.assign(new Error(message), { code, syscall: 'lock', stack: message });
}

function fencedFileSystem(
  fileSystem: FileSystem,
  { assertHeld, checkNow }: Record<'assertHeld' | 'checkNow', () => void>,
): FileSystem {
  const writable = (): FileSystem => {
    assertHeld();
    return fileSystem;
  };
  return {
    protectsOpenFiles: fileSystem.protectsOpenFiles === true,
    open: (path, mode) =>
      mode === 'read' ? fileSystem.open(path, mode) : new FencedHandle(writable().open(path, mode), assertHeld),
    writeFile: (path, data) => writable().writeFile(path, data),
    makeDirectory(path) {
      // This creates missing parents too, so it would bring back a directory that was deleted since the last check.
      checkNow();
      writable().makeDirectory(path);
    },
    rename: (from, to, mode) => writable().rename(from, to, mode),
    remove: (path) => writable().remove(path),
    removeAsync: async (path) => writable().removeAsync(path),
    removeDirectory: (path) => writable().removeDirectory(path),
    exists: (path) => fileSystem.exists(path),
    list: (path) => fileSystem.list(path),
    stat: (path) => fileSystem.stat(path),
    readFile: (path) => fileSystem.readFile(path),
    syncDirectory: (path) => fileSystem.syncDirectory(path),
    syncDirectoryAsync: (path) => fileSystem.syncDirectoryAsync(path),
    volumeSize: (path) => fileSystem.volumeSize(path),
    lock: (path) => fileSystem.lock(path),
  };
}

class FencedHandle implements FileHandle {
  readonly path: string;
  readonly #handle: FileHandle;
  readonly #assertHeld: () => void;

  constructor(handle: FileHandle, assertHeld: () => void) {
    this.path = handle.path;
    this.#handle = handle;
    this.#assertHeld = assertHeld;
  }

  async writev(buffers: readonly Uint8Array[], position: number): Promise<void> {
    this.#assertHeld();
    await this.#handle.writev(buffers, position);
    this.#assertHeld();
  }

  writevSync(buffers: readonly Uint8Array[], position: number): void {
    this.#assertHeld();
    this.#handle.writevSync(buffers, position);
    this.#assertHeld();
  }

  truncate(size: number): void {
    this.#assertHeld();
    this.#handle.truncate(size);
  }

  size(): number {
    return this.#handle.size();
  }

  read(target: Buffer, targetStart: number, length: number, position: number): Promise<number> {
    return this.#handle.read(target, targetStart, length, position);
  }

  readSync(target: Buffer, targetStart: number, length: number, position: number): number {
    return this.#handle.readSync(target, targetStart, length, position);
  }

  sync(): Promise<void> {
    return this.#handle.sync();
  }

  syncSync(): void {
    this.#handle.syncSync();
  }

  close(): void {
    this.#handle.close();
  }

  [Symbol.dispose](): void {
    this.close();
  }
}
