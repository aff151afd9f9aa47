/**
 * Whether the system has a queue of pages on their way to its disks. A write into the page cache takes microseconds, unless it needs a page,
 * or a map of free blocks, that is in this queue or behind it: then it takes as long as the queue. Only Linux tells, and of all disks together.
 */
import { openSync, readSync } from 'node:fs';
import type { Clock } from '../base/clock.ts';

/** A slow disk writes as much in ten milliseconds. The syncs of single batches stay below it. */
const BACKLOG_KILOBYTES_MIN = 1024;
/** A look takes up to 50 µs. The system queues some 30 MB meanwhile, at most, which is what one write may still wait for. */
const LOOK_MS_MIN = 10;
/** Between two looks, in units of the fastest one: some containers answer from a process of theirs, which takes far longer. */
const LOOK_PAUSE_FACTOR = 100;
/** Who makes the system write back mostly goes on, and the next queue is there faster than a look. */
const BACKLOG_LINGER_MS = 250;
/** Holds the line. */
const READ_SIZE = 2048;

/** Gives a function that is cheap enough for each write. It never says yes where `memoryFile` cannot be read, or has no such line. */
export function watchDiskBacklog(clock: Clock, memoryFile = '/proc/meminfo'): () => boolean {
  const buffer = Buffer.allocUnsafe(READ_SIZE);
  let descriptor: number | undefined;
  let fastestLookMs = Number.POSITIVE_INFINITY;
  let nextLookMs = process.platform === 'linux' ? 0 : Number.POSITIVE_INFINITY;
  let backlogEndMs = 0;

  const queuedKilobytes = (): number => {
    try {
      descriptor ??= openSync(memoryFile, 'r');
      const text = buffer.toString('latin1', 0, readSync(descriptor, buffer, 0, READ_SIZE, 0));
      return Number(/^Writeback: +(\d+) kB$/m.exec(text)?.[1] ?? 0);
    } catch {
      // No such file, or no descriptor left just now.
      return 0;
    }
  };

  return () => {
    const nowMs = clock.monotonicMs();
    if (nowMs >= nextLookMs) {
      if (queuedKilobytes() >= BACKLOG_KILOBYTES_MIN) backlogEndMs = nowMs + BACKLOG_LINGER_MS;
      // The first one opens the file, and nothing of it is compiled.
      const isFirst = nextLookMs === 0;
      fastestLookMs = Math.min(fastestLookMs, clock.monotonicMs() - nowMs);
      nextLookMs = nowMs + Math.max(LOOK_MS_MIN, isFirst ? 0 : fastestLookMs * LOOK_PAUSE_FACTOR);
    }
    return nowMs < backlogEndMs;
  };
}
