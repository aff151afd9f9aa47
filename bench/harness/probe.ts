// Measures the event-loop delay inside a broker process: `node --import probe.js?path=<file>`. On SIGUSR2, the probe replaces that file
// with its figures as JSON. It then discards its samples if `<file>.reset` exists.
//
// A timer is late either because the event loop was busy or because the kernel ran other processes. The main thread's CPU time between two
// ticks separates the two causes, because it counts only the event loop's own work.
import { existsSync, openSync, readSync, renameSync, writeFileSync } from 'node:fs';
import { isMainThread } from 'node:worker_threads';

const RESOLUTION_MS = 10;
const path = new URL(import.meta.url).searchParams.get('path');

/** Returns a function that reads the main thread's CPU time in milliseconds. Without /proc, it reads that of the whole process. */
export function threadTimer(): () => number {
  const buffer = Buffer.alloc(128);
  try {
    const descriptor = openSync(`/proc/${process.pid}/task/${process.pid}/schedstat`, 'r');
    // "run_ns wait_ns count"
    return () => Number.parseInt(buffer.toString('latin1', 0, readSync(descriptor, buffer, 0, 128, 0)), 10) / 1e6;
  } catch {
    return () => {
      const { user, system } = process.cpuUsage();
      return (user + system) / 1000;
    };
  }
}

function percentile(values: number[], share: number): number {
  values.sort((a, b) => a - b);
  return values[Math.min(values.length - 1, Math.floor(values.length * share))] ?? 0;
}

if (path !== null && isMainThread) {
  const threadMs = threadTimer();
  // `monitorEventLoopDelay` is not used, because it cannot report the CPU time between two ticks.
  let delays: number[] = [];
  let timeBudget: number[] = [];
  let last = { wallMs: 0, threadMs: 0 };
  let ticks: NodeJS.Timeout | undefined;
  const look = () => ({ wallMs: performance.now(), threadMs: threadMs() });
  const start = (): void => {
    last = look();
    ticks = setInterval(() => {
      const now = look();
      delays.push(Math.max(0, now.wallMs - last.wallMs - RESOLUTION_MS));
      timeBudget.push(now.threadMs - last.threadMs);
      last = now;
    }, RESOLUTION_MS).unref();
  };
  start();
  process.on('SIGUSR2', () => {
    clearInterval(ticks);
    const taken = {
      p999Ms: percentile(delays, 0.999),
      turnP999Ms: percentile(timeBudget, 0.999),
      count: delays.length,
    };
    if (existsSync(`${path}.reset`)) [delays, timeBudget] = [[], []];
    writeFileSync(`${path}.written`, JSON.stringify(taken));
    renameSync(`${path}.written`, path);
    start();
  });
}
