// The real clock, timer and random source. Only the entry points and the code that assembles a node import this file.
// See test/unit/tidy.test.ts.
import { randomBytes, randomInt } from 'node:crypto';
import type { Clock, Timer } from './clock.ts';
import type { Random } from './random.ts';
import { realImmediate, realMonotonicClock, realTimeout, realWallClock } from './real-timers.ts';

const startTimeout = realTimeout();
const startImmediate = realImmediate();

export const systemClock: Clock = { nowMs: realWallClock(), monotonicMs: realMonotonicClock() };

/** The longest delay that `setTimeout` supports. With a longer delay, it fires immediately. */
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

/** A timer for short delays that keeps no process alive. */
export const backgroundTimer: Timer = {
  schedule: (delayMs, action) => startTimeout(action, delayMs, false),
};

/** Runs `action` after pending I/O has been handled, like `setImmediate`. */
export function nextIteration(action: () => void): void {
  startImmediate(action);
}

export const systemRandom: Random = {
  nextInt: (bound) => randomInt(bound),
  bytes: (count) => randomBytes(count),
};
