/**
 * Repeats a rename or removal of a log's folder that the system has refused for now. Windows does so while a file in the
 * folder is open, whether in the broker or in another program.
 */
import type { Timer, TimerHandle } from '../../base/clock.ts';

const RETRY_MS = 250;

export class FolderRetries {
  readonly #timer: Timer;
  /** The scheduled attempts, by the folder's path. */
  readonly #waiting = new Map<string, TimerHandle>();
  #stopped = false;

  constructor(timer: Timer) {
    this.#timer = timer;
  }

  has(folder: string): boolean {
    return this.#waiting.has(folder);
  }

  /** Runs `attempt` after a short delay. It replaces an earlier attempt for the same folder. */
  later(folder: string, attempt: () => void): void {
    if (this.#stopped) return;
    this.#waiting.get(folder)?.cancel();
    const handle = this.#timer.schedule(RETRY_MS, () => {
      this.#waiting.delete(folder);
      attempt();
    });
    this.#waiting.set(folder, handle);
  }

  /** The next start finishes whatever is still waiting. */
  stop(): void {
    this.#stopped = true;
    for (const handle of this.#waiting.values()) handle.cancel();
    this.#waiting.clear();
  }
}
