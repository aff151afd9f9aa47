/**
 * Decides whether a segment write runs on the event loop or in the thread pool. A small write to the page cache is
 * faster than the handoff to a thread, so it runs synchronously. The exception is when the disk has a backlog: any
 * write may then block for 100 ms or more, which would delay heartbeats, elections and reads.
 */

import type { FilePosition } from '../../base/flavor.ts';
import { CLUSTER_METADATA_TOPIC } from '../../base/topic-name.ts';
import type { DescriptorBudget } from '../../io/descriptor-budget.ts';
import type { FileHandle } from '../../io/file-system.ts';

export interface SegmentWritesOptions {
  /** Larger writes always go to the thread pool. Defaults to 262144. */
  readonly synchronousWriteBytesMax?: number;
  /** Called before each small write. By default the disk is assumed to have no backlog. */
  readonly hasDiskBacklog?: (() => boolean) | undefined;
  /** Omitted if the files need no file descriptors. */
  readonly descriptors?: DescriptorBudget | undefined;
}

/**
 * The default size limit for a synchronous write. It is enough for two producers that each have five 16 KiB batches in
 * flight. Writing that much takes about 0.25 ms, the same as a round trip to the thread pool.
 */
const DEFAULT_SYNCHRONOUS_WRITE_BYTES_MAX = 262_144;
/**
 * Once this many writes are in the thread pool, small writes run on the event loop even if the disk has a backlog. The
 * limit is needed because each write in flight keeps its file open, and one request may cover thousands of partitions.
 */
const IN_FLIGHT_MAX = 256;

export class SegmentWrites {
  readonly #configuredBytesMax: number;
  #synchronousBytesMax: number;
  #delay: (() => Promise<void>) | null = null;
  readonly #hasDiskBacklog: () => boolean;
  readonly #descriptors: DescriptorBudget | undefined;
  readonly #inFlight = new Set<Promise<void>>();
  #bytesInFlight = 0;

  constructor(options: SegmentWritesOptions) {
    this.#configuredBytesMax = options.synchronousWriteBytesMax ?? DEFAULT_SYNCHRONOUS_WRITE_BYTES_MAX;
    this.#synchronousBytesMax = this.#configuredBytesMax;
    this.#hasDiskBacklog = options.hasDiskBacklog ?? (() => false);
    this.#descriptors = options.descriptors;
  }

  /** The size of the writes in flight, which the disk's free space may not reflect yet. */
  get bytesInFlight(): number {
    return this.#bytesInFlight;
  }

  get isDelayed(): boolean {
    return this.#delay !== null;
  }

  /** Makes each write to a partition's log wait for `delay` first, in order to simulate a slow disk. Null ends this. */
  delayBy(delay: (() => Promise<void>) | null): void {
    this.#delay = delay;
    this.#synchronousBytesMax = delay === null ? this.#configuredBytesMax : -1;
  }

  /**
   * Writes `buffers`, whose total length is `size`. Returns null if the write completed synchronously. Throws or
   * rejects with the file system's error.
   */
  write(handle: FileHandle, buffers: readonly Buffer[], size: number, position: FilePosition): Promise<void> | null {
    const isSmall = size <= this.#synchronousBytesMax;
    const lacksDescriptors =
      this.#delay === null && this.#descriptors?.allows('inFlight', this.#inFlight.size + 1) === false;
    if (lacksDescriptors || (isSmall && (this.#inFlight.size >= IN_FLIGHT_MAX || !this.#hasDiskBacklog()))) {
      handle.writevSync(buffers, position);
      return null;
    }
    const written =
      this.#delay === null || handle.path.includes(`/${CLUSTER_METADATA_TOPIC}-0/`)
        ? handle.writev(buffers, position)
        : this.#delay().then(() => handle.writev(buffers, position));
    const forget = () => {
      this.#inFlight.delete(written);
      this.#bytesInFlight -= size;
    };
    this.#inFlight.add(written);
    this.#bytesInFlight += size;
    written.then(forget, forget);
    return written;
  }

  /** Resolves when all writes that are currently in the thread pool have succeeded or failed. */
  async ended(): Promise<void> {
    await Promise.allSettled(this.#inFlight);
  }
}
