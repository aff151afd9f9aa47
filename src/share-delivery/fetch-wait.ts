/** The wait of one long poll. A wake-up that arrives while the request is busy is kept for its next call of `next`. */
import type { Timer, TimerHandle } from '../base/clock.ts';

export class FetchWait {
  readonly #timer: Timer;
  readonly #maxWaitMs: number;
  #timeout: TimerHandle | null = null;
  #resolve: (() => void) | null = null;
  #isWoken = false;
  #isOver: boolean;

  constructor(timer: Timer, maxWaitMs: number) {
    this.#timer = timer;
    this.#maxWaitMs = maxWaitMs;
    this.#isOver = maxWaitMs <= 0;
  }

  get isOver(): boolean {
    return this.#isOver;
  }

  /** Resolves at the next wake-up. The first call starts the timeout, so a request that never waits needs no timer. */
  async next(): Promise<void> {
    if (!this.#isOver) this.#timeout ??= this.#timer.schedule(this.#maxWaitMs, () => this.end());
    if (!this.#isWoken && !this.#isOver) {
      await new Promise<void>((resolve) => {
        this.#resolve = resolve;
      });
    }
    this.#isWoken = false;
  }

  wake(): void {
    this.#isWoken = true;
    this.#resolve?.();
    this.#resolve = null;
  }

  end(): void {
    this.#isOver = true;
    this.#timeout?.cancel();
    this.wake();
  }
}
