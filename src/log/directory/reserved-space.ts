/**
 * Reserves the last free space on a log directory's disk for the broker's own files. Without a few free blocks, the
 * quorum cannot elect a leader, no checkpoint can be written, and the broker can neither shut down cleanly nor restart.
 *
 * The reserve is 1% of the disk, within fixed bounds. Moves between log directories stop when only the reserve is free.
 * Appends take priority over moves, so they continue until half of the reserve is left. Compaction releases space, so
 * it continues until a quarter of the reserve is left.
 */
import type { VolumeSize } from '../../io/file-system.ts';

const RESERVE_BYTES_MIN = 512 * 1024;
const RESERVE_BYTES_MAX = 64 * 1024 * 1024;
/**
 * The fraction of the free space that may be written before the free space is measured again. That amount is capped at
 * UNCHECKED_BYTES_MAX. Repeated measurements are needed because other programs write to the disk too.
 */
const UNCHECKED_FRACTION = 1 / 16;
const UNCHECKED_BYTES_MAX = 64 * 1024 * 1024;

/** The fractions of `copyReserve` that appends and compactions leave free. */
export const APPEND_RESERVE_FRACTION = 1 / 2;
export const COMPACTION_RESERVE_FRACTION = 1 / 4;

/** Returns the size of the reserve in bytes. A move between log directories must leave this much space free. */
export function copyReserve({ totalBytes }: Pick<VolumeSize, 'totalBytes'>): number {
  return Math.min(RESERVE_BYTES_MAX, Math.max(RESERVE_BYTES_MIN, totalBytes / 100));
}

export class DiskSpaceGuard {
  readonly #volumeSize: () => VolumeSize | null;
  readonly #reserveFraction: number;
  /** The number of bytes that may be written before the free space is measured again. */
  #allowanceBytes = 0;

  /** `volumeSize` returns null if the size is not available. */
  constructor(volumeSize: () => VolumeSize | null, reserveFraction: number) {
    this.#volumeSize = volumeSize;
    this.#reserveFraction = reserveFraction;
  }

  /**
   * Reserves space before records are written, and throws ENOSPC if there is not enough. `bytesInFlight` counts earlier
   * writes that have not reached the disk yet.
   */
  take(bytes: number, bytesInFlight = 0): void {
    this.#allowanceBytes -= bytes;
    if (this.#allowanceBytes < 0) this.#measure(bytes + bytesInFlight);
  }

  /** Makes the next write measure the free space. */
  forgetMeasurement(): void {
    this.#allowanceBytes = 0;
  }

  #measure(bytes: number): void {
    const volume = this.#volumeSize();
    this.#allowanceBytes = UNCHECKED_BYTES_MAX;
    if (volume === null || volume.totalBytes <= 0) return;
    const availableBytes = volume.freeBytes - copyReserve(volume) * this.#reserveFraction - bytes;
    this.#allowanceBytes = Math.min(UNCHECKED_BYTES_MAX, Math.max(0, availableBytes) * UNCHECKED_FRACTION);
    if (availableBytes >= 0) return;
    throw Object.assign(new Error(`ENOSPC: only ${volume.freeBytes} bytes are left on the disk`), { code: 'ENOSPC' });
  }
}
