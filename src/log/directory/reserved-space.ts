/**
 * The last room on the disk of a log directory belongs to the broker's own files: without a few blocks for its state a quorum elects
 * nobody, no checkpoint is written, and a broker can neither stop cleanly nor start again. So copies between directories end
 * at a hundredth of the disk, appends, which should go on behind that, at half of it, and compactions, which make room, at a quarter.
 */
import type { VolumeSize } from '../../io/file-system.ts';

const RESERVE_BYTES_MIN = 512 * 1024;
const RESERVE_BYTES_MAX = 64 * 1024 * 1024;
/** Others write to the disk, too: it is looked at again before a sixteenth of its room is taken, or this. */
const UNSEEN_PART = 1 / 16;
const UNSEEN_BYTES_MAX = 64 * 1024 * 1024;

/** Parts of what copies leave. */
export const APPENDS_LEAVE = 1 / 2;
export const COMPACTIONS_LEAVE = 1 / 4;

/** Copies that are made of logs leave that much. */
export function copyReserve({ totalBytes }: Pick<VolumeSize, 'totalBytes'>): number {
  return Math.min(RESERVE_BYTES_MAX, Math.max(RESERVE_BYTES_MIN, totalBytes / 100));
}

export class DiskRoom {
  readonly #volumeSize: () => VolumeSize | null;
  readonly #leave: number;
  /** May be taken without another look at the disk. */
  #seenBytes = 0;

  /** `volumeSize` gives null when the disk does not say. */
  constructor(volumeSize: () => VolumeSize | null, leave: number) {
    this.#volumeSize = volumeSize;
    this.#leave = leave;
  }

  /** Before records are written; `bytesUnderWay` were taken before, and are not on the disk yet. Throws as a full disk does. */
  take(bytes: number, bytesUnderWay = 0): void {
    this.#seenBytes -= bytes;
    if (this.#seenBytes < 0) this.#look(bytes + bytesUnderWay);
  }

  #look(bytes: number): void {
    const volume = this.#volumeSize();
    this.#seenBytes = UNSEEN_BYTES_MAX;
    if (volume === null || volume.totalBytes <= 0) return;
    const room = volume.freeBytes - copyReserve(volume) * this.#leave - bytes;
    this.#seenBytes = Math.min(UNSEEN_BYTES_MAX, Math.max(0, room) * UNSEEN_PART);
    if (room >= 0) return;
    throw Object.assign(new Error(`ENOSPC: only ${volume.freeBytes} bytes are left on the disk`), { code: 'ENOSPC' });
  }
}
