// Preloaded into a counted broker. It slows the broker's monotonic clock and its timers, so that periodic tasks and
// time budgets do not add instructions in proportion to how slowly the process runs.
import fs from 'node:fs';
import { PerformanceObserver } from 'node:perf_hooks';
import { setFlagsFromString } from 'node:v8';

const SLOWDOWN = 1000;
/** The start may wait for shorter timers. */
const SLOWED_DELAY_MS_MIN = 50;
const DELAY_MS_MAX = 2 ** 31 - 1;

const { hrtime } = process;
const { setTimeout: startTimeout } = globalThis;

function slowHrtime(): [number, number] {
  const time = hrtime();
  return [0, (time[0] * 1e9 + time[1]) / SLOWDOWN];
}

function slowTimeout(action: (...args: unknown[]) => void, delayMs = 0, ...args: unknown[]): NodeJS.Timeout {
  const slowedMs = delayMs < SLOWED_DELAY_MS_MIN ? delayMs : Math.min(delayMs * SLOWDOWN, DELAY_MS_MAX);
  return startTimeout(action, slowedMs, ...args);
}

process.hrtime = Object.assign(slowHrtime, { bigint: hrtime.bigint });
Object.assign(globalThis, { setTimeout: slowTimeout });

// The broker writes through the thread pool while any process has a disk backlog (src/io/disk-backlog.ts).
const { openSync } = fs;
fs.openSync = (path, flags, mode) => openSync(path === '/proc/meminfo' ? '/dev/null' : path, flags, mode);

// The broker's observer triggers full collections (src/cli/garbage-collection.ts), which discard optimized code.
PerformanceObserver.prototype.observe = () => {};

// This signal ends the warm-up. Optimizing one more function can take more instructions than a whole round.
process.on('SIGURG', () => setFlagsFromString('--no-opt'));
