/** Measures CPU time with the scheduler's counters, because the 10 ms steps of /proc/PID/stat are too coarse for short runs. */
import { readdirSync, readFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { sum } from './settling.ts';

const QUIET_MS = 50;
const QUIET_POLLS_MAX = 40;

function nanosecondsByThread(pid: number): Map<string, number> {
  const times = new Map<string, number>();
  for (const thread of readdirSync(`/proc/${pid}/task`)) {
    try {
      times.set(thread, Number.parseInt(readFileSync(`/proc/${pid}/task/${thread}/schedstat`, 'utf8'), 10));
    } catch (error) {
      // Any thread but the main one may have ended since the listing.
      if (thread === String(pid)) throw error;
    }
  }
  return times;
}

/** Returns a function that reports the process's CPU seconds since this call. It omits threads that have ended. */
export function startCpuClock(pid: number): () => number {
  const before = nanosecondsByThread(pid);
  return () => sum([...nanosecondsByThread(pid)].map(([thread, time]) => time - (before.get(thread) ?? 0))) / 1e9;
}

/** Waits two seconds at most for the process to use no more than a tenth of a core. */
export async function untilQuiet(pid: number): Promise<void> {
  for (let poll = 0; poll < QUIET_POLLS_MAX; poll++) {
    const cpuSeconds = startCpuClock(pid);
    await sleep(QUIET_MS);
    if (cpuSeconds() * 1000 <= QUIET_MS / 10) return;
  }
}
