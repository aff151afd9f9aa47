import type { Clock, Timer, TimerHandle } from '../../src/base/clock.ts';

/**
 * Each read of the monotonic clock advances it by `stepMs`, so that bulk work yields often. A timer with no delay fires in the next
 * event-loop iteration, and any other timer never fires.
 */
export class HurriedTime implements Clock, Timer {
  readonly #stepMs: number;
  #ms = 0;
  onTurn: (() => void) | null = null;

  constructor(stepMs: number) {
    this.#stepMs = stepMs;
  }

  nowMs(): number {
    return 1_700_000_000_000;
  }

  monotonicMs(): number {
    this.#ms += this.#stepMs;
    return this.#ms;
  }

  schedule(delayMs: number, action: () => void): TimerHandle {
    const handle = setImmediate(() => {
      if (delayMs === 0) this.onTurn?.();
      action();
    });
    if (delayMs > 0) clearImmediate(handle);
    return { cancel: () => clearImmediate(handle) };
  }
}
