import type { Timer } from './clock.ts';

/** Resolves after `delayMs` on the given timer. The wait cannot be cancelled. */
export function sleep(timer: Timer, delayMs: number): Promise<void> {
  return new Promise((resolve) => timer.schedule(delayMs, resolve));
}
