// Loaded into a broker's process before its own code (node --import probe.js?path=…): measures how late the event loop is and writes it down whenever
// SIGUSR2 asks, as one JSON file in the last one's place. Then it goes on, or begins anew where there is a file `<path>.anew`, or rests
// while there is one `<path>.paused`.
//
// A turn is late for two reasons: the loop had much to do, or the machine gave the processor to others (clients on the same cores, a
// host with other guests). The thread's own processor time from one tick to the next tells them apart: it is what a turn took.
import { existsSync, openSync, readSync, renameSync, writeFileSync } from 'node:fs';
import { isMainThread } from 'node:worker_threads';

const RESOLUTION_MS = 10;
const path = new URL(import.meta.url).searchParams.get('path');

/** Processor time of this thread so far; without /proc, of the whole process. */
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
  // Not by `monitorEventLoopDelay`, which takes the time of a rest for a delay.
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
    if (existsSync(`${path}.anew`)) [delays, timeBudget] = [[], []];
    const goesOn = !existsSync(`${path}.paused`);
    writeFileSync(`${path}.written`, JSON.stringify(taken));
    renameSync(`${path}.written`, path);
    if (goesOn) start();
  });
}
