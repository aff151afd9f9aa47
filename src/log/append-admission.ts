/**
 * Rejects the batches of idempotent producers before they are appended to a log whose disk is nearly full.
 *
 * A batch that is appended and then finds the disk full fails with KAFKA_STORAGE_ERROR, yet is written when space returns. kafkajs
 * reuses the sequence of a failed batch, so its next batch would be acknowledged as a duplicate and lost. These producers are
 * therefore stopped a little earlier than the writes are (disk-room.ts), while nothing of their batch has been kept.
 */
import type { Clock } from '../base/clock.ts';
import type { Logger } from '../base/logger.ts';
import type { VolumeSize } from '../io/file-system.ts';
import { copyReserve } from './disk-room.ts';

/** The part of `copyReserve` that stays free. What exceeds `APPENDS_LEAVE` is for batches that were admitted and are still queued. */
const ADMISSION_LEAVES = 3 / 4;
/** Other programs fill the disk too, so a measurement expires by time. */
const MEASUREMENT_MS = 100;
/** For this long, smaller batches are rejected with one that did not fit, so that a retried request fails as a whole. */
const REJECTION_MS = 10_000;

export interface AppendAdmissionOptions {
  readonly path: string;
  /** Null if the file system does not report it. */
  readonly volumeSize: () => VolumeSize | null;
  /** Bytes of writes that the file system may not have counted yet. */
  readonly bytesInFlight: () => number;
  readonly clock: Clock;
  readonly logger: Logger;
}

export class AppendAdmission {
  readonly #options: AppendAdmissionOptions;
  #measuredMs = Number.NEGATIVE_INFINITY;
  #freeBytes = 0;
  #admissibleBytes = 0;
  /** The batch that did not fit; null while batches are admitted. */
  #rejected: { readonly bytes: number; readonly atMs: number } | null = null;

  constructor(options: AppendAdmissionOptions) {
    this.#options = options;
  }

  /** Counts a batch against the free space and returns null, or returns the reason why it must not be appended. */
  admit(bytes: number): string | null {
    const { clock, logger, path } = this.#options;
    const nowMs = clock.monotonicMs();
    if (nowMs - this.#measuredMs >= MEASUREMENT_MS) this.#measure(nowMs);
    const earlier = this.#rejected;
    const earlierBytes = earlier !== null && nowMs - earlier.atMs < REJECTION_MS ? earlier.bytes : 0;
    if (Math.max(bytes, earlierBytes) <= this.#admissibleBytes) {
      if (earlier !== null) logger.info('the disk has free space again: producers are accepted', { directory: path });
      this.#rejected = null;
      this.#admissibleBytes -= bytes;
      return null;
    }
    if (earlier === null) {
      logger.error('the disk is full: producers are rejected until space is freed', {
        directory: path,
        freeBytes: this.#freeBytes,
      });
    }
    if (bytes >= earlierBytes) this.#rejected = { bytes, atMs: nowMs };
    return `ENOSPC: only ${this.#freeBytes} bytes are left on the disk`;
  }

  #measure(nowMs: number): void {
    this.#measuredMs = nowMs;
    const volume = this.#options.volumeSize();
    if (volume === null || volume.totalBytes <= 0) {
      this.#admissibleBytes = Number.POSITIVE_INFINITY;
      return;
    }
    this.#freeBytes = volume.freeBytes;
    this.#admissibleBytes = volume.freeBytes - copyReserve(volume) * ADMISSION_LEAVES - this.#options.bytesInFlight();
  }
}
