import type { Timer, TimerHandle } from './clock.ts';

/** The waits between the retries of a component. Closing it ends them all, so that no timer outlives the component. */
export class Backoffs {
  readonly #timer: Timer;
  readonly #waits = new Map<TimerHandle, () => void>();
  #closed = false;

  constructor(timer: Timer) {
    this.#timer = timer;
  }

  get isClosed(): boolean {
    return this.#closed;
  }

  /** Resolves after `delayMs`, or earlier if `close` is called. */
  wait(delayMs: number): Promise<void> {
    if (this.#closed) return Promise.resolve();
    return new Promise((resolve) => {
      const handle = this.#timer.schedule(delayMs, () => {
        this.#waits.delete(handle);
        resolve();
      });
      this.#waits.set(handle, resolve);
    });
  }

  close(): void {
    this.#closed = true;
    for (const [handle, resolve] of this.#waits) {
      handle.cancel();
      resolve();
    }
    this.#waits.clear();
  }
}
