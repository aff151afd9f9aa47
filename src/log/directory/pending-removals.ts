/**
 * Removes files and folders that are marked for deletion (`….deleted`, `…-delete`) after `file.delete.delay.ms`.
 * Whatever is still pending at a shutdown or crash is recognised by its name and removed at the next start.
 */
import type { Timer, TimerHandle } from '../../base/clock.ts';
import type { Logger } from '../../base/logger.ts';
import type { FileSystem } from '../../io/file-system.ts';
import { HELD_TEXT, isHeldOpen } from '../storage-error.ts';
import { folderContent, logFileNames, removeEmptiedFolder } from './log-folders.ts';

const REMOVAL_RETRY_MS = 5000;

export interface PendingRemovalsOptions {
  readonly fileSystem: FileSystem;
  readonly timer: Timer;
  readonly logger: Logger;
  /** If true, files are removed without the delay. This is used for files in memory. */
  readonly skipsDelay: boolean;
}

export class PendingRemovals {
  readonly #fileSystem: FileSystem;
  readonly #timer: Timer;
  readonly #logger: Logger;
  readonly #skipsDelay: boolean;
  readonly #timers = new Map<TimerHandle, () => void>();
  /**
   * The last removal in the queue. Removals run one at a time, because removing a large file takes seconds and the
   * thread pool is also needed for reads, writes and syncs.
   */
  #lastRemoval: Promise<void> = Promise.resolve();
  /** The files that another program has open. Each has been logged. */
  readonly #held = new Set<string>();
  #cancelled = false;

  constructor(options: PendingRemovalsOptions) {
    this.#skipsDelay = options.skipsDelay;
    this.#fileSystem = options.fileSystem;
    this.#timer = options.timer;
    this.#logger = options.logger;
  }

  removeFilesLater(paths: readonly string[], delayMs: number): void {
    let remaining = paths;
    if (paths.length === 0) return;
    this.#later(this.#skipsDelay ? 0 : delayMs, async () => {
      remaining = await this.#removeFiles(remaining);
      return remaining.length > 0 ? 'held' : undefined;
    });
  }

  /** Removes a log's folder after the delay. Files that no broker wrote are kept, and so is their folder. */
  removeDirectoryLater(path: string, delayMs: number): void {
    this.#later(this.#skipsDelay ? 0 : delayMs, async () => {
      try {
        const held = await this.#removeFiles(logFileNames(this.#fileSystem, path).map((name) => `${path}/${name}`));
        if (held.length > 0) return 'held';
        if (this.#cancelled || removeEmptiedFolder(this.#fileSystem, path)) return;
        if (folderContent(this.#fileSystem, path) !== 'foreign') return;
        this.#logger.warn('kept the folder of a deleted log: it holds files that no broker wrote', {
          path,
        });
      } catch (error) {
        this.#failed(path, error);
      }
      return;
    });
  }

  /** Ends the delays, and resolves when everything has been removed. */
  removeNow(): Promise<void> {
    for (const [timer, start] of this.#timers) {
      timer.cancel();
      start();
    }
    return this.#lastRemoval;
  }

  /** Cancels all pending removals. Removals that are requested afterwards are ignored. */
  cancel(): void {
    this.#cancelled = true;
    for (const timer of this.#timers.keys()) timer.cancel();
    this.#timers.clear();
  }

  /** `remove` never rejects. It runs again after it has resolved with `held`. */
  #later(delayMs: number, remove: () => Promise<'held' | undefined>): void {
    // A retention pass that was interrupted by a shutdown still submits its files afterwards.
    if (this.#cancelled) return;
    const start = (): void => {
      this.#timers.delete(handle);
      this.#lastRemoval = this.#lastRemoval.then(async () => {
        if ((await remove()) === 'held') this.#later(REMOVAL_RETRY_MS, remove);
      });
    };
    const handle = this.#timer.schedule(delayMs, start);
    this.#timers.set(handle, start);
  }

  /** Returns the files that another program has open. */
  async #removeFiles(paths: readonly string[]): Promise<string[]> {
    for (const path of paths) {
      if (this.#cancelled) break;
      const wasHeld = this.#held.delete(path);
      await this.#fileSystem.removeAsync(path).catch((error: unknown) => {
        if (!isHeldOpen(this.#fileSystem, error)) return this.#failed(path, error);
        this.#held.add(path);
        if (!wasHeld) this.#logger.warn(`removal postponed: ${HELD_TEXT}`, { path });
      });
    }
    return paths.filter((path) => this.#held.has(path));
  }

  #failed(path: string, error: unknown): void {
    // The file is harmless, because its name already marks it for deletion. The next start tries to remove it again.
    this.#logger.warn('could not remove a file that is marked for deletion', { path, reason: String(error) });
  }
}
