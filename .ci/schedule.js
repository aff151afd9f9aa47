// Decides when each part starts. Times are in seconds since the start of the gate.

/** @typedef {import('./parts.js').Part} Part */
/** @typedef {{ part: Part, start: number, end: number }} Slot */

/** An optional part is stopped at this time, which leaves three of the gate's 40 minutes for the clone and the summary. */
export const LIMIT_SECONDS = 37 * 60;
/** The installation and the linters. Only a plan uses this figure, because a run knows how long they took. */
export const SETUP_SECONDS = 90;
/** An optional part starts only if it could take this much longer than declared, as it may with an empty cache. */
const DOWNLOAD_MARGIN = 1.15;
/** A share is an average, so parts whose shares only just fit leave the cores idle whenever they wait. */
const OVERCOMMIT = 1.5;

/**
 * Gives each part, in order, the earliest start at which the CPU shares fit the cores. A part therefore never delays an earlier one.
 * An optional part that would end too late gets no slot. Other parts have no time limit, so their shares may exceed the cores.
 * @param {readonly Part[]} parts
 * @param {{ cores: number, now: number, running?: readonly Slot[] }} machine
 * @returns {Slot[]}
 */
export function schedule(parts, { cores, now, running = [] }) {
  // A part that is overdue still occupies its share.
  const slots = running.map((slot) => ({ ...slot, end: Math.max(slot.end, now + 1) }));
  /** @type {(part: Part, time: number) => boolean} */
  const fitsAt = (part, time) => {
    const together = [part, ...slots.filter(({ start, end }) => start <= time && time < end).map((slot) => slot.part)];
    const load = together.reduce((sum, { cpuSeconds, seconds }) => sum + cpuSeconds / seconds, 0);
    const loadMax = part.isOptional ? cores : cores * OVERCOMMIT;
    return together.length === 1 || (load <= loadMax && together.filter(({ exclusive }) => exclusive).length <= 1);
  };
  for (const part of parts) {
    /** @type {(time: number) => boolean} */
    const canStartAt = (time) => {
      const laterStarts = slots
        .map(({ start }) => start)
        .filter((start) => time < start && start < time + part.seconds);
      return [time, ...laterStarts].every((each) => fitsAt(part, each));
    };
    const start = Math.min(...[now, ...slots.map(({ end }) => end)].filter(canStartAt));
    if (part.isOptional && start + part.seconds * DOWNLOAD_MARGIN > LIMIT_SECONDS) continue;
    slots.push({ part, start, end: start + part.seconds });
  }
  return slots.slice(running.length);
}

/**
 * Runs the parts, and schedules the remaining ones again whenever one ends, so that the time that has really elapsed decides what fits.
 * @template Result
 * @param {readonly Part[]} parts
 * @param {{ cores: number, clock(): number, run(part: Part): Promise<Result> }} machine
 * @returns {Promise<Map<Part, Result>>} The results of the parts that were started.
 */
export async function runScheduled(parts, { cores, clock, run }) {
  const waiting = new Set(parts);
  const running = new Map();
  const results = new Map();
  for (;;) {
    const now = clock();
    const slots = schedule([...waiting], { cores, now, running: [...running.keys()] });
    for (const slot of slots.filter(({ start }) => start === now)) {
      waiting.delete(slot.part);
      const ending = run(slot.part).then((result) => {
        results.set(slot.part, result);
        running.delete(slot);
      });
      running.set(slot, ending);
    }
    if (running.size === 0) return results;
    await Promise.race(running.values());
  }
}
