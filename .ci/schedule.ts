// Decides when each part starts.
import type { Part } from './parts.ts';

/** Parts may exceed the cores by this factor, so that one computes while another waits. */
const OVERCOMMIT = 1.5;

function fitTogether(parts: Part[], cores: number): boolean {
  if (parts.some(({ alone }) => alone) || parts.filter(({ exclusive }) => exclusive).length > 1) return false;
  return parts.reduce((load, { cpuSeconds = 0, seconds = 1 }) => load + cpuSeconds / seconds, 0) <= cores;
}

/** Starts each part once it fits beside the running ones. */
export async function runScheduled(
  parts: readonly Part[],
  { cores, run }: { cores: number; run(part: Part): Promise<void> },
): Promise<void> {
  const waiting = new Set(parts);
  const running = new Map<Part, Promise<unknown>>();
  for (;;) {
    for (const part of waiting) {
      if (running.size === 0 || fitTogether([part, ...running.keys()], cores * OVERCOMMIT)) {
        waiting.delete(part);
        const ending = run(part).then(() => running.delete(part));
        running.set(part, ending);
      }
    }
    if (running.size === 0) return;
    await Promise.race(running.values());
  }
}
