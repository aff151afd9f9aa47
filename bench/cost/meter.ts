/**
 * Measures a process of the cost benchmark from the inside: `node --import meter.js?path=<file>`. On SIGUSR2 and on exit,
 * it writes the figures since the previous signal to the file.
 */
import { renameSync, writeFileSync } from 'node:fs';
import { isMainThread } from 'node:worker_threads';
import { threadTimer } from '../harness/probe.ts';

export interface Figures {
  /** The CPU time of all threads. */
  readonly cpuMs: number;
  /** The most CPU time that the main thread spent between two ticks of a timer. */
  readonly stallMs: number;
  /** How far the resident memory rose above its size at the beginning. */
  readonly memoryMegabytes: number;
}

const TICK_MS = 5;
const path = new URL(import.meta.url).searchParams.get('path');

if (path !== null && isMainThread) {
  const threadMs = threadTimer();
  const begin = () => {
    const residentBytes = process.memoryUsage.rss();
    return { cpu: process.cpuUsage(), residentBytes, peakBytes: residentBytes, stallMs: 0, tickMs: threadMs() };
  };
  let period = begin();
  const tick = (): void => {
    const nowMs = threadMs();
    period.stallMs = Math.max(period.stallMs, nowMs - period.tickMs);
    period.tickMs = nowMs;
    period.peakBytes = Math.max(period.peakBytes, process.memoryUsage.rss());
  };
  const report = (): void => {
    tick();
    const { user, system } = process.cpuUsage(period.cpu);
    const figures: Figures = {
      cpuMs: (user + system) / 1000,
      stallMs: period.stallMs,
      memoryMegabytes: (period.peakBytes - period.residentBytes) / 2 ** 20,
    };
    writeFileSync(`${path}.new`, JSON.stringify(figures));
    renameSync(`${path}.new`, path);
    period = begin();
  };
  setInterval(tick, TICK_MS).unref();
  process.on('SIGUSR2', report).on('exit', report);
}
