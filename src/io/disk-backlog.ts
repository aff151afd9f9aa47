/**
 * Detects whether the kernel has a backlog of pages under writeback. A write to the page cache normally takes
 * microseconds. However, a write may need a page or a block bitmap that is held up by the writeback queue, and it then
 * blocks until the queue drains. Only Linux reports the backlog, and only as a total for all disks.
 */
import { openSync, readSync } from 'node:fs';
import type { Clock } from '../base/clock.ts';

/**
 * The minimum amount of data under writeback that counts as a backlog. A slow disk writes this much in 10 ms. An fsync
 * of a single record batch writes less than this amount, so it does not count as a backlog.
 */
const BACKLOG_KILOBYTES_MIN = 1024;
/**
 * The minimum interval between two polls of /proc/meminfo. A shorter interval costs more CPU time, because a poll takes
 * up to 50 µs. At this interval, up to 30 MB can be queued unnoticed between two polls, and a write may have to wait
 * for that data.
 */
const POLL_INTERVAL_MS_MIN = 10;
/**
 * The minimum poll interval is this factor times the shortest time that a poll has taken. Polls are therefore less
 * frequent in containers that emulate /proc in a user-space process, where each poll is far slower.
 */
const POLL_INTERVAL_FACTOR = 100;
/**
 * How long a backlog is assumed to last after a poll has detected it. A process that writes heavily usually keeps
 * writing, and can refill the writeback queue between two polls.
 */
const BACKLOG_LINGER_MS = 250;
/** The number of bytes that are read from /proc/meminfo. It is large enough to include the `Writeback` line. */
const READ_SIZE = 2048;

/**
 * Returns a function that reports whether there is a backlog, and is cheap enough to call for every write. It always
 * returns false if `memoryFile` is unreadable or has no `Writeback` line.
 */
export function watchDiskBacklog(clock: Clock, memoryFile = '/proc/meminfo'): () => boolean {
  const buffer = Buffer.allocUnsafe(READ_SIZE);
  let descriptor: number | undefined;
  let fastestPollMs = Number.POSITIVE_INFINITY;
  let nextPollMs = process.platform === 'linux' ? 0 : Number.POSITIVE_INFINITY;
  let backlogEndMs = 0;

  const queuedKilobytes = (): number => {
    try {
      descriptor ??= openSync(memoryFile, 'r');
      const text = buffer.toString('latin1', 0, readSync(descriptor, buffer, 0, READ_SIZE, 0));
      return Number(/^Writeback: +(\d+) kB$/m.exec(text)?.[1] ?? 0);
    } catch {
      // The file does not exist, or the process is out of file descriptors.
      return 0;
    }
  };

  return () => {
    const nowMs = clock.monotonicMs();
    if (nowMs >= nextPollMs) {
      if (queuedKilobytes() >= BACKLOG_KILOBYTES_MIN) backlogEndMs = nowMs + BACKLOG_LINGER_MS;
      // The duration of the first poll does not determine the interval. That poll is unusually slow, because it opens
      // the file and runs code that is not optimized yet.
      const isFirst = nextPollMs === 0;
      fastestPollMs = Math.min(fastestPollMs, clock.monotonicMs() - nowMs);
      nextPollMs = nowMs + Math.max(POLL_INTERVAL_MS_MIN, isFirst ? 0 : fastestPollMs * POLL_INTERVAL_FACTOR);
    }
    return nowMs < backlogEndMs;
  };
}
