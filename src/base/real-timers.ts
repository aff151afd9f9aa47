/**
 * Finds the real timers and clocks in a process whose test runner may have replaced them with fakes. A broker cannot
 * run on fake timers, because its timeouts would never expire. Fakes that are installed after Ottla is imported are
 * harmless, because `system.ts` saves the real functions at import. Fakes that were installed earlier are detected by
 * their behaviour. Ottla then uses alternative functions that Vitest, Jest and node:test do not replace.
 */
import type { TimerHandle } from './clock.ts';

/** Whether the timer that `start` creates is registered with the real event loop. */
function isReal<Handle>(start: () => Handle, cancel: (handle: Handle) => void): boolean {
  const before = process.getActiveResourcesInfo().length;
  const handle = start();
  const after = process.getActiveResourcesInfo().length;
  cancel(handle);
  return after > before;
}

const nothing = (): void => undefined;

/**
 * Returns the real `scheduler.wait` and `scheduler.yield`. Importing the timers from `node:timers` would not help,
 * because test runners fake those too. node:test overrides `wait` on the `scheduler` object, so both functions are
 * taken from the object's prototype.
 */
function realScheduler() {
  const { scheduler } = process.getBuiltinModule('node:timers/promises');
  const prototype = Object.getPrototypeOf(scheduler) as typeof scheduler;
  // Bun defines these functions on the `scheduler` object, not on its prototype.
  const { wait, yield: yieldOnce } = typeof prototype.wait === 'function' ? prototype : scheduler;
  return { wait: wait.bind(scheduler), yield: yieldOnce.bind(scheduler) };
}

export function realTimeout(): (action: () => void, delayMs: number, ref?: boolean) => TimerHandle {
  const { setTimeout: start, clearTimeout: cancel } = globalThis;
  if (isReal(() => start(nothing, 1), cancel)) {
    return (action, delayMs, ref = true) => {
      const handle = start(action, delayMs);
      // The handle is a number where the timers follow the web standard.
      if (!ref) handle.unref?.();
      return { cancel: () => cancel(handle) };
    };
  }
  const { wait } = realScheduler();
  return (action, delayMs, ref = true) => {
    const controller = new AbortController();
    const { signal } = controller;
    const options = { signal, ref };
    void wait(delayMs, options).then(() => signal.aborted || action(), nothing);
    return { cancel: () => controller.abort() };
  };
}

export function realImmediate(): (action: () => void) => void {
  const { setImmediate: start, clearImmediate: cancel } = globalThis;
  // `setImmediate` is undefined in Jest's jsdom environment.
  if (typeof start === 'function' && isReal(() => start(nothing), cancel)) return start;
  const scheduler = realScheduler();
  return (action) => void scheduler.yield().then(action);
}

export function realWallClock(): () => number {
  const { now } = Date;
  if (Function.prototype.toString.call(now) === 'function now() { [native code] }') return now;
  return process.getBuiltinModule('node:vm').runInNewContext('Date.now');
}

/**
 * Returns a real monotonic clock. It uses `process.hrtime`, which is as fast as `performance.now()` and avoids loading
 * nine Node modules. If `hrtime` is faked, it falls back to the slower `process.uptime`.
 */
export function realMonotonicClock(): () => number {
  const { hrtime, uptime } = process;
  const monotonicMs = (): number => {
    const [seconds, nanoseconds] = hrtime();
    return seconds * 1000 + nanoseconds / 1e6;
  };
  // A clock that does not advance is assumed to be fake. A real clock with a coarse resolution may be mistaken for a
  // fake, but that only selects the slightly slower fallback.
  const firstMs = monotonicMs();
  return monotonicMs() > firstMs ? monotonicMs : () => uptime() * 1000;
}
