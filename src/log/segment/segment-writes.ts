/**
 * Who writes to the segments of a directory: the event loop, or a thread. A small write into the page cache is over before a thread would
 * have heard of it, so the loop does it. Not while the disk has a backlog, though: any write may wait for a tenth of a second and more then,
 * and heartbeats, elections and readers would wait with it.
 */
import type { FilePosition } from '../../base/flavor.ts';
import type { FileHandle } from '../../io/file-system.ts';

export interface SegmentWritesOptions {
  /** Larger writes are a thread's in any case; 262144 when absent. */
  readonly synchronousWriteBytesMax?: number;
  /** Asked before each small write; no when absent. */
  readonly hasDiskBacklog?: (() => boolean) | undefined;
}

/** Two producers of 16 KiB batches with five requests each under way: a quarter of a millisecond, and what a hop to the pool and back costs. */
const DEFAULT_SYNCHRONOUS_WRITE_BYTES_MAX = 262_144;
/** Each keeps its file open, and one request may be for thousands of partitions. Beyond so many, small ones are the loop's again. */
const UNDER_WAY_MAX = 256;

export class SegmentWrites {
  readonly #synchronousBytesMax: number;
  readonly #hasDiskBacklog: () => boolean;
  readonly #underWay = new Set<Promise<void>>();
  #bytesUnderWay = 0;

  constructor(options: SegmentWritesOptions) {
    this.#synchronousBytesMax = options.synchronousWriteBytesMax ?? DEFAULT_SYNCHRONOUS_WRITE_BYTES_MAX;
    this.#hasDiskBacklog = options.hasDiskBacklog ?? (() => false);
  }

  /** The disk may not have counted them yet. */
  get bytesUnderWay(): number {
    return this.#bytesUnderWay;
  }

  /** `size`: of all buffers. Null: it is written. Throws, or rejects, with the file system's error. */
  write(handle: FileHandle, buffers: readonly Buffer[], size: number, position: FilePosition): Promise<void> | null {
    if (size <= this.#synchronousBytesMax && (this.#underWay.size >= UNDER_WAY_MAX || !this.#hasDiskBacklog())) {
      handle.writevSync(buffers, position);
      return null;
    }
    const written = handle.writev(buffers, position);
    const forget = () => {
      this.#underWay.delete(written);
      this.#bytesUnderWay -= size;
    };
    this.#underWay.add(written);
    this.#bytesUnderWay += size;
    written.then(forget, forget);
    return written;
  }

  /** Resolves when the writes that threads have now are over, well or not. */
  async ended(): Promise<void> {
    await Promise.allSettled(this.#underWay);
  }
}
