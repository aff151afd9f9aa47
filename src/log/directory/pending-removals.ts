/**
 * Files and folders that are deleted already (renamed to `….deleted`, `…-delete`) and leave the disk after
 * `file.delete.delay.ms`. What is still pending at a stop, or at a crash, goes with the next start: the names say so.
 */
import type { Timer, TimerHandle } from '../../base/clock.ts';
import type { Logger } from '../../base/logger.ts';
import type { FileSystem } from '../../io/file-system.ts';

export interface PendingRemovalsOptions {
  readonly fileSystem: FileSystem;
  readonly timer: Timer;
  readonly logger: Logger;
  /** Files in memory are removed at once. */
  readonly skipsDelay: boolean;
}

export class PendingRemovals {
  readonly #fileSystem: FileSystem;
  readonly #timer: Timer;
  readonly #logger: Logger;
  readonly #skipsDelay: boolean;
  readonly #timers = new Set<TimerHandle>();
  /** One after the other: large files take seconds, and the threads that remove them also read, write and sync. */
  #lastRemoval: Promise<void> = Promise.resolve();
  #cancelled = false;

  constructor(options: PendingRemovalsOptions) {
    this.#skipsDelay = options.skipsDelay;
    this.#fileSystem = options.fileSystem;
    this.#timer = options.timer;
    this.#logger = options.logger;
  }

  removeFilesLater(paths: readonly string[], delayMs: number): void {
    if (paths.length > 0) this.#later(delayMs, () => this.#removeFiles(paths));
  }

  /** Of a log: there are only files in it. */
  removeDirectoryLater(path: string, delayMs: number): void {
    this.#later(delayMs, async () => {
      try {
        await this.#removeFiles(this.#fileSystem.list(path).map((name) => `${path}/${name}`));
        if (!this.#cancelled) this.#fileSystem.removeDirectory(path);
      } catch (error) {
        this.#failed(path, error);
      }
    });
  }

  /** Nothing is removed any more by this run. */
  cancel(): void {
    this.#cancelled = true;
    for (const timer of this.#timers) timer.cancel();
    this.#timers.clear();
  }

  /** `remove` never rejects. */
  #later(delayMs: number, remove: () => Promise<void>): void {
    // Retention that was interrupted by a stop hands in its files afterwards.
    if (this.#cancelled) return;
    const handle = this.#timer.schedule(this.#skipsDelay ? 0 : delayMs, () => {
      this.#timers.delete(handle);
      this.#lastRemoval = this.#lastRemoval.then(remove);
    });
    this.#timers.add(handle);
  }

  async #removeFiles(paths: readonly string[]): Promise<void> {
    for (const path of paths) {
      if (this.#cancelled) return;
      await this.#fileSystem.removeAsync(path).catch((error: unknown) => this.#failed(path, error));
    }
  }

  #failed(path: string, error: unknown): void {
    // It is out of the way already; the next start tries again.
    this.#logger.warn('could not remove a file that is marked for deletion', { path, reason: String(error) });
  }
}
