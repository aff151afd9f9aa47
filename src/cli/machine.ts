/** Implements Machine for the CLI. Its `sleep` blocks the main thread, so the library must not use it. */
import { openSync, readSync } from 'node:fs';
import type { Machine } from '../net/request-coalescing.ts';

/**
 * On Linux, the first line of this file starts with `cpu`, followed by the ticks that all cores have spent in each
 * state since boot: user, nice, system, idle, iowait and more.
 */
const CORE_TIMES_FILE = '/proc/stat';
const IDLE_COLUMNS = [3, 4];
/** The read buffer, which is large enough for the first line of /proc/stat. */
const buffer = Buffer.alloc(256);
const BUSY_SHARE = 0.9;
const neverWoken = new Int32Array(new SharedArrayBuffer(4));

/** On systems without /proc/stat, `isBusy` always returns false. */
export function ownMachine(): Machine {
  let file: number | null | undefined;
  let before = { total: 0, idle: 0 };
  return {
    isBusy() {
      file ??= openCoreTimes();
      if (file === null) return false;
      const now = readCoreTimes(file);
      const idleShare = (now.idle - before.idle) / Math.max(now.total - before.total, 1);
      before = now;
      return idleShare <= 1 - BUSY_SHARE;
    },
    sleep: (ms) => void Atomics.wait(neverWoken, 0, 0, ms),
  };
}

function openCoreTimes(): number | null {
  try {
    return openSync(CORE_TIMES_FILE, 'r');
  } catch {
    return null;
  }
}

function readCoreTimes(file: number): { readonly total: number; readonly idle: number } {
  const length = readSync(file, buffer, 0, buffer.length, 0);
  const [firstLine = ''] = buffer.toString('latin1', 0, length).split('\n');
  const ticks = firstLine.trim().split(/\s+/).slice(1).map(Number);
  const sum = (columns: readonly number[]): number => columns.reduce((total, column) => total + column, 0);
  return { total: sum(ticks), idle: sum(IDLE_COLUMNS.map((column) => ticks[column] ?? 0)) };
}
