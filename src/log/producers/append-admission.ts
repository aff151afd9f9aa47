/**
 * Rejects the requests of idempotent producers before anything is appended to a log whose disk is nearly full.
 *
 * A batch that is appended and then finds the disk full fails with KAFKA_STORAGE_ERROR, yet is written when space
 * returns. kafkajs reuses the sequence of a failed batch, so its next batch would be acknowledged as a duplicate and
 * lost. These producers are therefore stopped a little earlier than the writes are (reserved-space.ts), while nothing
 * of their batch has been kept.
 */
import type { Clock } from '../../base/clock.ts';
import type { Logger } from '../../base/logger.ts';
import type { VolumeSize } from '../../io/file-system.ts';
import { copyReserve } from '../directory/reserved-space.ts';

/**
 * The fraction of `copyReserve` that stays free. The margin over `APPEND_RESERVE_FRACTION` is for admitted
 * batches that are still queued.
 */
const ADMISSION_RESERVE_FRACTION = 3 / 4;
/** Other programs fill the disk too, so a measurement expires by time. */
const MEASUREMENT_MS = 100;
/**
 * The time without rejections before recovery is logged. Small requests may fit while large ones do not, which would
 * otherwise flood the log.
 */
const RECOVERED_MS = 1000;

export interface IncomingBatch {
  readonly topic: string;
  readonly partition: number;
  readonly records: Buffer | null;
}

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
  /** The time of the last rejection; null once the recovery has been logged. */
  #rejectedMs: number | null = null;

  constructor(options: AppendAdmissionOptions) {
    this.#options = options;
  }

  /** Counts a request against the free space and returns null, or returns the reason why it must not be appended. */
  admit(bytes: number): string | null {
    const { clock, logger, path } = this.#options;
    const nowMs = clock.monotonicMs();
    if (nowMs - this.#measuredMs >= MEASUREMENT_MS) this.#measure(nowMs);
    if (bytes <= this.#admissibleBytes) {
      if (this.#rejectedMs !== null && nowMs - this.#rejectedMs >= RECOVERED_MS) {
        logger.info('the disk has free space again: producers are accepted', { directory: path });
        this.#rejectedMs = null;
      }
      this.#admissibleBytes -= bytes;
      return null;
    }
    if (this.#rejectedMs === null) {
      logger.error('the disk is full: producers are rejected until space is freed', {
        directory: path,
        freeBytes: this.#freeBytes,
      });
    }
    this.#rejectedMs = nowMs;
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
    this.#admissibleBytes =
      volume.freeBytes - copyReserve(volume) * ADMISSION_RESERVE_FRACTION - this.#options.bytesInFlight();
  }
}
