// Decides when each part starts.

/** @typedef {import('./parts.js').Part} Part */

/** Parts may exceed the cores by this factor, so that one computes while another waits. */
const OVERCOMMIT = 1.5;

/** @type {(parts: Part[], cores: number) => boolean} */
function fitTogether(parts, cores) {
  if (parts.some(({ alone }) => alone) || parts.filter(({ exclusive }) => exclusive).length > 1) return false;
  return parts.reduce((load, { cpuSeconds, seconds }) => load + cpuSeconds / seconds, 0) <= cores;
}

/**
 * Starts each part once it fits beside the running ones.
 * @type {(parts: readonly Part[], machine: { cores: number, run(part: Part): Promise<void> }) => Promise<void>}
 */
export async function runScheduled(parts, { cores, run }) {
  const waiting = new Set(parts);
  const running = new Map();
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
