// The real clock, timer and random. Only node.ts and main.ts import this file (test/unit/tidy.test.ts).
import type { Clock, Timer } from './clock.ts';
import type { Random } from './random.ts';

// Taken before a test replaces them by fake ones: its time is not that of the broker it has started, or nothing would come out of that.
const { setTimeout, clearTimeout, setImmediate } = globalThis;
const { now } = Date;
const { hrtime } = process;

export const systemClock: Clock = {
  nowMs: now,
  // As fast as `performance.now()`, which would load nine modules of Node's at each start.
  monotonicMs() {
    const [seconds, nanoseconds] = hrtime();
    return seconds * 1000 + nanoseconds / 1e6;
  },
};

/** `setTimeout` runs at once what has a longer delay. */
const DELAY_MS_MAX = 2 ** 31 - 1;

export const systemTimer: Timer = {
  schedule(delayMs, action) {
    if (delayMs > DELAY_MS_MAX) {
      let rest = systemTimer.schedule(DELAY_MS_MAX, () => {
        rest = systemTimer.schedule(delayMs - DELAY_MS_MAX, action);
      });
      return { cancel: () => rest.cancel() };
    }
    const handle = setTimeout(action, delayMs);
    return { cancel: () => clearTimeout(handle) };
  },
};

/** Once whatever else has come in meanwhile has had its turn. */
export function nextTurn(action: () => void): void {
  setImmediate(action);
}

const crypto = () => process.getBuiltinModule('node:crypto');

export const systemRandom: Random = {
  nextInt: (bound) => crypto().randomInt(bound),
  bytes: (count) => crypto().randomBytes(count),
};
