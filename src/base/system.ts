// The real clock, timer and random source. Only the entry points and the wiring import this file
// (test/unit/tidy.test.ts).
import { randomBytes, randomInt } from 'node:crypto';
import type { Clock, Timer } from './clock.ts';
import type { Random } from './random.ts';
import { realImmediate, realMonotonicClock, realTimeout, realWallClock } from './real-timers.ts';

const startTimeout = realTimeout();
const startImmediate = realImmediate();

export const systemClock: Clock = { nowMs: realWallClock(), monotonicMs: realMonotonicClock() };

/** `setTimeout` fires immediately if the delay is longer than this. */
const DELAY_MS_MAX = 2 ** 31 - 1;

export const systemTimer: Timer = {
  schedule(delayMs, action) {
    if (delayMs > DELAY_MS_MAX) {
      let rest = systemTimer.schedule(DELAY_MS_MAX, () => {
        rest = systemTimer.schedule(delayMs - DELAY_MS_MAX, action);
      });
      return { cancel: () => rest.cancel() };
    }
    return startTimeout(action, delayMs);
  },
};

/** Runs `action` after pending I/O has been handled, like `setImmediate`. */
export function nextIteration(action: () => void): void {
  startImmediate(action);
}

export const systemRandom: Random = {
  nextInt: (bound) => randomInt(bound),
  bytes: (count) => randomBytes(count),
};
