/**
 * Syncs the logs whose folders have lost or gained a segment without an append. One log is synced at a time, because
 * retention can change hundreds at once, and their syncs would fill the thread pool and the disk's queue. A log that waits
 * is safe: the checkpoint keeps its start offset until its folder is synced.
 */
interface SyncedLog {
  readonly offline: boolean;
  readonly writer: { sync(options: { isBackground: boolean }): Promise<void> };
}

export class FolderSyncs {
  readonly #waiting = new Set<SyncedLog>();
  #isRunning = false;

  add(log: SyncedLog): void {
    this.#waiting.add(log);
    if (!this.#isRunning) void this.#run();
  }

  async #run(): Promise<void> {
    this.#isRunning = true;
    // The iteration also visits the logs that are added meanwhile.
    for (const log of this.#waiting) {
      this.#waiting.delete(log);
      // The writer has already reported an error.
      if (!log.offline) await log.writer.sync({ isBackground: true }).catch(() => {});
    }
    this.#isRunning = false;
  }
}
