/**
 * Tracks a run of sequential reads of one file, as made by a consumer that is catching up. Each read starts where the
 * previous one ended, so it needs no index lookup.
 *
 * It also needs no thread if the data is in the page cache, because a round trip to the thread pool takes as long as
 * the read. Node cannot query the page cache, so the run measures its own speed. It starts in the pool and moves to the
 * event loop after reading at memory speed for a while. After a slow read it returns to the pool until it has made up
 * the delay. The cost is that the event loop blocks on the disk where the cached part of a file ends. After one long
 * stall, the file is always read in the pool.
 */
import type { Clock } from '../../base/clock.ts';
import type { FilePosition, Offset } from '../../base/flavor.ts';
import type { FileHandle } from '../../io/file-system.ts';

/** The target speed. The page cache is several times faster, and a disk this fast does not block the loop for long. */
const BYTES_PER_MS = 1_048_576;
/** How far a run may lag behind the target speed and stay on the event loop. One preemption can cost this much. */
const LAG_MS_MAX = 4;
/** The initial lag, which makes a run read at least 4 MiB quickly before it moves to the event loop. */
const INITIAL_LAG_MS = 2 * LAG_MS_MAX;
/** After a longer pause the run starts over, because the page cache may have changed. */
const PAUSE_MS_MAX = 1000;
/** After a read blocks the event loop for this long, all further reads of the file use the thread pool. */
const STALL_MS = 25;
/** Larger reads take long enough to be worth a thread. */
const SIZE_IN_LOOP_MAX = 2 * 1_048_576;

export class ReadRun {
  /** The offset and file position at which the last read stopped. */
  nextOffset: Offset = -1;
  endPosition: FilePosition = -1;
  #lagMs = INITIAL_LAG_MS;
  #lastReadMs = 0;
  #hasStalled = false;

  /**
   * Fills `target` from `position`, up to the end of the file, and returns the number of bytes read. Rejects with the
   * file system's error.
   */
  async read(handle: FileHandle, target: Buffer, position: FilePosition, clock: Clock): Promise<number> {
    const startMs = clock.monotonicMs();
    if (position !== this.endPosition || startMs - this.#lastReadMs > PAUSE_MS_MAX) this.#lagMs = INITIAL_LAG_MS;
    const isInLoop = !this.#hasStalled && this.#lagMs <= LAG_MS_MAX && target.length <= SIZE_IN_LOOP_MAX;
    const count = isInLoop
      ? handle.readSync(target, 0, target.length, position)
      : await handle.read(target, 0, target.length, position);
    this.#lastReadMs = clock.monotonicMs();
    const elapsedMs = this.#lastReadMs - startMs;
    this.#lagMs = Math.max(0, this.#lagMs + elapsedMs - count / BYTES_PER_MS);
    this.#hasStalled ||= isInLoop && elapsedMs >= STALL_MS;
    return count;
  }
}
