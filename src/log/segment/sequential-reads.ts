/**
 * Reads of one file that each begin where the one before has stopped: those of a consumer that catches up. The next one needs no index.
 *
 * Nor does it need a thread where the file is in the page cache: the way to the pool and back takes as long as the read. Node cannot ask
 * what is in that cache, so a run goes by its own pace. It begins in the pool, moves into the event loop when it has been as fast as memory
 * for a while, and goes back after a slow read until it has made up for that one. The price: where the cache ends within a file, the loop waits
 * for the disk. After one long wait it leaves that file to the pool for good.
 */
import type { Clock } from '../../base/clock.ts';
import type { FilePosition, Offset } from '../../base/flavor.ts';
import type { FileHandle } from '../../io/file-system.ts';

/** The pace to be kept. Memory is several times as fast, and a disk that keeps it holds nobody up. */
const BYTES_PER_MS = 1_048_576;
/** How far behind that pace a run may be, and stay in the loop: a thread loses as much whenever the system runs another. */
const BEHIND_MS_MAX = 4;
/** Where a run begins: it has four megabytes to show at least. */
const BEHIND_MS_AT_FIRST = 2 * BEHIND_MS_MAX;
/** After a longer pause the cache may hold other things, and the run begins anew. */
const PAUSE_MS_MAX = 1000;
/** A read in the loop that took as long is the last one there. */
const STALL_MS = 25;
/** Larger reads take long enough to be worth a thread. */
const SIZE_IN_LOOP_MAX = 2 * 1_048_576;

export class ReadRun {
  /** This and the next: where the last read stopped. */
  nextOffset: Offset = -1;
  endPosition: FilePosition = -1;
  #behindMs = BEHIND_MS_AT_FIRST;
  #lastReadMs = 0;
  #hasStalled = false;

  /** Fills `target` from `position` on, as far as the file goes; gives the number of bytes. Rejects with the file system's error. */
  async read(handle: FileHandle, target: Buffer, position: FilePosition, clock: Clock): Promise<number> {
    const startMs = clock.monotonicMs();
    if (position !== this.endPosition || startMs - this.#lastReadMs > PAUSE_MS_MAX) this.#behindMs = BEHIND_MS_AT_FIRST;
    const isInLoop = !this.#hasStalled && this.#behindMs <= BEHIND_MS_MAX && target.length <= SIZE_IN_LOOP_MAX;
    const count = isInLoop
      ? handle.readSync(target, 0, target.length, position)
      : await handle.read(target, 0, target.length, position);
    this.#lastReadMs = clock.monotonicMs();
    const elapsedMs = this.#lastReadMs - startMs;
    this.#behindMs = Math.max(0, this.#behindMs + elapsedMs - count / BYTES_PER_MS);
    this.#hasStalled ||= isInLoop && elapsedMs >= STALL_MS;
    return count;
  }
}
